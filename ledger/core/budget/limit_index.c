/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/limit_index.h"

enum { LEVELS = 8 }; /* CORE_LIMIT_INDEX_FAN to the 8th: all numbers */

struct tree {
    struct core_machine *m;
    const struct proto_uuid *org;
    uint32_t team;
};

static struct core_limit_index *node_get(const struct tree *t, unsigned level, uint32_t block)
{
    struct core_key k;
    core_key_limit_index(&k, t->org, t->team, (uint8_t)level, block);
    return core_get(t->m, &k);
}

static const struct core_limit_index none = {.limit = {-1, -1, -1, -1, -1, -1}};

static struct core_limit_index *node_put(const struct tree *t, unsigned level, uint32_t block)
{
    struct core_key k;
    core_key_limit_index(&k, t->org, t->team, (uint8_t)level, block);
    struct core_limit_index *p = core_put(t->m, &k, sizeof *p);
    *p = none;
    return p;
}

static void take_highest(struct core_limit_index *p, const struct core_limit_index *child)
{
    for (unsigned r = 0; r < CORE_WINDOW_RANKS; r++)
        if (child->limit[r] > p->limit[r])
            p->limit[r] = child->limit[r];
}

/* The highest limits of the i-th child: a node, or on level 0 a budget. */
static struct core_limit_index child_of(const struct tree *t, unsigned level, uint32_t block,
                                        unsigned i)
{
    struct core_limit_index out = none;
    uint32_t at = block * CORE_LIMIT_INDEX_FAN + i;
    if (level > 0) {
        const struct core_limit_index *p = node_get(t, level - 1, at);
        return p ? *p : none;
    }
    const struct core_budget *b = core_get_numbered(t->m, CORE_TABLE_budget, t->org, at + 1);
    if (b && !b->deleted)
        out.limit[proto_window_rank(b->window)] = b->limit;
    return out;
}

/* Sets the node's limits by its children. A node without children is deleted, but never the first
 * one of a level: it says that the tree has this level. */
static void node_update(const struct tree *t, unsigned level, uint32_t block,
                        struct core_limit_index *p)
{
    struct core_limit_index sum = none;
    sum.children = p->children;
    for (unsigned i = 0; i < CORE_LIMIT_INDEX_FAN; i++) {
        if (!(p->children & 1u << i))
            continue;
        struct core_limit_index child = child_of(t, level, block, i);
        take_highest(&sum, &child);
    }
    *p = sum;
    core_touch(t->m, p);
    if (p->children == 0 && block != 0)
        core_drop(t->m, p);
}

/* The first node of a level. Makes it, and those below it, if they are missing. */
static struct core_limit_index *first_of(const struct tree *t, unsigned level)
{
    struct core_limit_index *p = node_get(t, level, 0);
    if (p)
        return p;
    const struct core_limit_index *below = level > 0 ? first_of(t, level - 1) : NULL;
    p = node_put(t, level, 0);
    if (below && below->children != 0) {
        *p = *below;
        p->children = 1;
    }
    return p;
}

static bool has_level(const struct tree *t, unsigned level)
{
    return level < LEVELS && node_get(t, level, 0) != NULL;
}

void core_limit_index_set(struct core_machine *m, const struct proto_uuid *org, uint32_t team,
                          uint32_t number, bool member)
{
    const struct tree t = {m, org, team};
    uint32_t at = number - 1;
    bool there = member;
    for (unsigned level = 0; level < LEVELS && m->failed == 0; level++) {
        uint32_t block = at / CORE_LIMIT_INDEX_FAN;
        uint16_t bit = (uint16_t)(1u << at % CORE_LIMIT_INDEX_FAN);
        struct core_limit_index *p = node_get(&t, level, block);
        if (!p && !there)
            return;
        if (!p)
            p = block == 0 ? first_of(&t, level) : node_put(&t, level, block);
        p->children = (uint16_t)(there ? p->children | bit : p->children & ~bit);
        there = p->children != 0;
        node_update(&t, level, block, p);
        if (block == 0 && !has_level(&t, level + 1))
            return;
        at = block;
    }
}

static bool above(const struct core_limit_index *p, unsigned rank, int64_t limit)
{
    for (unsigned r = 0; r <= rank; r++)
        if (p->limit[r] > limit)
            return true;
    return false;
}

/* The lowest number after `after` below this node, or 0. The node's limits may be those of budgets
 * up to `after`; then nothing is found in it, and the search goes on with the next one. */
static uint32_t find(const struct tree *t, unsigned level, uint32_t block, unsigned rank,
                     int64_t limit, uint32_t after)
{
    const struct core_limit_index *p = node_get(t, level, block);
    uint64_t width = 1; /* budgets below a child */
    for (unsigned l = 0; l < level; l++)
        width *= CORE_LIMIT_INDEX_FAN;
    if (!p || !above(p, rank, limit))
        return 0;
    const uint16_t children = p->children;
    for (unsigned i = 0; i < CORE_LIMIT_INDEX_FAN; i++) {
        uint32_t at = block * CORE_LIMIT_INDEX_FAN + i;
        if (!(children & 1u << i) || (at + UINT64_C(1)) * width <= after)
            continue;
        if (level > 0) {
            uint32_t number = find(t, level - 1, at, rank, limit, after);
            if (number != 0)
                return number;
            continue;
        }
        struct core_limit_index one = child_of(t, 0, block, i);
        if (above(&one, rank, limit))
            return at + 1;
    }
    return 0;
}

uint32_t core_limit_index_find(struct core_machine *m, const struct proto_uuid *org, uint32_t team,
                               unsigned rank, int64_t limit, uint32_t after)
{
    const struct tree t = {m, org, team};
    unsigned top = 0;
    while (has_level(&t, top + 1))
        top++;
    return find(&t, top, 0, rank, limit, after);
}
