/* SPDX-License-Identifier: Apache-2.0
 * All uses of ids are sorted, so that those of one id stand together in the conversation's order.
 */
#include "edge/translate/call_ids.h"

#include <stdlib.h>

#define MADE "hf_"
#define DIGITS "0123456789"

enum { ID_MAX = 64 };

/* A call or a result. */
struct use {
    struct block *block;
    uint32_t place; /* Among all uses. */
    uint32_t turn;  /* So many turns have begun. */
};

static bool may_stay(struct proto_str id)
{
    static const char GOOD[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-" DIGITS;
    const size_t made = strlen(MADE);
    if (id.n == 0 || id.n > ID_MAX || strspn(id.p, GOOD) != id.n)
        return false;
    return strncmp(id.p, MADE, made) != 0 || made + strspn(id.p + made, DIGITS) != id.n;
}

/* Returns their number. `uses` may be NULL. */
static uint32_t find_uses(struct prompt *p, struct use *uses)
{
    uint32_t n = 0, turn = 0;
    enum prompt_role role = PROMPT_SYSTEM;
    for (struct block *b = prompt_first(p), *end = prompt_end(p); b < end; b++) {
        if (b->role == PROMPT_ASSISTANT && role != PROMPT_ASSISTANT)
            turn++;
        role = b->role;
        if (b->kind != BLOCK_CALL && b->kind != BLOCK_RESULT)
            continue;
        if (uses != NULL)
            uses[n] = (struct use){b, n, turn};
        n++;
    }
    return n;
}

static int compare_ids(struct proto_str a, struct proto_str b)
{
    if (a.n != b.n)
        return a.n < b.n ? -1 : 1;
    return a.n == 0 ? 0 : memcmp(a.p, b.p, a.n);
}

static int compare_uses(const void *left, const void *right)
{
    const struct use *a = left, *b = right;
    const int by_id = compare_ids(a->block->call.id, b->block->call.id);
    return by_id != 0 ? by_id : (a->place > b->place) - (a->place < b->place);
}

/* The uses of one id. Results belong to the last turn before them that has calls with this id: the
 * first result to the first call, and so on. They are paired if no other turn stands between them. */
static void pair_uses(const struct use *uses, uint32_t n)
{
    uint32_t waiting = 0, end = 0; /* uses[waiting, end) are calls without a result. */
    for (uint32_t i = 0; i < n; i++) {
        struct block *b = uses[i].block;
        b->call.number = i == 0 && may_stay(b->call.id) ? 0 : uses[i].place + 1;
        if (b->kind == BLOCK_CALL) {
            if (end == 0 || uses[end - 1].turn != uses[i].turn)
                waiting = i;
            end = i + 1;
        } else if (end > 0) {
            const bool is_awaited = waiting < end;
            const struct use *call = &uses[is_awaited ? waiting++ : end - 1];
            b->call.number = call->block->call.number;
            b->call.is_custom = call->block->call.is_custom;
            if (is_awaited && call->turn == uses[i].turn)
                b->call.is_paired = call->block->call.is_paired = true;
        }
    }
}

void call_ids_pair(struct prompt *p)
{
    const uint32_t n = find_uses(p, NULL);
    if (n == 0)
        return;
    struct use *uses = calloc(n, sizeof *uses);
    if (uses == NULL) {
        p->d.w.failed = true;
        return;
    }
    find_uses(p, uses);
    qsort(uses, n, sizeof *uses, compare_uses);
    for (uint32_t first = 0, end = 0; first < n; first = end) {
        while (end < n && compare_ids(uses[first].block->call.id, uses[end].block->call.id) == 0)
            end++;
        pair_uses(uses + first, end - first);
    }
    free(uses);
}

void call_ids_write(struct edge_writer *w, const char *name, const struct block *b)
{
    if (b->call.number == 0)
        edge_write(w, ",'%r':%s", proto_str_of(name), b->call.id);
    else
        edge_write(w, ",'%r':'" MADE "%d'", proto_str_of(name), (int64_t)b->call.number);
}
