/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/rivals.h"

#include <stdio.h>
#include <string.h>

static struct rivals_node *place_of(struct rivals *r, uint32_t id)
{
    struct rivals_node *oldest = r->node;
    for (struct rivals_node *n = r->node; n < r->node + RIVALS_NODES_MAX; n++) {
        if (n->id == id)
            return n;
        if (n->heard_ms < oldest->heard_ms)
            oldest = n;
    }
    *oldest = (struct rivals_node){.id = id};
    return oldest;
}

static bool is_former(const struct rivals_node *n, uint64_t process)
{
    for (unsigned i = 0; i < RIVALS_FORMER; i++)
        if (n->former[i] == process)
            return true;
    return false;
}

const char *rivals_heard(struct rivals *r, const struct gossip_message *m, const char *from,
                         uint64_t now_ms)
{
    struct rivals_node *n = place_of(r, m->sender.id);
    char before[RIVALS_ADDRESS_MAX];
    memcpy(before, n->from, sizeof before);
    (void)snprintf(n->from, sizeof n->from, "%s", from);
    n->heard_ms = now_ms;
    if (m->process != n->process) {
        if (now_ms >= n->until_ms) /* The text stays the same while the finding lasts. */
            (void)snprintf(n->text, sizeof n->text, "%s and %.*s", before, RIVALS_ADDRESS_MAX,
                           from);
        if (is_former(n, m->process))
            n->until_ms = now_ms + RIVALS_LASTS_MS;
        memmove(n->former + 1, n->former, sizeof n->former - sizeof *n->former);
        n->former[0] = n->process;
        n->process = m->process;
    }
    return now_ms < n->until_ms ? n->text : "";
}
