/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/slow_disk.h"

#include "ledger/node/handover.h"
#include "proto/base/log.h"

#include <sys/param.h>

/* ---- this node's writes ---- */

static bool write_is_slow(const struct slow_disk *d)
{
    return d->waited_ms >= SLOW_DISK_WRITE_MS;
}

static void note_slow_write(struct slow_disk *d, uint64_t now_ms)
{
    d->slow.at_ms = now_ms;
    d->slow.longest_ms = MAX(d->slow.longest_ms, d->waited_ms);
    if (d->ill || d->slow.sum_ms + d->waited_ms < SLOW_DISK_ILL_MS)
        return;
    d->ill = true;
    base_log(BASE_LOG_WARN, "the disk is slow or hangs", BASE_I("write_ms", d->waited_ms), NULL);
}

static void note_quick_write(struct slow_disk *d, uint64_t now_ms)
{
    const uint64_t quick_for_ms = now_ms - d->slow.at_ms;
    if (quick_for_ms < (d->ill ? SLOW_DISK_WELL_MS : SLOW_DISK_GAP_MS))
        return;
    if (d->ill)
        base_log(BASE_LOG_INFO, "the disk is quick again", NULL);
    d->ill = false;
    d->slow.sum_ms = 0;
    d->slow.longest_ms = 0;
}

static void time_write(struct slow_disk *d, const struct view *v)
{
    const uint64_t now_ms = v->now.mono_ms;
    /* After a longer gap, the process was paused or busy. That says nothing about the disk. */
    d->waited_ms += MIN(now_ms - d->looked_ms, UINT64_C(2) * SLOW_DISK_LOOK_MS);
    if (write_is_slow(d))
        note_slow_write(d, now_ms);
    if (v->stored < MIN(d->index, v->last)) /* A new leader may have shortened the log. */
        return;
    if (write_is_slow(d))
        d->slow.sum_ms += d->waited_ms;
    else
        note_quick_write(d, now_ms);
    d->index = 0;
    d->waited_ms = 0;
    d->wrote_ms = now_ms;
}

void slow_disk_watch(struct slow_disk *d, const struct view *v)
{
    if (d->index != 0)
        time_write(d, v);
    if (d->index == 0 && v->stored < v->last)
        d->index = v->last;
    d->looked_ms = v->now.mono_ms;
}

uint64_t slow_disk_due_ms(const struct slow_disk *d)
{
    return d->index != 0 ? d->looked_ms + SLOW_DISK_LOOK_MS : UINT64_MAX;
}

bool slow_disk_may_stand(const struct slow_disk *d, const struct view *v,
                         unsigned election_timeout_ms)
{
    const uint64_t yield_ms = (uint64_t)SLOW_DISK_YIELDS * election_timeout_ms;
    return !d->ill || (v->stood_ms != 0 && v->now.mono_ms - v->stood_ms >= yield_ms);
}

/* ---- the leader's probes ---- */

/* Returns whether the nodes that have stored the entry could elect a leader without this one. */
static bool others_have(const struct view *v, uint64_t index)
{
    unsigned have = 0;
    for (unsigned i = 0; i < v->n; i++)
        if (handover_may_inherit(v, &v->peer[i]) && v->peer[i].match >= index)
            have++;
    return have > (1 + view_other_voters(v)) / 2;
}

static bool ill_peer_is_idle(const struct view *v)
{
    for (unsigned i = 0; i < v->n; i++)
        if (view_disk_is_slow(&v->peer[i]) && v->peer[i].match == v->last)
            return true;
    return false;
}

bool slow_disk_wants_probe(const struct slow_disk *d, const struct view *v)
{
    const uint64_t now_ms = v->now.mono_ms;
    if (v->role != PUMP_LEADER || d->probe.index != 0 ||
        now_ms - d->probe.sent_ms < SLOW_DISK_PROBE_MS)
        return false;
    if (d->index != 0)
        return d->ill && write_is_slow(d) && others_have(v, d->index);
    return now_ms - d->wrote_ms >= SLOW_DISK_IDLE_MS && (d->ill || ill_peer_is_idle(v));
}

void slow_disk_probed(struct slow_disk *d, const struct view *v)
{
    d->probe.index = v->last;
    d->probe.term = v->term;
    d->probe.sent_ms = v->now.mono_ms;
    d->probe.verdict_ms = 0;
}

/* Returns whether the probe can still show that another node should lead. The others must be quick
 * enough for an election, in which the candidate and then its voters flush their votes. */
static bool probe_is_open(const struct slow_disk *d, const struct view *v,
                          unsigned election_timeout_ms)
{
    if (!d->ill || v->role != PUMP_LEADER || v->term != d->probe.term ||
        v->stored >= d->probe.index)
        return false;
    return d->probe.verdict_ms != 0 ||
           v->now.mono_ms - d->probe.sent_ms <= election_timeout_ms * 3 / 4;
}

uint64_t slow_disk_heir(struct slow_disk *d, const struct view *v, unsigned election_timeout_ms)
{
    if (!probe_is_open(d, v, election_timeout_ms))
        d->probe.index = 0;
    const uint64_t index = d->probe.index;
    if (index == 0)
        return 0;
    if (d->probe.verdict_ms == 0 && others_have(v, index)) {
        const uint64_t others_ms = v->now.mono_ms - d->probe.sent_ms;
        const uint64_t allowed_ms = MAX(SLOW_DISK_FACTOR * others_ms, SLOW_DISK_WRITE_MS);
        d->probe.verdict_ms = d->probe.sent_ms + allowed_ms;
    }
    if (d->probe.verdict_ms == 0 || v->now.mono_ms < d->probe.verdict_ms)
        return 0;
    d->probe.index = 0;
    if (!others_have(v, index))
        return 0;
    /* An heir that was slow a moment ago is better only than a disk that stands still. Otherwise
     * leadership would circle among disks that are slow by turns. */
    const struct pump_peer *heir = handover_best_heir(v, index);
    if (view_disk_is_slow(heir) && d->waited_ms < SLOW_DISK_ILL_MS)
        return 0;
    return heir->id;
}
