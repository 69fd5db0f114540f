/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/handover.h"

void handover_begin(struct handover *h, const struct view *v, uint64_t to)
{
    h->to = to;
    h->until_ms = v->now.mono_ms + HANDOVER_MS;
    h->next_ms = v->now.mono_ms;
    h->calm_ms = v->now.mono_ms + HANDOVER_CALM_MS;
}

bool handover_is_calm(const struct handover *h, const struct view *v)
{
    return handover_under_way(h) && v->now.mono_ms < h->calm_ms;
}

bool handover_may_inherit(const struct view *v, const struct pump_peer *p)
{
    return p->voter && view_heard(v, p, VIEW_SILENT_MS) && (p->flags & NOTICE_GONE_BACK) == 0;
}

static bool is_better_heir(const struct pump_peer *p, const struct pump_peer *than)
{
    if (than == NULL)
        return true;
    const uint32_t differing = p->flags ^ than->flags;
    if (differing & NOTICE_DISK_SLOW)
        return (p->flags & NOTICE_DISK_SLOW) == 0;
    if (differing & NOTICE_DISK_SHORT)
        return (p->flags & NOTICE_DISK_SHORT) == 0;
    if (p->match != than->match)
        return p->match > than->match;
    return p->heard_ms > than->heard_ms;
}

const struct pump_peer *handover_best_heir(const struct view *v, uint64_t index)
{
    const struct pump_peer *best = NULL;
    for (unsigned i = 0; i < v->n; i++) {
        const struct pump_peer *p = &v->peer[i];
        if (handover_may_inherit(v, p) && p->match >= index && is_better_heir(p, best))
            best = p;
    }
    return best;
}

uint64_t handover_heir(const struct handover *h, const struct view *v)
{
    if (h->to != 0)
        return h->to;
    const uint64_t recent = v->commit > HANDOVER_LAG ? v->commit - HANDOVER_LAG : 0;
    const struct pump_peer *best = handover_best_heir(v, recent);
    return best ? best->id : 0;
}

static bool heir_is_ready(const struct handover *h, const struct view *v)
{
    const struct pump_peer *heir = view_peer(v, handover_heir(h, v));
    return heir && heir->voter && heir->match == v->last;
}

bool handover_due(struct handover *h, const struct view *v)
{
    if (!handover_under_way(h) || v->now.mono_ms < h->next_ms)
        return false;
    if (handover_is_calm(h, v) && v->role == PUMP_LEADER && !heir_is_ready(h, v))
        return false;
    h->next_ms = v->now.mono_ms + HANDOVER_RETRY_MS;
    if (v->role != PUMP_LEADER || v->now.mono_ms >= h->until_ms) {
        h->until_ms = 0;
        return false;
    }
    return v->transferee == 0;
}

uint64_t handover_due_ms(const struct handover *h, const struct view *v)
{
    if (!handover_under_way(h))
        return UINT64_MAX;
    return handover_is_calm(h, v) ? h->calm_ms : h->next_ms;
}

uint64_t handover_lost_log(struct handover *h, const struct view *v, uint64_t *heir)
{
    const struct pump_peer *lost = NULL, *best = NULL;
    if (v->role != PUMP_LEADER || v->now.mono_ms < h->lost_log_ms || handover_under_way(h))
        return 0;
    for (unsigned i = 0; i < v->n; i++) {
        const struct pump_peer *p = &v->peer[i];
        if (!lost && p->denies_ms > 0 && v->now.mono_ms - p->denies_ms >= HANDOVER_LOST_LOG_MS)
            lost = p;
        if (p->voter && p->denies_ms == 0 && p->match > 0 && is_better_heir(p, best))
            best = p;
    }
    if (!lost)
        return 0;
    h->lost_log_ms = v->now.mono_ms + HANDOVER_LOST_LOG_EVERY_MS;
    *heir = best ? best->id : 0;
    return lost->id;
}
