/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/expiry_queue.h"

#include <errno.h>
#include <stdlib.h>

static uint32_t slot_home(const struct core_expiry_queue *q, uint64_t index, uint32_t ordinal)
{
    uint64_t x = (index * 1009 + ordinal) * UINT64_C(0x9e3779b97f4a7c15);
    return (uint32_t)(x >> 32) & (q->cap * 2 - 1);
}

static uint32_t slot_find(const struct core_expiry_queue *q, uint64_t index, uint32_t ordinal)
{
    uint32_t mask = q->cap * 2 - 1, i = slot_home(q, index, ordinal);
    for (; q->slots[i] != 0; i = (i + 1) & mask) {
        const struct core_open_hold *o = &q->nodes[q->slots[i] - 1];
        if (o->index == index && o->ordinal == ordinal)
            break;
    }
    return i;
}

static void slot_clear(struct core_expiry_queue *q, uint32_t hole)
{
    uint32_t mask = q->cap * 2 - 1;
    for (uint32_t i = (hole + 1) & mask; q->slots[i] != 0; i = (i + 1) & mask) {
        const struct core_open_hold *o = &q->nodes[q->slots[i] - 1];
        uint32_t home = slot_home(q, o->index, o->ordinal);
        if (((i - home) & mask) >= ((i - hole) & mask)) {
            q->slots[hole] = q->slots[i];
            hole = i;
        }
    }
    q->slots[hole] = 0;
}

static bool before(const struct core_open_hold *a, const struct core_open_hold *b)
{
    if (a->deadline_us != b->deadline_us)
        return a->deadline_us < b->deadline_us;
    if (a->index != b->index)
        return a->index < b->index;
    return a->ordinal < b->ordinal;
}

static void place(struct core_expiry_queue *q, uint32_t at, uint32_t node)
{
    q->heap[at] = node;
    q->nodes[node].place = at;
}

/* Moves the node at `at` up or down to its place. */
static void sift(struct core_expiry_queue *q, uint32_t at)
{
    uint32_t node = q->heap[at];
    while (at > 0 && before(&q->nodes[node], &q->nodes[q->heap[(at - 1) / 2]])) {
        place(q, at, q->heap[(at - 1) / 2]);
        at = (at - 1) / 2;
    }
    for (;;) {
        uint32_t child = at * 2 + 1;
        if (child >= q->n)
            break;
        if (child + 1 < q->n && before(&q->nodes[q->heap[child + 1]], &q->nodes[q->heap[child]]))
            child++;
        if (!before(&q->nodes[q->heap[child]], &q->nodes[node]))
            break;
        place(q, at, q->heap[child]);
        at = child;
    }
    place(q, at, node);
}

void core_expiry_queue_close(struct core_expiry_queue *q)
{
    free(q->nodes);
    free(q->heap);
    free(q->slots);
    memset(q, 0, sizeof *q);
}

int core_expiry_queue_grow(struct core_expiry_queue *q)
{
    if (q->n < q->cap)
        return 0;
    uint32_t cap = q->cap ? q->cap * 2 : 1024;
    struct core_open_hold *nodes = realloc(q->nodes, cap * sizeof *nodes);
    if (!nodes)
        return -ENOMEM;
    q->nodes = nodes;
    uint32_t *heap = realloc(q->heap, cap * sizeof *heap);
    if (!heap)
        return -ENOMEM;
    q->heap = heap;
    uint32_t *slots = calloc((size_t)cap * 2, sizeof *slots);
    if (!slots)
        return -ENOMEM;
    free(q->slots);
    q->slots = slots;
    q->cap = cap;
    for (uint32_t i = 0; i < q->n; i++) {
        const struct core_open_hold *o = &q->nodes[q->heap[i]];
        q->slots[slot_find(q, o->index, o->ordinal)] = q->heap[i] + 1;
    }
    return 0;
}

void core_expiry_queue_add(struct core_expiry_queue *q, const struct core_open_hold *o)
{
    uint32_t node = q->used;
    if (q->free_node) {
        node = q->free_node - 1;
        q->free_node = q->nodes[node].place;
    } else {
        q->used++;
    }
    q->nodes[node] = *o;
    q->slots[slot_find(q, o->index, o->ordinal)] = node + 1;
    place(q, q->n, node);
    q->n++;
    sift(q, q->n - 1);
}

void core_expiry_queue_remove(struct core_expiry_queue *q, uint64_t index, uint32_t ordinal)
{
    if (q->n == 0)
        return;
    uint32_t slot = slot_find(q, index, ordinal);
    if (q->slots[slot] == 0)
        return;
    uint32_t node = q->slots[slot] - 1, at = q->nodes[node].place;
    slot_clear(q, slot);
    q->nodes[node].place = q->free_node;
    q->free_node = node + 1;
    q->n--;
    if (at < q->n) {
        place(q, at, q->heap[q->n]);
        sift(q, at);
    }
}

void core_expiry_queue_move(struct core_expiry_queue *q, uint64_t index, uint32_t ordinal,
                            int64_t deadline_us)
{
    if (q->n == 0)
        return;
    uint32_t slot = slot_find(q, index, ordinal);
    if (q->slots[slot] == 0)
        return;
    uint32_t node = q->slots[slot] - 1;
    q->nodes[node].deadline_us = deadline_us;
    sift(q, q->nodes[node].place);
}

void core_expiry_queue_prefetch(const struct core_expiry_queue *q, uint64_t index, uint32_t ordinal)
{
    if (q->cap > 0)
        __builtin_prefetch(&q->slots[slot_home(q, index, ordinal)]);
}

const struct core_open_hold *core_expiry_queue_find(const struct core_expiry_queue *q,
                                                    uint64_t index, uint32_t ordinal)
{
    uint32_t slot = q->n > 0 ? slot_find(q, index, ordinal) : 0;
    return q->n > 0 && q->slots[slot] != 0 ? &q->nodes[q->slots[slot] - 1] : NULL;
}

const struct core_open_hold *core_expiry_queue_first(const struct core_expiry_queue *q)
{
    return q->n > 0 ? &q->nodes[q->heap[0]] : NULL;
}

/* What is below a node of the heap comes after it. So a node that does not count hides all of these. */
uint32_t core_expiry_queue_earliest(const struct core_expiry_queue *q, int64_t until_us,
                                    const struct core_open_hold **list, uint32_t most)
{
    uint32_t todo[64] = {0}, todo_n = q->n > 0, n = 0; /* at most one for each level of the heap */
    while (todo_n > 0) {
        const uint32_t at = todo[--todo_n];
        const struct core_open_hold *o = &q->nodes[q->heap[at]];
        if (o->deadline_us > until_us || (n == most && (n == 0 || !before(o, list[n - 1]))))
            continue;
        uint32_t i = n < most ? n++ : n - 1;
        for (; i > 0 && before(o, list[i - 1]); i--)
            list[i] = list[i - 1];
        list[i] = o;
        for (uint32_t child = at * 2 + 2; child > at * 2; child--)
            if (child < q->n)
                todo[todo_n++] = child;
    }
    return n;
}
