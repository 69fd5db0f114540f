/* SPDX-License-Identifier: Apache-2.0
 * Results: what the state machine answers to a command. A result has a code, flags and a body;
 * `shape` says which message the body is. Amounts are nano-dollars, times are microseconds UTC.
 * On the wire: [code, flags, shape, body].
 *
 * The hash chain covers results, too, and they hold the balances after the command. So nodes whose
 * states differ have different chains at once.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_RESULT_H
#define HOLDFAST_PROTO_MESSAGE_RESULT_H

#include "proto/message/ceiling.h"
#include "proto/message/codes.h"
#include "proto/wire/fields.h"

enum { PROTO_RESULT_MAX = 1024 }; /* bytes of one encoded result */

enum proto_result_flag {
    PROTO_FLAG_DUPLICATE = 1, /* a retry: this is the first attempt's outcome */
    PROTO_FLAG_OVERRUN = 2,   /* the cost was above the hold */
    PROTO_FLAG_LATE = 4,      /* settled after the hold had expired */
    PROTO_FLAG_ESTIMATED = 8, /* the edge estimated the usage */
    PROTO_FLAG_OVERRIDE = 16, /* a limit above a parent budget's was accepted */
    PROTO_FLAG_CAPPED = 32, /* the org's overrun_limit kept a part of the cost from being charged */
    PROTO_FLAG_COST_REFUSED = 64, /* the org does not allow the provider's own cost: its units were
                                     charged */
    PROTO_FLAG_REPLACES = 128,    /* the reserve replaces a released hold of the same call */
    /* Only in the retry of a budget_put, from PROTO_LEVEL_REPEATS on: the first attempt has edited
     * a budget without changing which calls it counts. */
    PROTO_FLAG_SAME_CALLS = 2,
};

#define PROTO_FIELDS_empty(F)
PROTO_DECLARE(empty)
/* To a retry of an administrative or refused command: the first attempt's log index. */
#define PROTO_FIELDS_earlier(F) F(U64, index, 0)
PROTO_DECLARE(earlier)
/* The number of the new team, key or budget, or the new version. */
#define PROTO_FIELDS_created(F) F(U32, number, 0)
PROTO_DECLARE(created)
/* A limit on calls a minute or, if `tokens` is set, on tokens a minute, and what is left of it. */
enum { PROTO_MAX_rate = 2 };
#define PROTO_FIELDS_rate(F)                                                                       \
    F(BOOL, tokens, 0)                                                                             \
    F(U32, limit, 0)                                                                               \
    F(U32, left, 0)
PROTO_DECLARE(rate)
/* candidate: index of the accepted one. key, team: numbers in the org. rates: of the limits that
 * count a new call, the one of each kind with the least left.
 * budget: of the budgets of the key and of its member that can refuse the call, the one with the least
 * left; 0: there is none. left: of its limit, before this hold. reset_us: 0: never. Like `rates`, they
 * are only in the first answer to a reserve. So is above_soft: the call is above the soft limit of an
 * auto_downgrade budget, and keeps its model all the same. And so is stops_us: the key stops then, and
 * the notice of that has begun; else 0.
 * member: the user who owns the personal key, or 0 for a shared key. Each OK to a reserve has it.
 * If the admin who made the secret has left (batches.h), member is PROTO_KEY_ALONE plus the key's
 * number. No user has that number, so the secret reaches no member's stored responses.
 * child: the sender of the reserve is this child of `key`. If it or an ancestor has the least left,
 * `budget` is PROTO_BUDGET_OF_CHILD.
 * leased: the call counts as a parallel one only while extends renew its lease (proto/rules/lease.h).
 * most: a hold that grows could reach this amount, fee included, if all other running calls cost
 * nothing. The balance does not count while auto-topup is on. 0: nothing limits it, or it is not known.
 * wider: for a personal key, the budget of its team or org on all models that has less left than
 * `budget`; 0: there is none. window: of `wider`, or else of `budget`; 0 for other keys.
 * without_fee: `amount` without the fee, if the hold is open and its candidate has `wanted`; else 0. */
#define PROTO_BUDGET_OF_CHILD UINT32_MAX
#define PROTO_KEY_ALONE UINT32_C(0x80000000)
#define PROTO_FIELDS_reserved(F)                                                                   \
    F(UUID, org, 0)                                                                                \
    F(U32, team, 0)                                                                                \
    F(U32, key, 0)                                                                                 \
    F(U8, candidate, 0)                                                                            \
    F(I64, amount, 0)                                                                              \
    F(I64, deadline_us, 0)                                                                         \
    F(U32, price_version, 0)                                                                       \
    F(I64, available, 0)                                                                           \
    F(I64, promo, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(LIST, rates, rate)                                                                           \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(U32, budget, 0)                                                                              \
    F(I64, limit, 0)                                                                               \
    F(I64, left, 0)                                                                                \
    F(I64, reset_us, 0)                                                                            \
    F(LEVEL, skipped, PROTO_LEVEL_SKIPPED)                                                         \
    F(BOOL, above_soft, 0)                                                                         \
    F(I64, stops_us, 0)                                                                            \
    F(U32, member, 0)                                                                              \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(U64, child, 0)                                                                               \
    F(LEVEL, lost_edges, PROTO_LEVEL_LOST_EDGES)                                                   \
    F(BOOL, leased, 0)                                                                             \
    F(LEVEL, shrink, PROTO_LEVEL_SHRINK)                                                           \
    F(I64, most, 0)                                                                                \
    F(LEVEL, bound, PROTO_LEVEL_BINDING)                                                           \
    F(U8, window, 0)                                                                               \
    F(U32, wider, 0)                                                                               \
    F(I64, wider_limit, 0)                                                                         \
    F(I64, wider_left, 0)                                                                          \
    F(I64, wider_reset_us, 0)                                                                      \
    F(LEVEL, larger_holds, PROTO_LEVEL_WANTED)                                                     \
    F(I64, without_fee, 0)
PROTO_DECLARE(reserved)
/* LIMIT_..., REQUEST_EXCEEDS_LIMIT: the limit that refuses; of several, the one with the longest
 * wait. scope, subject: as in `refused`. instance: the team's name, the key's label, or the name that
 * is limited; empty if new names are limited together. left: of it. needed: by this call. wait_us:
 * until there is room, if no other call comes; 0: not known, or never. budget: of mode throttle,
 * above its soft limit; 0: it is no budget's limit. strict, skip_cache_reads: as in limit_put.
 * narrowed: the limit has a list of models. */
#define PROTO_FIELDS_limited(F)                                                                    \
    F(UUID, org, 0)                                                                                \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, instance, PROTO_NAME_MAX)                                                               \
    F(U32, limit, 0)                                                                               \
    F(U32, left, 0)                                                                                \
    F(U32, needed, 0)                                                                              \
    F(I64, wait_us, 0)                                                                             \
    F(U32, budget, 0)                                                                              \
    F(LEVEL, counting, PROTO_LEVEL_TOKENS)                                                         \
    F(BOOL, strict, 0)                                                                             \
    F(BOOL, skip_cache_reads, 0)                                                                   \
    F(LEVEL, some_models, PROTO_LEVEL_RATE_MODELS)                                                 \
    F(BOOL, narrowed, 0)
PROTO_DECLARE(limited)
/* The budget that refuses; of several, the one with the least headroom.
 * subject: the team's, key's or member's number, or 0.
 * instance: the name whose counter is full, if the scope has names.
 * shared: it is the counter that new names share after too many of them; instance is empty.
 * unconfirmed: the part of `held` whose holds' deadlines have passed.
 * needed: the amount that did not fit. reset_us: end of the window; 0: it has none.
 * status: HTTP status that the budget sets, 402 or 429. narrowed: it counts only some models.
 * child: the budget is this child key's, and `budget` is 0. set_aside: the part of `held` that is
 * kept for other child keys.
 * ask_lead: a lead of the caller's team can raise it, and that would help.
 * growth_room: what a new hold must leave free beside `held`, so that running streams can grow.
 * reset_room: the largest hold that all of the call's budgets and child keys allow at reset_us, if
 * the open holds are spent. It is at least 1, or 0 if it is not told or there is no reset. */
#define PROTO_FIELDS_refused(F)                                                                    \
    F(UUID, org, 0)                                                                                \
    F(U32, budget, 0)                                                                              \
    F(U8, scope, 0)                                                                                \
    F(U32, subject, 0)                                                                             \
    F(STR, instance, PROTO_NAME_MAX)                                                               \
    F(BOOL, shared, 0)                                                                             \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(U8, window, 0)                                                                               \
    F(I64, spent, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(I64, unconfirmed, 0)                                                                         \
    F(I64, limit, 0)                                                                               \
    F(I64, needed, 0)                                                                              \
    F(I64, reset_us, 0)                                                                            \
    F(U16, status, 0)                                                                              \
    F(LEVEL, people, PROTO_LEVEL_PEOPLE)                                                           \
    F(BOOL, narrowed, 0)                                                                           \
    F(LEVEL, other_models, PROTO_LEVEL_OTHERS)                                                     \
    F(BOOL, of_others, 0) /* the budget counts only the reserve's `others` */                      \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(U64, child, 0)                                                                               \
    F(I64, set_aside, 0)                                                                           \
    F(LEVEL, bound, PROTO_LEVEL_BINDING)                                                           \
    F(BOOL, ask_lead, 0)                                                                           \
    F(LEVEL, growth, PROTO_LEVEL_GROWTH_ROOM)                                                      \
    F(I64, growth_room, 0)                                                                         \
    F(LEVEL, reset, PROTO_LEVEL_RESET_ROOM)                                                        \
    F(I64, reset_room, 0)
PROTO_DECLARE(refused)
/* INSUFFICIENT_CREDIT, CREDIT_IN_FLIGHT, CREDIT_UNCONFIRMED: the amount needed, and the balances.
 * unconfirmed: the part of `held` whose holds' deadlines have passed.
 * credit_left: the unused part of the credit line, if that could pay for the command.
 * set_aside: so much of available, promo and credit_left is kept for other child keys. */
#define PROTO_FIELDS_short_of(F)                                                                   \
    F(UUID, org, 0)                                                                                \
    F(I64, needed, 0)                                                                              \
    F(I64, available, 0)                                                                           \
    F(I64, promo, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(I64, unconfirmed, 0)                                                                         \
    F(LEVEL, advice, PROTO_LEVEL_TOKENS)                                                           \
    F(I64, credit_left, 0)                                                                         \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(I64, set_aside, 0)
PROTO_DECLARE(short_of)
/* A settled or released hold. released: given back. written_off: the part of the cost that the org
 * is not charged, because of its balance or its overrun_limit.
 * by_option: the row of the settle's option has priced it.
 * first_index, first_ordinal: for a repeated settle, the place of the first one in the log. */
#define PROTO_FIELDS_settled(F)                                                                    \
    F(I64, cost, 0)                                                                                \
    F(I64, fee, 0)                                                                                 \
    F(I64, released, 0)                                                                            \
    F(I64, written_off, 0)                                                                         \
    F(I64, available, 0)                                                                           \
    F(I64, promo, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(LEVEL, pricing, PROTO_LEVEL_PRICING)                                                         \
    F(BOOL, by_option, 0)                                                                          \
    F(LEVEL, child_keys, PROTO_LEVEL_CHILDREN)                                                     \
    F(U64, first_index, 0)                                                                         \
    F(U32, first_ordinal, 0)
PROTO_DECLARE(settled)
#define PROTO_FIELDS_balances(F)                                                                   \
    F(I64, available, 0)                                                                           \
    F(I64, promo, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(I64, usage, 0)                                                                               \
    F(I64, fees, 0)                                                                                \
    F(I64, funding, 0)                                                                             \
    F(I64, writeoff, 0)                                                                            \
    F(LEVEL, credit, PROTO_LEVEL_CREDIT)                                                           \
    F(I64, drawn, 0)                                                                               \
    F(LEVEL, owed, PROTO_LEVEL_DEBT)                                                               \
    F(I64, debt, 0)
PROTO_DECLARE(balances)
/* STALE_CONFIG, VERSION_CONFLICT: the versions that are active. org: of a reserve.
 * binding: of the key, as in rules_row. not_provisional: the reserve has `like`, but the org does not
 * have provisional_prices. */
#define PROTO_FIELDS_versions(F)                                                                   \
    F(UUID, org, 0)                                                                                \
    F(U32, prices, 0)                                                                              \
    F(U32, rules, 0)                                                                               \
    F(U32, binding, 0)                                                                             \
    F(LEVEL, provisional, PROTO_LEVEL_PROVISIONAL)                                                 \
    F(BOOL, not_provisional, 0)
PROTO_DECLARE(versions)
/* LIMIT_EXCEEDS_PARENT: the parent budget and its limit. */
#define PROTO_FIELDS_parent(F)                                                                     \
    F(U32, budget, 0)                                                                              \
    F(I64, limit, 0)
PROTO_DECLARE(parent)

/* IDEMPOTENT_REPEAT: the earlier call. index, ordinal: place in the log of its settle command, or
 * of its reserve command until it is settled. cost: charged, with the fee. */
#define PROTO_FIELDS_repeated(F)                                                                   \
    F(UUID, org, 0)                                                                                \
    F(UUID, hold, 0)                                                                               \
    F(BOOL, settled, 0)                                                                            \
    F(U64, index, 0)                                                                               \
    F(U32, ordinal, 0)                                                                             \
    F(I64, cost, 0)
PROTO_DECLARE(repeated)

/* OUTBOX_LEASED, and the answer to outbox_lease: who has the outbox, and until when. */
#define PROTO_FIELDS_leased(F)                                                                     \
    F(U64, holder, 0)                                                                              \
    F(I64, until_us, 0)
PROTO_DECLARE(leased)

/* MODEL_NOT_ALLOWED by another list than the key's own. owner: enum proto_list_owner. name: of the
 * team, if the list is its. This shape exists from PROTO_LEVEL_ACCESS on. */
#define PROTO_FIELDS_unlisted(F)                                                                   \
    F(U8, owner, 0)                                                                                \
    F(STR, name, PROTO_NAME_MAX)
PROTO_DECLARE(unlisted)

/* KEY_STOPPED, KEY_BLOCKED, and UNAUTHENTICATED for a stopped admin token: the cause (enum proto_key_stop). This
 * shape exists from PROTO_LEVEL_LEAVERS on. */
#define PROTO_FIELDS_stopped(F) F(U8, stop, 0)
PROTO_DECLARE(stopped)

/* The answer to child_create. first: the id of the command that has made the child. */
#define PROTO_FIELDS_cut(F)                                                                        \
    F(UUID, org, 0)                                                                                \
    F(U64, child, 0)                                                                               \
    F(UUID, first, 0)
PROTO_DECLARE(cut)
/* QUOTA_EXCEEDED by a bound on child keys. bound: enum proto_child_bound. */
#define PROTO_FIELDS_child_quota(F)                                                                \
    F(U8, bound, 0)                                                                                \
    F(U32, limit, 0)
PROTO_DECLARE(child_quota)

/* Why a node did not propose the command. For people; never in the log. */
#define PROTO_FIELDS_because(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(because)

#define PROTO_SHAPES(X)                                                                            \
    X(0, empty)                                                                                    \
    X(1, earlier)                                                                                  \
    X(2, created)                                                                                  \
    X(3, reserved)                                                                                 \
    X(4, refused)                                                                                  \
    X(5, short_of)                                                                                 \
    X(6, settled)                                                                                  \
    X(7, balances)                                                                                 \
    X(8, versions)                                                                                 \
    X(9, parent)                                                                                   \
    X(10, repeated)                                                                                \
    X(11, because)                                                                                 \
    X(12, limited)                                                                                 \
    X(13, leased)                                                                                  \
    X(14, stopped)                                                                                 \
    X(15, unlisted)                                                                                \
    X(16, cut)                                                                                     \
    X(17, child_quota)                                                                             \
    X(18, contradiction)

enum proto_shape {
#define X(number, name) PROTO_SHAPE_##name = number,
    PROTO_SHAPES(X)
#undef X
};

struct proto_result {
    uint16_t code; /* enum proto_code */
    uint8_t flags; /* enum proto_result_flag */
    uint8_t shape; /* enum proto_shape */
    union {
#define X(number, name) struct proto_##name name;
        PROTO_SHAPES(X)
#undef X
    } body;
};

bool proto_result_put(struct proto_writer *w, const struct proto_result *v);
bool proto_result_get(const void *p, size_t n, struct proto_result *v, const char **error);
void proto_result_print(struct proto_text *t, const struct proto_result *v);

#endif
