/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/grow/host_order.h"

#include "proto/client/gossip.h"
#include "proto/client/recall.h"
#include "tools/ctl/host/reach.h"

#include <string.h>

/* The host that each node has announced, by its position; "": the node has not joined. */
struct joined {
    char host[LEDGER_NODES_MAX][REACH_HOST_MAX];
};

static void recall_joined(const struct place *p, const struct cluster_conf *cluster,
                          struct joined *out)
{
    struct gossip_message known;
    uint16_t port;
    struct gossip *g = gossip_new(&cluster->uuid, NULL);
    if (!g)
        return;
    recall_free(recall_for_tool(g, cluster, disk_path(p->dir, "cluster.conf").text));
    gossip_snapshot(g, &known);
    gossip_free(g);
    for (unsigned i = 0; i < LEDGER_NODES_MAX; i++) {
        const struct roster_row *row = roster_find(&known.roster, i + 1);
        if (row->member)
            (void)base_address_split(row->claim.peer, out->host[i], REACH_HOST_MAX, &port);
    }
}

/* Returns the position of the node that has host number `i`, or -1 for a new host. */
static int position_of(const struct joined *joined, const struct host_order *given, unsigned i)
{
    if (strcmp(joined->host[i], given->hosts[i]) == 0)
        return (int)i;
    for (int at = 0; at < LEDGER_NODES_MAX; at++)
        if (strcmp(joined->host[at], given->hosts[i]) == 0)
            return at;
    return -1;
}

/* New hosts keep their position if it is free, and otherwise take the first free one. */
static struct disk_path right_order(const struct joined *joined, const struct host_order *given)
{
    const char *order[LEDGER_NODES_MAX] = {0};
    for (unsigned i = 0; i < given->n; i++)
        if (position_of(joined, given, i) >= 0)
            order[position_of(joined, given, i)] = given->hosts[i];
    for (unsigned i = 0; i < given->n; i++)
        if (position_of(joined, given, i) < 0 && !order[i])
            order[i] = given->hosts[i];
    for (unsigned i = 0, gap = 0; i < given->n; i++) {
        if (position_of(joined, given, i) >= 0 || order[i] == given->hosts[i])
            continue;
        while (order[gap])
            gap++;
        order[gap] = given->hosts[i];
    }
    unsigned n = LEDGER_NODES_MAX;
    while (!order[n - 1])
        n--;
    struct disk_path text = {""};
    for (unsigned i = 0; i < n; i++)
        text = disk_format("%s%s%s", text.text, i > 0 ? "," : "", order[i] ? order[i] : "NEW");
    return text;
}

int host_order_check(struct ctl *c, const struct place *p, const struct host_order *given)
{
    struct joined joined = {0};
    recall_joined(p, given->cluster, &joined);
    /* When all machines move, one may get the old address of another. */
    if (given->own <= LEDGER_NODES_MAX && joined.host[given->own - 1][0] &&
        reach_cannot_listen(joined.host[given->own - 1], 0))
        return CTL_OK;
    for (unsigned i = 0; i < given->n; i++) {
        const int at = position_of(&joined, given, i);
        if (at >= 0 && at != (int)i)
            return ctl_fail(c, CTL_USAGE, "usage",
                            "--hosts: %s is node %d, and must keep that position. The right order "
                            "is --hosts %s",
                            given->hosts[i], at + 1, right_order(&joined, given).text);
    }
    return CTL_OK;
}
