/* SPDX-License-Identifier: Apache-2.0
 * A model that has no price yet can get a *provisional* price (F79), if it is newer than all priced
 * models of its family. The provisional price is the price row of the family's newest priced model,
 * multiplied by PROTO_PROVISIONAL_FACTOR. The *surplus* is the amount charged above the true price.
 * Three commands take part:
 *
 *   reserve   names that price row in `like`. The ledger accepts the row if the org has enabled
 *             provisional_prices.
 *   settle    has the factor in factor_ppm. The usage store keeps the call's units from then on.
 *   rebate    gives back the surplus of some such calls, once the catalogue has the true price. The
 *             usage store then forgets these calls.
 */
#ifndef HOLDFAST_PROTO_PROVISIONAL_H
#define HOLDFAST_PROTO_PROVISIONAL_H

#include "proto/command.h"

enum {
    PROTO_PROVISIONAL_FACTOR = 2,
    PROTO_PROVISIONAL_LISTED = 64, /* The summary by model has at most this many rows. */
    /* With this value in its field `of`, the query `provisional` returns a summary by model. */
    PROTO_PROVISIONAL_MODELS = 1,
};

/* In usage reports, the reason of a refunded surplus is this text, followed by the date of the
 * calls. */
#define PROTO_SURPLUS_REASON "surplus for "

/* This row describes a call that was charged at a provisional price, and whose surplus has not been
 * refunded yet.
 *   id         identifies the call's record in the usage store.
 *   time_us    is when the call began.
 *   share      identifies a group of calls that one rebate can refund together. The calls of a
 *              group have the same day, key, customer, provider, model, `price` and `estimated`.
 *   price      is the name that was missing from the price catalogue.
 *   like       names the price row that was used instead.
 *   paid, fee  are what the org has paid for the call, less adjustments.
 * The fields from `class` to other_output are copied from the call's settle, but factor_ppm
 * excludes the provisional factor.
 *
 * With PROTO_PROVISIONAL_MODELS, a row sums the calls of one `price` and `provider` that the
 * provider has answered with success. Such a row sets only `price`, `provider`, `calls`, `paid`,
 * and the `like`, `model` and time_us of the first call. The rows with the most calls come
 * first. */
#define PROTO_FIELDS_provisional_row(F)                                                            \
    F(U64, id, 0)                                                                                  \
    F(I64, time_us, 0)                                                                             \
    F(UUID, hold, 0)                                                                               \
    F(U64, share, 0)                                                                               \
    F(U32, key, 0)                                                                                 \
    F(STR, customer, PROTO_NAME_MAX)                                                               \
    F(STR, provider, PROTO_NAME_MAX)                                                               \
    F(STR, model, PROTO_NAME_MAX)                                                                  \
    F(STR, price, PROTO_NAME_MAX)                                                                  \
    F(STR, like, PROTO_NAME_MAX)                                                                   \
    F(BOOL, estimated, 0)                                                                          \
    F(I64, calls, 0)                                                                               \
    F(I64, paid, 0)                                                                                \
    F(I64, fee, 0)                                                                                 \
    F(U8, class, 0)                                                                                \
    F(LIST, units, usage)                                                                          \
    F(U32, factor_ppm, 0)                                                                          \
    F(STR, option, PROTO_OPTION_MAX)                                                               \
    F(I64, other_cost, 0)                                                                          \
    F(I64, other_output, 0)
PROTO_DECLARE(provisional_row)

#endif
