/* SPDX-License-Identifier: Apache-2.0
 * The shadow's heads (proto/message/head.h, ledger/core/head.h). It keeps all leaves, and computes
 * the root by the recursive definition of RFC 9162, section 2.1.1.
 */
#include "shadow.h"

#include "proto/wire/hash.h"

#include <stdlib.h>

struct bytes {
    uint8_t b[160];
    size_t n;
};

static void add(struct bytes *to, const void *p, size_t n)
{
    memcpy(to->b + to->n, p, n);
    to->n += n;
}

static void add_number(struct bytes *to, uint64_t v, unsigned bytes)
{
    while (bytes-- > 0)
        to->b[to->n++] = (uint8_t)(v >> 8 * bytes);
}

static struct proto_hash hash_of(const struct bytes *v)
{
    struct proto_hash h;
    proto_sha256_of(v->b, v->n, &h);
    return h;
}

static void add_leaf(struct shadow *s, const struct bytes *leaf)
{
    struct shadow_heads *t = &s->heads;
    if (t->leaves == SHADOW_LEAVES)
        abort();
    if (!t->due_us)
        t->due_us = s->clock_us + HOUR;
    t->first = t->first ? t->first : s->index;
    t->leaf[t->leaves++] = hash_of(leaf);
}

void shadow_head_ending(struct shadow *s, const struct shadow_hold *h)
{
    const struct proto_uuid org = shadow_org_id(h->org);
    struct bytes leaf = {{0, 2}, 2};
    if (shadow_level(s) < 6)
        return;
    shadow_seen.ending_in_head++;
    add_number(&leaf, (uint64_t)shadow_now(s), 8);
    add_number(&leaf, s->index, 8);
    add(&leaf, &org, sizeof org);
    add(&leaf, &h->id, sizeof h->id);
    add_number(&leaf, h->state == ASSUMED ? (uint64_t)h->assumed_cost : 0, 8);
    add_number(&leaf, h->state == ASSUMED ? (uint64_t)h->assumed_fee : 0, 8);
    add_leaf(s, &leaf);
}

/* NOLINTNEXTLINE(misc-no-recursion) */
static struct proto_hash root_of(const struct proto_hash *leaf, uint32_t n)
{
    struct bytes node = {{1}, 1};
    uint32_t k = 1;
    if (n == 1)
        return *leaf;
    while (2 * k < n)
        k *= 2;
    const struct proto_hash child[] = {root_of(leaf, k), root_of(leaf + k, n - k)};
    add(&node, child, sizeof child);
    return hash_of(&node);
}

static void write_head(struct shadow *s)
{
    struct shadow_heads *t = &s->heads;
    struct bytes head = {{4}, 1};
    struct proto_head_row v = {.cluster = s->cluster,
                               .number = t->last.number + 1,
                               .first = t->first,
                               .last = s->index,
                               .time_us = shadow_now(s),
                               .root = root_of(t->leaf, t->leaves),
                               .previous = t->last.hash};
    add(&head, &v.cluster, sizeof v.cluster);
    add_number(&head, v.number, 4);
    add_number(&head, v.first, 8);
    add_number(&head, v.last, 8);
    add_number(&head, (uint64_t)v.time_us, 8);
    add(&head, &v.root, sizeof v.root);
    add(&head, &v.previous, sizeof v.previous);
    v.hash = hash_of(&head);
    shadow_seen.head_written++;
    t->last = v;
    t->first = s->index + 1;
    t->leaves = 0;
    t->due_us = 0;
}

/* The first row of the query; number 0: there is none. */
static struct proto_head_row first_head(struct core_machine *m, uint32_t of)
{
    struct proto_answer a =
        shadow_ask(m, (struct proto_query_head){.kind = PROTO_QUERY_heads, .of = of});
    struct proto_head_row v = {0};
    struct proto_str row;
    if (a.n == 0 || !proto_answer_row(&a, &row))
        return v;
    struct proto_reader r = proto_reader_over(row.p, row.n);
    return proto_head_row_get(&r, &v) ? v : (struct proto_head_row){0};
}

const char *shadow_heads_differ(struct shadow *s, struct core_machine *m)
{
    struct shadow_heads *t = &s->heads;
    struct bytes leaf = {{0, 1}, 2};
    struct core_position at;
    core_machine_position(m, &at);
    add_number(&leaf, (uint64_t)shadow_now(s), 8);
    add(&leaf, &at.chain, sizeof at.chain);
    if (shadow_level(s) >= 6)
        add_leaf(s, &leaf);
    if (t->due_us && t->due_us <= s->clock_us) {
        write_head(s);
        const struct proto_hash theirs = first_head(m, PROTO_HEADS_LATEST).hash;
        if (!shadow_hash_eq(&theirs, &t->last.hash))
            return "the latest head is not the shadow's";
        if (first_head(m, PROTO_HEADS_UNPOSTED).number != t->posted + 1)
            return "other heads are posted than the shadow's";
    }
    return core_machine_next_head(m) == (t->due_us ? t->due_us - s->behind_us : INT64_MAX)
               ? NULL
               : "the next head is due at another time than the shadow's";
}
