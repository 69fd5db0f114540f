/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/tenure.h"

#include <sys/param.h>

static bool lasts(const struct gossip_tenure *t, int64_t now_us)
{
    return t->since_us != 0 && now_us - t->until_us < TENURE_PAUSE_MINUTES * INT64_C(60000000);
}

void tenure_merge(struct gossip_tenure *t, const struct gossip_tenure *other, int64_t now_us)
{
    if (!lasts(other, now_us))
        return;
    if (!lasts(t, now_us))
        *t = *other;
    t->since_us = MIN(t->since_us, other->since_us);
    t->until_us = MAX(t->until_us, other->until_us);
}

/* The time at which a message was sent counts. It may arrive much later, if this machine was
 * suspended. But it was not sent after it arrived, even if the peer's clock is ahead. */
static int64_t last_sent_us(const struct pump_peer *p)
{
    return MIN(p->clock_us, p->clock_here_us);
}

static bool has_majority_since(const struct view *v, int64_t time_us)
{
    unsigned heard = 1;
    for (unsigned i = 0; i < v->n; i++)
        if (v->peer[i].voter && last_sent_us(&v->peer[i]) >= time_us)
            heard++;
    return heard > (1 + view_other_voters(v)) / 2;
}

void tenure_observe(struct gossip_tenure *t, const struct view *v)
{
    if (v->membership != VIEW_VOTER)
        return;
    for (unsigned i = 0; i < v->n; i++) {
        const int64_t sent_us = MIN(last_sent_us(&v->peer[i]), v->now.wall_us);
        if (sent_us > 0 && has_majority_since(v, sent_us))
            tenure_merge(t, &(struct gossip_tenure){sent_us, sent_us}, v->now.wall_us);
    }
}

/* The time may come from a clock that is ahead. A majority that works now has then outlasted it. */
bool tenure_spans(const struct gossip_tenure *t, int64_t time_us, int64_t now_us)
{
    const int64_t recently_us = now_us - VIEW_SILENT_MS * INT64_C(1000);
    return lasts(t, now_us) && t->since_us < time_us && t->until_us > MIN(time_us, recently_us);
}
