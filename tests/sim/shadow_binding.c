/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/shadow_binding.h"

#include "tests/sim/shadow_leads.h"

static int64_t raised_limit(const struct shadow_line *l)
{
    return shadow_capped((__int128)l->budget->limit + (l->counter ? l->counter->raised : 0));
}

void shadow_wider(const struct shadow_line *line, unsigned n, struct proto_reserved *r)
{
    for (const struct shadow_line *l = line; l < line + n; l++) {
        const struct shadow_budget *b = l->budget;
        if (l->number == r->budget && !r->wider)
            r->window = (uint8_t)b->window;
        if (b->scope > PROTO_SCOPE_team || b->mode == PROTO_MODE_alert_only ||
            b->limit == PROTO_NO_LIMIT || b->models.n > 0)
            continue;
        const int64_t left = shadow_room(l, 1);
        if (left >= (r->budget ? r->left : INT64_MAX))
            continue;
        if (r->wider && (left > r->wider_left || (left == r->wider_left && l->number > r->wider)))
            continue;
        r->window = (uint8_t)b->window;
        r->wider = l->number;
        r->wider_limit = raised_limit(l);
        r->wider_left = left;
        r->wider_reset_us = l->end_us == INT64_MAX ? 0 : l->end_us;
    }
}

void shadow_whom_to_ask(const struct shadow *s, unsigned org, const struct shadow_line *line,
                        unsigned n, struct proto_result *r)
{
    struct proto_refused *v = &r->body.refused;
    if (shadow_level(s) < 17 || r->shape != PROTO_SHAPE_refused || v->scope != PROTO_SCOPE_member)
        return;
    const struct shadow_org *o = &s->org[org];
    v->ask_lead = shadow_lead_may_raise(o, &o->budget[v->budget], v->subject);
    for (const struct shadow_line *l = line; l < line + n; l++) {
        if (!l->budget || l->budget->mode == PROTO_MODE_alert_only || l->replaced || l->of_others)
            continue;
        if ((__int128)shadow_spent(l) + v->needed > raised_limit(l) &&
            !shadow_lead_may_raise(o, l->budget, v->subject))
            v->ask_lead = false;
    }
}
