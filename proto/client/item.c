/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/client/item.h"

#include "proto/base/clock.h"

#include <stdlib.h>

struct ledger_item *ledger_item_new(enum ledger_kind kind, unsigned timeout_ms, ledger_done *done,
                                    void *arg, const void *bytes, size_t n)
{
    struct ledger_item *item = malloc(sizeof *item + n);
    if (!item)
        return NULL;
    *item = (struct ledger_item){.done = done,
                                 .arg = arg,
                                 .deadline_ms = base_mono_ms() + timeout_ms,
                                 .kind = kind,
                                 .n = (uint32_t)n};
    if (n > 0)
        memcpy(item->bytes, bytes, n);
    return item;
}

void ledger_item_complete(struct ledger_item *item, const struct ledger_answer *answer)
{
    if (item->done)
        item->done(item->arg, answer);
    free(item);
}

void ledger_queue_push(struct ledger_queue *q, struct ledger_item *item)
{
    item->next = NULL;
    item->prev = q->last;
    if (q->last)
        q->last->next = item;
    else
        q->first = item;
    q->last = item;
    q->n++;
}

void ledger_queue_push_front(struct ledger_queue *q, struct ledger_item *item)
{
    item->prev = NULL;
    item->next = q->first;
    if (q->first)
        q->first->prev = item;
    else
        q->last = item;
    q->first = item;
    q->n++;
}

void ledger_queue_remove(struct ledger_queue *q, struct ledger_item *item)
{
    if (item->prev)
        item->prev->next = item->next;
    else
        q->first = item->next;
    if (item->next)
        item->next->prev = item->prev;
    else
        q->last = item->prev;
    item->prev = item->next = NULL;
    q->n--;
}
