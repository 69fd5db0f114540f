/* SPDX-License-Identifier: Apache-2.0
 * The hold stores no names. So a settle's models are compared with the budgets as they are then.
 */
#include "ledger/core/budget_others.h"

#include "ledger/core/account.h"
#include "ledger/core/billing/fee.h"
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
static void add_part(struct core_budget_matches *matches, const struct core_budget_match *found,
                     int64_t cost)
{
    uint32_t i = 0;
    while (i < matches->n && memcmp(&matches->e[i].ref, &found->ref, sizeof found->ref) != 0)
        i++;
    if (i == CORE_HOLD_COUNTERS_ALL) {
        matches->overflow = true;
        return;
    }
    struct core_budget_match *match = &matches->e[i];
    if (i == matches->n) {
        *match = *found;
        match->of_others = matches->has_parts = true;
        matches->n++;
    }
    if (match->of_others)
        match->part = core_add_capped(match->part, cost);
}

static void add_parts(struct core_machine *m, const struct core_subject *s, struct proto_str others,
                      struct proto_str provider, bool only_blocking,
                      struct core_budget_matches *matches)
{
    struct proto_reader r = proto_reader_over(others.p, others.n);
    struct core_budget_matches found = {.narrowed = matches->narrowed};
    for (struct proto_candidate other; !matches->overflow && next_other(&r, &other);) {
        other.provider = provider;
        core_budget_match_model(m, s, &other, &found);
        matches->overflow = found.overflow;
        for (uint32_t i = 0; i < found.n; i++)
            if (!only_blocking || found.e[i].budget->mode != PROTO_MODE_alert_only)
                add_part(matches, &found.e[i], other.amount);
    }
}

void core_others_match(struct core_machine *m, const struct core_subject *s,
                       const struct proto_reserve *c, uint32_t candidate,
                       struct core_budget_matches *matches)
{
    if (matches->overflow || c->alone >> candidate & 1)
        return;
    const uint32_t first = matches->n;
    const struct proto_str provider = c->candidates.e[candidate].provider;
    add_parts(m, s, c->others, provider, false, matches);
    if (matches->overflow) { /* A budget that only alerts must not refuse the call. */
        matches->n = first;
        matches->overflow = matches->has_parts = false;
        add_parts(m, s, c->others, provider, true, matches);
    }
    const int64_t most = MIN(c->others_amount, c->candidates.e[candidate].amount);
    for (uint32_t i = first; i < matches->n; i++)
        matches->e[i].part = with_fee(s->org->fee_ppm, MIN(matches->e[i].part, most));
}

/* ---- the end ---- */
static bool counts(const struct core_machine *m, const struct core_budget *b,
                   const struct core_counter_ref *ref, const struct proto_candidate *other)
{
    const struct proto_str selector = core_str(b->selector, b->selector_n);
    const struct proto_str plain = core_name_plain(m, other->model);
    if (b->models_bytes != 0 && !core_budget_counts_model(b, other))
        return false;
    if (b->scope != PROTO_SCOPE_model)
        return true;
    if (!b->wildcard)
        return proto_str_eq(selector, other->model) || proto_str_eq(selector, plain) ||
               proto_str_eq(selector, other->alias) || proto_str_eq(selector, other->price);
    struct proto_hash hash;
    proto_sha256_of(plain.p, plain.n, &hash);
    const struct core_short_hash instance = core_short_hash_of(&hash);
    return core_budget_is_shared(ref) || core_short_hash_eq(&ref->instance, &instance);
}

static int64_t cost_in(struct core_machine *m, const struct proto_uuid *org_id,
                       const struct core_counter_ref *ref, struct proto_str others)
{
    const struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, org_id, ref->budget);
    if (!b || b->generation != ref->generation || others.n == 0)
        return 0;
    struct proto_reader r = proto_reader_over(others.p, others.n);
    int64_t cost = 0;
    for (struct proto_candidate other; next_other(&r, &other);)
        if (counts(m, b, ref, &other))
            cost = core_add_capped(cost, other.amount);
    return cost;
}

void core_others_spent(struct core_machine *m, const struct proto_uuid *org_id,
                       const struct core_org *org, const struct core_hold *h,
                       const struct proto_command *ending, int64_t spent,
                       int64_t others[CORE_HOLD_COUNTERS_ALL])
{
    const bool known =
        ending && ending->head.kind == PROTO_CMD_settle && ending->body.settle.others_known;
    for (unsigned i = 0; i < core_hold_parts_n(h); i++) {
        int64_t amount = core_hold_parts(h)[i];
        if (amount == CORE_PART_ALL)
            continue;
        if (known)
            amount = with_fee(core_fee_of(m, org_id, org, h),
                              cost_in(m, org_id, &h->counter[i], ending->body.settle.others));
        others[i] = MIN(amount, spent);
    }
}
