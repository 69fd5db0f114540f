/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/addresses.h"

#include "proto/base/log.h"

#include <string.h>

/* PUMP_SERVERS_MAX: it is not there. */
static unsigned find(const struct addresses *a, uint64_t node)
{
    unsigned i = 0;
    while (i < PUMP_SERVERS_MAX && a->of[i].node != node)
        i++;
    return i;
}

bool addresses_accept(const struct addresses *a, uint64_t node, struct proto_str client)
{
    const struct roster_claim *claim = &roster_find(&a->roster, node)->claim;
    if (claim->since == 0 || proto_str_eq(client, proto_str_of(claim->client)))
        return true;
    base_log_seldom(BASE_LOG_WARN, "a replaced machine is ignored", "its node has another address",
                    BASE_I("node", node), BASE_S("address", claim->peer), NULL);
    return false;
}

void addresses_heard(struct addresses *a, uint64_t node, struct proto_str client)
{
    unsigned i = find(a, node);
    if (client.n == 0 || client.n > PROTO_NAME_MAX)
        return;
    if (i ==
        PUMP_SERVERS_MAX) { /* a node that is replaced wrongly comes back with its next message */
        i = a->next;
        a->next = (a->next + 1) % PUMP_SERVERS_MAX;
    }
    a->of[i].node = node;
    memcpy(a->of[i].client, client.p, client.n);
    a->of[i].client[client.n] = '\0';
}

const char *addresses_client(const struct addresses *a, uint64_t node)
{
    unsigned i = find(a, node);
    return i < PUMP_SERVERS_MAX ? a->of[i].client : "";
}
