/* SPDX-License-Identifier: Apache-2.0
 * The shadow's budgets of members and for some models, and what a reserve's answer says is left.
 * Patterns are matched by the C library.
 */
#include "shadow.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>

static bool matches(const char *pattern, struct proto_str model)
{
    const struct shadow_name name = shadow_name_of(model);
    for (const char *p = name.s; p && *p; p = strchr(p, '/') ? strchr(p, '/') + 1 : NULL)
        if (fnmatch(pattern, p, 0) == 0)
            return true;
    return false;
}

bool shadow_counts_model(const struct shadow_budget *b, const struct proto_candidate *model)
{
    for (unsigned i = 0; i < b->models.n; i++) {
        const char *p = b->models.pattern[i];
        if (matches(p, model->model) || matches(p, model->alias) || matches(p, model->price))
            return true;
    }
    return b->models.n == 0;
}

static bool is_default(const struct shadow_budget *b)
{
    return b->live && b->scope == PROTO_SCOPE_member && !b->subject;
}

static bool replaces(const struct shadow_budget *own, const struct shadow_budget *b)
{
    return own->live && own->scope == PROTO_SCOPE_member && own->subject &&
           (own->mode == PROTO_MODE_alert_only) == (b->mode == PROTO_MODE_alert_only) &&
           memcmp(&own->models, &b->models, sizeof b->models) == 0;
}

bool shadow_counts_member(const struct shadow_org *o, const struct shadow_budget *b, uint32_t user)
{
    for (uint32_t i = 1; i <= o->budgets && is_default(b); i++)
        if (o->budget[i].subject == user && replaces(&o->budget[i], b))
            return false;
    return user && (is_default(b) || b->subject == user);
}

bool shadow_is_replaced(const struct shadow *s, const struct shadow_org *o,
                        const struct shadow_budget *b, uint32_t user)
{
    return shadow_level(s) >= 10 && user && is_default(b) && !shadow_counts_member(o, b, user);
}

void shadow_mark_replaced(const struct shadow *s, struct shadow_line *line, unsigned n)
{
    for (struct shadow_line *l = line; l < line + n && shadow_level(s) >= 10; l++)
        for (const struct shadow_line *own = line; own < line + n; own++)
            if (l->budget && own->budget && !own->of_others && is_default(l->budget))
                l->replaced |= replaces(own->budget, l->budget);
}

uint32_t shadow_member_named(struct proto_str name)
{
    const struct shadow_name text = shadow_name_of(name);
    return strspn(text.s, "0123456789") == name.n ? (uint32_t)strtoul(text.s, NULL, 10) : 0;
}

void shadow_carry(struct shadow *s, unsigned org, uint32_t own, bool to_own)
{
    struct shadow_org *o = &s->org[org];
    struct shadow_budget *b = &o->budget[own];
    char name[16];
    (void)snprintf(name, sizeof name, "%u", (unsigned)b->subject);
    for (uint32_t i = 1; i <= o->budgets; i++) {
        if (!is_default(&o->budget[i]) || o->budget[i].window != b->window ||
            !replaces(b, &o->budget[i]))
            continue;
        const struct shadow_line from = shadow_line(s, org, to_own ? i : own, proto_str_of(name));
        const struct shadow_line to = shadow_line(s, org, to_own ? own : i, proto_str_of(name));
        if (shadow_spent(&from) <= shadow_spent(&to))
            continue;
        if (to_own)
            b->since_us = shadow_least(b->since_us, o->budget[i].since_us);
        struct shadow_counter *c = to.counter ? to.counter : shadow_counter_make(s, org, &to);
        c->used_us = shadow_on_clock(s, to.end_us);
        c->spent = shadow_spent(&from) - to.ahead;
    }
}

void shadow_left(const struct shadow_line *line, unsigned n, struct proto_reserved *r)
{
    const struct shadow_line *least = NULL;
    for (const struct shadow_line *l = line; l < line + n; l++) {
        const struct shadow_budget *b = l->budget;
        if ((b->scope == PROTO_SCOPE_key || b->scope == PROTO_SCOPE_member) &&
            b->mode != PROTO_MODE_alert_only && b->limit != PROTO_NO_LIMIT && !l->replaced &&
            shadow_tighter(l, least))
            least = l;
    }
    if (!least)
        return;
    r->budget = least->number;
    r->limit = shadow_capped((__int128)least->budget->limit +
                             (least->counter ? least->counter->raised : 0));
    struct shadow_line whole = *least;
    whole.of_others = false;
    r->left = shadow_room(&whole, 1);
    r->reset_us = least->end_us == INT64_MAX ? 0 : least->end_us;
}
