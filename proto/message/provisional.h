/* SPDX-License-Identifier: Apache-2.0
 * Lets an org call a new model before the price catalogue lists it (F79). The model must be newer
 * than all priced models of its family (proto/models/family.h). The call is charged at a *provisional*
 * price: the price of the family's newest priced model, multiplied by PROTO_PROVISIONAL_FACTOR. The
 * *surplus* is the amount charged above the true price, and is refunded later. Three commands take
 * part:
 *
 *   reserve  holds money before the call. Its field `like` names the catalogue row of the priced
 *            model. The ledger accepts `like` only if the org has enabled provisional_prices.
 *   settle   charges the call. Its price multiplier factor_ppm includes PROTO_PROVISIONAL_FACTOR.
 *            The usage store (the ledger's database for reports) keeps the call's billed units,
 *            such as tokens, so that the call can be priced again.
 *   rebate   refunds the surplus of a group of calls, once the catalogue has the true price. The
 *            usage store then drops these calls from its list of provisionally priced calls.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_PROVISIONAL_H
#define HOLDFAST_PROTO_MESSAGE_PROVISIONAL_H

#include "proto/message/command.h"

enum {
    PROTO_PROVISIONAL_FACTOR = 2,
    /* A summary by model (see PROTO_PROVISIONAL_MODELS) has at most this many rows. */
    PROTO_PROVISIONAL_LISTED = 64,
    /* With this value in its field `of`, the query `provisional` returns a summary by model. */
    PROTO_PROVISIONAL_MODELS = 1,
};

/* Usage reports show a reason for each refund. For a refunded surplus, the reason is this text,
 * followed by the date of the calls. */
#define PROTO_SURPLUS_REASON "surplus for "

/* This row describes a call that was charged at a provisional price, and whose surplus has not been
 * refunded yet.
 *   id         identifies the call's record in the usage store.
 *   time_us    is when the call began.
 *   share      identifies a group of calls that one rebate can refund together. The calls of a
 *              group have the same day, API key, customer, provider, model, `price` and
 *              `estimated`.
 *   price      is the model name that was missing from the price catalogue.
 *   like       names the price row that was used instead.
 *   paid, fee  are what the org has paid for the call, less adjustments.
 * The fields from `class` to other_output are copied from the call's `settle` command, but
 * factor_ppm excludes PROTO_PROVISIONAL_FACTOR.
 *
 * If the query asks for a summary (PROTO_PROVISIONAL_MODELS), each row instead sums all successful
 * calls that have the same `price` and `provider`. Such a row sets `price`, `provider`, `calls` and
 * `paid`. It takes `like`, `model` and time_us from the first of the calls, and leaves the other
 * fields unset. The rows with the most calls come first. */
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
