/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/counter.h"

#include "ledger/core/calendar.h"

struct core_counter *core_counter_get(struct core_machine *m, const struct proto_uuid *org_id,
                                      const struct core_counter_ref *ref)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_counter, org_id, ref, sizeof *ref);
    struct core_counter *c = core_get(m, &k);
    return c && core_counter_dead(c, m->at.clock_us) ? NULL : c;
}

/* ---- money spent ahead ---- */
bool core_counter_lacks(struct core_machine *m, const struct core_org *org,
                        const struct core_budget *b, const struct core_counter *c)
{
    const struct core_group *g = &m->group;
    return g->times_set != 0 && (!c || c->times_set != g->times_set) &&
           core_now_us(m) < core_org_window_at(m, org, b->window, g->set_us).end_us;
}

/* The next time to look at. Time may have been ahead by years, and each window costs a look. So only
 * those are looked at that ended shortly before the time was set back: some two hundred at most. */
static int64_t skip(const struct core_group *g, unsigned window, int64_t at_us)
{
    int64_t span_us = window == PROTO_WINDOW_hourly ? CORE_AHEAD_HOURLY_US : CORE_COUNTER_KEEP_US;
    int64_t from_us = (at_us > g->before_us ? g->latest_us : g->before_us) - span_us;
    return at_us > from_us ? at_us : from_us;
}

int64_t core_counter_ahead(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_org *org, const struct core_budget *b,
                           const struct core_counter_ref *ref, bool take)
{
    struct core_counter_ref other = *ref;
    int64_t sum = 0, at_us = m->group.set_us;
    while (at_us <= m->group.latest_us && m->failed == 0) {
        struct proto_span w = core_org_window_at(m, org, b->window, at_us);
        other.start_us = w.start_us;
        struct core_counter *c =
            w.start_us == ref->start_us ? NULL : core_counter_get(m, org_id, &other);
        if (c && c->spent > 0) {
            sum = core_add_capped(sum, c->spent);
            if (take) {
                c->spent = c->written_off = 0;
                c->told = c->refused = c->forecast_told = 0;
                c->alert_at = 1; /* whatever is spent next is compared with the thresholds */
                core_touch(m, c);
            }
        }
        at_us = skip(&m->group, b->window, w.end_us);
    }
    return sum;
}
