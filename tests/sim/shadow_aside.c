/* SPDX-License-Identifier: Apache-2.0
 * The shadow's money that is set aside for child keys: how much room other calls must leave.
 */
#include "tests/sim/shadow_children.h"

bool shadow_is_inside(const struct shadow_child *child)
{
    while (child && child->parent)
        child = child->parent;
    return child && child->set_aside && !child->released;
}

int64_t shadow_free_in_child(const struct shadow *s, const struct shadow_child *parent)
{
    int64_t sum = 0;
    for (const struct shadow_child *k = parent + 1; k < s->child + s->children; k++)
        if (k->queued && k->parent == parent)
            sum += shadow_child_left(k);
    return sum;
}

static bool owns(const struct shadow *s, struct shadow_owner owner, const struct shadow_child *k)
{
    if (k->cred.org != owner.org)
        return false;
    switch (owner.scope) {
    case PROTO_SCOPE_team:
        return k->team == owner.subject;
    case PROTO_SCOPE_member:
        return s->org[owner.org].key[k->cred.key].user == owner.subject;
    case PROTO_SCOPE_key:
        return k->cred.key == owner.subject;
    default:
        return true;
    }
}

int64_t shadow_free(const struct shadow *s, struct shadow_owner owner)
{
    __int128 sum = 0;
    for (const struct shadow_child *k = s->child; k < s->child + s->children; k++)
        if (k->promised && owns(s, owner, k))
            sum += shadow_child_left(k);
    return shadow_capped(sum);
}

int64_t shadow_free_in_org(const struct shadow *s, unsigned org)
{
    return shadow_free(s, (struct shadow_owner){.org = org, .scope = PROTO_SCOPE_org});
}

int64_t shadow_running(const struct shadow *s, struct shadow_owner owner)
{
    int64_t sum = 0;
    for (const struct shadow_child *k = s->child; k < s->child + s->children; k++)
        if (k->set_aside && !k->parent && owns(s, owner, k))
            sum += shadow_child_sums(k).held;
    return sum;
}

static int64_t held_in(const struct shadow_hold *h, const struct shadow_counter *counter)
{
    if (h->state > UNCONFIRMED)
        return 0;
    for (unsigned i = 0; i < h->lines; i++)
        if (h->line[i] == counter && !h->part[i].of_others)
            return shadow_amount(h);
    return 0;
}

int64_t shadow_covered(const struct shadow *s, const struct shadow_counter *counter)
{
    int64_t sum = 0;
    if (!counter || counter->open == 0)
        return 0;
    for (const struct shadow_child *k = s->child; k < s->child + s->children; k++)
        if (k->set_aside && !k->parent)
            for (const struct shadow_hold *h = k->newest; h; h = h->older[0])
                sum += held_in(h, counter);
    return sum;
}

struct shadow_owner shadow_owner_of(unsigned org, const struct shadow_line *l)
{
    return (struct shadow_owner){org, l->budget->scope, shadow_subject(l->budget, &l->instance)};
}

/* Budgets for models, providers or names keep no money for anybody. */
static bool keeps(const struct shadow_budget *b)
{
    return b && b->models.n == 0 &&
           (b->scope == PROTO_SCOPE_org || b->scope == PROTO_SCOPE_team ||
            b->scope == PROTO_SCOPE_member || b->scope == PROTO_SCOPE_key);
}

bool shadow_aside_budgets(struct shadow *s, unsigned org, uint32_t key, struct shadow_line *line,
                          unsigned *n)
{
    static const struct proto_reserve call;
    return shadow_collect_model(s, org, key, &call, call.candidates.e, keeps, line, n);
}

static int64_t kept_in(const struct shadow *s, unsigned org, const struct shadow_line *l)
{
    const struct shadow_counter *c = l->counter;
    const struct shadow_owner owner = shadow_owner_of(org, l);
    const int64_t covered = shadow_covered(s, c);
    const int64_t elsewhere = shadow_running(s, owner) - covered;
    const int64_t kept = shadow_capped((__int128)shadow_free(s, owner) + elsewhere);
    const bool over = c && (c->end_us <= shadow_now(s) || c->start_us > shadow_now(s));
    if (over && covered == 0) {
        shadow_seen.old_window_keeps_nothing += kept > 0;
        return 0;
    }
    shadow_seen.old_window_keeps += over && kept > 0;
    shadow_seen.kept_for_hold_of_other_window += elsewhere > 0;
    return kept;
}

void shadow_aside_mark(const struct shadow *s, unsigned org, bool inside, struct shadow_line *line,
                       unsigned n)
{
    for (struct shadow_line *l = line; l < line + n; l++) {
        if (!keeps(l->budget))
            continue;
        l->inside = inside;
        l->kept = inside ? 0 : kept_in(s, org, l);
    }
}
