/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/view.h"

#include <string.h>

static void refresh_self(struct view *v, const struct pump *pump)
{
    struct pump_member member[PUMP_SERVERS_MAX];
    unsigned n = pump_members(pump, member);
    v->membership = VIEW_OUTSIDE;
    memset(v->address, 0, sizeof v->address);
    for (unsigned i = 0; i < n; i++) {
        if (member[i].id != v->self)
            continue;
        v->membership = member[i].joining ? VIEW_JOINING : VIEW_VOTER;
        memcpy(v->address, member[i].address, strnlen(member[i].address, sizeof v->address - 1));
    }
}

void view_refresh(struct view *v, const struct pump *pump)
{
    refresh_self(v, pump);
    v->transferee = pump_transferee(pump);
    v->first = pump_first(pump);
    v->last = pump_last_index(pump);
    v->stored = pump_last_stored(pump);
    v->commit = pump_commit_index(pump);
    v->applied = pump_applied_index(pump);
    v->leads_firmly = pump_leads_firmly(pump) && pump_term_of(pump, v->applied) == v->term;
    v->conf = pump_last_change(pump);
    v->changing = pump_changing(pump);
    v->n = pump_peers(pump, v->peer);
}

const struct pump_peer *view_peer(const struct view *v, uint64_t id)
{
    for (unsigned i = 0; i < v->n; i++)
        if (v->peer[i].id == id)
            return &v->peer[i];
    return NULL;
}

bool view_heard(const struct view *v, const struct pump_peer *p, uint64_t ms)
{
    return p->heard_ms > 0 && v->now.mono_ms - p->heard_ms <= ms;
}

bool view_disk_is_slow(const struct pump_peer *p)
{
    return (p->flags & NOTICE_DISK_SLOW) != 0;
}

unsigned view_other_voters(const struct view *v)
{
    unsigned n = 0;
    for (unsigned i = 0; i < v->n; i++)
        n += v->peer[i].voter;
    return n;
}
