/* SPDX-License-Identifier: Apache-2.0
 * The shadow's budgets of fallback and tool models, from feature level 10 on.
 */
#include "shadow.h"

enum { OTHERS = 8 }; /* These streams list at most so many. */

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
    if (*n == SHADOW_LINES)
        return NULL;
    struct shadow_line *l = &line[(*n)++];
    *l = *found;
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
                    uint32_t candidate, bool with_alerts, struct shadow_line *line, unsigned *n)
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
    if (collect(s, org, key, c, candidate, true, line, n))
        return true;
    *n = own;
    return collect(s, org, key, c, candidate, false, line, n);
}

/* No model of these streams has blanks in its name. */
static bool counts(const struct shadow_budget *b, const struct shadow_counter *c,
                   const struct proto_candidate *other)
{
    if (b->generation != c->generation || !shadow_counts_model(b, other))
        return false;
    if (b->scope != PROTO_SCOPE_model || strcmp(c->instance.s, SHADOW_SHARED) == 0)
        return true;
    if (shadow_wild(b))
        return shadow_name_is(&c->instance, other->model);
    return shadow_name_is(&b->selector, other->model) ||
           shadow_name_is(&b->selector, other->alias) || shadow_name_is(&b->selector, other->price);
}

void shadow_others_ran(const struct shadow *s, struct shadow_hold *h, const struct proto_settle *v)
{
    struct proto_candidate other[OTHERS];
    const unsigned others = read_others(v->others, other);
    for (unsigned i = 0; i < h->lines && v->others_known; i++) {
        __int128 cost = 0;
        for (unsigned k = 0; k < others; k++)
            if (counts(&s->org[h->org].budget[h->line[i]->budget], h->line[i], &other[k]))
                cost += other[k].amount;
        h->part[i].spent = shadow_capped(shadow_with_fee(h->fee_ppm, shadow_capped(cost)));
        shadow_seen.other_model_counted += h->part[i].of_others && cost > 0;
    }
}
