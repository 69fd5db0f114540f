/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/rate.h"

#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/lease.h"
#include "ledger/core/name.h"
#include "ledger/core/steps.h"
#include "ledger/core/target_limit.h"
#include "proto/rules/rate_limit.h"
#include "proto/rules/tokens.h"

#include <errno.h>

#define SECOND_US INT64_C(1000000)

/* ---- where they stand ---- */
struct core_limited *core_limited_of(struct core_machine *m, const struct proto_uuid *org_id,
                                     struct core_org *org, uint32_t scope, uint32_t subject,
                                     void **record)
{
    struct core_team *t;
    struct core_apikey *k;
    switch (scope) {
    case PROTO_SCOPE_org:
        *record = org;
        return &org->limited;
    case PROTO_SCOPE_team:
        *record = t = core_get_numbered(m, CORE_TABLE_team, org_id, subject);
        return t ? &t->limited : NULL;
    case PROTO_SCOPE_key:
        *record = k = core_get_numbered(m, CORE_TABLE_key, org_id, subject);
        return k ? &k->limited : NULL;
    default:
        return NULL;
    }
}

struct core_limit *core_limit_of_member(struct core_machine *m, const struct proto_uuid *org_id,
                                        uint32_t member)
{
    struct core_key k;
    core_key_member_limit(&k, org_id, member);
    return core_get(m, &k);
}

static struct core_limit with_inherited(const struct core_limit *own,
                                        const struct core_limit *by_default)
{
    struct core_limit l = *own;
    if (!by_default)
        return l;
#define X(number, name)                                                                            \
    if (own->inherits >> (number) & 1)                                                             \
        l.name = by_default->name;
    PROTO_LIMIT_VALUES(X)
#undef X
    return l;
}

struct core_limit core_limit_in_force(struct core_machine *m, const struct proto_uuid *org_id,
                                      unsigned scope, const struct core_limit *own)
{
    if (own->inherits == 0)
        return *own;
    if (scope == PROTO_SCOPE_member)
        return with_inherited(own, core_limit_of_member(m, org_id, 0));
    struct core_key k;
    core_key_limit(&k, org_id, true, core_str("", 0));
    return with_inherited(own, core_get(m, &k));
}

struct core_limit core_target_limit_in_force(struct core_machine *m,
                                             const struct proto_uuid *org_id,
                                             const struct core_target_limit *own)
{
    if (own->limit.inherits == 0)
        return own->limit;
    return with_inherited(&own->limit, core_target_default(m, org_id, own));
}

static struct core_rate_place place_of(struct core_machine *m, const struct proto_uuid *org_id,
                                       struct core_org *org, const struct core_rate_ref *ref)
{
    struct core_rate_place at = {0};
    struct core_limited *l = core_limited_of(m, org_id, org, ref->of, ref->number, &at.record);
    if (l) {
        at.rate = &l->rate;
        return at;
    }
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_rate, org_id, ref, sizeof *ref);
    at.record = at.rate = core_get(m, &k);
    return at.rate && core_rate_dead(at.rate, m->at.clock_us) ? (struct core_rate_place){0} : at;
}

/* ---- counting ---- */
static int64_t second_of(int64_t clock_us)
{
    return clock_us / SECOND_US;
}

/* The first second that counts in that one. */
static int64_t oldest(int64_t second)
{
    return second - CORE_RATE_STEPS;
}

static struct core_rate_use use_of(struct core_machine *m, const struct proto_uuid *org,
                                   const struct core_rate_ref *ref, const struct core_rate *r)
{
    const int64_t now = second_of(m->at.clock_us);
    if (!r)
        return (struct core_rate_use){0};
    struct core_rate_use use = {r->tokens, r->calls, r->open};
    if (r->step == now)
        return use;
    if (r->step < oldest(now))
        return (struct core_rate_use){.open = r->open};
    struct core_steps steps = core_steps_of(m, org, ref);
    for (int64_t second = oldest(r->step); second < oldest(now); second++) {
        if (use.tokens == r->new_tokens && use.calls == r->new_calls)
            break; /* the other steps are empty */
        const struct core_rate_step step = core_steps_read(&steps, second);
        use.tokens -= step.tokens;
        use.calls -= step.calls;
    }
    return use;
}

struct core_rate_use core_rate_used(struct core_machine *m, const struct proto_uuid *org_id,
                                    struct core_org *org, const struct core_rate_ref *ref)
{
    return use_of(m, org_id, ref, place_of(m, org_id, org, ref).rate);
}

/* Makes the present second the newest one. */
static void advance(struct core_machine *m, const struct proto_uuid *org,
                    const struct core_rate_ref *ref, struct core_rate *r)
{
    const int64_t now = second_of(m->at.clock_us);
    if (r->step == now)
        return;
    const struct core_rate_use use = use_of(m, org, ref, r);
    if (r->step >= oldest(now) && (r->new_tokens != 0 || r->new_calls != 0))
        core_steps_add(m, org, ref, r->step, (struct core_rate_step){r->new_tokens, r->new_calls});
    *r = (struct core_rate){.step = now,
                            .tokens = use.tokens,
                            .calls = use.calls,
                            .open = r->open,
                            .silent = r->silent};
}

/* ---- which ones apply ---- */
static void add(struct core_machine *m, const struct core_subject *s,
                const struct core_rate_match *found, struct core_rate_matches *matches)
{
    if ((found->limit.rpm | found->limit.tpm | found->limit.parallel) == 0)
        return;
    struct core_rate_match *match = &matches->e[matches->n++];
    *match = *found;
    if (!match->at.record)
        match->at = place_of(m, &s->org_id, s->org, &match->ref);
    match->use = use_of(m, &s->org_id, &match->ref, match->at.rate);
}

static uint32_t lower(uint32_t a, uint32_t b)
{
    return a == 0 || (b != 0 && b < a) ? b : a;
}

static void add_org(struct core_machine *m, const struct core_subject *s,
                    struct core_rate_matches *matches)
{
    const struct core_limit *own = &s->org->limited.limit;
    struct core_rate_match match = {.limit = *own,
                                    .at = {&s->org->limited.rate, s->org},
                                    .ref.of = PROTO_SCOPE_org,
                                    .scope = PROTO_SCOPE_org};
    if (own->skip_cache_reads) /* an org cannot change how the operator's limit counts */
        match.limit = (struct core_limit){.rpm = own->rpm, .parallel = own->parallel};
    match.limit.rpm = lower(match.limit.rpm, s->org->max_rpm);
    match.limit.tpm = lower(match.limit.tpm, s->org->max_tpm);
    match.limit.parallel = lower(match.limit.parallel, s->org->max_parallel);
    add(m, s, &match, matches);
    if (!own->skip_cache_reads || own->tpm == 0)
        return;
    match = (struct core_rate_match){
        .limit = {.tpm = own->tpm, .strict = own->strict, .skip_cache_reads = true},
        .ref.of = CORE_RATE_OF_ORG_APART,
        .scope = PROTO_SCOPE_org};
    add(m, s, &match, matches);
}

static bool has_had(const struct core_subject *s, unsigned scope)
{
    return s->org->limit_scopes >> scope & 1;
}

static void add_numbered(struct core_machine *m, const struct core_subject *s, uint8_t scope,
                         uint32_t subject, struct core_limited *l, void *record,
                         struct core_rate_matches *matches)
{
    const struct core_rate_match match = {.limit = l->limit,
                                          .at = {&l->rate, record},
                                          .ref = {scope, subject, {{0}}},
                                          .subject = subject,
                                          .scope = scope};
    if (l->limit.number != 0)
        add(m, s, &match, matches);
}

static void add_team(struct core_machine *m, const struct core_subject *s,
                     struct core_rate_matches *matches)
{
    struct core_team *team = NULL;
    if (s->team != 0 && has_had(s, PROTO_SCOPE_team))
        team = core_get_numbered(m, CORE_TABLE_team, &s->org_id, s->team);
    if (team)
        add_numbered(m, s, PROTO_SCOPE_team, s->team, &team->limited, team, matches);
}

static void add_member(struct core_machine *m, const struct core_subject *s,
                       struct core_rate_matches *matches)
{
    const uint32_t member = s->apikey->user;
    const struct core_limit *limit = core_limit_of_member(m, &s->org_id, member);
    if (!limit)
        limit = core_limit_of_member(m, &s->org_id, 0);
    if (!limit)
        return;
    const struct core_rate_match match = {
        .limit = core_limit_in_force(m, &s->org_id, PROTO_SCOPE_member, limit),
        .ref = {PROTO_SCOPE_member, member, {{0}}},
        .subject = member,
        .scope = PROTO_SCOPE_member};
    add(m, s, &match, matches);
}

static const struct core_limit *of_customer(struct core_machine *m, const struct core_subject *s,
                                            bool wildcard, struct proto_str customer)
{
    struct core_key k;
    core_key_limit(&k, &s->org_id, wildcard, customer);
    return core_get(m, &k);
}

static void add_customer(struct core_machine *m, const struct core_subject *s,
                         struct core_rate_matches *matches)
{
    const struct proto_str plain = core_name_plain(m, s->customer);
    struct core_rate_match match = {
        .ref.of = PROTO_SCOPE_customer, .instance = plain, .scope = PROTO_SCOPE_customer};
    if (!has_had(s, PROTO_SCOPE_customer))
        return;
    const struct core_limit *limit = of_customer(m, s, false, s->customer);
    if (!limit && plain.n != s->customer.n)
        limit = of_customer(m, s, false, plain);
    if (!limit) {
        limit = of_customer(m, s, true, core_str("", 0));
        if (!limit)
            return;
        struct proto_hash h;
        proto_sha256_of(plain.p, plain.n, &h);
        match.ref.instance = core_short_hash_of(&h);
    }
    match.limit = core_limit_in_force(m, &s->org_id, PROTO_SCOPE_customer, limit);
    match.ref.number = limit->number;
    add(m, s, &match, matches);
}

void core_rate_find(struct core_machine *m, const struct core_subject *s,
                    struct core_rate_matches *matches)
{
    add_org(m, s, matches);
    add_team(m, s, matches);
    if (s->apikey->user != 0 && has_had(s, PROTO_SCOPE_member))
        add_member(m, s, matches);
    if (s->customer.n > 0)
        add_customer(m, s, matches);
    add_numbered(m, s, PROTO_SCOPE_key, s->key, &s->apikey->limited, s->apikey, matches);
}

static bool has_counted(struct core_machine *m, const struct proto_uuid *org_id,
                        const struct proto_uuid *released, const struct core_rate_ref *ref)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_tried, org_id, released->b, sizeof released->b);
    const struct core_tried *tried = core_get(m, &k);
    if (!tried || m->at.clock_us >= tried->keep_until_us)
        return false;
    for (uint32_t i = 0; i < tried->n; i++)
        if (core_short_hash_eq(&tried->rate[i], &ref->instance))
            return true;
    return false;
}

bool core_rate_match_target(struct core_machine *m, const struct core_subject *s,
                            const struct proto_candidate *candidate,
                            const struct proto_uuid *replaced, struct core_rate_matches *matches)
{
    struct core_target_matches found;
    core_target_limits_match(m, s, candidate, &found);
    for (uint32_t i = 0; i < found.n; i++) {
        const struct core_target_match *of = &found.e[i];
        struct core_rate_match match = {.limit =
                                            core_target_limit_in_force(m, &s->org_id, of->limit),
                                        .ref = core_target_rate(of),
                                        .instance = of->name,
                                        .subject = of->subject,
                                        .scope = of->limit->of.scope,
                                        .narrowed = of->limit->models_bytes > 0};
        match.tried = replaced && has_counted(m, &s->org_id, replaced, &match.ref);
        add(m, s, &match, matches);
    }
    return !found.overflow;
}

/* 0: it is a limit's. */
static uint32_t budget_of(const struct core_rate_match *match)
{
    return match->ref.of == CORE_RATE_OF_BUDGET ? match->ref.number : 0;
}

void core_rate_throttle(struct core_machine *m, const struct core_subject *s,
                        const struct core_budget_matches *budgets, int64_t amount,
                        struct core_rate_matches *matches)
{
    for (uint32_t i = 0; i < budgets->n; i++) {
        const struct core_budget_match *of = &budgets->e[i];
        const struct core_budget *b = of->budget;
        if (b->mode != PROTO_MODE_throttle || !core_budget_above_soft(of, amount))
            continue;
        uint32_t at = matches->n++;
        for (; at > 0 && budget_of(&matches->e[at - 1]) > b->number; at--)
            matches->e[at] = matches->e[at - 1];
        struct core_rate_match *match = &matches->e[at];
        *match = (struct core_rate_match){.limit = {.rpm = b->rpm},
                                          .ref = {CORE_RATE_OF_BUDGET, b->number, of->ref.instance},
                                          .instance = core_budget_instance(of),
                                          .subject = core_budget_subject(b, &of->ref),
                                          .scope = b->scope};
        match->at = place_of(m, &s->org_id, s->org, &match->ref);
        match->use = use_of(m, &s->org_id, &match->ref, match->at.rate);
    }
}

/* ---- whether they allow it ---- */
struct refusal {
    enum proto_code code;
    const struct core_rate_match *match;
    uint32_t limit, needed;
    int64_t left, wait_us;
};

/* Until steps that hold so many tokens, or calls, count no more. */
static int64_t wait_for(struct core_machine *m, const struct proto_uuid *org,
                        const struct core_rate_match *match, bool tokens, int64_t excess)
{
    struct core_steps steps = core_steps_of(m, org, &match->ref);
    int64_t second = oldest(second_of(m->at.clock_us));
    for (; second < match->at.rate->step; second++) {
        const struct core_rate_step step = core_steps_read(&steps, second);
        excess -= tokens ? step.tokens : step.calls;
        if (excess <= 0)
            break;
    }
    return (second + CORE_RATE_STEPS + 1) * SECOND_US - m->at.clock_us;
}

/* Of several refusals the first one with the longest wait is answered. */
static void refuse(struct refusal *worst, const struct refusal *r)
{
    if (worst->code == PROTO_OK || r->wait_us > worst->wait_us)
        *worst = *r;
}

static void check_minute(struct core_machine *m, const struct proto_uuid *org,
                         const struct core_rate_match *match, bool tokens, uint32_t needed,
                         struct refusal *worst)
{
    struct refusal r = {.code = tokens ? PROTO_LIMIT_TOKENS : PROTO_LIMIT_REQUESTS,
                        .match = match,
                        .limit = tokens ? match->limit.tpm : match->limit.rpm,
                        .needed = needed};
    r.left = r.limit - (tokens ? match->use.tokens : match->use.calls);
    if (r.limit == 0 || needed <= r.left)
        return;
    if (needed > r.limit) {
        r.code = PROTO_REQUEST_EXCEEDS_LIMIT;
        r.wait_us = INT64_MAX;
    } else {
        r.wait_us = wait_for(m, org, match, tokens, needed - r.left);
    }
    refuse(worst, &r);
}

/* A live call can end at any moment. So the wait is known only if silent calls fill the limit. */
static void check_parallel(const struct core_machine *m, const struct core_rate_match *match,
                           struct refusal *worst)
{
    struct refusal r = {
        .code = PROTO_LIMIT_PARALLEL, .match = match, .limit = match->limit.parallel, .needed = 1};
    if (r.limit == 0 || match->use.open < r.limit)
        return;
    if (match->at.rate->silent >= r.limit && core_leases_lapse_us(m) > m->at.clock_us)
        r.wait_us = core_leases_lapse_us(m) - m->at.clock_us;
    refuse(worst, &r);
}

static uint32_t not_negative(int64_t left)
{
    return left > 0 ? (uint32_t)left : 0;
}

/* The tokens that count at first. */
static uint32_t tokens_of(const struct core_rate_match *match, const struct core_rate_call *call)
{
    const struct core_limit *l = &match->limit;
    const struct proto_tokens t = {call->tokens, call->most_tokens, call->least_tokens,
                                   call->cached_tokens, call->cacheable};
    return proto_tokens_counted(&t, l->tpm, l->strict, l->skip_cache_reads);
}

/* How a rate counts the rest of the call. An extend repeats the reserve's guess at the input, so it
 * counts only where all of that guess did. */
static uint32_t marks_of(const struct core_limit *l, const struct core_rate_call *call,
                         uint32_t tokens)
{
    const bool in_part = tokens < call->tokens || (l->skip_cache_reads && !l->strict);
    return (l->skip_cache_reads ? CORE_RATE_SKIPS_CACHE : 0) | (in_part ? CORE_RATE_UNEXTENDED : 0);
}

static struct core_rate_ref ref_of(const struct core_hold_rate *counted)
{
    struct core_rate_ref ref = counted->ref;
    ref.of &= ~(uint32_t)(CORE_RATE_SKIPS_CACHE | CORE_RATE_UNEXTENDED | CORE_RATE_TOOK_PLACE);
    return ref;
}

/* The throttle of a model or provider counts each try, because the one before may have gone to
 * another. */
static bool is_new_call(const struct core_rate_match *match, const struct core_rate_call *call)
{
    if (!call->counted)
        return true;
    if (match->ref.of == CORE_RATE_OF_TARGET)
        return !match->tried;
    return proto_scope_is_target(match->scope);
}

enum proto_code core_rate_check(struct core_machine *m, const struct core_rate_matches *matches,
                                const struct proto_uuid *org, const struct core_rate_call *call,
                                struct proto_result *r)
{
    struct refusal worst = {.code = PROTO_OK};
    for (uint32_t i = 0; i < matches->n; i++) {
        if (is_new_call(&matches->e[i], call))
            check_minute(m, org, &matches->e[i], false, 1, &worst);
        check_minute(m, org, &matches->e[i], true, tokens_of(&matches->e[i], call), &worst);
        check_parallel(m, &matches->e[i], &worst);
    }
    if (worst.code == PROTO_OK)
        return PROTO_OK;
    *r = (struct proto_result){.code = (uint16_t)worst.code, .shape = PROTO_SHAPE_limited};
    r->body.limited = (struct proto_limited){
        .org = *org,
        .scope = worst.match->scope,
        .subject = worst.match->subject,
        .instance =
            core_name_of(m, org, worst.match->scope, worst.match->subject, worst.match->instance),
        .limit = worst.limit,
        .left = not_negative(worst.left),
        .needed = worst.needed,
        .wait_us = worst.wait_us == INT64_MAX ? 0 : worst.wait_us,
        .budget = budget_of(worst.match),
        .narrowed = worst.match->narrowed};
    if (core_machine_level(m) >= PROTO_LEVEL_TOKENS) {
        r->body.limited.strict = worst.match->limit.strict;
        r->body.limited.skip_cache_reads = worst.match->limit.skip_cache_reads;
    }
    return worst.code;
}

/* ---- during the life of a hold ---- */
static struct core_rate_place make_rate(struct core_machine *m, const struct proto_uuid *org_id,
                                        const struct core_rate_ref *ref)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_rate, org_id, ref, sizeof *ref);
    struct core_rate *r = core_put(m, &k, sizeof *r);
    return (struct core_rate_place){r, r};
}

static void add_tokens(struct core_rate *r, int64_t tokens)
{
    r->new_tokens += tokens;
    r->tokens += tokens;
}

void core_rate_hold(struct core_machine *m, const struct core_subject *s,
                    struct core_rate_matches *matches, const struct core_rate_call *call,
                    struct core_hold *h)
{
    h->rates = matches->n & 0x3f;
    for (uint32_t i = 0; i < matches->n; i++) {
        struct core_rate_match *match = &matches->e[i];
        const uint32_t tokens = tokens_of(match, call);
        if (!match->at.rate)
            match->at = make_rate(m, &s->org_id, &match->ref);
        struct core_rate *r = match->at.rate;
        advance(m, &s->org_id, &match->ref, r);
        r->new_calls += is_new_call(match, call);
        r->calls += is_new_call(match, call);
        add_tokens(r, tokens);
        r->open++;
        match->use = (struct core_rate_use){r->tokens, r->calls, r->open};
        core_touch(m, match->at.record);
        core_hold_rates(h)[i] =
            (struct core_hold_rate){match->ref, tokens, tokens, (uint32_t)r->step};
        core_hold_rates(h)[i].ref.of |= marks_of(&match->limit, call, tokens);
        if (m->group.level >= PROTO_LEVEL_RATE_PLACES && is_new_call(match, call))
            core_hold_rates(h)[i].ref.of |= CORE_RATE_TOOK_PLACE;
    }
}

void core_rate_note_try(struct core_machine *m, const struct proto_uuid *org_id,
                        const struct proto_uuid *id, const struct core_hold *h)
{
    struct core_tried tried = {.keep_until_us = h->created_us + CORE_RATE_STEPS * SECOND_US};
    for (uint32_t i = 0; i < h->rates && tried.n < CORE_HOLD_TARGET_LIMITS; i++) {
        const struct core_rate_ref ref = ref_of(&core_hold_rates(h)[i]);
        if (ref.of == CORE_RATE_OF_TARGET)
            tried.rate[tried.n++] = ref.instance;
    }
    if (tried.n == 0 || m->at.clock_us >= tried.keep_until_us)
        return;
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_tried, org_id, id->b, sizeof id->b);
    memcpy(core_put(m, &k, sizeof tried), &tried, sizeof tried);
}

void core_rate_answer(const struct core_rate_matches *matches, struct proto_reserved *r)
{
    for (uint32_t kind = 0; kind < 2; kind++) {
        struct proto_rate least = {.tokens = kind == 1, .left = UINT32_MAX};
        for (uint32_t i = 0; i < matches->n; i++) {
            const struct core_limit *limit = &matches->e[i].limit;
            const struct core_rate_use use = matches->e[i].use;
            uint32_t most = kind == 1 ? limit->tpm : limit->rpm;
            uint32_t left = not_negative(most - (kind == 1 ? use.tokens : use.calls));
            if (most != 0 && (least.limit == 0 || left < least.left))
                least = (struct proto_rate){kind == 1, most, left};
        }
        if (least.limit != 0)
            r->rates.e[r->rates.n++] = least;
    }
}

/* Rate i of an open hold, in the present second. NULL: the machine has failed. */
static struct core_rate *rate_of(struct core_machine *m, const struct proto_uuid *org_id,
                                 struct core_org *org, const struct core_hold *h, uint32_t i)
{
    const struct core_rate_ref ref = ref_of(&core_hold_rates(h)[i]);
    struct core_rate_place at = place_of(m, org_id, org, &ref);
    if (!at.rate && core_hold_lease(h) == CORE_LEASE_LAPSED) /* The call has not kept it alive. */
        at = make_rate(m, org_id, &ref);
    if (!at.rate) {
        core_fail(m, -EIO, "an open hold's rate is missing: the state is damaged");
        return NULL;
    }
    advance(m, org_id, &ref, at.rate);
    core_touch(m, at.record);
    return at.rate;
}

/* Takes a call whose lease has this state out of the running ones. */
static void uncount(struct core_rate *r, enum core_lease lease)
{
    if (lease != CORE_LEASE_LAPSED)
        r->open--;
    if (lease == CORE_LEASE_SILENT)
        r->silent--;
}

void core_rate_recount(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                       const struct core_hold *h, enum core_lease next)
{
    for (uint32_t i = 0; i < h->rates; i++) {
        struct core_rate *r = rate_of(m, org_id, org, h, i);
        if (!r)
            return;
        uncount(r, core_hold_lease(h));
        if (next != CORE_LEASE_LAPSED)
            r->open++;
        if (next == CORE_LEASE_SILENT)
            r->silent++;
    }
}

void core_rate_extend(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      struct core_hold *h, uint32_t tokens)
{
    for (uint32_t i = 0; i < h->rates; i++) {
        struct core_hold_rate *counted = &core_hold_rates(h)[i];
        struct core_rate *r = rate_of(m, org_id, org, h, i);
        if (!r)
            return;
        if (tokens <= counted->tokens || (counted->ref.of & CORE_RATE_UNEXTENDED) != 0)
            continue;
        counted->last = tokens - counted->tokens;
        counted->last_s = (uint32_t)r->step;
        counted->tokens = tokens;
        add_tokens(r, counted->last);
    }
}

void core_rate_return_places(struct core_machine *m, const struct proto_uuid *org_id,
                             struct core_org *org, const struct core_hold *h)
{
    const int64_t second = second_of(h->created_us);
    if (second < oldest(second_of(m->at.clock_us)))
        return;
    for (uint32_t i = 0; i < h->rates; i++) {
        const struct core_hold_rate *counted = &core_hold_rates(h)[i];
        if ((counted->ref.of & CORE_RATE_TOOK_PLACE) == 0)
            continue;
        struct core_rate *r = rate_of(m, org_id, org, h, i);
        if (!r)
            return;
        const struct core_rate_ref ref = ref_of(counted);
        r->calls--;
        if (second == r->step)
            r->new_calls--;
        else /* The unsigned sum wraps around, so this subtracts one. */
            core_steps_add(m, org_id, &ref, second, (struct core_rate_step){.calls = UINT32_MAX});
    }
}

/* Takes off tokens that were counted in an earlier second. */
static void take_back(struct core_machine *m, const struct proto_uuid *org,
                      const struct core_hold_rate *counted, struct core_rate *r, int64_t tokens)
{
    const struct core_rate_ref ref = ref_of(counted);
    core_steps_add(m, org, &ref, counted->last_s, (struct core_rate_step){-tokens, 0});
    r->tokens -= tokens;
}

static void correct(struct core_machine *m, const struct proto_uuid *org,
                    const struct core_hold_rate *counted, struct core_rate *r, int64_t tokens)
{
    const int64_t more = tokens - counted->tokens, last = counted->last;
    const int64_t less = -more < last ? -more : last;
    if (more > 0)
        add_tokens(r, more);
    else if (counted->last_s == r->step)
        add_tokens(r, -less);
    else if (counted->last_s >= oldest(r->step) && less > 0)
        take_back(m, org, counted, r, less);
}

void core_rate_settle(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      const struct core_hold *h, int64_t tokens, int64_t cached)
{
    for (uint32_t i = 0; i < h->rates; i++) {
        const struct core_hold_rate *counted = &core_hold_rates(h)[i];
        struct core_rate *r = rate_of(m, org_id, org, h, i);
        if (!r)
            return;
        uncount(r, core_hold_lease(h));
        const bool skips = (counted->ref.of & CORE_RATE_SKIPS_CACHE) != 0;
        if (tokens != CORE_TOKENS_AS_RESERVED)
            correct(m, org_id, counted, r, skips ? tokens - cached : tokens);
    }
}
