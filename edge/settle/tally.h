/* SPDX-License-Identifier: Apache-2.0
 * Calls that were refused without an entry in the ledger's log: by a guardrail, by a limit that the
 * edge remembers, or for a fault in the request. Equal ones are counted together, and the ledger is
 * told once a second, for its reports. That is tried once: no money depends on it.
 *
 * One for each worker. Bound: EDGE_TALLIES_MAX different ones in a second. The second half of them
 * have no names, only key and reason. Further ones are not counted. Of one key, only the first
 * EDGE_TALLIES_OF_KEY have names, and EDGE_TALLIES_OF_CALLER are counted. Its child keys count as
 * that key.
 */
#ifndef HOLDFAST_EDGE_SETTLE_TALLY_H
#define HOLDFAST_EDGE_SETTLE_TALLY_H

#include "proto/client/client.h"

enum {
    EDGE_TALLIES_MAX = 128,
    EDGE_TALLIES_OF_KEY = 8,
    EDGE_TALLIES_OF_CALLER = 32,
    EDGE_TALLY_MS = 1000,
    EDGE_TALLY_BYTES = 1280
};

struct edge_tallies {
    unsigned n;
    uint64_t due_ms;
    struct edge_tally {
        struct proto_hash cred;
        uint64_t caller;
        struct proto_uuid id;     /* of its command */
        struct proto_cause first; /* the figures of its first call; the texts are in `bytes` */
        uint32_t calls, size;
        uint8_t bytes[EDGE_TALLY_BYTES]; /* an encoded tally, without those figures */
    } e[EDGE_TALLIES_MAX];
};

/* Returns the id by which reports find the call; none: it is not counted. */
struct proto_uuid edge_tallies_count(struct edge_tallies *t, const struct proto_hash *cred,
                                     uint64_t caller, const struct proto_tally *call);
/* Sends them if that is due. */
void edge_tallies_send(struct edge_tallies *t, struct ledger_client *ledger, uint64_t now_ms);

#endif
