/* SPDX-License-Identifier: Apache-2.0
 * Commands: what callers ask of the ledger, and what its log holds. On the wire a command is an
 * array of head and body; head.kind says which message the body is. Amounts are nano-dollars, times
 * are microseconds UTC.
 *
 * The log holds a command as its caller sent it, except that every SECRET is replaced by its hash
 * (fields.h): nobody can use what the log holds as a credential.
 *
 * Old logs are read for ever: never reuse a kind's number, and only append fields (docs/develop/levels.md).
 */
#ifndef HOLDFAST_PROTO_MESSAGE_COMMAND_H
#define HOLDFAST_PROTO_MESSAGE_COMMAND_H

#include "proto/message/batches.h"
#include "proto/message/billing.h"
#include "proto/message/cause.h"
#include "proto/message/ceiling.h"
#include "proto/message/child.h"
#include "proto/message/edges.h"
#include "proto/message/head.h"
#include "proto/message/note.h"
#include "proto/message/people.h"
#include "proto/message/providers.h"
#include "proto/message/repeat.h"
#include "proto/message/role.h"
#include "proto/message/scim.h"
#include "proto/message/tries.h"
#include "proto/rules/access.h"
#include "proto/rules/alert.h"
#include "proto/rules/guardrail.h"
#include "proto/rules/units.h"
#include "proto/rules/zone.h"
#include "proto/wire/fields.h"

enum {
    PROTO_COMMAND_MAX = 60 * 1024, /* bytes of one encoded command */
    PROTO_ROWS_MAX = 48 * 1024,    /* bytes of price rows in one price_import */
    PROTO_COUNTED_MAX = 48 * 1024, /* bytes of `counted` in one budget_put */
    PROTO_SURPLUS_BYTES = 8192,    /* bytes of `calls` in one rebate */
    PROTO_OTHERS_BYTES = 16384,    /* bytes of `others` in one reserve or settle */
    PROTO_AUTHOR_MAX = 64,         /* bytes of `author` in one price_import */
    PROTO_MAX_candidate = 4,
    PROTO_MAX_usage = PROTO_UNIT_COUNT,
    PROTO_MAX_allowed = 16,
    PROTO_PATTERNS_BYTES = 504, /* of the models of a budget or rate limit */
    PROTO_ALERTS_MAX = 8,
    PROTO_SEALED_MAX = 1024, /* a channel's address, sealed by the vault */
    PROTO_MAX_report = 8,
    PROTO_ALIKE_BYTES = 4000, /* bytes of `alike` in one outbox_report */
};

/* id: a UUIDv7 that the caller makes; every retry has the same.
 * org: none for reserve, where the key decides, and for commands that concern the whole cluster.
 * cred: SHA-256 of the caller's secret. None for settle and release, which have a token; but a
 *     release that may come before its reserve has the reserve's.
 * ip: address of the person or program that asked.
 * deadline_us: the leader does not propose the command after this time, by its clock. 0: none.
 * attempt: only in an admin request with an Idempotency-Key (repeat.h). */
#define PROTO_FIELDS_command_head(F)                                                               \
    F(U8, kind, 0)                                                                                 \
    F(UUID, id, 0)                                                                                 \
    F(UUID, org, 0)                                                                                \
    F(SECRET, cred, 0)                                                                             \
    F(BIN, ip, PROTO_IP_MAX)                                                                       \
    F(I64, deadline_us, 0)                                                                         \
    F(LEVEL, repeats, PROTO_LEVEL_REPEATS)                                                         \
    F(LIST, attempt, attempt)
PROTO_DECLARE(command_head)

/* ---- elements ---- */
/* alias: the client's name for the model, if that is another. Budgets of either name count the
 * call. price: the row of the catalogue that prices the call, if that is not `model`. It is a third
 * name for budgets, and a key may have it in its list of models instead of `model`.
 * provider: where the call goes, for budgets of that scope. It is empty in `others`.
 * wanted: the hold may be as large as this instead of `amount` (ledger/core/reserve.c). It never
 * causes a refusal, a downgrade or a throttle of this call. */
#define PROTO_FIELDS_candidate(F)                                                                  \
    F(STR, model, PROTO_NAME_MAX)                                                                  \
    F(I64, amount, 0)                                                                              \
    F(STR, alias, PROTO_NAME_MAX)                                                                  \
    F(LEVEL, pricing, PROTO_LEVEL_PRICING)                                                         \
    F(STR, price, PROTO_NAME_MAX)                                                                  \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(STR, provider, PROTO_NAME_MAX)                                                               \
    F(LEVEL, larger_holds, PROTO_LEVEL_WANTED)                                                     \
    F(I64, wanted, 0)
PROTO_DECLARE(candidate)
#define PROTO_FIELDS_usage(F)                                                                      \
    F(U8, unit, 0)                                                                                 \
    F(I64, n, 0)
PROTO_DECLARE(usage)
#define PROTO_FIELDS_allowed(F) F(STR, model, PROTO_NAME_MAX)
PROTO_DECLARE(allowed)
/* What became of an attempt to deliver an item. outcome: enum proto_outcome. note: for people. */
#define PROTO_FIELDS_report(F)                                                                     \
    F(U32, item, 0)                                                                                \
    F(U8, outcome, 0)                                                                              \
    F(STR, note, PROTO_NAME_MAX)
PROTO_DECLARE(report)
/* What was spent under a budget. name: by whom, if its selector is `*`; else empty.
 * written_off: only for a recount. It is no part of `amount`. */
#define PROTO_FIELDS_counted(F)                                                                    \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(I64, amount, 0)                                                                              \
    F(LEVEL, recounts, PROTO_LEVEL_RECOUNT)                                                        \
    F(I64, written_off, 0)
PROTO_DECLARE(counted)
/* The part of a rebate that one call gets. */
#define PROTO_FIELDS_surplus(F)                                                                    \
    F(UUID, hold, 0)                                                                               \
    F(I64, cost, 0)                                                                                \
    F(I64, fee, 0)
PROTO_DECLARE(surplus)

/* ---- bodies ---- */
/* The first command of a log.
 * group: the number of this ledger in its cluster; requests name both.
 * machine: PROTO_MACHINE_VERSION, the version of the state machine's rules.
 * seed: a random value; the hash chain begins with it.
 * operator_hash: SHA-256 of SHA-256(operator token). */
#define PROTO_FIELDS_genesis(F)                                                                    \
    F(UUID, cluster, 0)                                                                            \
    F(U16, group, 0)                                                                               \
    F(U16, machine, 0)                                                                             \
    F(HASH, seed, 0)                                                                               \
    F(HASH, operator_hash, 0)
PROTO_DECLARE(genesis)
enum { PROTO_UNCONFIRMED_S = 86400 };           /* one day */
enum { PROTO_NEW_NAMES = 100000 };              /* a day */
#define PROTO_OVERRUN_LIMIT INT64_C(1000000000) /* one dollar */
/* The highest credit line, which is called unlimited: a billion dollars. */
#define PROTO_CREDIT_LINE_MAX INT64_C(1000000000000000000)
/* head.org: the new org's UUID, which the caller makes. billing_day: 1 to 28. fee_ppm: the
 * platform's fee in millionths of the cost. unconfirmed_s: how long the ledger waits to hear how a
 * call ended after its hold's deadline, at most 7 days; 0: PROTO_UNCONFIRMED_S. Then it charges the
 * whole hold, or nothing if waive_unconfirmed is set.
 * overrun_limit: what a call may cost beyond its hold, and what all calls of a day may cost beyond
 * their budgets. The rest is written off.
 * allow_provider_cost: accept PROTO_COST_PROVIDER in a settle.
 * utc_offset: its days begin so many whole hours before midnight UTC, -12 to 14.
 * zone, offsets: the name of its time zone, for people, and the zone itself (zone.h). Both or none are
 * given. They replace utc_offset. A utc_offset that is given without them replaces the zone.
 * new_names: under `*` budgets, in a day; further ones share a counter. 0: PROTO_NEW_NAMES.
 * max_rpm, max_tpm, max_parallel: the operator's own limits on all calls of the org, as in
 * limit_put; 0: none. If the org has a limit, too, the lower one counts.
 * low_balance: people are told when the balance falls below it; 0: never.
 * credit_line: how much its calls may spend beyond its balance (ledger/core/credit.h).
 * provisional_prices: a reserve may name `like` (provisional.h).
 * models: the operator's list for the org (access.h).
 * ceiling: enum proto_ceiling.
 * org_set changes the fields that are `given` (fields.h). For org_create the others are 0, but
 * billing_day is 1 and overrun_limit is PROTO_OVERRUN_LIMIT. */
#define PROTO_FIELDS_org_create(F)                                                                 \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U8, billing_day, 0)                                                                          \
    F(U32, fee_ppm, 0)                                                                             \
    F(BOOL, allow_unpriced, 0)                                                                     \
    F(BOOL, allow_unbounded, 0)                                                                    \
    F(U32, unconfirmed_s, 0)                                                                       \
    F(BOOL, waive_unconfirmed, 0)                                                                  \
    F(I64, overrun_limit, 0)                                                                       \
    F(BOOL, allow_provider_cost, 0)                                                                \
    F(U32, new_names, 0)                                                                           \
    F(U32, max_rpm, 0)                                                                             \
    F(U32, max_tpm, 0)                                                                             \
    F(U32, max_parallel, 0)                                                                        \
    F(I64, low_balance, 0)                                                                         \
    F(I64, utc_offset, 0)                                                                          \
    F(U32, given, 0)                                                                               \
    F(LEVEL, zones, PROTO_LEVEL_ZONES)                                                             \
    F(STR, zone, PROTO_ZONE_NAME_MAX)                                                              \
    F(BIN, offsets, PROTO_OFFSETS_MAX)                                                             \
    F(LEVEL, credit, PROTO_LEVEL_CREDIT)                                                           \
    F(I64, credit_line, 0)                                                                         \
    F(LEVEL, provisional, PROTO_LEVEL_PROVISIONAL)                                                 \
    F(BOOL, provisional_prices, 0)                                                                 \
    F(STR, models, PROTO_LIST_MAX)                                                                 \
    F(LEVEL, ceilings, PROTO_LEVEL_CEILING)                                                        \
    F(U8, ceiling, 0)                                                                              \
    F(BOOL, refusal_mail, 0)
PROTO_DECLARE(org_create)
#define PROTO_FIELDS_org_set(F) PROTO_FIELDS_org_create(F)
PROTO_DECLARE(org_set)
#define PROTO_FIELDS_org_pause(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(org_pause)
#define PROTO_FIELDS_org_resume(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(org_resume)
/* models: its list (access.h). */
#define PROTO_FIELDS_team_create(F)                                                                \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(LEVEL, access, PROTO_LEVEL_ACCESS)                                                           \
    F(STR, models, PROTO_LIST_MAX)
PROTO_DECLARE(team_create)
/* Changes the fields that are `given` (fields.h), which must not be 0. blocked: its keys get
 * KEY_BLOCKED, with the cause team_blocked (people.h). Refusal: TEAM_UNKNOWN, also for a deleted team.
 * name: the new name, whatever `given` says; empty: the name stays. */
#define PROTO_FIELDS_team_set(F)                                                                   \
    F(U32, team, 0)                                                                                \
    F(STR, models, PROTO_LIST_MAX)                                                                 \
    F(BOOL, blocked, 0)                                                                            \
    F(STR, reason, PROTO_REASON_MAX)                                                               \
    F(U32, given, 0)                                                                               \
    F(LEVEL, names, PROTO_LEVEL_NAMES)                                                             \
    F(STR, name, PROTO_NAME_MAX)
PROTO_DECLARE(team_set)
/* heir: the team that the pending invitations to this team then lead into; 0: none. */
#define PROTO_FIELDS_team_delete(F)                                                                \
    F(U32, team, 0)                                                                                \
    F(LEVEL, team_heir, PROTO_LEVEL_TEAM_HEIR)                                                     \
    F(U32, heir, 0)
PROTO_DECLARE(team_delete)
/* public: the part of `sk-hf-<public>-<secret>` that may be logged. secret: SHA-256 of the whole
 * text. expires_us: 0: never. models: that the key may use; empty: all.
 * window, budget: the key gets a budget of mode hard_block with this limit; window 0: none. Both are
 * made, or neither.
 * personal: it is a personal key of the sender, as every key is that a member makes. member: it is
 * one of this user. Such a key is in its user's team: `team` must be 0 or that one.
 * blocked: it is made blocked, as in key_set.
 * children: how many child keys its tree may cut a day (child.h); 0: PROTO_CHILD_CUTS.
 * no_children: it cuts none and holds nothing for tools, like a key from below that level.
 * env, customer: these replace the names that its calls and its child keys give; empty: none. */
#define PROTO_FIELDS_key_create(F)                                                                 \
    F(U32, team, 0)                                                                                \
    F(STR, public, PROTO_PUBLIC_MAX)                                                               \
    F(SECRET, secret, 0)                                                                           \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(STR, env, PROTO_NAME_MAX)                                                                    \
    F(I64, expires_us, 0)                                                                          \
    F(LIST, models, allowed)                                                                       \
    F(U8, window, 0)                                                                               \
    F(I64, budget, 0)                                                                              \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(BOOL, personal, 0)                                                                           \
    F(U32, member, 0)                                                                              \
    F(LEVEL, notes, PROTO_LEVEL_BATCHES)                                                           \
    F(BOOL, blocked, 0)                                                                            \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(U32, children, 0)                                                                            \
    F(BOOL, no_children, 0)                                                                        \
    F(LEVEL, customers, PROTO_LEVEL_KEY_CUSTOMER)                                                  \
    F(STR, customer, PROTO_NAME_MAX)
PROTO_DECLARE(key_create)
/* holdfast-run's keys have a label that begins with this text (ledger/core/run_keys.h). */
#define PROTO_RUN_LABEL "run-"
#define PROTO_FIELDS_key_revoke(F)                                                                 \
    F(U32, key, 0)                                                                                 \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(key_revoke)
/* Changes the fields that are `given` (fields.h), as in key_create. Below PROTO_LEVEL_BATCHES, the
 * bits of `team` and `blocked` are ignored.
 * team: the key moves to this team; 0: to none. Open holds and past spend stay with the old team. The
 *     key's budgets are not compared with the new team's, but are its children from now on. A move
 *     raises the org's rules_version. The key's own team is no move.
 * blocked: wherever an expired key gets KEY_EXPIRED, this one gets KEY_BLOCKED. That check comes after
 *     KEY_EXPIRED and before KEY_STOPPED. Clients below this level get KEY_REVOKED.
 * Refusals, in this order: KEY_UNKNOWN; KEY_REVOKED; then for a move: FORBIDDEN for a personal key
 * (it is recorded like any other result); TEAM_UNKNOWN, also for a deleted team.
 * children: as in key_create, but 0 means no_children. Its bit is ignored below its level. */
#define PROTO_FIELDS_key_set(F)                                                                    \
    F(U32, key, 0)                                                                                 \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(STR, env, PROTO_NAME_MAX)                                                                    \
    F(I64, expires_us, 0)                                                                          \
    F(LIST, models, allowed)                                                                       \
    F(U32, given, 0)                                                                               \
    F(LEVEL, notes, PROTO_LEVEL_BATCHES)                                                           \
    F(U32, team, 0)                                                                                \
    F(BOOL, blocked, 0)                                                                            \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(U32, children, 0)                                                                            \
    F(LEVEL, customers, PROTO_LEVEL_KEY_CUSTOMER)                                                  \
    F(STR, customer, PROTO_NAME_MAX)
PROTO_DECLARE(key_set)
/* Returns whether the command gives `blocked` and no other setting, as a team's lead must. */
static inline bool proto_key_set_only_blocks(const struct proto_key_set *c)
{
    const uint32_t settings = c->given & ~(1U << offsetof(struct proto_key_set_nth, key));
    return settings == 1U << offsetof(struct proto_key_set_nth, blocked);
}
/* The key keeps its number and gets a new public part and secret. The old secret works for
 * overlap_s more. Still older ones are refused at once, unless both rotations have an overlap and
 * the level is PROTO_LEVEL_OVERLAPS. Then all of them work until the new deadline, but none for
 * more than PROTO_OVERLAP_MAX_S after it was replaced. */
enum { PROTO_OVERLAP_MAX_S = 30 * 86400 };
#define PROTO_FIELDS_key_rotate(F)                                                                 \
    F(U32, key, 0)                                                                                 \
    F(STR, public, PROTO_PUBLIC_MAX)                                                               \
    F(SECRET, secret, 0)                                                                           \
    F(U32, overlap_s, 0)
PROTO_DECLARE(key_rotate)
PROTO_DECLARE(child_create)
/* A reserve that names a blocked customer is refused. */
#define PROTO_FIELDS_customer_block(F)                                                             \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(customer_block)
#define PROTO_FIELDS_customer_unblock(F) PROTO_FIELDS_customer_block(F)
PROTO_DECLARE(customer_unblock)
/* reference: an external id, such as a payment event's. Each can be used once. Empty: none. */
#define PROTO_FIELDS_deposit(F)                                                                    \
    F(I64, amount, 0)                                                                              \
    F(STR, reference, PROTO_NAME_MAX)                                                              \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(deposit)
#define PROTO_FIELDS_grant(F) PROTO_FIELDS_deposit(F)
PROTO_DECLARE(grant)
#define PROTO_FIELDS_refund(F) PROTO_FIELDS_deposit(F)
PROTO_DECLARE(refund)
#define PROTO_FIELDS_chargeback(F) PROTO_FIELDS_deposit(F)
PROTO_DECLARE(chargeback)
/* Gives back part of the charge for a settled hold. from_fees: out of the fee, not the usage.
 * free_budget: its budgets and child keys no longer count what was given back or written off
 * (ledger/core/budget/counted.h). The amount may then be 0. */
#define PROTO_FIELDS_adjust(F)                                                                     \
    F(UUID, hold, 0)                                                                               \
    F(I64, amount, 0)                                                                              \
    F(BOOL, from_fees, 0)                                                                          \
    F(STR, reason, PROTO_REASON_MAX)                                                               \
    F(LEVEL, write_offs, PROTO_LEVEL_WRITE_OFFS)                                                   \
    F(BOOL, free_budget, 0)
PROTO_DECLARE(adjust)
/* Gives back `cost` out of the account usage, and `fee` out of fees. Each first repays `drawn`, by way
 * of `available`; the rest goes to promo. Budgets and the key's `spent` stay as they are.
 * Refusals, in this order:
 *   MALFORMED              day_us is no midnight UTC after 1970-01-01
 *   AMOUNT_INVALID         cost or fee is negative, or their sum is 0 or no int64
 *   NOT_FOUND              the org never had the key, or the day has not begun
 *   REFERENCE_USED         the org has had a rebate for this day, key, customer, provider and model,
 *                          with the same `earlier`
 *   ADJUST_EXCEEDS_CHARGE  a cost is above usage less the write-offs that it cannot undo, or the
 *                          fee is above fees
 *   AMOUNT_OVERFLOW        the balance would be no int64
 * Afterwards usage and fees can have less than a hold has paid into them. Then an adjust of more than
 * its account has is ADJUST_EXCEEDS_CHARGE, and the correction of an assumed hold gives back only
 * what each account has: the rest stays its cost and its fee.
 * Usage shows a rebate as `adjusted` at the time of this command, without a hold.
 * `earlier` is the number of rebates that the sender has seen for this day, key, customer, provider
 * and model. So a rebate can be completed, but a sender that has missed one is refused.
 *
 * With `first`, it is the surplus of provisional prices (provisional.h), and its sum may be 0. It ends
 * the calls of that share whose ids are from first to last. `calls` has a proto_surplus for each that
 * gets money back, in the order of the holds' ids. These count as adjusted, so an adjust cannot give
 * the same money back again. revision: the org's, from before the sender has read the calls. Each
 * surplus and each adjust raises it. The refusals change like this:
 *   MALFORMED              also: last is below first, or `calls` is out of order or has other sums
 *   VERSION_CONFLICT       in the place of REFERENCE_USED: the org has another revision
 *   ADJUST_EXCEEDS_CHARGE  also: an adjust of one of the calls would get this refusal */
#define PROTO_FIELDS_rebate(F)                                                                     \
    F(I64, day_us, 0)                                                                              \
    F(U32, key, 0)                                                                                 \
    F(STR, customer, PROTO_NAME_MAX)                                                               \
    F(STR, provider, PROTO_NAME_MAX)                                                               \
    F(STR, model, PROTO_NAME_MAX)                                                                  \
    F(I64, cost, 0)                                                                                \
    F(I64, fee, 0)                                                                                 \
    F(STR, reason, PROTO_REASON_MAX)                                                               \
    F(LEVEL, provisional, PROTO_LEVEL_PROVISIONAL)                                                 \
    F(U64, share, 0)                                                                               \
    F(U64, first, 0)                                                                               \
    F(U64, last, 0)                                                                                \
    F(BOOL, estimated, 0)                                                                          \
    F(U32, revision, 0)                                                                            \
    F(BIN, calls, PROTO_SURPLUS_BYTES)                                                             \
    F(LEVEL, rebates, PROTO_LEVEL_REBATES)                                                         \
    F(U32, earlier, 0)
PROTO_DECLARE(rebate)
/* scope, window, mode: enums of budget.h.
 * subject: the team's, key's or member's number for those scopes, otherwise 0. The scope member may
 *     have the selector `*` instead: the default of each member (ledger/core/budget/budget_spender.h).
 * selector: the name, for the scopes customer, user, agent, session, model and env. `*`: any name;
 *     each has its own counter.
 * budget: its number; 0: a new one.
 * status: HTTP status of a refusal, 402 or 429.
 * override: accept a limit above a parent's. A team's budget is the parent of its keys' budgets, an
 *     org's of all others.
 * alerts: percentages, one byte each.
 * limit: PROTO_NO_LIMIT: only for throttle.
 * soft_limit: where auto_downgrade and throttle begin; 0: none.
 * downgrade_to: only for auto_downgrade: the cheaper model, as clients or the catalogue name it.
 * rpm: only for throttle: calls a minute above the soft limit.
 * counted: encoded proto_counted messages, one after the other: what was spent from counted_since_us
 *     on. Each counter of the present window is raised to at least its amount. Nothing is raised if the
 *     window began after that time, nor for a name that would share a counter (ledger/core/name.h).
 *     Both fields count whatever `given` says. A member's or key's name is its number in decimal.
 * models: it counts only calls of these (proto_model_matches); empty: all. At most
 *     PROTO_PATTERNS_BYTES, with one more byte for each.
 * invited: only for a new budget of the scope member. `subject` is then the number of a pending
 *     invitation, and the budget is for the member that this person will be. Refusal: MEMBER_UNKNOWN.
 * team: only for a `*` budget of members or keys, or from PROTO_LEVEL_REPLACEABLE on of a named scope
 *     (proto_scope_is_named). It is for this team's members or keys; 0: for all.
 * replaceable: only for a `*` budget of a named scope. A narrower budget replaces it.
 * recount: a proto_recount (message/recount.h) follows each entry of `counted`, which can then lower
 *     its counter. ledger/core/budget/budget_count.h has the rule.
 * A budget that exists changes in the fields that are `given` (fields.h). */
#define PROTO_NO_LIMIT INT64_MAX
#define PROTO_FIELDS_budget_put(F)                                                                 \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, selector, PROTO_NAME_MAX)                                                               \
    F(U32, budget, 0)                                                                              \
    F(U8, window, 0)                                                                               \
    F(I64, limit, 0)                                                                               \
    F(I64, soft_limit, 0)                                                                          \
    F(U8, mode, 0)                                                                                 \
    F(U16, status, 0)                                                                              \
    F(BOOL, override, 0)                                                                           \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(BIN, alerts, PROTO_ALERTS_MAX)                                                               \
    F(STR, downgrade_to, PROTO_NAME_MAX)                                                           \
    F(U32, rpm, 0)                                                                                 \
    F(U32, given, 0)                                                                               \
    F(LEVEL, counts, PROTO_LEVEL_COUNTED)                                                          \
    F(BIN, counted, PROTO_COUNTED_MAX)                                                             \
    F(I64, counted_since_us, 0)                                                                    \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(LIST, models, allowed)                                                                       \
    F(LEVEL, billing, PROTO_LEVEL_BILLING)                                                         \
    F(BOOL, forecast_alert, 0)                                                                     \
    F(LEVEL, names, PROTO_LEVEL_NAMES)                                                             \
    F(BOOL, invited, 0)                                                                            \
    F(LEVEL, team_defaults, PROTO_LEVEL_TEAM_DEFAULTS)                                             \
    F(U32, team, 0)                                                                                \
    F(LEVEL, defaults, PROTO_LEVEL_REPLACEABLE)                                                    \
    F(BOOL, replaceable, 0)                                                                        \
    F(LEVEL, recounts, PROTO_LEVEL_RECOUNT)                                                        \
    F(BOOL, recount, 0)
PROTO_DECLARE(budget_put)
#define PROTO_FIELDS_budget_delete(F)                                                              \
    F(U32, budget, 0)                                                                              \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(budget_delete)
/* Until the budget's window ends, its soft and hard limit are higher by `amount`. That replaces an
 * earlier raise; 0 takes it back. name: for whom, if each name has its own counter. */
#define PROTO_FIELDS_budget_raise(F)                                                               \
    F(U32, budget, 0)                                                                              \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(I64, amount, 0)                                                                              \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(budget_raise)
/* Limits on calls a minute, tokens a minute, and calls at once; 0: no such limit. There is one
 * record for each scope (org, team, key or customer) and subject or selector, which are those of
 * budget_put. It changes the fields that are `given` (fields.h) and keeps the counts.
 * strict: a call counts with the most tokens that it can use, so no minute sees more than tpm. Else
 * it counts with those that it is likely to use, and a minute can see more.
 * From PROTO_LEVEL_ACCESS on, the scope member counts all personal keys of a user. Its selector `*`
 * limits each member who has no own limit. FORBIDDEN: as for `models` of member_set.
 * skip_cache_reads: tokens that the provider reads from its cache do not count (tokens.h).
 * From PROTO_LEVEL_RATE_MODELS on, the scopes model and provider and the patterns in `models` choose
 * calls as in budget_put. A subject has one record for each set of patterns, so `models` names the
 * record whatever `given` says.
 * inherits: the values (rate_limit.h) that follow the limit of `*` from now on. From that level on,
 * so do the values that a new limit is not given. */
#define PROTO_FIELDS_limit_put(F)                                                                  \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, selector, PROTO_NAME_MAX)                                                               \
    F(U32, rpm, 0)                                                                                 \
    F(U32, tpm, 0)                                                                                 \
    F(U32, parallel, 0)                                                                            \
    F(BOOL, strict, 0)                                                                             \
    F(U32, given, 0)                                                                               \
    F(LEVEL, cache, PROTO_LEVEL_TOKENS)                                                            \
    F(BOOL, skip_cache_reads, 0)                                                                   \
    F(LEVEL, some_models, PROTO_LEVEL_RATE_MODELS)                                                 \
    F(LIST, models, allowed)                                                                       \
    F(LEVEL, inheritance, PROTO_LEVEL_INHERITS)                                                    \
    F(U32, inherits, 0)
PROTO_DECLARE(limit_put)
#define PROTO_FIELDS_limit_delete(F)                                                               \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, selector, PROTO_NAME_MAX)                                                               \
    F(STR, reason, PROTO_REASON_MAX)                                                               \
    F(LEVEL, some_models, PROTO_LEVEL_RATE_MODELS)                                                 \
    F(LIST, models, allowed)
PROTO_DECLARE(limit_delete)
/* A guardrail (guardrail.h). The fields from pii to attachments: enum proto_action.
 * pii_kinds, where: sets of enum proto_pii and proto_place. restore: enum proto_restore.
 * bare_phones: digits in the shape of a phone number count as one, whatever stands around them.
 * moderator: its name at the edges; empty: their first one. word_list: see proto_words_next.
 * always: the guardrail of a team or key does not replace this one.
 * spare_examples: loopback, private and documentation addresses and example domains are no findings.
 * moderate_answers: the moderator checks answers, too. `moderation` can be redact from that level on.
 * whole_request: enum proto_whole_request. In a row, 0 stands for proto_whole_request_implied.
 * inherit_words: its word list is added to those of wider guardrails, and does not replace them.
 * guardrail_put makes the guardrail of that name, or changes the fields that are `given`. */
#define PROTO_GUARDRAIL_FIELDS(F)                                                                  \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U8, pii, 0)                                                                                  \
    F(U8, secrets, 0)                                                                              \
    F(U8, injection, 0)                                                                            \
    F(U8, words, 0)                                                                                \
    F(U8, patterns, 0)                                                                             \
    F(U8, moderation, 0)                                                                           \
    F(U8, attachments, 0)                                                                          \
    F(U32, pii_kinds, 0)                                                                           \
    F(BOOL, bare_phones, 0)                                                                        \
    F(U32, where, 0)                                                                               \
    F(U8, restore, 0)                                                                              \
    F(BOOL, always, 0)                                                                             \
    F(STR, moderator, PROTO_NAME_MAX)                                                              \
    F(BIN, word_list, PROTO_WORDS_MAX)
#define PROTO_GUARDRAIL_LATER_FIELDS(F)                                                            \
    F(LEVEL, guards, PROTO_LEVEL_GUARDS)                                                           \
    F(BOOL, spare_examples, 0)                                                                     \
    F(BOOL, moderate_answers, 0)                                                                   \
    F(LEVEL, places, PROTO_LEVEL_GUARD_PLACES)                                                     \
    F(U8, whole_request, 0)                                                                        \
    F(BOOL, inherit_words, 0)
#define PROTO_FIELDS_guardrail_put(F)                                                              \
    PROTO_GUARDRAIL_FIELDS(F) F(U32, given, 0) PROTO_GUARDRAIL_LATER_FIELDS(F)
PROTO_DECLARE(guardrail_put)
#define PROTO_FIELDS_guardrail_delete(F)                                                           \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(guardrail_delete)
/* Sets the guardrail of the org, a team or a key; an empty name: none. selector: empty. */
#define PROTO_FIELDS_guardrail_bind(F)                                                             \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, selector, PROTO_NAME_MAX)                                                               \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(guardrail_bind)
/* The same for the system prompt that edges add to calls. text: see proto_lines_clean. */
#define PROTO_FIELDS_prompt_put(F)                                                                 \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, selector, PROTO_NAME_MAX)                                                               \
    F(BIN, text, PROTO_PROMPT_MAX)                                                                 \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(prompt_put)
/* version: the active one + 1. rows: `count` encoded proto_price messages. first: the number of the
 * first of them; rows are numbered from 1 without gaps. last: activate the version.
 * author: the person behind the edit token, for the audit trail (providers_audit.h). */
#define PROTO_FIELDS_price_import(F)                                                               \
    F(U32, version, 0)                                                                             \
    F(STR, source, PROTO_NAME_MAX)                                                                 \
    F(U32, first, 0)                                                                               \
    F(U32, count, 0)                                                                               \
    F(BOOL, last, 0)                                                                               \
    F(BIN, rows, PROTO_ROWS_MAX)                                                                   \
    F(LEVEL, authored, PROTO_LEVEL_PRICE_AUTHOR)                                                   \
    F(STR, author, PROTO_AUTHOR_MAX)
PROTO_DECLARE(price_import)

#define PROTO_RULES_ASK UINT32_MAX
enum proto_reserve_flag {
    PROTO_RESERVE_UNPRICED = 1,  /* the model has no price: the amount is the caller's guess */
    PROTO_RESERVE_UNBOUNDED = 2, /* the prices give no upper bound for a part of the call */
    PROTO_RESERVE_GROWS = 4,     /* the hold will be extended while the call runs */
    PROTO_RESERVE_FREE = 8,      /* providers bill nothing: the call needs no price, and no model */
    PROTO_RESERVE_OPTION = 16,   /* each candidate is MODEL@OPTION; keys and budgets go by MODEL */
    PROTO_RESERVE_TOOL = 32,     /* a direct client's hold that names a paid tool (child.h) */
    PROTO_RESERVE_LEASED = 64,   /* the caller renews the call's lease (ledger/core/lease.h) */
    PROTO_RESERVE_FLAGS = 127,   /* all of them */
};
/* How much of a candidate's `wanted` a hold may get (ledger/core/larger_hold.h). */
enum proto_share {
    PROTO_SHARE_SMALL = 0,     /* all open holds stay within a twentieth of the unspent money */
    PROTO_SHARE_OPTIONAL = 1,  /* they stay within a quarter of it */
    PROTO_SHARE_OWN_LIMIT = 2, /* the same, or all if that is at most a quarter of the free money */
};
/* Holds money for one call. The hold's id is the id of this command.
 * token: a random secret of the caller. It authorises settle, release and extend.
 * candidates: one without a model is a direct client's: budgets of models do not apply, and its
 * settle says what it cost, at most what is held.
 * candidates: the model that was asked for, then cheaper ones, the best first. One of these is taken
 *     only if an auto_downgrade budget names it (ledger/core/reserve.c). Each amount is an upper
 *     bound of the provider's cost; the ledger adds the org's platform fee.
 * price_version: of the prices that gave these amounts.
 * rules_version: of the org's rules that the caller knows (PROTO_QUERY_rules); 0: it knows none.
 *     Another one than the org's is refused with STALE_CONFIG. No org has PROTO_RULES_ASK.
 * ttl_us: the hold expires this long after the command's time stamp.
 * tokens: of input and output that the call is likely to need, for limits on tokens a minute.
 * most_tokens: that it can need at most, for limits that are strict.
 * least_tokens, cached_tokens, cacheable: how much of `tokens` is a guess, or may be free (tokens.h).
 * customer, user, agent, env, session: whose budgets the call counts towards; empty: nobody's. If
 *     the API key has an env or a customer, that one counts.
 * idempotency: SHA-256 of the client's Idempotency-Key; none: it sent none. Of several calls with
 *     the same API key and the same value, only one is made.
 * replaces: a released hold of the same call, which was sent to a provider that failed. Limits on
 *     calls a minute have counted the call already.
 * like: this row prices the first candidate, which has none (provisional.h). Keys and budgets do not
 *     go by it. The reserve is STALE_CONFIG unless it has the active price_version, and the org has
 *     provisional_prices.
 * others: encoded proto_candidate messages, one after the other: the models that the provider may run
 *     beside the candidate, each with the most that it can cost (ledger/core/budget/budget_others.h). One
 *     with an empty `model` is only a possible choice of the provider; `*` budgets ignore it.
 * others_amount: the most that they can cost together. It is a part of each candidate's amount.
 * alone: a bit for each candidate that runs without them.
 * waits, least_amount: after which refusals for money the caller will ask again (tentative.h).
 * reroutes: the caller tries another target if a provider's budget refuses, so no call is refused.
 * reroutes_limited: the same for a provider's rate limit.
 * share: enum proto_share. */
#define PROTO_FIELDS_reserve(F)                                                                    \
    F(SECRET, token, 0)                                                                            \
    F(U32, price_version, 0)                                                                       \
    F(U32, rules_version, 0)                                                                       \
    F(I64, ttl_us, 0)                                                                              \
    F(U32, flags, 0)                                                                               \
    F(U32, tokens, 0)                                                                              \
    F(U32, most_tokens, 0)                                                                         \
    F(STR, customer, PROTO_NAME_MAX)                                                               \
    F(STR, user, PROTO_NAME_MAX)                                                                   \
    F(STR, agent, PROTO_NAME_MAX)                                                                  \
    F(STR, env, PROTO_NAME_MAX)                                                                    \
    F(STR, session, PROTO_NAME_MAX)                                                                \
    F(HASH, idempotency, 0)                                                                        \
    F(UUID, replaces, 0)                                                                           \
    F(LIST, candidates, candidate)                                                                 \
    F(LEVEL, guesses, PROTO_LEVEL_TOKENS)                                                          \
    F(U32, least_tokens, 0)                                                                        \
    F(U32, cached_tokens, 0)                                                                       \
    F(BOOL, cacheable, 0)                                                                          \
    F(STR, like, PROTO_NAME_MAX)                                                                   \
    F(LEVEL, other_models, PROTO_LEVEL_OTHERS)                                                     \
    F(BIN, others, PROTO_OTHERS_BYTES)                                                             \
    F(I64, others_amount, 0)                                                                       \
    F(U8, alone, 0)                                                                                \
    F(BOOL, waits, 0)                                                                              \
    F(I64, least_amount, 0)                                                                        \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(BOOL, reroutes, 0)                                                                           \
    F(LEVEL, provider_limits, PROTO_LEVEL_RATE_MODELS)                                             \
    F(BOOL, reroutes_limited, 0)                                                                   \
    F(LEVEL, optional_parts, PROTO_LEVEL_OPTIONAL)                                                 \
    F(U8, share, 0)
PROTO_DECLARE(reserve)

enum proto_cost_source {
    PROTO_COST_USAGE = 0,    /* the units, at the hold's price version */
    PROTO_COST_PROVIDER = 1, /* `cost`, as the provider says; the units, if the org does not allow
                                that */
    PROTO_COST_ESTIMATE = 2, /* the units, which the edge has estimated */
    PROTO_COST_HOLD = 3,     /* the whole hold, or those units if they cost more; from level 18 */
};
/* How the provider answered; only for reports. status: of HTTP; 400 or more: the call failed.
 * took_ms, first_ms: until the answer's end, and until its first byte. 0 or empty: not known. */
#define PROTO_ENDING(F)                                                                            \
    F(U16, status, 0)                                                                              \
    F(U32, took_ms, 0)                                                                             \
    F(U32, first_ms, 0)                                                                            \
    F(STR, provider, PROTO_NAME_MAX)
/* request: the hash of the request ID that the client got (request_id.h); only for reports. It is 0
 * if that ID is the hold's own. */
#define PROTO_REQUEST(F)                                                                           \
    F(LEVEL, request_ids, PROTO_LEVEL_REQUEST_IDS)                                                 \
    F(U64, request, 0)
/* head.org: the hold's org. class: enum proto_class.
 * factor_ppm: each price is multiplied by so many millionths (proto_price_scale); 0: by 1.
 * option: what the provider has billed beyond the hold's row, as "@us" or "+us". The row of both
 *     names together prices the units, if the hold's version has it.
 * other_output: so many of the output tokens stand for what other models have cost in the call. That
 *     amount is then in `cost`. Both change no result: a provisional price needs them later.
 * others: as in the reserve, but the models that have run, each with what it has cost. It counts only
 *     if others_known is set. Both change budgets, and not the charge. */
enum { PROTO_OPTION_MAX = 31 };
#define PROTO_FIELDS_settle(F)                                                                     \
    F(UUID, hold, 0)                                                                               \
    F(SECRET, token, 0)                                                                            \
    F(U8, source, 0)                                                                               \
    F(I64, cost, 0)                                                                                \
    F(U8, class, 0)                                                                                \
    F(LIST, units, usage)                                                                          \
    PROTO_ENDING(F)                                                                                \
    F(LEVEL, pricing, PROTO_LEVEL_PRICING)                                                         \
    F(U32, factor_ppm, 0)                                                                          \
    F(STR, option, PROTO_OPTION_MAX)                                                               \
    F(LEVEL, provisional, PROTO_LEVEL_PROVISIONAL)                                                 \
    F(I64, other_output, 0)                                                                        \
    F(LEVEL, other_models, PROTO_LEVEL_OTHERS)                                                     \
    F(BIN, others, PROTO_OTHERS_BYTES)                                                             \
    F(BOOL, others_known, 0)                                                                       \
    PROTO_TRIES(F)                                                                                 \
    PROTO_REQUEST(F)
PROTO_DECLARE(settle)
/* In batch_settle: the units of lines that have the same price points. input: the input units of one of
 * these lines. option: as above. factor_ppm: replaces the batch's if no row of an option prices the
 * group; 0: it does not. */
#define PROTO_FIELDS_batch_group(F)                                                                \
    F(U32, input, 0)                                                                               \
    F(STR, option, PROTO_OPTION_MAX)                                                               \
    F(U32, factor_ppm, 0)                                                                          \
    F(LIST, units, usage)
PROTO_DECLARE(batch_group)
#define PROTO_FIELDS_release(F)                                                                    \
    F(UUID, hold, 0)                                                                               \
    F(SECRET, token, 0)                                                                            \
    F(U8, reason, 0)                                                                               \
    PROTO_ENDING(F)                                                                                \
    PROTO_TRIES(F)                                                                                 \
    PROTO_REQUEST(F)
PROTO_DECLARE(release)
/* Calls of the key in head.cred that were refused without an entry in the log; only for reports.
 * status: of HTTP. reason: the error's code. code: enum proto_code, if it is one of the ledger's.
 * blocked: by a guardrail. The names are those of a reserve. cause: of the first of these calls; the
 * ledger takes any, and it changes no result. */
#define PROTO_FIELDS_tally(F)                                                                      \
    F(U32, calls, 0)                                                                               \
    F(U16, status, 0)                                                                              \
    F(U16, code, 0)                                                                                \
    F(BOOL, blocked, 0)                                                                            \
    F(STR, reason, PROTO_NAME_MAX)                                                                 \
    F(STR, model, PROTO_NAME_MAX)                                                                  \
    F(STR, customer, PROTO_NAME_MAX)                                                               \
    F(STR, user, PROTO_NAME_MAX)                                                                   \
    F(STR, agent, PROTO_NAME_MAX)                                                                  \
    F(STR, env, PROTO_NAME_MAX)                                                                    \
    F(STR, session, PROTO_NAME_MAX)                                                                \
    F(LEVEL, billing, PROTO_LEVEL_BILLING)                                                         \
    F(LIST, cause, cause)
PROTO_DECLARE(tally)
/* amount: added to the hold; 0: only its deadline changes. ttl_us: the hold's deadline is at least
 * this long after this command's time stamp. whole: the hold covers all that the call can cost now,
 * and will not be extended again. tokens: as in the reserve, by what is known now.
 * From PROTO_LEVEL_LOST_EDGES on, these four may all be 0. The command then only renews the lease.
 *
 * With shrink_from, the command lowers the hold to shrink_to and the fee on that. `amount`, `ttl_us`
 * and `tokens` must be 0. Without `whole`, the hold counts as one that will be extended again.
 * shrink_from is the hold's amount as the last answer has told it. So that a late or repeated command
 * takes away nothing that was added since, a hold shrinks only from exactly that amount, and only once.
 * It keeps what the budgets of its `others` hold, and a batch keeps all. Like a renewal, the command is
 * OK for every open hold, and its answer has the amount that is held afterwards. */
#define PROTO_FIELDS_extend(F)                                                                     \
    F(UUID, hold, 0)                                                                               \
    F(SECRET, token, 0)                                                                            \
    F(I64, amount, 0)                                                                              \
    F(I64, ttl_us, 0)                                                                              \
    F(BOOL, whole, 0)                                                                              \
    F(U32, tokens, 0)                                                                              \
    F(LEVEL, shrink, PROTO_LEVEL_SHRINK)                                                           \
    F(I64, shrink_from, 0)                                                                         \
    F(I64, shrink_to, 0)
PROTO_DECLARE(extend)
/* Ends a hold whose deadline has passed, or whose key was revoked, as the operator knows it: charges
 * `amount` of it, fee included, and gives the rest back. */
#define PROTO_FIELDS_hold_end(F)                                                                   \
    F(UUID, hold, 0)                                                                               \
    F(I64, amount, 0)                                                                              \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(hold_end)

/* ---- the cluster itself; only for the operator ---- */
/* Raises the feature level (proto/wire/level.h). It cannot be lowered again. */
#define PROTO_FIELDS_feature_level(F) F(U32, level, 0)
PROTO_DECLARE(feature_level)
/* Makes the node the leader. 0: the node whose log is most up to date. */
#define PROTO_FIELDS_cluster_transfer(F) F(U32, node, 0)
PROTO_DECLARE(cluster_transfer)
/* Adds a node. It gets a vote when it has caught up with the log. address: its peer port,
 * "host:port". */
#define PROTO_FIELDS_cluster_add(F)                                                                \
    F(U32, node, 0)                                                                                \
    F(STR, address, PROTO_NAME_MAX)
PROTO_DECLARE(cluster_add)
#define PROTO_FIELDS_cluster_remove(F)                                                             \
    F(U32, node, 0)                                                                                \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(cluster_remove)
/* Replaces the operator token. secret: SHA-256 of the new one. The old one is refused at once, so a
 * retry of this very command is, too. */
#define PROTO_FIELDS_operator_rotate(F) F(SECRET, secret, 0)
PROTO_DECLARE(operator_rotate)
/* Replaces the operator token without a credential. The leader checks the other two fields before it
 * proposes the command (ledger/node/token_reset.h). */
enum { PROTO_SIGNATURE_BYTES = 64 };
#define PROTO_FIELDS_operator_reset(F)                                                             \
    F(SECRET, secret, 0)                                                                           \
    F(UUID, challenge, 0)                                                                          \
    F(BIN, signature, PROTO_SIGNATURE_BYTES)
PROTO_DECLARE(operator_reset)
/* Remembers where a setting exists (proto/message/lone.h). A `machine` of 0 forgets the setting. */
#define PROTO_FIELDS_setting_note(F)                                                               \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U64, machine, 0)                                                                             \
    F(STR, place, PROTO_NAME_MAX)
PROTO_DECLARE(setting_note)
/* Sets replicated time back to time_us, after wrong clocks had moved it ahead. */
#define PROTO_FIELDS_cluster_set_time(F)                                                           \
    F(I64, time_us, 0)                                                                             \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(cluster_set_time)

/* ---- alerts, and how they are told (F19, F20) ---- */
/* A service is an edge that does more than serve calls. secret: SHA-256 of its token. */
enum proto_service_right {
    PROTO_SERVICE_MAIL = 1,
    PROTO_SERVICE_RIGHTS = 1, /* all before PROTO_LEVEL_PEOPLE */
    PROTO_SERVICE_PEOPLE = 2,
    PROTO_SERVICE_BILLING = 4,
    PROTO_SERVICE_BATCHES = 8,
    PROTO_SERVICE_PROVIDERS = 16,
};
#define PROTO_FIELDS_service_make(F)                                                               \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U32, rights, 0)                                                                              \
    F(SECRET, secret, 0)
PROTO_DECLARE(service_make)
#define PROTO_FIELDS_service_revoke(F)                                                             \
    F(U32, service, 0)                                                                             \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(service_revoke)
/* Where an org's alerts go. channel: its number; 0: a new one. hint: what people may see of the
 * address. sealed: the address; empty: the channel keeps the one it has, with hint and code.
 * code: SHA-256 of a text that only the address is told, which must come back in channel_confirm.
 * Until then the address gets nothing else. Needed for e-mail, none for the other kinds. */
#define PROTO_FIELDS_channel_put(F)                                                                \
    F(U32, channel, 0)                                                                             \
    F(U8, kind, 0)                                                                                 \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(STR, hint, PROTO_NAME_MAX)                                                                   \
    F(BIN, sealed, PROTO_SEALED_MAX)                                                               \
    F(SECRET, code, 0)
PROTO_DECLARE(channel_put)
#define PROTO_FIELDS_channel_delete(F)                                                             \
    F(U32, channel, 0)                                                                             \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(channel_delete)
#define PROTO_FIELDS_channel_confirm(F)                                                            \
    F(U32, channel, 0)                                                                             \
    F(SECRET, code, 0)
PROTO_DECLARE(channel_confirm)
/* Sends a test message; to an address that is not confirmed: its code once more. */
#define PROTO_FIELDS_channel_test(F) F(U32, channel, 0)
PROTO_DECLARE(channel_test)
/* Gives one courier the duty to deliver, or lets it keep the duty.
 * cluster: where the courier works. A restored cluster has another UUID than the one that wrote the
 *     outbox, so nothing is sent twice before an operator has sent outbox_resume.
 * holder: a random number of the courier's process. ttl_us: at most an hour; 0: gives it back.
 * no_mail: the courier has no mail server.
 * posted: the number of the last head that it has posted; 0: none. It changes no result.
 * notices: it mails the notices of ledger/core/people/notice.h, so the ledger looks for due ones.
 * expiry: the label of an alert `certificate` to write; empty: none.
 * outages: verdicts on providers. operator_org: the org that is told of them (ledger/core/outage.h).
 * names_org: operator_org is the courier's setting, even if it is empty and there are no outages.
 * troubles: the verdicts that the courier has got in a duty_row. */
#define PROTO_FIELDS_outbox_lease(F)                                                               \
    F(UUID, cluster, 0)                                                                            \
    F(U64, holder, 0)                                                                              \
    F(I64, ttl_us, 0)                                                                              \
    F(LEVEL, courier, PROTO_LEVEL_CREDIT)                                                          \
    F(BOOL, no_mail, 0)                                                                            \
    F(LEVEL, heads, PROTO_LEVEL_BILLING)                                                           \
    F(U32, posted, 0)                                                                              \
    F(LEVEL, leavers, PROTO_LEVEL_LEAVERS)                                                         \
    F(BOOL, notices, 0)                                                                            \
    F(LEVEL, certificates, PROTO_LEVEL_EXPIRY)                                                     \
    F(STR, expiry, PROTO_NAME_MAX)                                                                 \
    F(LEVEL, attention, PROTO_LEVEL_ATTENTION)                                                     \
    F(LIST, outages, outage)                                                                       \
    F(STR, operator_org, PROTO_NAME_MAX)                                                           \
    F(LEVEL, trouble, PROTO_LEVEL_TROUBLE)                                                         \
    F(BOOL, names_org, 0)                                                                          \
    F(LIST, troubles, trouble)
PROTO_DECLARE(outbox_lease)
/* Only from the holder of the lease. The ledger says when a failed item is tried again.
 * alike: further items that share the outcome and note of the last report, as big-endian numbers of
 * four bytes. So all items of a failed message become due again at the same moment. */
#define PROTO_FIELDS_outbox_report(F)                                                              \
    F(U64, holder, 0)                                                                              \
    F(LIST, reports, report)                                                                       \
    F(LEVEL, batches, PROTO_LEVEL_ALERT_BATCHES)                                                   \
    F(BIN, alike, PROTO_ALIKE_BYTES)
PROTO_DECLARE(outbox_report)
/* Tries an item of the org again at once, whether it is dead or waits. item 0: all that are dead, of
 * one channel or (channel 0) of all. */
#define PROTO_FIELDS_outbox_retry(F)                                                               \
    F(U32, item, 0)                                                                                \
    F(U32, channel, 0)
PROTO_DECLARE(outbox_retry)
#define PROTO_FIELDS_outbox_resume(F) F(UUID, cluster, 0)
PROTO_DECLARE(outbox_resume)

/* ---- admin tokens, and the sessions of browsers (ledger/core/login.h) ---- */
/* role: admin, viewer or scim. public, secret, expires_us: as in key_create. */
#define PROTO_FIELDS_token_create(F)                                                               \
    F(STR, public, PROTO_PUBLIC_MAX)                                                               \
    F(SECRET, secret, 0)                                                                           \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(U8, role, 0)                                                                                 \
    F(I64, expires_us, 0)
PROTO_DECLARE(token_create)
#define PROTO_FIELDS_token_revoke(F)                                                               \
    F(U32, token, 0)                                                                               \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(token_revoke)
/* A secret that can start one session within ttl_s. role: admin or viewer of head.org; without an
 * org: operator. */
enum { PROTO_LINK_MAX_S = 86400 };
#define PROTO_FIELDS_link_make(F)                                                                  \
    F(SECRET, secret, 0)                                                                           \
    F(U8, role, 0)                                                                                 \
    F(U32, ttl_s, 0)
PROTO_DECLARE(link_make)
/* Sent with a link or an admin token. secret: of the new session. */
#define PROTO_FIELDS_session_start(F) F(SECRET, secret, 0)
PROTO_DECLARE(session_start)
/* Sent with the session. */
#define PROTO_FIELDS_session_end(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(session_end)
/* An operator's session reads an org only after this command, which the org's audit trail shows. */
#define PROTO_FIELDS_org_open(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(org_open)

/* X(kind, name, hot, right, level, disk)
 *   hot    sent for every call, or every few seconds. These commands get no audit record, and their
 *          ids are remembered for a shorter time
 *   right  that the sender needs (role.h); `none`: the first command, and those with a hold's
 *          token. ledger/core/authority.c narrows org_set, token_create and the commands of sessions
 *   level  the first feature level that has it, without PROTO_LEVEL_ (level.h)
 *   disk   what the leader does with it when disks are nearly full. New work is `refused`. A command
 *          `passes` if it ends or extends what is open, tells what was written, stops spending, or
 *          mends the cluster. So does signing in: the kill switch is in the dashboard, too */
#define PROTO_COMMANDS(X)                                                                          \
    X(1, genesis, 0, none, FIRST, refused)                                                         \
    X(2, org_create, 0, operate, FIRST, refused)                                                   \
    X(3, org_set, 0, manage, FIRST, refused)                                                       \
    X(4, org_pause, 0, manage, FIRST, passes)                                                      \
    X(5, org_resume, 0, manage, FIRST, passes)                                                     \
    X(10, team_create, 0, manage, FIRST, refused)                                                  \
    X(11, team_delete, 0, manage, FIRST, passes)                                                   \
    X(12, team_set, 0, manage, ACCESS, passes)                                                     \
    X(20, key_create, 0, keys, FIRST, refused)                                                     \
    X(21, key_revoke, 0, keys, FIRST, passes)                                                      \
    X(22, key_rotate, 0, keys, FIRST, passes)                                                      \
    X(23, key_set, 0, manage, FIRST, refused)                                                      \
    X(24, customer_block, 0, manage, FIRST, passes)                                                \
    X(25, customer_unblock, 0, manage, FIRST, refused)                                             \
    X(26, note_put, 0, manage, BATCHES, refused)                                                   \
    X(30, deposit, 0, operate, FIRST, refused)                                                     \
    X(31, grant, 0, operate, FIRST, refused)                                                       \
    X(32, refund, 0, operate, FIRST, refused)                                                      \
    X(33, adjust, 0, operate, FIRST, refused)                                                      \
    X(34, chargeback, 0, operate, FIRST, refused)                                                  \
    X(35, rebate, 0, operate, BILLING, refused)                                                    \
    X(40, budget_put, 0, manage, FIRST, refused)                                                   \
    X(41, budget_delete, 0, manage, FIRST, passes)                                                 \
    X(42, limit_put, 0, manage, FIRST, refused)                                                    \
    X(43, limit_delete, 0, manage, FIRST, refused)                                                 \
    X(44, budget_raise, 0, manage, FIRST, refused)                                                 \
    X(45, guardrail_put, 0, manage, FIRST, refused)                                                \
    X(46, guardrail_delete, 0, manage, FIRST, refused)                                             \
    X(47, guardrail_bind, 0, manage, FIRST, refused)                                               \
    X(48, prompt_put, 0, manage, FIRST, refused)                                                   \
    X(50, price_import, 0, host, FIRST, refused)                                                   \
    X(60, reserve, 1, call, FIRST, refused)                                                        \
    X(61, settle, 1, none, FIRST, passes)                                                          \
    X(62, release, 1, none, FIRST, passes)                                                         \
    X(63, extend, 1, call, FIRST, passes)                                                          \
    X(64, hold_end, 0, operate, FIRST, refused)                                                    \
    X(65, tally, 1, call, FIRST, refused)                                                          \
    X(70, feature_level, 0, host, FIRST, passes)                                                   \
    X(71, cluster_transfer, 0, host, FIRST, passes)                                                \
    X(72, cluster_add, 0, host, FIRST, passes)                                                     \
    X(73, cluster_remove, 0, host, FIRST, passes)                                                  \
    X(74, cluster_set_time, 0, host, FIRST, passes)                                                \
    X(75, operator_rotate, 0, host, FIRST, passes)                                                 \
    X(76, head_close, 0, host, BILLING, passes)                                                    \
    X(80, service_make, 0, host, FIRST, refused)                                                   \
    X(81, service_revoke, 0, operate, FIRST, passes)                                               \
    X(82, channel_put, 0, manage, FIRST, refused)                                                  \
    X(83, channel_delete, 0, manage, FIRST, passes)                                                \
    X(84, channel_confirm, 0, manage, FIRST, refused)                                              \
    X(85, channel_test, 0, manage, FIRST, refused)                                                 \
    X(86, outbox_lease, 1, deliver, FIRST, passes)                                                 \
    X(87, outbox_report, 1, deliver, FIRST, passes)                                                \
    X(88, outbox_retry, 0, manage, FIRST, refused)                                                 \
    X(89, outbox_resume, 0, host, FIRST, refused)                                                  \
    X(90, token_create, 0, access, FIRST, refused)                                                 \
    X(91, token_revoke, 0, access, FIRST, passes)                                                  \
    X(92, link_make, 0, host, FIRST, passes)                                                       \
    X(93, session_start, 0, session, FIRST, passes)                                                \
    X(94, session_end, 0, session, FIRST, passes)                                                  \
    X(95, org_open, 0, operate, FIRST, passes)                                                     \
    X(98, operator_reset, 0, none, NEW_TOKEN, passes)                                              \
    X(99, setting_note, 1, host, LONE_SETTINGS, passes)                                            \
    X(100, invite_make, 0, access, PEOPLE, refused)                                                \
    X(101, invite_revoke, 0, access, PEOPLE, passes)                                               \
    X(102, invite_accept, 0, session, PEOPLE, passes)                                              \
    X(103, member_set, 0, access, PEOPLE, passes)                                                  \
    X(104, member_remove, 0, access, PEOPLE, passes)                                               \
    X(105, member_leave, 0, account, PEOPLE, passes)                                               \
    X(106, member_link, 0, host, PEOPLE, passes)                                                   \
    X(107, account_set, 0, account, PEOPLE, refused)                                               \
    X(108, password_set, 0, account, PEOPLE, passes)                                               \
    X(109, sessions_end, 0, account, PEOPLE, passes)                                               \
    X(110, people_set, 0, access, PEOPLE, refused)                                                 \
    X(111, org_delete, 0, own, PEOPLE, passes)                                                     \
    X(112, link_ask, 1, people, PEOPLE, passes)                                                    \
    X(113, password_use, 0, people, PEOPLE, passes)                                                \
    X(114, sso_use, 0, people, PEOPLE, passes)                                                     \
    X(115, org_found, 0, people, PEOPLE, refused)                                                  \
    X(116, vault_check, 0, people, PEOPLE, passes)                                                 \
    X(117, vault_replace, 0, host, PEOPLE, passes)                                                 \
    X(118, scim_put, 0, provision, SCIM, passes)                                                   \
    X(119, scim_delete, 0, provision, SCIM, passes)                                                \
    X(120, payment_start, 0, own, BILLING, refused)                                                \
    X(121, payment_try, 1, billing, BILLING, passes)                                               \
    X(122, payment_report, 1, billing, BILLING, passes)                                            \
    X(123, payment_wake, 1, billing, BILLING, passes)                                              \
    X(124, topup_set, 0, own, BILLING, refused)                                                    \
    X(125, topup_off, 0, own, BILLING, passes)                                                     \
    X(126, plan_put, 0, operate, BILLING, refused)                                                 \
    X(127, plan_retire, 0, operate, BILLING, refused)                                              \
    X(128, plan_assign, 0, operate, BILLING, refused)                                              \
    X(129, plan_cancel, 0, own, BILLING, refused)                                                  \
    X(130, payment_abandon, 0, operate, BILLING, passes)                                           \
    X(131, batch_open, 1, none, BATCHES, refused)                                                  \
    X(132, batch_note, 1, none, BATCHES, passes)                                                   \
    X(133, batch_take, 1, batches, BATCHES, passes)                                                \
    X(134, batch_find, 1, batches, BATCHES, passes)                                                \
    X(135, batch_settle, 1, batches, BATCHES, passes)                                              \
    X(136, batch_keep, 1, batches, OWN_BATCHES, passes)                                            \
    X(137, batch_store, 1, batches, OWN_BATCHES, passes)                                           \
    X(138, batch_use, 1, call, OWN_BATCHES, passes)                                                \
    X(139, batch_set, 0, manage, OWN_BATCHES, refused)                                             \
    X(140, providers_put, 0, providers, PROVIDERS, passes)                                         \
    X(150, child_create, 1, call, CHILDREN, refused)                                               \
    X(151, child_revoke, 1, call, CHILDREN, passes)                                                \
    X(152, child_end, 0, keys, CHILDREN, passes)                                                   \
    X(153, repeat_end, 0, identify, REPEATS, passes)

enum proto_command_kind {
#define X(number, name, ...) PROTO_CMD_##name = number,
    PROTO_COMMANDS(X)
#undef X
        PROTO_CMD_MAX = 154
};

/* The column `level`; PROTO_LEVEL_FIRST for an unknown kind. Ask proto_level_of, which tests replace. */
static inline uint32_t proto_command_first_level(unsigned kind)
{
#define X(number, name, hot, right, level, disk) [number] = PROTO_LEVEL_##level,
    static const uint16_t levels[PROTO_CMD_MAX] = {PROTO_COMMANDS(X)};
#undef X
    return kind < PROTO_CMD_MAX && levels[kind] != 0 ? levels[kind] : PROTO_LEVEL_FIRST;
}

struct proto_command {
    struct proto_command_head head;
    union {
#define X(number, name, ...) struct proto_##name name;
        PROTO_COMMANDS(X)
#undef X
    } body;
    uint32_t fields_level; /* as proto_reader.level; set by proto_command_get */
};

/* false: unknown kind, or no room. */
bool proto_command_put(struct proto_writer *w, const struct proto_command *c);
/* The feature level that a decoded command needs, by its kind and its fields. */
uint32_t proto_command_level(const struct proto_command *c);
/* Decodes exactly n bytes; the views in *c point into them. false: *error is the cause (static
 * text). */
bool proto_command_get(const void *p, size_t n, struct proto_command *c, const char **error);
/* Replaces every SECRET of the encoded command by its hash, in place. false: the bytes cannot be
 * decoded. They may hold a secret in clear: never log them. */
bool proto_command_seal(uint8_t *p, size_t n, const char **error);
void proto_command_print(struct proto_text *t, const struct proto_command *c);
/* Returns the kind of an encoded command of any release, or 0 if the bytes do not begin as one. */
unsigned proto_command_kind(const void *p, size_t n);
/* Whether it changes the cluster itself, not an org. */
static inline bool proto_command_cluster(unsigned kind)
{
    return kind >= PROTO_CMD_feature_level && kind <= PROTO_CMD_cluster_set_time;
}
const char *proto_command_name(unsigned kind); /* "?" for none */
bool proto_command_hot(unsigned kind);
/* Whether it is new work, which is refused when disks are nearly full. */
bool proto_command_grows(unsigned kind);

#endif
