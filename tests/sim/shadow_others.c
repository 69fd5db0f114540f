/* SPDX-License-Identifier: Apache-2.0
 * The shadow's budgets of fallback and tool models, from feature level 10 on. From level 15 on, they
 * can have pools, and all budgets know dated names.
 */
#include "shadow.h"

#include <fnmatch.h>

enum { OTHERS = 48 }; /* These streams list at most so many. */

struct proto_str shadow_unrouted(const struct shadow *s, struct proto_str model)
{
    static const char *const routed[] = {"*/*:nitro", "*/*:floor", "*/*:exacto"};
    if (shadow_level(s) < 19 || model.n == 0 || !memchr(model.p, ':', model.n))
        return model;
    const struct shadow_name name = shadow_name_of(model);
    for (unsigned i = 0; i < 3; i++)
        if (fnmatch(routed[i], name.s, 0) == 0)
            return (struct proto_str){model.p, model.n - (uint32_t)strlen(routed[i] + 3)};
    return model;
}

/* These streams have two forms of dates. */
struct proto_str shadow_undated(const struct shadow *s, struct proto_str model)
{
    static const char *const dated[] = {"?*-20??????", "?*-20?\?-?\?-??"};
    model = shadow_unrouted(s, model);
    const struct shadow_name name = shadow_name_of(model);
    for (unsigned i = 0; i < 2 && shadow_level(s) >= 15; i++)
        if (fnmatch(dated[i], name.s, 0) == 0)
            return (struct proto_str){model.p, model.n - (uint32_t)strlen(dated[i] + 2)};
    return model;
}

/* Whether the subject is MODEL or VENDOR/MODEL at the end of the name. */
static bool ends_name(const struct shadow_name *subject, struct proto_str name)
{
    const size_t n = strlen(subject->s);
    return n > 0 && n < name.n && name.p[name.n - n - 1] == '/' &&
           memcmp(name.p + name.n - n, subject->s, n) == 0 &&
           strchr(subject->s, '/') == strrchr(subject->s, '/');
}

bool shadow_is_model(const struct shadow *s, const struct shadow_name *subject,
                     const struct proto_candidate *model)
{
    const struct proto_str names[] = {model->model, model->alias, model->price};
    for (unsigned i = 0; i < 3; i++)
        if (shadow_name_is(subject, names[i]) ||
            shadow_name_is(subject, shadow_unrouted(s, names[i])))
            return true;
    for (unsigned i = 0; i < 3; i++)
        if (shadow_name_is(subject, shadow_undated(s, names[i]))) {
            shadow_seen.dated_name_counted++;
            return true;
        }
    for (unsigned i = 0; i < 3 && shadow_level(s) >= 20; i++) {
        const struct proto_str unrouted = shadow_unrouted(s, names[i]);
        if (unrouted.n < names[i].n &&
            (ends_name(subject, names[i]) || ends_name(subject, unrouted) ||
             ends_name(subject, shadow_undated(s, names[i]))))
            return true;
    }
    return false;
}

static bool is_pool(const struct shadow_name *instance)
{
    return instance->s[0] == *SHADOW_POOL;
}

static bool is_for_each_model(const struct shadow_budget *b)
{
    return b->scope == PROTO_SCOPE_model && shadow_wild(b);
}

const struct shadow_counter *shadow_pool(const struct shadow *s, unsigned org,
                                         const struct shadow_line *l, struct proto_span window)
{
    if (!l->budget || !is_for_each_model(l->budget) || is_pool(&l->instance))
        return NULL;
    for (const struct shadow_counter *c = s->counter; c < s->counter + s->counters; c++)
        if (is_pool(&c->instance) && c->org == org && c->budget == l->number &&
            c->generation == l->budget->generation && c->start_us == window.start_us &&
            (c->start_us != NEVER || c->end_us == window.end_us) && !shadow_forgotten(s, c))
            return c;
    return NULL;
}

static unsigned read_others(struct proto_str list, struct proto_candidate *other)
{
    struct proto_reader r = proto_reader_over(list.n ? list.p : "", list.n);
    unsigned n = 0;
    while (n < OTHERS && r.p != r.end && proto_candidate_get(&r, &other[n]))
        n++;
    return n;
}

/* Returns the line of the same counter, which is added if it is new. NULL: there are too many. */
static struct shadow_line *line_for(const struct shadow_line *found, struct shadow_line *line,
                                    unsigned *n)
{
    for (unsigned i = 0; i < *n; i++)
        if (line[i].number == found->number && strcmp(line[i].instance.s, found->instance.s) == 0)
            return &line[i];
    struct shadow_line *l = line;
    while (l < line + *n && !(l->pooled && l->number == found->number))
        l++;
    if (l == line + SHADOW_LINES)
        return NULL;
    int64_t part = 0;
    if (l == line + *n)
        ++*n;
    else if (shadow_tighter(found, l)) /* A pooled part must fit the fullest model. */
        part = l->part;
    else
        return l;
    *l = *found;
    l->part = part;
    l->of_others = true;
    if (found->named == found->instance.s)
        l->named = l->instance.s;
    return l;
}

static bool depends_on_model(const struct shadow_budget *b)
{
    return b->scope == PROTO_SCOPE_model || b->models.n > 0;
}

static bool collect(struct shadow *s, unsigned org, uint32_t key, const struct proto_reserve *c,
                    uint32_t candidate, bool pools, bool with_alerts, struct shadow_line *line,
                    unsigned *n)
{
    struct proto_candidate other[OTHERS];
    const unsigned others = c->alone & 1u << candidate ? 0 : read_others(c->others, other);
    const int64_t most = shadow_least(c->others_amount, c->candidates.e[candidate].amount);
    for (unsigned i = 0; i < others; i++) {
        struct shadow_line found[SHADOW_LINES];
        unsigned found_n;
        other[i].provider = c->candidates.e[candidate].provider;
        if (!shadow_collect_model(s, org, key, c, &other[i], depends_on_model, found, &found_n))
            return false;
        for (unsigned k = 0; k < found_n; k++) {
            if (!with_alerts && found[k].budget->mode == PROTO_MODE_alert_only)
                continue;
            found[k].pooled = pools && shadow_level(s) >= 15 && is_for_each_model(found[k].budget);
            struct shadow_line *l = line_for(&found[k], line, n);
            if (!l)
                return false;
            l->part = shadow_least(shadow_capped((__int128)l->part + other[i].amount), most);
        }
    }
    for (unsigned i = 0; i < *n; i++)
        line[i].part = shadow_capped(shadow_with_fee(s->org[org].fee_ppm, line[i].part));
    return true;
}

bool shadow_collect_others(struct shadow *s, unsigned org, uint32_t key,
                           const struct proto_reserve *c, uint32_t candidate,
                           struct shadow_line *line, unsigned *n)
{
    const unsigned own = *n;
    if (collect(s, org, key, c, candidate, false, true, line, n))
        return true;
    *n = own;
    if (collect(s, org, key, c, candidate, true, true, line, n))
        return true;
    *n = own;
    return collect(s, org, key, c, candidate, true, false, line, n);
}

/* No model of these streams has blanks in its name. */
static bool is_counter_of(const struct shadow *s, const struct shadow_counter *c,
                          struct proto_str model)
{
    return strcmp(c->instance.s, SHADOW_SHARED) == 0 || shadow_name_is(&c->instance, model) ||
           shadow_name_is(&c->instance, shadow_undated(s, model));
}

static bool counts(const struct shadow *s, const struct shadow_hold *h,
                   const struct shadow_counter *c, const struct proto_candidate *other)
{
    const struct shadow_budget *b = &s->org[h->org].budget[c->budget];
    if (b->generation != c->generation || !shadow_counts_model(s, b, other))
        return false;
    if (b->scope != PROTO_SCOPE_model)
        return true;
    if (!shadow_wild(b))
        return shadow_is_model(s, &b->selector, other);
    if (!is_pool(&c->instance))
        return is_counter_of(s, c, other->model);
    for (unsigned i = 0; i < h->lines; i++)
        if (h->line[i]->budget == c->budget && is_counter_of(s, h->line[i], other->model))
            return false;
    return other->model.n > 0;
}

/* If only one model has run for the pool, and the window is open, its own counter takes the part. */
static void leave_pool(struct shadow *s, struct shadow_hold *h, unsigned i,
                       const struct proto_candidate *other, unsigned others)
{
    struct shadow_counter *pool = h->line[i];
    const struct proto_candidate *ran = NULL;
    for (unsigned k = 0; k < others; k++) {
        if (!counts(s, h, pool, &other[k]))
            continue;
        if (ran && !proto_str_eq(ran->model, other[k].model))
            return;
        ran = &other[k];
    }
    if (!ran || !s->org[h->org].budget[pool->budget].live)
        return;
    const struct shadow_line l = shadow_line(s, h->org, pool->budget, ran->model);
    if (l.start_us != pool->start_us)
        return;
    struct shadow_counter *own = l.counter ? l.counter : shadow_counter_make(s, h->org, &l);
    const int64_t held = h->part[i].held, unconfirmed = h->state == UNCONFIRMED ? held : 0;
    own->used_us = shadow_on_clock(s, l.end_us);
    shadow_name_use(s, own, !l.counter);
    pool->open--;
    pool->held -= held;
    pool->unconfirmed -= unconfirmed;
    own->open++;
    own->held += held;
    own->unconfirmed += unconfirmed;
    h->line[i] = own;
    shadow_look(s, own);
    shadow_seen.part_leaves_pool++;
}

void shadow_others_ran(struct shadow *s, struct shadow_hold *h, const struct proto_settle *v)
{
    struct proto_candidate other[OTHERS];
    const unsigned others = read_others(v->others, other);
    h->others_known = v->others_known;
    for (unsigned i = 0; i < h->lines && v->others_known && h->state <= UNCONFIRMED; i++)
        if (is_pool(&h->line[i]->instance))
            leave_pool(s, h, i, other, others);
    for (unsigned i = 0; i < h->lines && v->others_known; i++) {
        __int128 cost = 0;
        for (unsigned k = 0; k < others; k++)
            if (counts(s, h, h->line[i], &other[k]))
                cost += other[k].amount;
        h->part[i].spent = shadow_capped(shadow_with_fee(h->fee_ppm, shadow_capped(cost)));
        shadow_seen.other_model_counted += h->part[i].of_others && cost > 0;
    }
}
