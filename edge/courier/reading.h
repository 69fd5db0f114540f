/* SPDX-License-Identifier: Apache-2.0
 * Reads a list of the outbox's items from the ledger, page after page. A failure ends the list early.
 * Callbacks come from the loop of the ledger client, and never after *closing is set.
 */
#ifndef HOLDFAST_EDGE_COURIER_READING_H
#define HOLDFAST_EDGE_COURIER_READING_H

#include "proto/client/client.h"

enum { COURIER_LEDGER_MS = 5000 }; /* for an answer of the ledger */

struct reading {
    struct ledger_client *ledger;
    const bool *closing;
    struct proto_query_head query;
    bool (*on_row)(void *arg, const struct proto_item_row *r); /* false: no more are needed */
    void (*on_end)(void *arg);
    void *arg;
};

/* *r lives until on_end. false: nothing was asked, and no callback comes. */
bool reading_begin(struct reading *r);

#endif
