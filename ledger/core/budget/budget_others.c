/* SPDX-License-Identifier: Apache-2.0
 * The hold stores no names. So a settle's models are compared with the budgets as they are then.
 */
#include "ledger/core/budget/budget_others.h"

#include "ledger/core/account.h"
#include "ledger/core/billing/fee.h"
#include "ledger/core/budget/budget_model.h"
#include "ledger/core/budget/counter.h"
#include "ledger/core/budget/threshold.h"
#include "ledger/core/name.h"

#include <sys/param.h>

static bool next_other(struct proto_reader *r, struct proto_candidate *other)
{
    return r->p != r->end && proto_candidate_get(r, other);
}

static int64_t with_fee(uint32_t fee_ppm, int64_t cost)
{
    int64_t amount;
    return core_with_fee(fee_ppm, cost, &amount) ? amount : INT64_MAX;
}

enum proto_code core_others_check(struct proto_str others)
{
    struct proto_reader r = proto_reader_over(others.p, others.n);
    struct proto_candidate other;
    while (r.p != r.end) {
        if (!proto_candidate_get(&r, &other) || other.provider.n > 0)
            return PROTO_MALFORMED;
        if (other.amount < 0)
            return PROTO_AMOUNT_INVALID;
    }
    return PROTO_OK;
}

/* ---- the reserve ---- */
/* The ways to fit the other models into a hold, in the order in which they are tried. */
enum layout {
    EACH_MODEL,
    POOLED,
    ONLY_BLOCKING, /* A budget that only alerts must not refuse the call. */
};

static uint32_t place_of(const struct core_budget_matches *matches,
                         const struct core_budget_match *found)
{
    uint32_t place = matches->n;
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget_match *match = &matches->e[i];
        if (memcmp(&match->ref, &found->ref, sizeof found->ref) == 0)
            return i;
        if (match->pooled && match->ref.budget == found->ref.budget)
            place = i;
    }
    return place;
}

/* A pooled part must fit each of its models. So it is checked against the one with the least room. */
static void add_part(struct core_budget_matches *matches, struct core_budget_match found,
                     int64_t cost)
{
    const uint32_t i = place_of(matches, &found);
    if (i == CORE_HOLD_COUNTERS_ALL) {
        matches->overflow = true;
        return;
    }
    struct core_budget_match *match = &matches->e[i];
    found.of_others = true;
    if (i == matches->n) {
        *match = found;
        matches->has_parts = true;
        matches->n++;
    } else if (match->pooled && core_budget_headroom(&found) < core_budget_headroom(match)) {
        found.part = match->part;
        *match = found;
    }
    if (match->of_others)
        match->part = core_add_capped(match->part, cost);
}

static void add_parts(struct core_machine *m, const struct core_subject *s, struct proto_str others,
                      struct proto_str provider, enum layout layout,
                      struct core_budget_matches *matches)
{
    const bool pools = layout != EACH_MODEL && m->group.level >= PROTO_LEVEL_ANY_MODEL;
    struct proto_reader r = proto_reader_over(others.p, others.n);
    struct core_budget_matches found = {.narrowed = matches->narrowed};
    for (struct proto_candidate other; !matches->overflow && next_other(&r, &other);) {
        other.provider = provider;
        core_budget_match_model(m, s, &other, &found);
        matches->overflow = found.overflow;
        for (uint32_t i = 0; i < found.n; i++) {
            const struct core_budget *b = found.e[i].budget;
            found.e[i].pooled = pools && core_budget_is_for_each_model(b);
            if (layout != ONLY_BLOCKING || b->mode != PROTO_MODE_alert_only)
                add_part(matches, found.e[i], other.amount);
        }
    }
}

void core_others_match(struct core_machine *m, const struct core_subject *s,
                       const struct proto_reserve *c, uint32_t candidate,
                       struct core_budget_matches *matches)
{
    if (matches->overflow || c->alone >> candidate & 1)
        return;
    const uint32_t first = matches->n;
    for (enum layout layout = EACH_MODEL; layout <= ONLY_BLOCKING; layout++) {
        matches->n = first;
        matches->overflow = matches->has_parts = false;
        add_parts(m, s, c->others, c->candidates.e[candidate].provider, layout, matches);
        if (!matches->overflow)
            break;
    }
    const int64_t most = MIN(c->others_amount, c->candidates.e[candidate].amount);
    for (uint32_t i = first; i < matches->n; i++)
        matches->e[i].part = with_fee(s->org->fee_ppm, MIN(matches->e[i].part, most));
}

/* ---- the end ---- */
static bool knows_others(const struct proto_command *ending)
{
    return ending && ending->head.kind == PROTO_CMD_settle && ending->body.settle.others_known;
}

static bool is_instance(const struct core_counter_ref *ref, struct proto_str name)
{
    struct proto_hash hash;
    proto_sha256_of(name.p, name.n, &hash);
    const struct core_short_hash instance = core_short_hash_of(&hash);
    return core_short_hash_eq(&ref->instance, &instance);
}

/* Whether this counter of a budget for each model is the model's. */
static bool is_counter_of(const struct core_machine *m, const struct core_counter_ref *ref,
                          struct proto_str model)
{
    const struct proto_str plain = core_name_plain(m, model);
    if (core_budget_is_shared(ref) || is_instance(ref, plain))
        return true;
    return m->group.level >= PROTO_LEVEL_DATED && is_instance(ref, core_base_model(m, plain));
}

/* A pool stands for the models that have no counter in the hold. */
static bool is_pooled(const struct core_machine *m, const struct core_hold *h, uint32_t budget,
                      struct proto_str model)
{
    for (unsigned i = 0; i < h->counters; i++)
        if (h->counter[i].budget == budget && is_counter_of(m, &h->counter[i], model))
            return false;
    return model.n > 0;
}

static bool counts(const struct core_machine *m, const struct core_hold *h,
                   const struct core_budget *b, const struct core_counter_ref *ref,
                   const struct proto_candidate *other)
{
    if (b->models_bytes != 0 && !core_budget_counts_model(m, b, other))
        return false;
    if (b->scope != PROTO_SCOPE_model)
        return true;
    if (!b->wildcard)
        return core_model_has_name(m, other, core_str(b->selector, b->selector_n));
    if (core_is_pool(ref))
        return is_pooled(m, h, ref->budget, other->model);
    return is_counter_of(m, ref, other->model);
}

static struct core_budget *budget_of(struct core_machine *m, const struct proto_uuid *org_id,
                                     const struct core_counter_ref *ref)
{
    struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, org_id, ref->budget);
    return b && b->generation == ref->generation ? b : NULL;
}

/* Returns the model that has run for this pool. It is empty if there are none or several. */
static struct proto_str sole_model(const struct core_machine *m, const struct core_hold *h,
                                   const struct core_budget *b, const struct core_counter_ref *pool,
                                   struct proto_str others)
{
    const struct proto_str none = core_str("", 0);
    struct proto_str model = none;
    struct proto_reader r = proto_reader_over(others.p, others.n);
    for (struct proto_candidate other; next_other(&r, &other);) {
        if (!counts(m, h, b, pool, &other))
            continue;
        if (model.n > 0 && !proto_str_eq(model, other.model))
            return none;
        model = other.model;
    }
    return model;
}

static void add_hold(struct core_machine *m, struct core_counter *c, const struct core_hold *h,
                     int64_t part, int sign)
{
    c->open += (uint32_t)sign;
    c->held += sign * part;
    if (h->state == CORE_HOLD_UNCONFIRMED)
        c->unconfirmed += sign * part;
    core_touch(m, c);
}

static void leave_pool(struct core_machine *m, const struct proto_uuid *org_id,
                       const struct core_org *org, struct core_hold *h, unsigned i,
                       struct proto_str others)
{
    struct core_budget *b = budget_of(m, org_id, &h->counter[i]);
    struct core_counter *pool = core_counter_get(m, org_id, &h->counter[i]);
    if (!b || b->deleted || !pool)
        return;
    const struct proto_str model = sole_model(m, h, b, &h->counter[i], others);
    if (model.n == 0)
        return;
    struct core_budget_match match;
    core_budget_find(m, org_id, org, b, model, &match);
    if (match.ref.start_us != h->counter[i].start_us) /* The hold's window is over. */
        return;
    struct core_counter *own = core_budget_use(m, org_id, &match);
    add_hold(m, pool, h, core_hold_parts(h)[i], -1);
    add_hold(m, own, h, core_hold_parts(h)[i], 1);
    h->counter[i] = match.ref;
    core_threshold_look(m, org_id, &match.ref, own);
}

void core_others_leave_pools(struct core_machine *m, const struct proto_uuid *org_id,
                             const struct core_org *org, struct core_hold *h,
                             const struct proto_command *ending)
{
    if (!knows_others(ending) || ending->body.settle.others.n == 0)
        return;
    for (unsigned i = 0; i < core_hold_parts_n(h); i++)
        if (core_is_pool(&h->counter[i]))
            leave_pool(m, org_id, org, h, i, ending->body.settle.others);
}

static int64_t cost_in(struct core_machine *m, const struct proto_uuid *org_id,
                       const struct core_hold *h, const struct core_counter_ref *ref,
                       struct proto_str others)
{
    const struct core_budget *b = budget_of(m, org_id, ref);
    if (!b || others.n == 0)
        return 0;
    struct proto_reader r = proto_reader_over(others.p, others.n);
    int64_t cost = 0;
    for (struct proto_candidate other; next_other(&r, &other);)
        if (counts(m, h, b, ref, &other))
            cost = core_add_capped(cost, other.amount);
    return cost;
}

void core_others_spent(struct core_machine *m, const struct proto_uuid *org_id,
                       const struct core_org *org, const struct core_hold *h,
                       const struct proto_command *ending, int64_t spent,
                       int64_t others[CORE_HOLD_COUNTERS_ALL])
{
    const bool known = knows_others(ending);
    for (unsigned i = 0; i < core_hold_parts_n(h); i++) {
        int64_t amount = core_hold_parts(h)[i];
        if (amount == CORE_PART_ALL)
            continue;
        if (known)
            amount = with_fee(core_fee_of(m, org_id, org, h),
                              cost_in(m, org_id, h, &h->counter[i], ending->body.settle.others));
        others[i] = MIN(amount, spent);
    }
}
