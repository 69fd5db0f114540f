/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/client: what a caller has submitted (a command, a query or a status request),
 * and the queues in which it waits.
 */
#ifndef HOLDFAST_PROTO_CLIENT_ITEM_H
#define HOLDFAST_PROTO_CLIENT_ITEM_H

#include "proto/client/client.h"

enum ledger_kind { LEDGER_COMMAND, LEDGER_QUERY, LEDGER_STATUS };

struct ledger_item {
    struct ledger_item *prev, *next; /* in its queue */
    ledger_done *done;
    void *arg;
    uint64_t deadline_ms;   /* by base_mono_ms */
    uint64_t not_before_ms; /* of a query: end of the pause before its next attempt */
    enum ledger_kind kind;
    unsigned node; /* index of the node that a status request is for */
    bool urgent, stale;
    bool ends_hold; /* a settle or a release */
    bool tried; /* an attempt may have reached the log */
    uint32_t n;
    uint8_t bytes[]; /* encoded */
};

/* NULL: no memory. */
struct ledger_item *ledger_item_new(enum ledger_kind kind, unsigned timeout_ms, ledger_done *done,
                                    void *arg, const void *bytes, size_t n);
/* Calls `done` and frees the item. */
void ledger_item_complete(struct ledger_item *item, const struct ledger_answer *answer);

struct ledger_queue {
    struct ledger_item *first, *last;
    unsigned n;
};

void ledger_queue_push(struct ledger_queue *q, struct ledger_item *item);
void ledger_queue_push_front(struct ledger_queue *q, struct ledger_item *item);
void ledger_queue_remove(struct ledger_queue *q, struct ledger_item *item);

#endif
