/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/head.h"

#include "proto/base/bytes.h"
#include "proto/base/check.h"
#include "proto/wire/hash.h"

PROTO_DEFINE(head_row)

/* ---- what is hashed ---- */
struct input {
    size_t n;
    uint8_t b[128];
};

static inline void add(struct input *in, const void *p, size_t n)
{
    memcpy(in->b + in->n, p, n);
    in->n += n;
}

static inline void add_number(struct input *in, uint64_t v, size_t n)
{
    base_put_be(in->b + in->n, v, n);
    in->n += n;
}

static inline void begin(struct input *in, uint64_t prefix, size_t n)
{
    in->n = 0;
    add_number(in, prefix, n);
}

static struct proto_hash hash_of(const struct input *in)
{
    struct proto_hash out;
    proto_sha256_of(in->b, in->n, &out);
    return out;
}

struct proto_hash proto_head_hash(const struct proto_head_row *head)
{
    struct input in;
    begin(&in, 0x04, 1);
    add(&in, head->cluster.b, sizeof head->cluster.b);
    add_number(&in, head->number, 4);
    add_number(&in, head->first, 8);
    add_number(&in, head->last, 8);
    add_number(&in, (uint64_t)head->time_us, 8);
    add(&in, head->root.b, sizeof head->root.b);
    add(&in, head->previous.b, sizeof head->previous.b);
    return hash_of(&in);
}

struct proto_hash proto_head_entry_leaf(int64_t time_us, const struct proto_hash *chain)
{
    struct input in;
    begin(&in, 0x0001, 2);
    add_number(&in, (uint64_t)time_us, 8);
    add(&in, chain->b, sizeof chain->b);
    return hash_of(&in);
}

struct proto_hash proto_head_ending_leaf(const struct proto_ending *e)
{
    struct input in;
    begin(&in, 0x0002, 2);
    add_number(&in, (uint64_t)e->time_us, 8);
    add_number(&in, e->index, 8);
    add(&in, e->org.b, sizeof e->org.b);
    add(&in, e->hold.b, sizeof e->hold.b);
    add_number(&in, (uint64_t)e->cost, 8);
    add_number(&in, (uint64_t)e->fee, 8);
    return hash_of(&in);
}

static struct proto_hash node(const struct proto_hash *left, const struct proto_hash *right)
{
    struct input in;
    begin(&in, 0x01, 1);
    add(&in, left->b, sizeof left->b);
    add(&in, right->b, sizeof right->b);
    return hash_of(&in);
}

/* ---- the tree ---- */
/* The node above edge[k] and `right`, which has all later leaves. */
static struct proto_hash join(const struct proto_tree *t, unsigned k, struct proto_hash right,
                              struct proto_path *path)
{
    const uint64_t first = t->leaves >> (k + 1) << (k + 1); /* of edge[k] */
    if (path && path->leaf >= first) {
        const bool left = path->leaf - first >= UINT64_C(1) << k;
        CHECK(path->n < PROTO_TREE_HEIGHT);
        path->step[path->n].left = left;
        path->step[path->n++].hash = left ? t->edge[k] : right;
    }
    return node(&t->edge[k], &right);
}

void proto_tree_add(struct proto_tree *t, struct proto_hash leaf, struct proto_path *path)
{
    unsigned k = 0;
    CHECK(t->leaves < UINT32_MAX);
    for (; t->leaves >> k & 1; k++)
        leaf = join(t, k, leaf, path);
    t->edge[k] = leaf;
    t->leaves++;
}

struct proto_hash proto_tree_root(const struct proto_tree *t, struct proto_path *path)
{
    CHECK(t->leaves > 0 && t->leaves <= UINT32_MAX);
    unsigned k = (unsigned)__builtin_ctzll(t->leaves);
    struct proto_hash root = t->edge[k];
    while (++k < PROTO_TREE_HEIGHT)
        if (t->leaves >> k & 1)
            root = join(t, k, root, path);
    return root;
}

struct proto_hash proto_path_follow(const struct proto_path *path, struct proto_hash leaf)
{
    for (uint32_t i = 0; i < path->n; i++) {
        const struct proto_hash *other = &path->step[i].hash;
        leaf = path->step[i].left ? node(other, &leaf) : node(&leaf, other);
    }
    return leaf;
}
