/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_check.h"

#include "ledger/core/budget/budget_model.h"
#include "ledger/core/budget/budget_raise.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/budget/counter.h"
#include "ledger/core/budget/threshold.h"
#include "ledger/core/hold.h"
#include "ledger/core/invariants.h"
#include "ledger/core/models.h"
#include "ledger/core/name.h"

#include <errno.h>
#include <sys/param.h>

static const struct proto_str no_name;

/* ---- whether they allow it ---- */
/* Adds a field of the pool to the same field of the counter. */
#define WITH_POOL(match, field)                                                                    \
    core_add_capped((match)->counter ? (match)->counter->field : 0,                                \
                    (match)->pool ? (match)->pool->field : 0)

int64_t core_budget_spent(const struct core_budget_match *match)
{
    return core_add_capped(WITH_POOL(match, spent), match->ahead);
}

int64_t core_budget_held(const struct core_budget_match *match)
{
    return WITH_POOL(match, held);
}

static int64_t unconfirmed_of(const struct core_budget_match *match)
{
    return WITH_POOL(match, unconfirmed);
}

int64_t core_budget_open(const struct core_budget_match *match)
{
    return core_budget_held(match) - unconfirmed_of(match);
}

/* A new hold leaves free half of what the growing ones hold, so that running calls can finish. */
static int64_t spared(bool running, const struct core_budget_match *match)
{
    return running || match->inside || !match->counter ? 0 : match->counter->growing / 2;
}

static int64_t raised(const struct core_budget_match *match)
{
    return core_counter_raised(match->budget, match->counter);
}

int64_t core_budget_limit(const struct core_budget_match *match)
{
    return core_add_capped(match->budget->limit, raised(match));
}

static int64_t headroom(const struct core_budget_match *match)
{
    const int64_t used = core_add_capped(core_budget_spent(match), core_budget_held(match));
    return core_budget_limit(match) - core_add_capped(used, match->aside);
}

int64_t core_budget_headroom(const struct core_budget_match *match)
{
    return headroom(match);
}

/* Which of two refusing budgets is named: the one with less headroom, then the narrower scope, then
 * the lower number. */
static bool tighter(const struct core_budget_match *a, const struct core_budget_match *b)
{
    if (headroom(a) != headroom(b))
        return headroom(a) < headroom(b);
    if (a->budget->scope != b->budget->scope)
        return a->budget->scope > b->budget->scope;
    return a->ref.budget < b->ref.budget;
}

struct proto_str core_budget_instance(const struct core_budget_match *match)
{
    const struct core_budget *b = match->budget;
    if (core_budget_is_shared(&match->ref) /* the counter is not this caller's */ ||
        proto_scope_is_numbered(b->scope))
        return no_name;
    return b->wildcard ? match->instance : core_str(b->selector, b->selector_n);
}

/* A list with the pattern `*` counts every model, so its refusal reads like that of a plain budget. */
static bool leaves_models_out(const struct core_machine *m, const struct core_budget *b)
{
    struct proto_allowed patterns[PROTO_MAX_allowed];
    if (m->group.level < PROTO_LEVEL_ALL_MODELS)
        return b->models_bytes != 0;
    const uint32_t n = core_models_of_budget(b, patterns);
    for (uint32_t i = 0; i < n; i++)
        if (proto_str_eq(patterns[i].model, proto_str_of("*")))
            return false;
    return n > 0;
}

static enum proto_code refuse(struct core_machine *m, const struct core_budget_match *match,
                              const struct proto_uuid *org, int64_t amount, struct proto_result *r)
{
    const struct core_budget *b = match->budget;
    const uint32_t subject = core_budget_subject(b, &match->ref);
    const int64_t limit = core_budget_limit(match);
    const enum proto_code code =
        core_budget_code(amount, limit, core_budget_spent(match), unconfirmed_of(match));
    *r = (struct proto_result){.code = (uint16_t)code, .shape = PROTO_SHAPE_refused};
    r->body.refused = (struct proto_refused){
        .org = *org,
        .budget = match->ref.budget,
        .scope = b->scope,
        .subject = subject,
        .instance = core_name_of(m, org, b->scope, subject, core_budget_instance(match)),
        .shared = core_budget_is_shared(&match->ref),
        .label = core_str(b->label, b->label_n),
        .window = b->window,
        .spent = core_budget_spent(match),
        .held = core_add_capped(core_budget_held(match), match->aside),
        .set_aside = match->aside,
        .unconfirmed = unconfirmed_of(match),
        .limit = limit,
        .needed = amount,
        .reset_us = match->window.end_us == INT64_MAX ? 0 : match->window.end_us,
        .status = b->status,
        .narrowed = leaves_models_out(m, b),
        .of_others = match->of_others};
    return code;
}

static bool blocks(const struct core_budget_match *match)
{
    return match->budget && match->budget->mode != PROTO_MODE_alert_only && !match->replaced;
}

/* What a reserve or extend of this amount adds to the counter. */
static int64_t needed_of(const struct core_budget_match *match, int64_t amount)
{
    return match->of_others ? match->part : amount;
}

static inline bool refuses(const struct core_budget_match *match, bool running, int64_t needed)
{
    return blocks(match) && needed > headroom(match) - spared(running, match) && needed > 0;
}

bool core_budget_refuses(const struct core_budget_match *match, int64_t needed)
{
    return refuses(match, false, needed);
}

int64_t core_budget_free(const struct core_budget_match *match)
{
    return blocks(match) ? headroom(match) - spared(false, match) : INT64_MAX;
}

/* Returns proto_refused.reset_room. A raise ends with its window, but child keys may outlast it. */
static int64_t room_at(const struct core_budget_matches *matches, int64_t reset_us)
{
    int64_t room = INT64_MAX;
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget_match *match = &matches->e[i];
        if (!blocks(match))
            continue;
        if (match->window.end_us <= reset_us)
            room = MIN(room, match->budget->limit - match->aside);
        else
            room = MIN(room, headroom(match));
    }
    return MAX(room, 1);
}

enum proto_code core_budget_check(struct core_machine *m, const struct core_budget_matches *matches,
                                  const struct proto_uuid *org, int64_t amount,
                                  struct proto_result *r)
{
    const struct core_budget_match *tightest = NULL;
    for (uint32_t i = 0; i < matches->n && amount > 0; i++) {
        const struct core_budget_match *match = &matches->e[i];
        const int64_t needed = needed_of(match, amount);
        if (refuses(match, matches->running, needed) && (!tightest || tighter(match, tightest)))
            tightest = match;
    }
    if (!tightest)
        return PROTO_OK;
    const enum proto_code code = refuse(m, tightest, org, needed_of(tightest, amount), r);
    if (m->group.level >= PROTO_LEVEL_GROWTH_ROOM)
        r->body.refused.growth_room = spared(matches->running, tightest);
    if (m->group.level >= PROTO_LEVEL_RESET_ROOM && r->body.refused.reset_us != 0)
        r->body.refused.reset_room = room_at(matches, r->body.refused.reset_us);
    return code;
}

struct core_budget_left core_budget_left_of(const struct core_budget_match *match)
{
    const int64_t left = headroom(match), end_us = match->window.end_us;
    return (struct core_budget_left){.budget = match->ref.budget,
                                     .window = match->budget->window,
                                     .limit = core_budget_limit(match),
                                     .left = left > 0 ? left : 0,
                                     .reset_us = end_us == INT64_MAX ? 0 : end_us};
}

struct core_budget_left core_budget_left(const struct core_budget_matches *matches)
{
    const struct core_budget_match *tightest = NULL;
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget_match *match = &matches->e[i];
        const struct core_budget *b = match->budget;
        if ((b->scope == PROTO_SCOPE_key || b->scope == PROTO_SCOPE_member) && blocks(match) &&
            b->limit != PROTO_NO_LIMIT && (!tightest || tighter(match, tightest)))
            tightest = match;
    }
    if (!tightest)
        return (struct core_budget_left){0};
    return core_budget_left_of(tightest);
}

bool core_budget_above_soft(const struct core_budget_match *match, int64_t amount)
{
    const int64_t soft = core_add_capped(match->budget->soft_limit, raised(match));
    const int64_t needed = needed_of(match, amount);
    if (match->budget->soft_limit <= 0 || needed <= 0 || match->replaced)
        return false;
    const int64_t held = core_budget_held(match) - WITH_POOL(match, optional);
    return needed > soft - core_add_capped(core_budget_spent(match), held);
}

int64_t core_budget_room(const struct core_budget_matches *matches)
{
    int64_t room = INT64_MAX;
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget_match *match = &matches->e[i];
        if (!blocks(match) || match->of_others)
            continue;
        const int64_t left = headroom(match) - spared(matches->running, match);
        if (left < room)
            room = left;
    }
    return room > 0 ? room : 0;
}

int64_t core_budget_room_if_doubled(const struct core_budget_matches *matches)
{
    int64_t room = INT64_MAX;
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget_match *match = &matches->e[i];
        if (blocks(match) && !match->of_others)
            room = MIN(room, core_add_capped(headroom(match), core_budget_limit(match)));
    }
    return MAX(room, 0);
}

int64_t core_budget_unspent(const struct core_budget_matches *matches)
{
    int64_t least = INT64_MAX;
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget_match *match = &matches->e[i];
        if (!blocks(match) || match->of_others || match->budget->limit == PROTO_NO_LIMIT)
            continue;
        const int64_t gone = core_add_capped(core_budget_spent(match), unconfirmed_of(match));
        const int64_t unspent = core_budget_limit(match) - core_add_capped(gone, match->aside);
        if (unspent < least)
            least = unspent;
    }
    return least;
}

/* ---- counters ---- */
struct core_counter *core_budget_use(struct core_machine *m, const struct proto_uuid *org_id,
                                     struct core_budget_match *match)
{
    int64_t until_us = core_on_clock(m, match->window.end_us);
    bool made = !match->counter;
    if (made) {
        struct core_key k;
        core_key_org_bytes(&k, CORE_TABLE_counter, org_id, &match->ref, sizeof match->ref);
        match->counter = core_put(m, &k, sizeof *match->counter);
    }
    if (match->counter->used_until_us < until_us && core_budget_is_own(&match->ref))
        core_name_use(m, org_id, &match->ref.instance, match->instance, until_us, made);
    match->counter->used_until_us = until_us;
    core_touch(m, match->counter);
    return match->counter;
}

static void move_to_pool(struct core_machine *m, const struct core_subject *s,
                         struct core_budget_match *match)
{
    const struct core_short_hash instance = core_pool_instance();
    const int64_t part = match->part;
    core_budget_find_instance(m, &s->org_id, s->org, match->budget, &instance, match);
    match->of_others = true;
    match->part = part;
}

void core_budget_hold(struct core_machine *m, const struct core_subject *s,
                      struct core_budget_matches *matches, int64_t amount, int64_t optional,
                      struct core_hold *h)
{
    uint8_t bits = 0;
    if (amount > optional && m->group.level >= PROTO_LEVEL_REFUSING)
        bits = core_amount_bits(amount - optional);
    for (uint32_t i = 0; i < matches->n; i++) {
        struct core_budget_match *match = &matches->e[i];
        if (match->of_others)
            match->part += optional;
        CORE_INVARIANT(m, needed_of(match, amount) <= amount);
        CORE_INVARIANT(m, !blocks(match) || needed_of(match, amount) <= MAX(headroom(match), 0));
        if (match->pooled)
            move_to_pool(m, s, match);
        struct core_counter *c = core_budget_use(m, &s->org_id, match);
        if (match->ahead > 0)
            c->spent =
                core_add_capped(c->spent, core_counter_ahead(m, &s->org_id, s->org, match->budget,
                                                             &match->ref, true));
        c->times_set = m->group.times_set;
        c->held += needed_of(match, amount);
        if (h->grows && !match->of_others)
            c->growing += amount;
        c->open++;
        if (bits != 0)
            c->admitted_bits = bits;
        INVARIANTS(core_counter_invariants(m, c));
        h->counter[i] = match->ref;
        if (c->revision != match->budget->revision || match->replaced)
            core_threshold_look(m, &s->org_id, &match->ref, c);
        core_threshold_spent(m, &s->org_id, &match->ref, c);
    }
    h->counters = (uint8_t)matches->n;
    if (!matches->has_parts)
        return;
    h->candidate |= CORE_HOLD_HAS_PARTS;
    for (uint32_t i = 0; i < matches->n; i++)
        core_hold_parts(h)[i] = needed_of(&matches->e[i], CORE_PART_ALL);
}

void core_budget_add(struct core_machine *m, const struct core_budget_matches *matches,
                     int64_t amount, int64_t growing)
{
    for (uint32_t i = 0; i < matches->n; i++) {
        struct core_counter *counter = matches->e[i].counter;
        if (!counter || matches->e[i].of_others)
            continue;
        CORE_INVARIANT(m, counter->open > 0);
        CORE_INVARIANT(m, !blocks(&matches->e[i]) || amount <= MAX(headroom(&matches->e[i]), 0));
        counter->held += amount;
        counter->growing += growing;
        core_touch(m, counter);
    }
}

/* The i-th counter of a hold. NULL: the machine has failed. */
static struct core_counter *counter_of(struct core_machine *m, const struct proto_uuid *org_id,
                                       const struct core_hold *h, unsigned i)
{
    struct core_counter *c = core_counter_get(m, org_id, &h->counter[i]);
    if (c)
        core_touch(m, c);
    else
        core_fail(m, -EIO, "a hold's counter is missing: the state is damaged");
    return c;
}

static inline int64_t held_in(const struct core_hold *h, unsigned i)
{
    return core_hold_is_part(h, i) ? core_hold_parts(h)[i] : core_hold_amount(h);
}

void core_budget_add_optional(struct core_machine *m, const struct proto_uuid *org_id,
                              const struct core_hold *h, int64_t more)
{
    struct core_counter *c;
    for (unsigned i = 0; i < h->counters && (c = counter_of(m, org_id, h, i)) != NULL; i++)
        c->optional += more;
}

void core_budget_unconfirm(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_hold *h)
{
    struct core_counter *c;
    for (unsigned i = 0; i < h->counters && (c = counter_of(m, org_id, h, i)) != NULL; i++) {
        CORE_INVARIANT(m, c->held - c->unconfirmed >= held_in(h, i));
        c->unconfirmed += held_in(h, i);
        if (h->grows && !core_hold_is_part(h, i))
            c->growing -= core_hold_amount(h);
    }
}

void core_budget_add_unconfirmed(struct core_machine *m, const struct proto_uuid *org_id,
                                 struct core_hold *h, int64_t more)
{
    struct core_counter *c;
    for (unsigned i = 0; i < h->counters && (c = counter_of(m, org_id, h, i)) != NULL; i++) {
        c->held += more;
        c->unconfirmed += more;
        INVARIANTS(core_counter_invariants(m, c));
    }
    core_hold_add_to_parts(h, more);
}

/* What a hold has spent may stand in another counter since a cluster_set_time (counter.h). */
static bool may_have_moved(const struct core_machine *m, const struct core_hold *h)
{
    return m->group.times_set != 0 && h->created_us <= m->group.set_clock_us;
}

void core_budget_correct(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_hold *h, int64_t given_back, const int64_t *others)
{
    if (may_have_moved(m, h)) /* It stays counted, so that no budget allows more than its limit. */
        return;
    for (unsigned i = 0; i < h->counters; i++) {
        const int64_t less = core_hold_is_part(h, i) ? held_in(h, i) - others[i] : given_back;
        if (less <= 0) /* a hold of $0 may have no counter any more */
            continue;
        struct core_counter *c = counter_of(m, org_id, h, i);
        if (!c)
            return;
        c->spent -= less;
        if (m->group.level >= PROTO_LEVEL_RECOUNT) /* A recount may have dropped the charge. */
            c->spent = MAX(c->spent, 0);
        core_threshold_look(m, org_id, &h->counter[i], c);
    }
}

void core_budget_charge_more(struct core_machine *m, const struct proto_uuid *org_id,
                             const struct core_hold *h, int64_t more, const int64_t *others)
{
    if (may_have_moved(m, h))
        return;
    for (unsigned i = 0; i < h->counters; i++) {
        int64_t assumed = core_hold_amount(h);
        int64_t added = more;
        if (core_hold_is_part(h, i)) {
            assumed = held_in(h, i) - more;
            added = MIN(others[i] - assumed, more);
        }
        if (assumed == 0 || added <= 0) /* a hold of $0 may have no counter any more */
            continue;
        struct core_counter *c = counter_of(m, org_id, h, i);
        if (!c)
            return;
        c->spent = core_add_capped(c->spent, added);
        if (!core_hold_is_part(h, i))
            c->overrun = core_add_capped(c->overrun, added);
        core_threshold_spent(m, org_id, &h->counter[i], c);
    }
}

/* A name that was charged nothing gives its counter back: names are free to make up, and so are
 * calls that the provider refuses. */
static void forget_unused(struct core_machine *m, const struct proto_uuid *org_id,
                          const struct core_counter_ref *ref, struct core_counter *c)
{
    if (c->open != 0 || c->spent != 0 || !core_budget_is_own(ref))
        return;
    if (c->raised != 0) {
        const struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, org_id, ref->budget);
        if (!b || core_counter_raised(b, c) != 0)
            return;
    }
    core_name_leave(m, org_id, &ref->instance);
    core_drop(m, c);
}

/* The counter has covered the hold that has left it, and counts no more than the call has spent. */
static void left_counter_invariants(const struct core_machine *m, const struct core_counter *c,
                                    int64_t counted, int64_t spent)
{
    CORE_INVARIANT(m, c->held >= 0 && c->open != UINT32_MAX);
    CORE_INVARIANT(m, counted >= 0 && counted <= spent);
    core_counter_invariants(m, c);
}

void core_budget_end(struct core_machine *m, const struct proto_uuid *org_id,
                     const struct core_hold *h, int64_t spent, int64_t overrun,
                     const int64_t *others)
{
    struct core_counter *c;
    for (unsigned i = 0; i < h->counters && (c = counter_of(m, org_id, h, i)) != NULL; i++) {
        const bool whole = !core_hold_is_part(h, i);
        const int64_t held = held_in(h, i), counted = whole ? spent : others[i];
        c->held -= held;
        c->open--;
        if (c->used_until_us < m->at.clock_us)
            c->used_until_us = m->at.clock_us;
        if (h->state == CORE_HOLD_UNCONFIRMED)
            c->unconfirmed -= held;
        else if (h->grows && whole)
            c->growing -= held;
        if (c->spent == 0 && counted > 0 && core_budget_is_own(&h->counter[i]))
            core_name_charge(m, org_id, &h->counter[i].instance);
        c->spent = core_add_capped(c->spent, counted);
        if (whole)
            c->overrun = core_add_capped(c->overrun, overrun);
        INVARIANTS(left_counter_invariants(m, c, counted, spent));
        core_threshold_spent(m, org_id, &h->counter[i], c);
        forget_unused(m, org_id, &h->counter[i], c);
    }
}
