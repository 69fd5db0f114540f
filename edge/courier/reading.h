/* SPDX-License-Identifier: Apache-2.0
 * Reads a list of the outbox's items from the ledger, page after page. A failure ends the list early.
 * Callbacks come from the loop of the ledger client, and never after *closing is set.
 */
#ifndef HOLDFAST_EDGE_COURIER_READING_H
#define HOLDFAST_EDGE_COURIER_READING_H

#include "proto/client/client.h"

/* This is the timeout of the courier's requests to the ledger. */
enum { COURIER_LEDGER_MS = 5000 };

struct reading {
    struct ledger_client *ledger;
    const bool *closing;
    struct proto_query_head query;
    /* This callback gets each row. It returns false to stop the reading. */
    bool (*on_row)(void *arg, const struct proto_item_row *r);
    void (*on_end)(void *arg);
    void *arg;
};

/* Starts the query. *r must stay valid until on_end is called. Returns false if the query was
 * not sent; then no callback is called. */
bool reading_begin(struct reading *r);

#endif
