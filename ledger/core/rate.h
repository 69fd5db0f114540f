/* SPDX-License-Identifier: Apache-2.0
 * Limits on calls a minute, tokens a minute, and calls at once (F23, F24). The reserve checks and
 * counts them, so they hold over all edges together. At no point of the log were more calls
 * admitted in the 60 seconds before than a limit allows. A call whose hold was released as unsent
 * (proto/message/release_reason.h) no longer counts as admitted.
 *
 * A rate counts in steps of a second. A step counts until all of it is older than 60 seconds, so
 * 61 steps count at once. With 60 of them, 69 calls could pass a limit of 60.
 *
 * The limit of an org, team or key and its rate stand in that record, which each call needs anyway.
 * The rate counts the newest second apart. The seconds before it are in other records (steps.h). They
 * are read and written when a new second begins, so a busy caller does so once a second.
 *
 * At most one limit of each scope applies to a call. The own one of a customer or member takes the
 * place of that of `*`, apart from the values that it inherits (proto/rules/rate_limit.h). A member has one
 * rate under both.
 * The limits on the call's model and provider (target_limit.h) apply in addition.
 * For all calls of an org the operator can set a limit, too; the lower one counts.
 *
 * Tokens are what the reserve expects, and what the extends of a growing hold add. When the call
 * ends, they are corrected: fewer in the step that counted the last of them, more in the present
 * one. So tokens may go above their limit, calls never do. A strict limit counts the most that the
 * call can need, so its tokens do not, either. proto/rules/tokens.h has the rule for the reserve.
 *
 * A call runs from its reserve until its hold is no longer open, except while its lease has lapsed
 * (lease.h).
 *
 * A limit that skips cache reads takes them off when the call ends. An org's own limit of that kind
 * counts tokens in a record of its own, because the operator's limit counts all of them.
 */
#ifndef HOLDFAST_LEDGER_CORE_RATE_H
#define HOLDFAST_LEDGER_CORE_RATE_H

#include "ledger/core/budget/budget_check.h"

enum { CORE_TOKENS_AS_RESERVED = -1 };

/* What has been counted in the last minute, and the calls that run. */
struct core_rate_use {
    int64_t tokens;
    uint32_t calls, open;
};
/* Where a rate stands. record: what is touched when the rate changes. */
struct core_rate_place {
    struct core_rate *rate; /* NULL: it has counted nothing lately */
    void *record;
};

/* What a reserve says of its call. */
struct core_rate_call {
    uint32_t tokens, most_tokens;
    bool counted; /* as a call, by the reserve that this one replaces */
    uint32_t least_tokens, cached_tokens;
    bool cacheable;
};

struct core_rate_match {
    struct core_limit limit;
    struct core_rate_place at;
    struct core_rate_use use;
    struct core_rate_ref ref;
    struct proto_str instance; /* the name, in a scope that has names; else empty */
    uint32_t subject;
    uint8_t scope;
    bool narrowed; /* The limit has a list of models. */
    bool tried;    /* This target limit has counted the hold that the reserve replaces. */
};
struct core_rate_matches {
    uint32_t n;
    struct core_rate_match e[CORE_HOLD_RATES];
};

/* The limit and rate in the record of an org, team or key. NULL: no such record, or another scope. */
struct core_limited *core_limited_of(struct core_machine *m, const struct proto_uuid *org_id,
                                     struct core_org *org, uint32_t scope, uint32_t subject,
                                     void **record);
/* member 0: the limit of `*`. NULL: there is none. */
struct core_limit *core_limit_of_member(struct core_machine *m, const struct proto_uuid *org_id,
                                        uint32_t member);
/* Both return the limit with the values that it inherits from the limit of `*`. */
struct core_limit core_limit_in_force(struct core_machine *m, const struct proto_uuid *org_id,
                                      unsigned scope, const struct core_limit *own);
struct core_limit core_target_limit_in_force(struct core_machine *m,
                                             const struct proto_uuid *org_id,
                                             const struct core_target_limit *own);
struct core_rate_use core_rate_used(struct core_machine *m, const struct proto_uuid *org_id,
                                    struct core_org *org, const struct core_rate_ref *ref);

/* False: no limit applies to any call of the org. Most orgs have none. */
static inline bool core_rate_any(const struct core_org *org)
{
    return (org->limit_scopes | org->max_rpm | org->max_tpm | org->max_parallel) != 0;
}
/* The limits that apply to a new call. */
void core_rate_find(struct core_machine *m, const struct core_subject *s,
                    struct core_rate_matches *matches);
static inline void core_rate_match(struct core_machine *m, const struct core_subject *s,
                                   struct core_rate_matches *matches)
{
    matches->n = 0;
    if (core_rate_any(s->org))
        core_rate_find(m, s, matches);
}
/* Adds the target limits of a candidate. replaced: the id of the released hold that the reserve
 * replaces, or NULL. Returns false if there are more than CORE_HOLD_TARGET_LIMITS. */
bool core_rate_match_target(struct core_machine *m, const struct core_subject *s,
                            const struct proto_candidate *candidate,
                            const struct proto_uuid *replaced, struct core_rate_matches *matches);
/* An open hold is released. Notes its target limits until a minute after its reserve, so that they
 * do not count the call's next try as another call. */
void core_rate_note_try(struct core_machine *m, const struct proto_uuid *org_id,
                        const struct proto_uuid *id, const struct core_hold *h);
/* An open hold is released as unsent. Takes back the calls that its reserve has counted. */
void core_rate_return_places(struct core_machine *m, const struct proto_uuid *org_id,
                             struct core_org *org, const struct core_hold *h);
/* Adds the budgets of mode throttle that a hold of this amount goes above the soft limits of. Each
 * limits calls a minute, and counts those that were admitted above it (F16). They follow the limits,
 * by their numbers: of equal refusals the first one is answered. */
void core_rate_throttle(struct core_machine *m, const struct core_subject *s,
                        const struct core_budget_matches *budgets, int64_t amount,
                        struct core_rate_matches *matches);
/* OK, or the refusal, which is filled in *r. */
enum proto_code core_rate_check(struct core_machine *m, const struct core_rate_matches *matches,
                                const struct proto_uuid *org, const struct core_rate_call *call,
                                struct proto_result *r);
/* Counts the call, and lists its rates in the hold, which has room for them. */
void core_rate_hold(struct core_machine *m, const struct core_subject *s,
                    struct core_rate_matches *matches, const struct core_rate_call *call,
                    struct core_hold *h);
/* An open hold grows: its call is likely to use so many tokens in all. Refuses nothing. */
void core_rate_extend(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      struct core_hold *h, uint32_t tokens);
/* The hold's lease is about to get this state: counts the call accordingly. Refuses nothing. */
void core_rate_recount(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                       const struct core_hold *h, enum core_lease next);
/* What is left, for the reserve's answer. */
void core_rate_answer(const struct core_rate_matches *matches, struct proto_reserved *r);
/* An open hold ends: its call runs no more, and has used so many tokens. cached: those of them that
 * were cache reads. */
void core_rate_settle(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      const struct core_hold *h, int64_t tokens, int64_t cached);
/* The same if nobody has said what the call used. */
static inline void core_rate_end(struct core_machine *m, const struct proto_uuid *org_id,
                                 struct core_org *org, const struct core_hold *h)
{
    if (h->rates != 0)
        core_rate_settle(m, org_id, org, h, CORE_TOKENS_AS_RESERVED, 0);
}

#endif
