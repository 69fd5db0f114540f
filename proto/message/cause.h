/* SPDX-License-Identifier: Apache-2.0
 * Describes why a call was refused: which budget, rate limit or rule refused it, and the amounts at
 * that moment. The cause is only for reports. The state machine does not store the cause, and bases
 * no decision on it.
 *
 * A refusal reaches the reports in one of two ways:
 *  - The ledger's log contains the refused `reserve` command, which tried to hold money for the
 *    call.
 *  - The call was refused without a log entry. An edge (a gateway process) later reports the
 *    refusal to the ledger in a `tally` command.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_CAUSE_H
#define HOLDFAST_PROTO_MESSAGE_CAUSE_H

#include "proto/wire/fields.h"

/* These are the kinds of causes, as X(number, name). */
#define PROTO_CAUSES(X) X(1, budget) X(2, limit) X(3, credit) X(4, guardrail)
#define X(number, name) PROTO_CAUSE_##name = (number),
enum proto_cause_kind { PROTO_CAUSES(X) };
#undef X

/* This message holds the cause of one refusal. The field `kind` says what refused the call:
 *   0          Only the error code is known.
 *   budget     A budget had too little money left.
 *   limit      A rate limit was reached. The amounts count calls or tokens instead of money.
 *   credit     The org had too little money.
 *   guardrail  A guardrail (a check of the call's content) blocked the call.
 *
 * These fields identify the budget, rate limit or guardrail:
 *   scope     is the kind of thing that the budget or rate limit applies to, such as a team.
 *   subject   is the id of the team, API key or user whose budget or rate limit refused, or 0.
 *   instance  is the name of the limited thing, such as a customer.
 *   budget    is the budget's id. A rate limit sets it only if the limit comes from a budget.
 *   label     is the name of the budget or guardrail.
 *   window    is the budget's period, such as a day.
 *   shared    says that the budget tracks too many names, so new names share one counter.
 *   narrowed  says that the budget or rate limit applies only to some models.
 *   detector  is the guardrail's detector, as 1 + enum proto_detector.
 *
 * These fields describe the moment of the refusal:
 *   limit        is the size of the budget or rate limit, or the org's unused credit line.
 *   spent        is the spending in the budget's current period.
 *   held         is the money set aside for other calls.
 *   unconfirmed  is the part of `held` for calls that are past their deadline.
 *   left         is the rest of the budget or rate limit, or the org's balance without held money.
 *   needed       is the amount that the call needed.
 *   reset_us     is when the budget resets, or 0 if it never does.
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

/* A `tally` command can report several refused calls, and each call gets its own id. A call's id
 * begins with this many bytes of the command's id. */
enum { PROTO_TALLY_ID_BYTES = 12 };

struct proto_result;
/* Extracts the cause from the result of a refused command. The cause's strings point to the same
 * memory as the result's. */
struct proto_cause proto_cause_of(const struct proto_result *r);
/* Returns the kind's name, or "?" for an unknown number. */
const char *proto_cause_name(unsigned kind);

#endif
