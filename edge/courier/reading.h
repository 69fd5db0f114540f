/* SPDX-License-Identifier: Apache-2.0
 * The outbox is the ledger's queue of alerts and emails to send, and the courier is the thread that
 * sends them. This file runs a query for outbox items, and fetches all pages of the result. If a
 * request fails, on_end is called without the remaining items.
 *
 * The callbacks run on the ledger client's event loop. None is called once the flag that `closing`
 * points to is true.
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
    /* This callback gets each outbox item. It returns false to skip the remaining items. */
    bool (*on_row)(void *arg, const struct proto_item_row *r);
    void (*on_end)(void *arg);
    void *arg;
};

/* Starts the query. *r must stay valid until on_end is called. Returns false if the query was
 * not sent; then no callback is called. */
bool reading_begin(struct reading *r);

#endif
