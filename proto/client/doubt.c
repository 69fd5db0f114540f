/* SPDX-License-Identifier: Apache-2.0
 * A node that hangs, or a leader that is cut off from its followers, may keep its connections:
 * nothing fails, but nothing is answered either, while the others have elected a new leader. So if
 * a node has requests that are meant for the leader, and is silent for DOUBT_MS, another node is
 * asked who leads.
 */
#include "proto/client/client_state.h"

#include <sys/param.h>

enum { DOUBT_MS = 300, PROBE_TIMEOUT_MS = 500 };

static bool waits_for_leader(const struct ledger_client *c, unsigned slot)
{
    const struct ledger_attempt *a = &c->attempt[slot];
    if (!a->busy || slot < c->in_flight)
        return a->busy;
    const struct ledger_item *item = a->items[0];
    return item && item->kind == LEDGER_QUERY && !item->stale;
}

/* Finds the node that has been silent for longest while it had such a request, and returns since
 * when. UINT64_MAX: no node has one. */
static uint64_t silent_since(const struct ledger_client *c, unsigned *node)
{
    uint64_t earliest_ms = UINT64_MAX;
    for (unsigned i = 0; i < c->in_flight + LEDGER_QUERY_SLOTS; i++) {
        if (!waits_for_leader(c, i))
            continue;
        const struct ledger_attempt *a = &c->attempt[i];
        const uint64_t since_ms = MAX(a->sent_ms, c->heard_ms[a->node]);
        if (since_ms < earliest_ms) {
            earliest_ms = since_ms;
            *node = a->node;
        }
    }
    return earliest_ms;
}

static void on_probed(void *arg, const struct ledger_answer *answer)
{
    struct ledger_client *c = arg;
    c->probing = false;
    if (answer->outcome != LEDGER_ANSWERED || !answer->status)
        return;
    const int leader = ledger_node_of(c, answer->status->leader);
    if (leader < 0 || leader == (int)c->doubted ||
        !ledger_channel_connected(c->channel, (unsigned)leader))
        return;
    c->leader = leader;
    ledger_channel_cancel(c->channel, c->doubted); /* its requests go to the new leader */
}

uint64_t ledger_doubt_at(const struct ledger_client *c)
{
    unsigned node;
    const uint64_t since_ms = c->probing ? UINT64_MAX : silent_since(c, &node);
    if (since_ms == UINT64_MAX)
        return UINT64_MAX;
    return MAX(since_ms + DOUBT_MS, c->probe_ms);
}

void ledger_doubt(struct ledger_client *c, uint64_t now_ms)
{
    if (now_ms < ledger_doubt_at(c))
        return;
    c->probe_ms = now_ms + DOUBT_MS;
    (void)silent_since(c, &c->doubted);
    int node = ledger_next_node(c, (int)c->doubted);
    if (node < 0)
        return;
    struct ledger_item *item =
        ledger_item_new(LEDGER_STATUS, PROBE_TIMEOUT_MS, on_probed, c, NULL, 0);
    if (!item)
        return;
    item->node = (unsigned)node;
    c->probing = true;
    ledger_enqueue(c, &c->others, item);
    /* It goes first, and only it may take the last slot: the silent node may have all others. */
    item->urgent = true;
    ledger_queue_remove(&c->others, item);
    ledger_queue_push_front(&c->others, item);
}
