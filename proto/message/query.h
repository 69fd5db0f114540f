/* SPDX-License-Identifier: Apache-2.0
 * Queries: what callers may read, and the rows of the answers. On the wire a query is its head. An
 * answer is [code, next, [row, ...]]; each row is a bin that holds the message named in
 * PROTO_QUERIES.
 *
 * A query reads one org (head.org) or none.
 *
 * of, name: which record the query is about, if it is about one.
 *
 * Long answers come in pages. `after`: the last number of the page before; 0: the first page.
 * `next`: pass it as `after` to get the next page; 0: there is none. A page may be empty although
 * another one follows.
 *
 * The fields from `rows` on are *hints*, which keep a query cheap in a large org (hint.h).
 */
#ifndef HOLDFAST_PROTO_MESSAGE_QUERY_H
#define HOLDFAST_PROTO_MESSAGE_QUERY_H

#include "proto/message/command.h"
#include "proto/message/month.h"
#include "proto/message/provisional.h"
#include "proto/message/usage.h"
#include "proto/rules/price.h"

enum {
    PROTO_QUERY_MAX = 2048,        /* bytes of one encoded query */
    PROTO_QUERY_EDGES_MAX = PROTO_QUERY_MAX + PROTO_EDGE_REPORT_MAX, /* of the query `edges` */
    PROTO_ANSWER_MAX = 256 * 1024, /* bytes of one encoded answer */
    PROTO_ANSWER_ROWS = 256,       /* rows of one page */
    PROTO_HINT_MAX = 256,          /* bytes of a text in a hint */
};

#define PROTO_FIELDS_query_head(F)                                                                 \
    F(U8, kind, 0)                                                                                 \
    F(UUID, org, 0)                                                                                \
    F(SECRET, cred, 0)                                                                             \
    F(U64, after, 0)                                                                               \
    F(U32, of, 0)                                                                                  \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(LEVEL, hints, PROTO_LEVEL_MANY_KEYS)                                                         \
    F(U16, rows, 0)                                                                                \
    F(BIN, label, PROTO_HINT_MAX)                                                                  \
    F(BIN, search, PROTO_HINT_MAX)                                                                 \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(BIN, selector, PROTO_HINT_MAX)
PROTO_DECLARE(query_head)

/* X(number, name, row, right, also). The asker needs one of the two rights (role.h); `none`, twice:
 * no credential. With only the right `call`, a key gets the rows about itself. */
#define PROTO_QUERIES(X)                                                                                   \
    X(1, whoami, identity, identify, none) /* whose credential head.cred is */                             \
    X(2, orgs, org_row, read, people)      /* after: number of orgs read so far */                         \
    X(3, teams, team_row, read, people)    /* of head.org */                                               \
    X(4, keys, key_row, read, call)        /* of head.org; of: only this member's live ones */             \
    /* of head.org, with the current counter; of: only those that bind this member; see below */           \
    X(5, budgets, budget_row, read, call)                                                                  \
    /* after: a row's number; its upper 32 bits: a version, 0: the active */                               \
    X(6, prices, price, none, none)                                                                        \
    /* of head.org; none: of the cluster. of 1: the latest first */                                        \
    X(7, audit, audit_row, audit, none)                                                                    \
    X(8, totals, totals_row, none, none) /* one row: versions and counts */                                \
    /* of head.org, which the operator may end; one page. after: only of this key; 0: all */               \
    X(9, holds, hold_row, read, none)                                                                      \
    X(10, limits, limit_row, read, none)  /* of head.org */                                                \
    X(11, budget, budget_row, read, call) /* number `of`, and what `name` has spent of it */               \
    X(12, rules, rules_row, call, none)   /* one row: what edges decide by for the asking key */           \
    X(13, services, service_row, operate, none)                                                            \
    X(14, channels, channel_row, read, none) /* of head.org */                                             \
    /* of head.org, the latest first; after: number of the last one */                                     \
    X(15, alerts, alert_row, read, none)                                                                   \
    /* due items of all orgs, for channels; of 1: and invitations; 2: and owners; 3: and notices */        \
    X(16, outbox, item_row, deliver, none)                                                                 \
    X(17, items, item_row, read, deliver)        /* all items of head.org, waiting or dead */              \
    X(18, guardrails, guardrail_row, read, none) /* of head.org; only `name`, if given */                  \
    X(19, bindings, binding_row, read, none)     /* who in head.org has a guardrail */                     \
    X(20, prompts, binding_row, read, none)      /* who in head.org has a prompt */                        \
    X(21, tokens, token_row, access, none)       /* admin tokens of head.org */                            \
    X(22, customers, customer_row, read, none)   /* of head.org that are blocked */                        \
    X(23, courier, courier_row, none, none)      /* one row */                                             \
    /* of head.org, also removed ones. One or none by `of`, or by its address id in hex as `name` */       \
    X(24, members, member_row, read, none)                                                                 \
    /* of head.org, the latest first; of 1: only of the last PROTO_INVITE_DAYS_MAX. With `name` as \
     * above: that address's latest one */       \
    X(25, invites, invite_row, access, none)                                                               \
    X(26, people, people_row, read, none)       /* one row: the settings of head.org */                    \
    X(27, sessions, session_row, account, none) /* of the asking user */                                   \
    X(28, refusals, refusals_row, audit, none)  /* one row, of head.org */                                 \
    /* one row, of which only the name and the calendar are set: what a key's reports need */              \
    X(29, calendar, org_row, read, call)                                                                   \
    X(30, billing, billing_row, read, billing) /* one row, of head.org */                                  \
    /* of head.org, the latest first; of: only this one */                                                 \
    X(31, payments, payment_row, audit, billing)                                                           \
    /* of all orgs: the PROTO_DUE_ROWS that are due longest */                                             \
    X(32, payments_due, due_row, billing, none)                                                            \
    X(33, topup, topup_row, read, call)   /* one row, of head.org */                                       \
    X(34, plans, plan_row, read, none)    /* with head.org: only those that it may know */                 \
    X(35, month, month_row, access, books) /* one row; of: as 202701, or 0: the present one */             \
    X(36, batches, batch_row, read, call) /* of head.org; also for the right `batches` */                  \
    X(37, batches_due, batch_row, batches, none) /* of all orgs. See batches.h for both */                 \
    X(38, notes, note_row, read, call)           /* of head.org; see note.h */                             \
    X(39, heads, head_row, none, none)           /* the oldest first; of: see head.h */                    \
    /* A key must ask for its own number in `usage` and `calls`. */                                        \
    X(40, usage, usage_row, read, call) /* sums. From here on with a body: usage.h */                      \
    X(41, calls, call_row, read, call)  /* the latest first; after: an id */                               \
    X(42, facts, call_row, read, none)  /* the oldest first */                                             \
    X(43, live, live_row, read, none)   /* one row */                                                      \
    X(44, gaps, gap_row, read, none)    /* one page */                                                     \
    X(45, provisional, provisional_row, read, none) /* the oldest first; after: an id */           \
    X(46, scim_users, scim_row, provision, none)    /* without a body; see scim.h */               \
    X(47, batch_quota, batch_quota_row, read, call) /* one row, of head.org */                     \
    X(48, stripe, stripe_row, billing, none)        /* one row */                                  \
    X(49, providers, providers_row, none, none)     /* one row; see providers.h */                 \
    X(52, edges, edge_row, none, none) /* see edges.h */                                           \
    /* one page, of head.org or of all. Also without a credential; then it names no org */         \
    X(53, attention, attention_row, read, none)                                                    \
    X(54, children, child_row, read, none)          /* see child.h for both */                     \
    X(55, child, child_row, read, call)                                                            \
    /* for each member, the budgets that bind them; after: a member's number */                    \
    X(58, member_budgets, budget_row, read, none)                                                  \
    /* the budgets that refuse calls; of: the counters of this `*` budget that do */               \
    X(59, refusing, budget_row, read, none)                                                        \
    X(60, duty, duty_row, deliver, none) /* one row */                                             \
    X(61, unconfirmed, unconfirmed_row, operate, none) /* of head.org, or of all */                \
    X(62, repeat, repeat_row, identify, none) /* see repeat.h */                                   \
    X(63, caller, caller_row, read, none) /* one row; see caller_row for both */                   \
    X(64, left, budget_row, read, call)   /* the budgets that bind the caller; one page */

/* As `of` in a key's query `budgets`: only those that bind it now. That costs the same in every org.
 * With PROTO_BUDGETS_WIDER, a key also gets those of its fixed customer, and a personal key its team's
 * and org's budgets on all models. The query `left` gives a key the same rows, and a child key those
 * of its fixed customer. */
enum { PROTO_BUDGETS_BINDING = 1, PROTO_BUDGETS_WIDER = INT32_MAX };

#define X(number, name, ...) PROTO_QUERY_##name = number,
enum proto_query_kind { PROTO_QUERIES(X) PROTO_QUERY_LAST = 64 };
#undef X

/* operator: then org, team and key are none. models: that the key may use; empty: all.
 * label: of the key or admin token. expires_us: of the credential; 0: never.
 * rights: enum proto_right. gives: the highest role that it may give to a user; 0: none.
 * member: the user whose session or personal key it is; address, name: sealed (people.h).
 * method: enum proto_sign_in. fresh_us: the session is fresh until then; 0: it is none.
 * password, sso: the user has one; an SSO identity. stop: enum proto_key_stop, of the user's keys.
 * invite: the credential is the link of an invitation in this enum proto_invite_state. If that is
 * pending, role, team and address are those of the invitation.
 * stops_us: as in key_row, of the credential or of the user's keys. stops_soon: its notice has begun.
 * lists: all lists of models that bind the credential (proto_lists_next); empty: at most the key's own.
 * With them, `models` has the first entries that all of them allow, or else PROTO_NO_MODEL.
 * maker_left: the user who made this secret is no longer an active admin or owner (batches.h).
 * child: the credential is this child of `key`. Its label and end are given, and no member.
 * lead, finance: the flags of a session's user, while they count. sees: its enum proto_sight. */
#define PROTO_FIELDS_identity(F)                                                                   \
    F(BOOL, operator, 0)                                                                           \
    F(UUID, org, 0)                                                                                \
    F(STR, org_name, PROTO_NAME_MAX)                                                               \
    F(U32, team, 0)                                                                                \
    F(U32, key, 0)                                                                                 \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(BOOL, paused, 0)                                                                             \
    F(LIST, models, allowed)                                                                       \
    F(U8, role, 0)                                                                                 \
    F(I64, expires_us, 0)                                                                          \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(U32, rights, 0)                                                                              \
    F(U8, gives, 0)                                                                                \
    F(STR, title, PROTO_NAME_MAX)                                                                  \
    F(STR, team_name, PROTO_NAME_MAX)                                                              \
    F(U32, member, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(BIN, name, PROTO_SEALED_NAME_MAX)                                                            \
    F(U8, method, 0)                                                                               \
    F(I64, fresh_us, 0)                                                                            \
    F(BOOL, password, 0)                                                                           \
    F(BOOL, sso, 0)                                                                                \
    F(BOOL, sso_only, 0)                                                                           \
    F(U8, stop, 0)                                                                                 \
    F(U8, invite, 0)                                                                               \
    F(LEVEL, leavers, PROTO_LEVEL_LEAVERS)                                                         \
    F(I64, stops_us, 0)                                                                            \
    F(BOOL, stops_soon, 0)                                                                         \
    F(BIN, lists, PROTO_LISTS_MAX)                                                                 \
    F(BOOL, maker_left, 0)                                                                         \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(U64, child, 0)                                                                               \
    F(LEVEL, sight, PROTO_LEVEL_SIGHT)                                                             \
    F(BOOL, lead, 0)                                                                               \
    F(BOOL, finance, 0)                                                                            \
    F(U8, sees, 0)
PROTO_DECLARE(identity)

/* number: its place in the list of orgs. settled, refused: numbers of calls. overrun_today: what
 * calls have cost beyond their budgets. The amounts from `available` on are the balances of the
 * org's accounts. zone, offsets: as in org_set. With them, utc_offset has the whole hours of the
 * present offset. drawn: what it owes on its credit line. credit_left: what it may still draw.
 * uncapped: its line is unlimited, and no budget of the whole org refuses calls.
 * title: as in people_set. A deleted org is `paused`, too. revision: as in a rebate.
 * debt: money that was taken back while calls hold it (ledger/core/billing/debt.h).
 * set_aside: the part of the balance that is kept for child keys (ledger/core/child/aside.h).
 * ceiling: enum proto_ceiling. keys, budgets: how many count towards its quotas.
 * last_key: the number of its newest key. */
#define PROTO_FIELDS_org_row(F)                                                                    \
    F(U32, number, 0)                                                                              \
    F(UUID, org, 0)                                                                                \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(BOOL, paused, 0)                                                                             \
    F(U8, billing_day, 0)                                                                          \
    F(U32, fee_ppm, 0)                                                                             \
    F(BOOL, allow_unpriced, 0)                                                                     \
    F(BOOL, allow_unbounded, 0)                                                                    \
    F(U32, unconfirmed_s, 0)                                                                       \
    F(BOOL, waive_unconfirmed, 0)                                                                  \
    F(I64, overrun_limit, 0)                                                                       \
    F(I64, overrun_today, 0)                                                                       \
    F(BOOL, allow_provider_cost, 0)                                                                \
    F(U32, new_names, 0)                                                                           \
    F(U32, max_rpm, 0)                                                                             \
    F(U32, max_tpm, 0)                                                                             \
    F(U32, max_parallel, 0)                                                                        \
    F(I64, low_balance, 0)                                                                         \
    F(I64, utc_offset, 0)                                                                          \
    F(U32, rules_version, 0)                                                                       \
    F(U32, open_holds, 0)                                                                          \
    F(U64, settled, 0)                                                                             \
    F(U64, refused, 0)                                                                             \
    F(I64, available, 0)                                                                           \
    F(I64, promo, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(I64, unconfirmed, 0)                                                                         \
    F(I64, usage, 0)                                                                               \
    F(I64, fees, 0)                                                                                \
    F(I64, funding, 0)                                                                             \
    F(I64, writeoff, 0)                                                                            \
    F(I64, created_us, 0)                                                                          \
    F(LEVEL, zones, PROTO_LEVEL_ZONES)                                                             \
    F(STR, zone, PROTO_ZONE_NAME_MAX)                                                              \
    F(BIN, offsets, PROTO_OFFSETS_MAX)                                                             \
    F(LEVEL, credit, PROTO_LEVEL_CREDIT)                                                           \
    F(I64, credit_line, 0)                                                                         \
    F(I64, drawn, 0)                                                                               \
    F(I64, credit_left, 0)                                                                         \
    F(BOOL, uncapped, 0)                                                                           \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(STR, title, PROTO_NAME_MAX)                                                                  \
    F(BOOL, deleted, 0)                                                                            \
    F(LEVEL, provisional, PROTO_LEVEL_PROVISIONAL)                                                 \
    F(BOOL, provisional_prices, 0)                                                                 \
    F(U32, revision, 0)                                                                            \
    F(STR, models, PROTO_LIST_MAX)                                                                 \
    F(LEVEL, owed, PROTO_LEVEL_DEBT)                                                               \
    F(I64, debt, 0)                                                                                \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(I64, set_aside, 0)                                                                           \
    F(LEVEL, ceilings, PROTO_LEVEL_CEILING)                                                        \
    F(U8, ceiling, 0)                                                                              \
    F(BOOL, refusal_mail, 0)                                                                       \
    F(LEVEL, budget_edits, PROTO_LEVEL_RECOUNT)                                                    \
    F(BOOL, recounts, 0) /* the level of this field is active */                                   \
    F(U32, keys, 0)                                                                                \
    F(U32, budgets, 0)                                                                             \
    F(U32, last_key, 0)
PROTO_DECLARE(org_row)

#define PROTO_FIELDS_team_row(F)                                                                   \
    F(U32, team, 0)                                                                                \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(BOOL, deleted, 0)                                                                            \
    F(U32, keys, 0)                                                                                \
    F(I64, created_us, 0)                                                                          \
    F(LEVEL, access, PROTO_LEVEL_ACCESS)                                                           \
    F(STR, models, PROTO_LIST_MAX)                                                                 \
    F(BOOL, blocked, 0)
PROTO_DECLARE(team_row)

/* spent: all that its calls were charged; adjustments are not taken off. overlap_us: until then
 * its former secret works, too; 0: it does not. member, address: whose personal key it is; 0: it is
 * shared. stop: enum proto_key_stop. stops_us: it stops then, unless its member signs in before;
 * 0: it does not, or it has stopped.
 * maker_left: the user who made the key's newest secret is no longer an active admin or owner.
 * maker: that user, for a shared key; 0: no user.
 * children: as in key_set. has_children: the query `children` may have rows for it.
 * blocked_by: enum proto_blocker, or 0. bars_sign_in: the block binds the member (key_block.h). */
#define PROTO_FIELDS_key_row(F)                                                                    \
    F(U32, key, 0)                                                                                 \
    F(U32, team, 0)                                                                                \
    F(STR, public, PROTO_PUBLIC_MAX)                                                               \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(STR, env, PROTO_NAME_MAX)                                                                    \
    F(BOOL, revoked, 0)                                                                            \
    F(I64, expires_us, 0)                                                                          \
    F(I64, created_us, 0)                                                                          \
    F(LIST, models, allowed)                                                                       \
    F(I64, spent, 0)                                                                               \
    F(STR, team_name, PROTO_NAME_MAX)                                                              \
    F(I64, overlap_us, 0)                                                                          \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(U32, member, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(U8, stop, 0)                                                                                 \
    F(LEVEL, notes, PROTO_LEVEL_BATCHES)                                                           \
    F(BOOL, blocked, 0)                                                                            \
    F(LEVEL, leavers, PROTO_LEVEL_LEAVERS)                                                         \
    F(I64, stops_us, 0)                                                                            \
    F(BOOL, maker_left, 0)                                                                         \
    F(LEVEL, makers, PROTO_LEVEL_MAKERS)                                                           \
    F(U32, maker, 0)                                                                               \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(U32, children, 0)                                                                            \
    F(BOOL, has_children, 0)                                                                       \
    F(LEVEL, lead_blocks, PROTO_LEVEL_LEAD_BLOCKS)                                                 \
    F(U8, blocked_by, 0)                                                                           \
    F(BOOL, bars_sign_in, 0)                                                                       \
    F(LEVEL, customers, PROTO_LEVEL_KEY_CUSTOMER)                                                  \
    F(STR, customer, PROTO_NAME_MAX)
PROTO_DECLARE(key_row)
enum { PROTO_MAX_key_row = 1 };

/* The queries `caller` and `left` are about the calls of one *caller*: the key `of`, the customer
 * `name`, or both. A customer without a key calls with a key of the team `after`. If neither is
 * given, the customer calls with the newest shared key that is bound to it, if there is one.
 *
 * key: the caller's key, if it has one. customer: the name under which its calls count.
 * blocked: that customer is blocked. refusal: the enum proto_code that refuses all its calls now,
 * whatever its budgets have left; 0: there is none. balance: what the org can still spend, with its
 * credit line; PROTO_NO_LIMIT if that line is unlimited, or the asker may not see the balance. */
#define PROTO_FIELDS_caller_row(F)                                                                 \
    F(LIST, key, key_row)                                                                          \
    F(STR, team_name, PROTO_NAME_MAX)                                                              \
    F(STR, customer, PROTO_NAME_MAX)                                                               \
    F(BOOL, blocked, 0)                                                                            \
    F(U16, refusal, 0)                                                                             \
    F(I64, balance, 0)
PROTO_DECLARE(caller_row)

PROTO_DECLARE(child_row)
PROTO_DECLARE(note_row)

/* member, address: the user who made it. stopped: it does not work because of that user.
 * stop: why (enum proto_key_stop). stops_us: as in key_row. */
#define PROTO_FIELDS_token_row(F)                                                                  \
    F(U32, token, 0)                                                                               \
    F(STR, public, PROTO_PUBLIC_MAX)                                                               \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(U8, role, 0)                                                                                 \
    F(BOOL, revoked, 0)                                                                            \
    F(I64, expires_us, 0)                                                                          \
    F(I64, created_us, 0)                                                                          \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(U32, member, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(BOOL, stopped, 0)                                                                            \
    F(LEVEL, leavers, PROTO_LEVEL_LEAVERS)                                                         \
    F(U8, stop, 0)                                                                                 \
    F(I64, stops_us, 0)
PROTO_DECLARE(token_row)

#define PROTO_FIELDS_customer_row(F)                                                               \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(I64, since_us, 0)
PROTO_DECLARE(customer_row)

/* spent, held: in the current window; 0 for a budget with selector `*`, which has many counters. Only
 * query `budget` tells that of one name. raised: the limits of this window are higher by that much.
 * left: PROTO_NO_LIMIT if there is no limit. name: whose budget it is, or whose counter.
 * shared: new names share it, this one among them.
 * key_revoked: it is the budget of a revoked key. member, address: whose budget or counter it is. The
 * query `budget` takes a member's number in decimal as the name.
 * From outlook on: see forecast.h; all 0 if the row has no counter, or no call can count in it.
 * set_aside: what is kept for child keys. It is part of neither `held` nor `left`.
 * state: see budget_state.h. The fields from refusing_count on sum up the subjects of a `*` budget.
 * refusing_more: the count may be too low. compared_all: no other subject can be the fullest.
 * written_off: the room that write-offs have used up. It is part of neither `spent` nor `left`.
 * team, replaceable: as in budget_put. replaced_by: the budget that replaces this one for the subject.
 * binding: in a member's row, another budget on all models that leaves this member less; 0: none.
 * member_team: the member's or key's team now. may_add: see ledger/core/budget/budget_default.h.
 * stays_added: see budget_default.h. key: whose counter it is, in a default for keys. `name` is then
 * the key's label. The query `budget` takes a key's number in decimal as the name. */
#define PROTO_FIELDS_budget_row(F)                                                                 \
    F(U32, budget, 0)                                                                              \
    F(U32, generation, 0)                                                                          \
    F(BOOL, deleted, 0)                                                                            \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, selector, PROTO_NAME_MAX)                                                               \
    F(U8, window, 0)                                                                               \
    F(I64, limit, 0)                                                                               \
    F(I64, soft_limit, 0)                                                                          \
    F(U8, mode, 0)                                                                                 \
    F(U16, status, 0)                                                                              \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(I64, window_start_us, 0)                                                                     \
    F(I64, reset_us, 0)                                                                            \
    F(I64, spent, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(I64, raised, 0)                                                                              \
    F(I64, left, 0)                                                                                \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(BOOL, shared, 0)                                                                             \
    F(STR, downgrade_to, PROTO_NAME_MAX)                                                           \
    F(U32, rpm, 0)                                                                                 \
    F(BIN, alerts, PROTO_ALERTS_MAX)                                                               \
    F(LEVEL, revoked_keys, PROTO_LEVEL_REVOKED_KEYS)                                               \
    F(BOOL, key_revoked, 0)                                                                        \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(LIST, models, allowed)                                                                       \
    F(U32, member, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(LEVEL, billing, PROTO_LEVEL_BILLING)                                                         \
    F(BOOL, forecast_alert, 0)                                                                     \
    F(U8, outlook, 0)                                                                              \
    F(I64, forecast, 0)                                                                            \
    F(I64, runs_out_us, 0)                                                                         \
    F(I64, forecast_from_us, 0)                                                                    \
    F(I64, counts_since_us, 0)                                                                     \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(I64, set_aside, 0)                                                                           \
    F(LEVEL, states, PROTO_LEVEL_REFUSING)                                                         \
    F(U8, state, 0)                                                                                \
    F(I64, refusing_since_us, 0)                                                                   \
    F(U32, refusing_count, 0)                                                                      \
    F(BOOL, refusing_more, 0)                                                                      \
    F(BOOL, compared_all, 0)                                                                       \
    F(STR, fullest_name, PROTO_NAME_MAX)                                                           \
    F(U32, fullest_member, 0)                                                                      \
    F(BIN, fullest_address, PROTO_SEALED_ADDRESS_MAX)                                              \
    F(I64, fullest_spent, 0)                                                                       \
    F(I64, fullest_limit, 0)                                                                       \
    F(I64, fullest_left, 0)                                                                        \
    F(LEVEL, write_offs, PROTO_LEVEL_WRITE_OFFS)                                                   \
    F(I64, written_off, 0)                                                                         \
    F(U32, team, 0)                                                                                \
    F(STR, team_name, PROTO_NAME_MAX)                                                              \
    F(LEVEL, bound, PROTO_LEVEL_BINDING)                                                           \
    F(U32, binding, 0)                                                                             \
    F(U8, binding_scope, 0)                                                                        \
    F(STR, binding_name, PROTO_NAME_MAX)                                                           \
    F(U8, binding_window, 0)                                                                       \
    F(I64, binding_left, 0)                                                                        \
    F(I64, binding_reset_us, 0)                                                                    \
    F(BOOL, binding_refuses, 0)                                                                    \
    F(U32, member_team, 0)                                                                         \
    F(LEVEL, defaults, PROTO_LEVEL_REPLACEABLE)                                                    \
    F(BOOL, replaceable, 0)                                                                        \
    F(U32, replaced_by, 0)                                                                         \
    F(LEVEL, added_caps, PROTO_LEVEL_ADDED_CAPS)                                                   \
    F(BOOL, may_add, 0)                                                                            \
    F(U8, stays_added, 0)                                                                          \
    F(U32, key, 0)                                                                                 \
    F(U32, fullest_key, 0)
PROTO_DECLARE(budget_row)

/* bound: to how many of the org, its teams and its keys. */
#define PROTO_FIELDS_guardrail_row(F)                                                              \
    PROTO_GUARDRAIL_FIELDS(F) F(U32, bound, 0) PROTO_GUARDRAIL_LATER_FIELDS(F)
PROTO_DECLARE(guardrail_row)
enum { PROTO_MAX_guardrail_row = PROTO_GUARD_LEVELS };

/* name: of the team or key. text: the prompt; only in the query `prompts`.
 * hides: the set of detectors for which the guardrail turns a wider one's check off. */
#define PROTO_FIELDS_binding_row(F)                                                                \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(STR, guardrail, PROTO_NAME_MAX)                                                              \
    F(BIN, text, PROTO_PROMPT_MAX)                                                                 \
    F(LEVEL, inheritance, PROTO_LEVEL_INHERITS)                                                    \
    F(U32, hides, 0)
PROTO_DECLARE(binding_row)

/* version: a reserve names it as rules_version. downgrades: the models that the org's
 * auto_downgrade budgets name. binding: under this version, all keys of the org with this number
 * have this row. guardrails: those in force. prompt: those of org, team and key, joined.
 * ceiling: the org's enum proto_ceiling. */
#define PROTO_FIELDS_rules_row(F)                                                                  \
    F(U32, version, 0)                                                                             \
    F(LIST, downgrades, allowed)                                                                   \
    F(U32, binding, 0)                                                                             \
    F(LIST, guardrails, guardrail_row)                                                             \
    F(BIN, prompt, PROTO_ANSWER_MAX)                                                               \
    F(LEVEL, ceilings, PROTO_LEVEL_CEILING)                                                        \
    F(U8, ceiling, 0)
PROTO_DECLARE(rules_row)

/* name: of the team or key, or the selector. calls, tokens: in the last minute. open: calls that run
 * now. All 0 for a limit with selector `*`, which counts each name apart.
 * address: of the member. inherits: the values (rate_limit.h) that are those of the limit of `*`. */
#define PROTO_FIELDS_limit_row(F)                                                                  \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, selector, PROTO_NAME_MAX)                                                               \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U32, rpm, 0)                                                                                 \
    F(U32, tpm, 0)                                                                                 \
    F(U32, parallel, 0)                                                                            \
    F(BOOL, strict, 0)                                                                             \
    F(U32, calls, 0)                                                                               \
    F(I64, tokens, 0)                                                                              \
    F(U32, open, 0)                                                                                \
    F(LEVEL, cache, PROTO_LEVEL_TOKENS)                                                            \
    F(BOOL, skip_cache_reads, 0)                                                                   \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(LEVEL, some_models, PROTO_LEVEL_RATE_MODELS)                                                 \
    F(LIST, models, allowed)                                                                       \
    F(LEVEL, inheritance, PROTO_LEVEL_INHERITS)                                                    \
    F(U32, inherits, 0)
PROTO_DECLARE(limit_row)

#define PROTO_FIELDS_service_row(F)                                                                \
    F(U32, service, 0)                                                                             \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U32, rights, 0)                                                                              \
    F(BOOL, revoked, 0)                                                                            \
    F(I64, created_us, 0)
PROTO_DECLARE(service_row)

/* state: enum proto_courier. unserved: channels of all orgs that get nothing because of it; 0 if the
 * query names an org. operator: it is the operator who asks. */
#define PROTO_FIELDS_courier_row(F)                                                                \
    F(U8, state, 0)                                                                                \
    F(U32, unserved, 0)                                                                            \
    F(BOOL, operator, 0)
PROTO_DECLARE(courier_row)

/* Tells a courier whether it needs a lease (ledger/core/duty.h). The query has the courier's `holder`
 * as `after`. With PROTO_DUTY_NOTICES as `of`, the ledger also looks for notices that are due.
 * own: the asker is on duty. take_lease: it has work, or nobody is on duty.
 * until_us: when the duty ends unless its courier is heard again.
 * troubles: verdicts for its next lease. expiry: a warning about any edge's or node's certificate. */
enum { PROTO_DUTY_NOTICES = 1 };
#define PROTO_FIELDS_duty_row(F)                                                                   \
    F(BOOL, own, 0)                                                                                \
    F(BOOL, take_lease, 0)                                                                         \
    F(I64, until_us, 0)                                                                            \
    F(LEVEL, trouble, PROTO_LEVEL_TROUBLE)                                                         \
    F(LIST, troubles, trouble)                                                                     \
    F(STR, expiry, PROTO_NAME_MAX)
PROTO_DECLARE(duty_row)

/* confirmed: alerts go there. state: enum proto_channel_state. failure: the note of the last attempt,
 * if that has failed. sealed: as in channel_put; only for the right `manage`, and only if the query
 * has PROTO_CHANNELS_SEALED as `of`. */
enum { PROTO_CHANNELS_SEALED = 1 };
#define PROTO_FIELDS_channel_row(F)                                                                \
    F(U32, channel, 0)                                                                             \
    F(U8, kind, 0)                                                                                 \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(STR, hint, PROTO_NAME_MAX)                                                                   \
    F(BOOL, confirmed, 0)                                                                          \
    F(I64, created_us, 0)                                                                          \
    F(LEVEL, courier, PROTO_LEVEL_CREDIT)                                                          \
    F(U8, state, 0)                                                                                \
    F(STR, failure, PROTO_NAME_MAX)                                                                \
    F(LEVEL, names, PROTO_LEVEL_NAMES)                                                             \
    F(BIN, sealed, PROTO_SEALED_MAX)
PROTO_DECLARE(channel_row)

/* Something that people are told. alert: its number in the org. kind: enum proto_alert. The next
 * fields are of the budget, as in budget_row; all 0 for the other kinds.
 * name: of the team, key or customer whose money it is.
 * percent: the threshold that was reached. refused: a call was refused before 100 % was spent.
 * spent: or the balance, for low_balance. limit: or the line below which it is low.
 * The kinds about payments use these fields as alert.h says.
 * last: no more alerts are written on this day. address: of the member whose budget it is.
 * forecast, runs_out_us: of the kind forecast, whose percent is the share that is spent. */
#define PROTO_ALERT_FIELDS(F)                                                                      \
    F(U32, alert, 0)                                                                               \
    F(U8, kind, 0)                                                                                 \
    F(I64, time_us, 0)                                                                             \
    F(U32, budget, 0)                                                                              \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U8, window, 0)                                                                               \
    F(I64, reset_us, 0)                                                                            \
    F(U8, percent, 0)                                                                              \
    F(BOOL, refused, 0)                                                                            \
    F(I64, spent, 0)                                                                               \
    F(I64, limit, 0)                                                                               \
    F(BOOL, last, 0)
#define PROTO_FIELDS_alert_row(F)                                                                  \
    PROTO_ALERT_FIELDS(F)                                                                          \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(LEVEL, billing, PROTO_LEVEL_BILLING)                                                         \
    F(I64, forecast, 0)                                                                            \
    F(I64, runs_out_us, 0)                                                                         \
    F(LEVEL, trouble, PROTO_LEVEL_TROUBLE)                                                         \
    PROTO_TROUBLE_FIELDS(F)
PROTO_DECLARE(alert_row)

/* An alert on its way to a channel. item: unique in the cluster. attempts: that have failed.
 * dead: it is not tried any more. due_us: next attempt. note: of the last attempt. sealed: only for
 * a service. mode: of the alert's budget as it is now; 0: it is about none.
 * title: of the org.
 * invite: not 0: the item is the mail of this invitation, and the alert's fields are 0. `sealed` is the
 * invitee's address; role and seed are as in invite_make. address, inviter: the sealed address and name
 * of the user who made it, if any.
 * owner: not 0: the alert goes by mail to this user, not to a channel. `sealed` is the user's address.
 * stop: not 0: the item tells the user `owner` of a stop at expires_us, for this cause (enum
 * proto_key_stop). The alert's fields are 0. keys, tokens: what stops then.
 * led_team: the name of the team as whose lead `owner` gets the alert, or empty.
 * lead_may_raise: the member's team has a lead, who may raise this budget.
 * role: with `owner`, that user's role, if the user gets a refusal as an admin or owner. */
#define PROTO_FIELDS_item_row(F)                                                                   \
    F(U32, item, 0)                                                                                \
    F(UUID, org, 0)                                                                                \
    F(STR, org_name, PROTO_NAME_MAX)                                                               \
    F(U32, attempts, 0)                                                                            \
    F(BOOL, dead, 0)                                                                               \
    F(I64, due_us, 0)                                                                              \
    F(STR, note, PROTO_NAME_MAX)                                                                   \
    F(U32, channel, 0)                                                                             \
    F(U8, channel_kind, 0)                                                                         \
    F(STR, channel_label, PROTO_NAME_MAX)                                                          \
    F(STR, hint, PROTO_NAME_MAX)                                                                   \
    F(BIN, sealed, PROTO_SEALED_MAX)                                                               \
    F(U8, mode, 0)                                                                                 \
    PROTO_ALERT_FIELDS(F)                                                                          \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(STR, title, PROTO_NAME_MAX)                                                                  \
    F(U32, invite, 0)                                                                              \
    F(U8, role, 0)                                                                                 \
    F(HASH, seed, 0)                                                                               \
    F(I64, expires_us, 0)                                                                          \
    F(BIN, inviter, PROTO_SEALED_NAME_MAX)                                                         \
    F(LEVEL, billing, PROTO_LEVEL_BILLING)                                                         \
    F(I64, forecast, 0)                                                                            \
    F(I64, runs_out_us, 0)                                                                         \
    F(U32, owner, 0)                                                                               \
    F(LEVEL, leavers, PROTO_LEVEL_LEAVERS)                                                         \
    F(U8, stop, 0)                                                                                 \
    F(BOOL, keys, 0)                                                                               \
    F(BOOL, tokens, 0)                                                                             \
    F(LEVEL, trouble, PROTO_LEVEL_TROUBLE)                                                         \
    PROTO_TROUBLE_FIELDS(F)                                                                        \
    F(LEVEL, leads, PROTO_LEVEL_LEADS)                                                             \
    F(STR, led_team, PROTO_NAME_MAX)                                                               \
    F(BOOL, lead_may_raise, 0)
PROTO_DECLARE(item_row)

/* An administrative command. actor: the first 8 bytes of the credential's hash, as the log holds
 * it. before, after: the changed record, as text. who: the label of the admin token that it came from.
 * member, address: the user who sent it, or who made that token. about: the address of the member or
 * invitation that `before` or `after` begins with. */
#define PROTO_FIELDS_audit_row(F)                                                                  \
    F(U32, number, 0)                                                                              \
    F(U64, index, 0)                                                                               \
    F(I64, time_us, 0)                                                                             \
    F(U8, kind, 0)                                                                                 \
    F(U8, role, 0)                                                                                 \
    F(BIN, actor, 8)                                                                               \
    F(BIN, ip, PROTO_IP_MAX)                                                                       \
    F(STR, before, PROTO_REASON_MAX)                                                               \
    F(STR, after, PROTO_REASON_MAX)                                                                \
    F(STR, reason, PROTO_REASON_MAX)                                                               \
    F(STR, who, PROTO_NAME_MAX)                                                                    \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(U32, member, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(BIN, about, PROTO_SEALED_ADDRESS_MAX)
PROTO_DECLARE(audit_row)

/* Requests of the org's credentials that got FORBIDDEN in the last 24 hours, as far as this node has
 * seen them. other_orgs: they named another org. rights: all others. */
#define PROTO_FIELDS_refusals_row(F)                                                               \
    F(U64, rights, 0)                                                                              \
    F(U64, other_orgs, 0)
PROTO_DECLARE(refusals_row)

/* The whole state machine. */
#define PROTO_FIELDS_totals_row(F)                                                                 \
    F(UUID, cluster, 0)                                                                            \
    F(U32, price_version, 0)                                                                       \
    F(U32, price_rows, 0)                                                                          \
    F(U32, orgs, 0)                                                                                \
    F(U32, open_holds, 0)                                                                          \
    F(U64, settled, 0)                                                                             \
    F(U64, refused, 0)                                                                             \
    F(U32, unconfirmed_holds, 0)                                                                   \
    F(I64, clock_us, 0)                                                                            \
    F(U64, applied_index, 0)                                                                       \
    F(HASH, chain, 0)
PROTO_DECLARE(totals_row)

/* A hold whose deadline has passed without word of its call, or whose key was revoked. end_us: when
 * the machine ends it; 0: it is open. label: of the key. */
#define PROTO_FIELDS_hold_row(F)                                                                   \
    F(UUID, hold, 0)                                                                               \
    F(I64, amount, 0)                                                                              \
    F(U32, key, 0)                                                                                 \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(I64, created_us, 0)                                                                          \
    F(I64, end_us, 0)
PROTO_DECLARE(hold_row)

/* An unconfirmed hold that is no batch's. The rows have no order, and a page may be empty although
 * another one follows. */
#define PROTO_FIELDS_unconfirmed_row(F)                                                            \
    F(UUID, org, 0)                                                                                \
    F(UUID, hold, 0)                                                                               \
    F(I64, amount, 0)                                                                              \
    F(I64, deadline_us, 0)
PROTO_DECLARE(unconfirmed_row)

struct proto_query {
    struct proto_query_head head;
    struct proto_usage_query usage; /* if it is about usage; on the wire it follows the head */
    struct proto_str report;        /* of the query `edges`, in the same place; it may be empty */
};
static inline bool proto_query_about_usage(unsigned kind)
{
    return kind >= PROTO_QUERY_usage && kind <= PROTO_QUERY_provisional;
}
bool proto_query_put(struct proto_writer *w, const struct proto_query *q);
bool proto_query_get(const void *p, size_t n, struct proto_query *q, const char **error);
bool proto_query_seal(uint8_t *p, size_t n, const char **error);

/* An answer that is being read. */
struct proto_answer {
    uint16_t code; /* enum proto_code */
    uint64_t next; /* with KEY_STOPPED and UNAUTHENTICATED: as `stop` of the shape `stopped` */
    uint32_t n;    /* rows */
    struct proto_reader r;
};
/* rows: n rows, each encoded as a bin; rows_n bytes in all. */
bool proto_answer_put(struct proto_writer *w, uint16_t code, uint64_t next, uint32_t n,
                      const void *rows, size_t rows_n);
bool proto_answer_get(const void *p, size_t n, struct proto_answer *a, const char **error);
bool proto_answer_row(struct proto_answer *a, struct proto_str *row);

#endif
