/* SPDX-License-Identifier: Apache-2.0
 * The shadow's write-offs that use up room, and the room that an adjustment frees (level 15).
 */
#include "tests/sim/shadow_children.h"

int64_t shadow_write_off_room(const struct shadow *s, const struct shadow_hold *h, int64_t spent)
{
    struct shadow_line line[SHADOW_LINES];
    if (shadow_level(s) < 15)
        return 0;
    shadow_lines_of(s, h, line);
    int64_t tightest = shadow_room(line, h->lines);
    for (const struct shadow_child *k = h->child; k; k = k->parent)
        tightest = shadow_least(tightest, shadow_child_left(k));
    const int64_t paid_beyond_hold = spent - shadow_amount(h);
    return tightest > paid_beyond_hold ? tightest - paid_beyond_hold : 0;
}

static bool is_open(const struct shadow *s, const struct shadow_counter *c)
{
    const struct shadow_org *o = &s->org[c->org];
    const struct shadow_budget *b = &o->budget[c->budget];
    int64_t start_us, end_us;
    shadow_window(o, b->window, shadow_now(s), &start_us, &end_us);
    return b->live && b->generation == c->generation && c->start_us == start_us &&
           !shadow_forgotten(s, c);
}

static int64_t in_line(const struct shadow_hold *h, unsigned i, int64_t amount)
{
    return h->part[i].of_others ? shadow_least(amount, h->part[i].spent) : amount;
}

bool shadow_children_are_known(const struct shadow *s, const struct shadow_hold *h)
{
    for (const struct shadow_child *k = h->child; k; k = k->parent)
        if (shadow_child_is_dead(s, k))
            return false;
    return h->child != NULL;
}

void shadow_free_budgets(struct shadow *s, struct shadow_hold *h)
{
    const int64_t before = h->counted + h->counted_off;
    if (before == 0)
        return;
    const int64_t paid = h->cost - h->written_off + h->fee - h->adjusted_usage - h->adjusted_fees;
    const bool time_was_set = s->times_set && h->created_us <= s->set_clock_us;
    for (unsigned i = 0; i < h->lines && !time_was_set; i++) {
        struct shadow_counter *c = h->line[i];
        const int64_t less = in_line(h, i, before) - in_line(h, i, paid);
        if (less == 0)
            continue;
        if (!is_open(s, c)) {
            shadow_seen.room_of_closed_window_stays++;
            continue;
        }
        shadow_seen.room_freed++;
        shadow_seen.write_off_freed += h->counted_off > 0;
        c->spent -= shadow_least(less, c->spent);
        c->written_off -=
            shadow_least(in_line(h, i, before) - in_line(h, i, h->counted), c->written_off);
        shadow_look(s, c);
    }
    if (shadow_children_are_known(s, h)) {
        shadow_seen.room_of_child_freed += before > paid;
        h->child_freed += before - paid;
        h->child_off = 0;
    }
    h->counted = paid;
    h->counted_off = 0;
}
