/* SPDX-License-Identifier: Apache-2.0
 * Usage (F40): who spent what. The body of the queries about it, and the rows of their answers.
 * The state machine says who may ask. The answers come from ledger/usage.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_USAGE_H
#define HOLDFAST_PROTO_MESSAGE_USAGE_H

#include "proto/message/cause.h"
#include "proto/message/people.h"
#include "proto/message/tries.h"

/* What usage is told by, beside team and key. */
#define PROTO_USAGE_NAMES(X) X(customer) X(user) X(agent) X(session) X(env) X(model) X(provider)

enum proto_dimension {
    PROTO_BY_team = 1,
    PROTO_BY_key,
#define X(name) PROTO_BY_##name,
    PROTO_USAGE_NAMES(X)
#undef X
        PROTO_BY_time, /* this one and the next are columns of an answer, but no values of `by` */
    PROTO_BY_other,
    PROTO_BY_member, /* a value of `by` again: whose personal key has called */
};
#define PROTO_BY(name) (1u << PROTO_BY_##name)

enum proto_step { PROTO_STEP_MINUTE = 1, PROTO_STEP_HOUR, PROTO_STEP_DAY, PROTO_STEP_MONTH };

/* With an order, the query `calls` gives the first PROTO_ANSWER_ROWS calls of the whole period. Its
 * pages are empty until the node has searched all of that period. */
enum proto_call_order { PROTO_ORDER_COSTLIEST = 1, PROTO_ORDER_CHEAPEST };

/* What happens to a call. */
enum proto_event {
    PROTO_EVENT_SETTLED = 1,
    PROTO_EVENT_RELEASED,
    PROTO_EVENT_REFUSED,
    PROTO_EVENT_ASSUMED,   /* nobody said how it ended, so the ledger has decided */
    PROTO_EVENT_CORRECTED, /* after that, somebody has said it */
    PROTO_EVENT_ADJUSTED,
    PROTO_EVENT_OPENED, /* never in an answer */
};

/* The reason of a rebate's row is this text, and then the date of the calls that it is for. */
#define PROTO_REBATE_REASON "rebate for "

/* "?" for an unknown number. */
const char *proto_dimension_name(unsigned dimension);
const char *proto_step_name(unsigned step);
const char *proto_event_name(unsigned event);
const char *proto_call_order_name(unsigned order);

#define PROTO_USAGE_WHO(F)                                                                         \
    F(U32, team, 0)                                                                                \
    F(U32, key, 0)                                                                                 \
    F(STR, customer, PROTO_NAME_MAX)                                                               \
    F(STR, user, PROTO_NAME_MAX)                                                                   \
    F(STR, agent, PROTO_NAME_MAX)                                                                  \
    F(STR, session, PROTO_NAME_MAX)                                                                \
    F(STR, env, PROTO_NAME_MAX)                                                                    \
    F(STR, model, PROTO_NAME_MAX)                                                                  \
    F(STR, provider, PROTO_NAME_MAX)

/* team to provider, event: only such calls; 0 or empty: all. failed: only errors and refusals.
 * since_us, until_us: from this time on, and before that one; 0: no bound.
 * by, also_by: a row for each value of these dimensions. step: and for each such span of time.
 * top: so many values get their own rows, those that spent most; 0: all.
 * partial: answer also if the node lacks a part of that time. member: only this one's personal keys.
 * call to row: the query `calls` searches for one call, and gives its events the oldest first.
 * call: the id of its hold or of its refusal. Without that: index, place: the entry of its receipt,
 * and 1 + the ordinal; place 0: the calls that this entry has refused. row: also the row of this id.
 * order: an enum proto_call_order, for the query `calls`; 0: the latest first.
 * request: the search also finds the calls whose request ID has this hash (request_id.h). */
#define PROTO_FIELDS_usage_query(F)                                                                \
    PROTO_USAGE_WHO(F)                                                                             \
    F(I64, since_us, 0)                                                                            \
    F(I64, until_us, 0)                                                                            \
    F(U8, by, 0)                                                                                   \
    F(U8, also_by, 0)                                                                              \
    F(U8, step, 0)                                                                                 \
    F(U32, top, 0)                                                                                 \
    F(U8, event, 0)                                                                                \
    F(BOOL, failed, 0)                                                                             \
    F(BOOL, partial, 0)                                                                            \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(U32, member, 0)                                                                              \
    F(LEVEL, billing, PROTO_LEVEL_BILLING)                                                         \
    F(UUID, call, 0)                                                                               \
    F(U64, index, 0)                                                                               \
    F(U32, place, 0)                                                                               \
    F(U64, row, 0)                                                                                 \
    F(LEVEL, charged, PROTO_LEVEL_CHARGED_CALLS)                                                   \
    F(U8, order, 0)                                                                                \
    F(U64, request, 0)
PROTO_DECLARE(usage_query)
static inline bool proto_usage_searches(const struct proto_usage_query *q)
{
    return !proto_uuid_none(&q->call) || q->index != 0 || q->row != 0 || q->request != 0;
}
/* The PROTO_BY() of each column that tells the rows of its answer apart. */
unsigned proto_usage_columns(const struct proto_usage_query *q);

/* cost, fee, written_off: what came into the org's accounts usage and fees, and what the operator
 * bore of the cost. spent: what the org paid. input_tokens: with the cached ones. */
#define PROTO_USAGE_FIGURES(F)                                                                     \
    F(I64, time_us, 0)                                                                             \
    PROTO_USAGE_WHO(F)                                                                             \
    F(STR, team_name, PROTO_NAME_MAX)                                                              \
    F(STR, key_label, PROTO_NAME_MAX)                                                              \
    F(I64, spent, 0)                                                                               \
    F(I64, cost, 0)                                                                                \
    F(I64, fee, 0)                                                                                 \
    F(I64, written_off, 0)                                                                         \
    F(I64, calls, 0)                                                                               \
    F(I64, errors, 0)                                                                              \
    F(I64, refused, 0)                                                                             \
    F(I64, input_tokens, 0)                                                                        \
    F(I64, cached_tokens, 0)                                                                       \
    F(I64, output_tokens, 0)                                                                       \
    F(I64, first_byte_ms, 0)

/* other: the sum of all that is not among the `top`. member, address: of the key; 0: it is shared.
 * given_back: the rebates, adjustments and corrections that have lowered `spent`.
 * estimated: what estimated and assumed calls were charged.
 * Both lack what a release before 0.10.0 has added up.
 * key_public: the public part of the key's present text.
 * free_calls: the `calls` that were released or waived, such as failed attempts and token counts.
 * It lacks what a release before 0.25.0 has added up. */
#define PROTO_FIELDS_usage_row(F)                                                                  \
    PROTO_USAGE_FIGURES(F)                                                                         \
    F(I64, mean_ms, 0)                                                                             \
    F(I64, p50_ms, 0)                                                                              \
    F(I64, p95_ms, 0)                                                                              \
    F(I64, p99_ms, 0)                                                                              \
    F(BOOL, other, 0)                                                                              \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(U32, member, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(LEVEL, parts, PROTO_LEVEL_DEBT)                                                              \
    F(I64, given_back, 0)                                                                          \
    F(I64, estimated, 0)                                                                           \
    F(LEVEL, names, PROTO_LEVEL_NAMES)                                                             \
    F(STR, key_public, PROTO_PUBLIC_MAX)                                                           \
    F(LEVEL, charged, PROTO_LEVEL_CHARGED_CALLS)                                                   \
    F(I64, free_calls, 0)
PROTO_DECLARE(usage_row)
/* `calls` counts each attempt at a provider. This counts only those that were charged. */
int64_t proto_usage_charged_calls(const struct proto_usage_row *row);

/* One event of a call. id: the same on every node; it rises with the log.
 * cause: of a refusal; none if an earlier release has stored it. tries: as in tries.h.
 * bill: an encoded proto_bill (bill.h), which only the rows of a search have. */
enum { PROTO_BILL_BYTES = 512 };
#define PROTO_FIELDS_call_row(F)                                                                   \
    PROTO_USAGE_FIGURES(F)                                                                         \
    F(U64, id, 0)                                                                                  \
    F(UUID, org, 0)                                                                                \
    F(UUID, hold, 0)                                                                               \
    F(U8, event, 0)                                                                                \
    F(U16, status, 0)                                                                              \
    F(STR, reason, PROTO_NAME_MAX)                                                                 \
    F(U32, took_ms, 0)                                                                             \
    F(BOOL, estimated, 0)                                                                          \
    F(BOOL, late, 0)                                                                               \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(U32, member, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(LEVEL, billing, PROTO_LEVEL_BILLING)                                                         \
    F(LIST, cause, cause)                                                                          \
    F(LEVEL, attention, PROTO_LEVEL_ATTENTION)                                                     \
    F(BIN, tries, PROTO_TRIES_BYTES)                                                               \
    F(LEVEL, names, PROTO_LEVEL_NAMES)                                                             \
    F(STR, key_public, PROTO_PUBLIC_MAX)                                                           \
    F(LEVEL, request_ids, PROTO_LEVEL_REQUEST_IDS)                                                 \
    F(BIN, bill, PROTO_BILL_BYTES)
PROTO_DECLARE(call_row)

/* The last 60 seconds. negative_attempts: refused because the balance was too small. */
#define PROTO_FIELDS_live_row(F)                                                                   \
    F(I64, opened, 0)                                                                              \
    F(I64, settled, 0)                                                                             \
    F(I64, released, 0)                                                                            \
    F(I64, refused_402, 0)                                                                         \
    F(I64, refused_429, 0)                                                                         \
    F(I64, refused_other, 0)                                                                       \
    F(I64, blocked, 0)                                                                             \
    F(I64, negative_attempts, 0)                                                                   \
    F(I64, spent, 0)                                                                               \
    F(I64, drift, 0)
PROTO_DECLARE(live_row)

/* A time whose usage the node lacks. since_us 0: from the beginning. */
#define PROTO_FIELDS_gap_row(F)                                                                    \
    F(I64, since_us, 0)                                                                            \
    F(I64, until_us, 0)
PROTO_DECLARE(gap_row)

#endif
