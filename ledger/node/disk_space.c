/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/disk_space.h"

#include "proto/base/log.h"

uint64_t disk_space_bound(const struct node_config *config, uint64_t total_bytes)
{
    uint64_t share = total_bytes / 100 * config->disk_free_percent;
    return share > config->disk_free_bytes ? share : config->disk_free_bytes;
}

void disk_space_measured(struct disk_space *d, const struct node_config *config,
                         uint64_t free_bytes, uint64_t total_bytes)
{
    uint64_t bound = disk_space_bound(config, total_bytes);
    bool was_short = d->is_short;
    d->known = true;
    d->free_bytes = free_bytes;
    d->total_bytes = total_bytes;
    d->is_short = free_bytes < (was_short ? bound + bound / 4 : bound);
    if (d->is_short != was_short)
        base_log(d->is_short ? BASE_LOG_ERROR : BASE_LOG_INFO,
                 d->is_short ? "the disk is nearly full" : "the disk has enough free space again",
                 BASE_I("free_bytes", (int64_t)free_bytes), BASE_I("bound_bytes", (int64_t)bound),
                 NULL);
}

void disk_space_foresee(struct disk_space *d, const struct node_config *config, uint64_t mono_ms)
{
    const uint64_t bound = disk_space_bound(config, d->total_bytes);
    if (d->trend_ms == 0 || mono_ms - d->trend_ms >= DISK_SPACE_TREND_HOURS * UINT64_C(3600000)) {
        d->trend_used = d->trend_free > d->free_bytes ? d->trend_free - d->free_bytes : 0;
        d->trend_free = d->free_bytes;
        d->trend_ms = mono_ms;
    }
    const uint64_t needed = d->trend_used * (DISK_SPACE_AHEAD_HOURS / DISK_SPACE_TREND_HOURS);
    d->fills = d->free_bytes / 2 < bound || d->free_bytes < bound + needed;
}

void disk_space_restart_trend(struct disk_space *d, uint64_t mono_ms)
{
    d->trend_free = d->free_bytes;
    d->trend_ms = mono_ms;
}

static bool has_space(const struct view *v, const struct pump_peer *p)
{
    return view_heard(v, p, DISK_SPACE_FRESH_MS) && (p->flags & NOTICE_DISK_SHORT) == 0;
}

void disk_space_judge(struct disk_space *d, const struct view *v)
{
    unsigned with_space = !d->is_short;
    bool any_short = d->is_short;
    for (unsigned i = 0; i < v->n; i++) {
        if (!v->peer[i].voter)
            continue;
        with_space += has_space(v, &v->peer[i]);
        any_short = any_short || (v->peer[i].flags & NOTICE_DISK_SHORT) != 0;
    }
    bool refuses =
        v->role == PUMP_LEADER && any_short && with_space <= (1 + view_other_voters(v)) / 2;
    if (refuses != d->refuses)
        base_log(refuses ? BASE_LOG_ERROR : BASE_LOG_INFO,
                 refuses ? "new work is refused: no majority has enough free disk space"
                         : "new work is accepted again",
                 NULL);
    d->refuses = refuses;
}

uint64_t disk_space_heir(struct disk_space *d, const struct view *v)
{
    const struct pump_peer *best = NULL;
    if (!d->is_short || v->role != PUMP_LEADER || v->now.mono_ms < d->handover_ms)
        return 0;
    for (unsigned i = 0; i < v->n; i++) {
        const struct pump_peer *p = &v->peer[i];
        if (p->voter && has_space(v, p) && !view_disk_is_slow(p) && p->match >= v->commit &&
            (!best || p->match > best->match))
            best = p;
    }
    if (!best)
        return 0;
    d->handover_ms = v->now.mono_ms + DISK_SPACE_HANDOVER_MS;
    return best->id;
}
