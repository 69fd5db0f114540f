/* SPDX-License-Identifier: Apache-2.0
 * Why a call was refused: which ceiling or rule it was, and its figures at that moment. It is only
 * for reports. No rule of the ledger reads it, and no record holds it.
 */
#ifndef HOLDFAST_PROTO_CAUSE_H
#define HOLDFAST_PROTO_CAUSE_H

#include "proto/fields.h"

/* X(number, name) */
#define PROTO_CAUSES(X) X(1, budget) X(2, limit) X(3, credit) X(4, guardrail)
#define X(number, name) PROTO_CAUSE_##name = (number),
enum proto_cause_kind { PROTO_CAUSES(X) };
#undef X

/* kind: 0: the refusal's code says all. What the other fields mean:
 *
 *   budget     as in the result `refused` (result.h)
 *   limit      as in the result `limited`; limit, left and needed count calls or tokens
 *   credit     left: the balance without what is held. limit: the unused part of the credit line.
 *              held, unconfirmed, needed: as in the result `short_of`
 *   guardrail  label: its name. detector: 1 + enum proto_detector
 *
 * tally: the id of the tally that has told of the call; none: the log has its reserve. The ledger
 * fills it in for a report, and ignores it in a command. */
enum { PROTO_MAX_cause = 1 };
#define PROTO_FIELDS_cause(F)                                                                      \
    F(U8, kind, 0)                                                                                 \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, instance, PROTO_NAME_MAX)                                                               \
    F(U32, budget, 0)                                                                              \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(U8, window, 0)                                                                               \
    F(BOOL, shared, 0)                                                                             \
    F(BOOL, narrowed, 0)                                                                           \
    F(U8, detector, 0)                                                                             \
    F(I64, limit, 0)                                                                               \
    F(I64, spent, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(I64, unconfirmed, 0)                                                                         \
    F(I64, left, 0)                                                                                \
    F(I64, needed, 0)                                                                              \
    F(I64, reset_us, 0)                                                                            \
    F(UUID, tally, 0)
PROTO_DECLARE(cause)

/* Each call of a tally has an id of its own. It begins with so many bytes of the tally's id. */
enum { PROTO_TALLY_ID_BYTES = 12 };

struct proto_result;
/* Its texts are views of the result's. */
struct proto_cause proto_cause_of(const struct proto_result *r);
const char *proto_cause_name(unsigned kind); /* "?" for an unknown number */

#endif
