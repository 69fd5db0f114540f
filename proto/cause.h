/* SPDX-License-Identifier: Apache-2.0
 * Describes why a call was refused: which budget, rate limit or rule refused it, and the amounts at
 * that moment. The cause is only for reports. The state machine does not store the cause, and bases
 * no decision on it.
 *
 * A refusal reaches the reports in one of two ways. Either the ledger's log has the refused
 * `reserve` command, which tried to hold money for the call. Or the call was refused without a log
 * entry, and an edge (a gateway process) reports it later in a `tally` command.
 */
#ifndef HOLDFAST_PROTO_CAUSE_H
#define HOLDFAST_PROTO_CAUSE_H

#include "proto/fields.h"

/* These are the kinds of causes, as X(number, name). */
#define PROTO_CAUSES(X) X(1, budget) X(2, limit) X(3, credit) X(4, guardrail)
#define X(number, name) PROTO_CAUSE_##name = (number),
enum proto_cause_kind { PROTO_CAUSES(X) };
#undef X

/* This message holds the cause of one refusal. If `kind` is 0, the error code is all that is known.
 * Otherwise the meaning of the fields depends on the kind:
 *
 *   budget     A budget refused the call. The fields mean the same as in the result `refused`
 *              (result.h).
 *   limit      A rate limit refused the call. The fields mean the same as in the result `limited`.
 *              The fields `limit`, `left` and `needed` count calls or tokens.
 *   credit     The org had too little money. `left` is the balance without held money, and `limit`
 *              is the unused part of the credit line. `held`, `unconfirmed` and `needed` mean the
 *              same as in the result `short_of`.
 *   guardrail  A guardrail blocked the call. `label` is the guardrail's name, and `detector` is 1 +
 *              enum proto_detector.
 *
 * The field `tally` is the id of the `tally` command that reported the refused call. The field is
 * all zero if the call's own `reserve` command is in the log. The ledger sets the field in the rows
 * of reports, and ignores it in commands. */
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

/* Each refused call that a `tally` command reports has its own id, which begins with this many
 * bytes of the command's id. */
enum { PROTO_TALLY_ID_BYTES = 12 };

struct proto_result;
/* Extracts the cause from the result of a refused command. The cause's strings point to the same
 * memory as the result's. */
struct proto_cause proto_cause_of(const struct proto_result *r);
/* Returns the kind's name, or "?" for an unknown number. */
const char *proto_cause_name(unsigned kind);

#endif
