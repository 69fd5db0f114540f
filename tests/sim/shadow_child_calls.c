/* SPDX-License-Identifier: Apache-2.0
 * How the shadow checks and counts the calls of a child key, in that child and in its ancestors.
 */
#include "tests/sim/shadow_children.h"

struct shadow_sums shadow_child_sums(const struct shadow_child *child)
{
    struct shadow_sums sum = {0};
    for (const struct shadow_hold *h = child->newest; h; h = h->older[child->depth - 1]) {
        const int64_t amount = shadow_amount(h);
        if (h->state > UNCONFIRMED) {
            sum.spent = shadow_capped((__int128)sum.spent + h->first_charge - h->child_freed);
            sum.written_off += h->child_off;
            const int64_t beyond = h->first_charge - (amount - h->retaken);
            if (beyond > 0)
                sum.overrun = shadow_capped((__int128)sum.overrun + beyond);
            sum.calls += h->state != RELEASED || h->ended_by_ledger;
            sum.cut_short += h->cut_short;
            continue;
        }
        sum.holding++;
        sum.held += amount;
        sum.open += h->state == OPEN;
        if (h->state == UNCONFIRMED)
            sum.unconfirmed += amount;
        else if (h->grows)
            sum.growing += amount;
    }
    return sum;
}

int64_t shadow_child_left(const struct shadow_child *child)
{
    const struct shadow_sums sum = shadow_child_sums(child);
    const __int128 left = (__int128)child->budget - sum.spent - sum.held;
    return left > 0 ? (int64_t)left : 0;
}

void shadow_rename(const struct shadow_key *root, const struct shadow_child *child,
                   struct proto_reserve *v)
{
    struct proto_str *const names[] = {&v->customer, &v->user, &v->agent, &v->session, &v->env};
    for (const struct shadow_child *k = child; k; k = k->parent)
        for (unsigned i = 0; i < SHADOW_CHILD_NAMES; i++)
            if (k->name[i].s[0])
                *names[i] = proto_str_of(k->name[i].s);
    if (root->env.s[0])
        v->env = proto_str_of(root->env.s);
    if (root->customer.s[0])
        v->customer = proto_str_of(root->customer.s);
}

/* A child's budget refuses like an absolute budget of its root. */
unsigned shadow_child_check(const struct shadow *s, const struct shadow_child *child,
                            int64_t amount, bool inside, bool running, struct proto_result *r)
{
    const struct shadow_sums sum = shadow_child_sums(child);
    const struct shadow_budget budget = {.scope = PROTO_SCOPE_key,
                                         .subject = child->cred.key,
                                         .window = PROTO_WINDOW_absolute,
                                         .mode = PROTO_MODE_hard_block,
                                         .limit = child->budget,
                                         .status = 402};
    struct shadow_counter counter = {.spent = sum.spent,
                                     .held = sum.held,
                                     .unconfirmed = sum.unconfirmed,
                                     .growing = sum.growing};
    const struct shadow_line line = {.budget = &budget,
                                     .counter = &counter,
                                     .named = child->label.s,
                                     .end_us = INT64_MAX,
                                     .inside = inside,
                                     .kept = inside ? 0 : shadow_free_in_child(s, child)};
    if (shadow_check(s, &line, 1, child->cred.org, amount, running, r) == PROTO_OK)
        return PROTO_OK;
    r->body.refused.label = r->body.refused.instance;
    r->body.refused.child = child->number;
    return r->code;
}

static int64_t headroom(const struct proto_result *r)
{
    const struct proto_refused *v = &r->body.refused;
    return v->limit - shadow_capped((__int128)v->spent + v->held);
}

static void keep_tighter(struct proto_result *worst, const struct proto_result *other)
{
    if (worst->code == PROTO_OK || headroom(other) < headroom(worst))
        *worst = *other;
}

unsigned shadow_check_tree(const struct shadow *s, unsigned org, const struct shadow_child *child,
                           struct shadow_line *line, unsigned n, int64_t amount, bool running,
                           struct proto_result *r)
{
    struct proto_result worst = {.code = PROTO_OK};
    struct proto_result one;
    int64_t room_in_children = INT64_MAX;
    bool inside = false;
    for (const struct shadow_child *k = child; k; k = k->parent) {
        if (shadow_child_check(s, k, amount, inside, running, &one) != PROTO_OK)
            keep_tighter(&worst, &one);
        if (shadow_child_check(s, k, INT64_MAX, inside, running, &one) != PROTO_OK)
            room_in_children = shadow_least(room_in_children, headroom(&one));
        inside = k->set_aside;
    }
    shadow_aside_mark(s, org, shadow_is_inside(child), line, n);
    if (shadow_check(s, line, n, org, amount, running, &one) != PROTO_OK)
        keep_tighter(&worst, &one);
    if (worst.code == PROTO_OK)
        return PROTO_OK;
    *r = worst;
    r->body.refused.reset_room =
        shadow_least(worst.body.refused.reset_room, room_in_children > 0 ? room_in_children : 1);
    return worst.code;
}

void shadow_child_tell_left(const struct shadow *s, const struct shadow_child *child,
                            struct proto_reserved *r)
{
    bool inside = false;
    for (const struct shadow_child *k = child; k; k = k->parent) {
        int64_t left = shadow_child_left(k);
        if (!inside)
            left -= shadow_least(left, shadow_free_in_child(s, k));
        inside = k->set_aside;
        const bool wins_tie = left == r->left && r->budget != PROTO_BUDGET_OF_CHILD;
        if (r->budget && left >= r->left && !wins_tie)
            continue;
        r->budget = PROTO_BUDGET_OF_CHILD;
        r->limit = k->budget;
        r->left = left;
        r->reset_us = 0;
    }
}

void shadow_child_add_hold(struct shadow_child *child, struct shadow_hold *h)
{
    h->child = child;
    for (struct shadow_child *k = child; k; k = k->parent) {
        h->older[k->depth - 1] = k->newest;
        k->newest = h;
    }
}

void shadow_child_add_refusals(const struct shadow *s, struct shadow_child *child, uint32_t calls)
{
    if (shadow_child_state(s, child) != PROTO_OK)
        return;
    for (struct shadow_child *k = child; k; k = k->parent)
        k->refused += calls;
}
