/* SPDX-License-Identifier: Apache-2.0
 * Notices two machines that claim to be one node. Each process of a node gossips every second, with
 * a random number of its own. After a restart, the former number is never heard again. If it is,
 * two processes are running.
 */
#ifndef HOLDFAST_LEDGER_SERVER_RIVALS_H
#define HOLDFAST_LEDGER_SERVER_RIVALS_H

#include "proto/client/gossip.h"

enum {
    RIVALS_NODES_MAX =
        16, /* A further node takes the place of the one that was heard least recently. */
    RIVALS_FORMER = 4,       /* former processes that are kept for a node */
    RIVALS_LASTS_MS = 5000,  /* The finding ends when only one process was heard for so long. */
    RIVALS_ADDRESS_MAX = 56, /* bytes of "address:port", with its end */
};

struct rivals {
    struct rivals_node {
        uint32_t id;
        uint64_t process, former[RIVALS_FORMER];
        uint64_t heard_ms, until_ms;
        char from[RIVALS_ADDRESS_MAX];
        char text[GOSSIP_RIVALS_MAX + 1];
    } node[RIVALS_NODES_MAX];
};

/* Notes a message from the address `from`. Returns "A and B" if that node has two machines, or "". */
const char *rivals_heard(struct rivals *r, const struct gossip_message *m, const char *from,
                         uint64_t now_ms);

#endif
