/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_binding.h"

#include "ledger/core/budget/lead_raise.h"

struct core_budget_left core_budget_wider(const struct core_budget_matches *matches,
                                          const struct core_budget_left *own)
{
    const struct core_budget_match *least = NULL;
    int64_t least_left = own->budget != 0 ? own->left : INT64_MAX;
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget_match *match = &matches->e[i];
        const struct core_budget *b = match->budget;
        const bool is_wider = b->scope == PROTO_SCOPE_org || b->scope == PROTO_SCOPE_team;
        if (!is_wider || !core_budget_is_ceiling(b))
            continue;
        const int64_t room = core_budget_headroom(match), left = room > 0 ? room : 0;
        if (left < least_left || (least && left == least_left && b->number < least->ref.budget)) {
            least = match;
            least_left = left;
        }
    }
    if (!least)
        return (struct core_budget_left){0};
    return core_budget_left_of(least);
}

/* Returns whether the budget has refused, or would refuse even after the running calls have ended. */
static bool needs_raise(const struct core_budget_match *match, const struct proto_refused *r)
{
    if (!match->budget || match->budget->mode == PROTO_MODE_alert_only || match->replaced ||
        match->of_others)
        return false;
    return match->ref.budget == r->budget ||
           r->needed > core_budget_limit(match) - core_budget_spent(match);
}

void core_budget_refer_to_lead(struct core_machine *m, struct core_command *x,
                               const struct core_budget_matches *matches)
{
    struct proto_refused *r = &x->r->body.refused;
    if (x->r->shape != PROTO_SHAPE_refused || m->group.level < PROTO_LEVEL_BINDING)
        return;
    if (r->scope != PROTO_SCOPE_member || r->narrowed || x->who.child)
        return;
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget_match *match = &matches->e[i];
        if (needs_raise(match, r) && !core_lead_may_raise(m, &x->org_id, match->budget, r->subject))
            return;
    }
    r->ask_lead = true;
}
