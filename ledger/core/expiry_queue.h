/* SPDX-License-Identifier: Apache-2.0
 * The open holds in the order in which they expire: by deadline, then log index, then ordinal. In
 * memory only: a restart fills it from the table of holds. A hold is named by (index, ordinal) of
 * its reserve. 68 bytes a hold.
 *
 * A binary heap of node numbers, and a hash table that finds the node of a hold.
 */
#ifndef HOLDFAST_LEDGER_CORE_EXPIRY_QUEUE_H
#define HOLDFAST_LEDGER_CORE_EXPIRY_QUEUE_H

#include "proto/base/types.h"

struct core_open_hold {
    int64_t deadline_us;
    uint64_t index;
    uint32_t ordinal;
    uint32_t place; /* in the heap; in a free node: the next free node */
    struct proto_uuid org, id;
};

struct core_expiry_queue {
    struct core_open_hold *nodes;
    uint32_t *heap;     /* node numbers; heap[0] expires first */
    uint32_t *slots;    /* 2 * cap hash slots: a node number + 1, or 0 */
    uint32_t n, cap;    /* holds in the queue, room for holds */
    uint32_t free_node; /* a free node's number + 1; 0: none */
    uint32_t used;      /* nodes that were ever used; those behind them are new */
};

void core_expiry_queue_close(struct core_expiry_queue *q);
/* Makes room for one more hold. 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int core_expiry_queue_grow(struct core_expiry_queue *q);
/* After grow. o->place is ignored. */
void core_expiry_queue_add(struct core_expiry_queue *q, const struct core_open_hold *o);
/* Does nothing if the hold is not there. */
void core_expiry_queue_remove(struct core_expiry_queue *q, uint64_t index, uint32_t ordinal);
/* Gives the hold a new deadline. */
void core_expiry_queue_move(struct core_expiry_queue *q, uint64_t index, uint32_t ordinal,
                            int64_t deadline_us);
/* The hold will be removed or moved soon: fetches its hash slot into the processor's cache. */
void core_expiry_queue_prefetch(const struct core_expiry_queue *q, uint64_t index,
                                uint32_t ordinal);
/* NULL: not there. */
const struct core_open_hold *core_expiry_queue_find(const struct core_expiry_queue *q,
                                                    uint64_t index, uint32_t ordinal);
/* The first `most` whose deadline is at most until_us, in their order. Returns how many there are. */
uint32_t core_expiry_queue_earliest(const struct core_expiry_queue *q, int64_t until_us,
                                    const struct core_open_hold **list, uint32_t most);
/* The next hold to expire, or NULL. */
const struct core_open_hold *core_expiry_queue_first(const struct core_expiry_queue *q);

#endif
