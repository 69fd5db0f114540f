/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/env_pages.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
    META_PAGES = 2,
    DEPTH_MAX = 32, /* as in LMDB's cursors */
    PAGE_BRANCH = 1,
    PAGE_LEAF = 2,
    PAGE_OVERFLOW = 4,
    NODE_LARGE = 1, /* The node has the number of an overflow page in place of its value. */
    NODE_TABLE = 2, /* The node's value is an env_tree. */
};

/* The key and the value follow it. In a branch, `size` and `flags` form the child's page number. */
struct node_head {
    uint32_t size;
    uint16_t flags, key_bytes;
};

struct node {
    struct node_head head;
    const uint8_t *key, *value;
    size_t room; /* the bytes from `value` to the end of the page */
};

/* One pass over the trees of a meta page. */
struct walk {
    const struct env_file *file;
    const struct env_meta *meta;
    uint8_t *seen;        /* one bit for each page; NULL: the named tables are not read */
    uint64_t used_pages;  /* of all trees so far; never more than the file has */
    uint64_t free_pages;  /* in the free list so far */
    uint64_t last_txn_id; /* the free list's highest key so far */
    bool has_txn_before;  /* The free list also has the key last_txn_id - 1. */
};

enum tree_kind { TREE_FREE, TREE_MAIN, TREE_NAMED };

static bool walk_tree(struct walk *w, enum tree_kind kind, struct env_tree *tree);

static uint64_t number_at(const uint8_t *p)
{
    uint64_t number;
    memcpy(&number, p, sizeof number);
    return number;
}

static bool read_at(const struct env_file *file, uint64_t page, size_t offset, void *out, size_t n)
{
    return page < file->pages &&
           pread(file->fd, out, n, (off_t)(page * file->page_bytes + offset)) == (ssize_t)n;
}

/* ---- counting pages ---- */

static bool see(struct walk *w, uint64_t page)
{
    if (page < META_PAGES)
        return false;
    if (!w->seen)
        return true;
    const uint8_t bit = (uint8_t)(1U << page % 8);
    if (page > w->meta->last_page || (w->seen[page / 8] & bit))
        return false;
    w->seen[page / 8] |= bit;
    return true;
}

/* The limit also ends a walk through pages that point to each other. */
static bool count_used(struct walk *w, uint64_t pages)
{
    if (pages > w->file->pages - w->used_pages)
        return false;
    w->used_pages += pages;
    return true;
}

static bool use(struct walk *w, uint64_t first, uint64_t pages)
{
    bool ok = count_used(w, pages);
    for (uint64_t i = 0; ok && i < pages; i++)
        ok = see(w, first + i);
    return ok;
}

/* ---- the records of a leaf ---- */

static bool use_overflow(struct walk *w, const struct node *node, struct env_tree *tree)
{
    struct env_page_head head;
    if (node->room < sizeof(uint64_t))
        return false;
    const uint64_t first = number_at(node->value);
    if (!read_at(w->file, first, 0, &head, sizeof head) || head.number != first ||
        head.flags != PAGE_OVERFLOW ||
        sizeof head + node->head.size > (uint64_t)head.overflow_pages * w->file->page_bytes)
        return false;
    tree->overflow_pages += head.overflow_pages;
    return use(w, first, head.overflow_pages);
}

/* `list` has a count, and then that many page numbers. */
static bool add_free_pages(struct walk *w, const uint8_t *list, size_t size)
{
    const uint64_t count = number_at(list);
    if (count >= size / sizeof count)
        return false;
    for (uint64_t i = 1; i <= count; i++) {
        const uint64_t page = number_at(list + i * sizeof page);
        if (page == w->meta->main.root || page == w->meta->free.root || !see(w, page))
            return false;
    }
    w->free_pages += count;
    return true;
}

static bool add_free_record(struct walk *w, const struct node *node)
{
    const size_t size = node->head.size;
    if (node->head.key_bytes != sizeof(uint64_t) || size < sizeof(uint64_t))
        return false;
    const uint64_t txn_id = number_at(node->key);
    if (txn_id <= w->last_txn_id)
        return false;
    w->has_txn_before = txn_id == w->last_txn_id + 1;
    w->last_txn_id = txn_id;
    if (!(node->head.flags & NODE_LARGE))
        return add_free_pages(w, node->value, size);
    uint8_t *list = malloc(size);
    const bool ok =
        list &&
        read_at(w->file, number_at(node->value), sizeof(struct env_page_head), list, size) &&
        add_free_pages(w, list, size);
    free(list);
    return ok;
}

static bool add_named_table(struct walk *w, const struct node *node)
{
    struct env_tree tree;
    if (node->head.flags != NODE_TABLE || node->head.size != sizeof tree)
        return false;
    memcpy(&tree, node->value, sizeof tree);
    if (w->seen)
        return walk_tree(w, TREE_NAMED, &tree);
    return count_used(w, tree.branch_pages) && count_used(w, tree.leaf_pages) &&
           count_used(w, tree.overflow_pages);
}

static bool add_record(struct walk *w, enum tree_kind kind, const struct node *node,
                       struct env_tree *tree)
{
    if (node->head.flags & NODE_LARGE) {
        if (!use_overflow(w, node, tree))
            return false;
    } else if (node->head.size > node->room) {
        return false;
    }
    tree->entries++;
    if (kind == TREE_FREE)
        return add_free_record(w, node);
    if (kind == TREE_MAIN && (node->head.flags != 0 || node->head.size == sizeof *tree))
        return add_named_table(w, node);
    return true;
}

/* ---- trees ---- */

/* `slot` is the place in the page that has the node's offset. */
static bool get_node(const uint8_t *page, size_t page_bytes, size_t slot, struct node *out)
{
    uint16_t offset;
    if (slot + sizeof offset > page_bytes)
        return false;
    memcpy(&offset, page + slot, sizeof offset);
    const size_t key_at = offset + sizeof out->head;
    if (key_at > page_bytes)
        return false;
    memcpy(&out->head, page + offset, sizeof out->head);
    const size_t value_at = key_at + out->head.key_bytes;
    if (value_at > page_bytes)
        return false;
    out->key = page + key_at;
    out->value = page + value_at;
    out->room = page_bytes - value_at;
    return true;
}

static size_t node_bytes(const struct env_page_head *page, const struct node_head *node)
{
    size_t bytes = sizeof *node + node->key_bytes;
    if (page->flags == PAGE_LEAF)
        bytes += (node->flags & NODE_LARGE) ? sizeof(uint64_t) : node->size;
    return bytes + bytes % 2;
}

static bool count_page(const struct env_page_head *head, uint16_t depth, struct env_tree *tree)
{
    if (head->flags == PAGE_BRANCH) {
        tree->branch_pages++;
        return depth < DEPTH_MAX;
    }
    tree->leaf_pages++;
    tree->depth = depth;
    return head->flags == PAGE_LEAF;
}

static bool walk_page(struct walk *w, enum tree_kind kind, uint64_t number, uint16_t depth,
                      struct env_tree *tree)
{
    const size_t size = w->file->page_bytes;
    struct env_page_head head = {0};
    uint8_t *page = malloc(size);
    bool ok = page && read_at(w->file, number, 0, page, size) && use(w, number, 1);
    if (ok) {
        memcpy(&head, page, sizeof head);
        ok = head.number == number && count_page(&head, depth, tree);
    }
    size_t nodes_end = head.nodes_start;
    for (size_t slot = sizeof head; ok && slot < head.slots_end; slot += sizeof(uint16_t)) {
        struct node node;
        ok = get_node(page, size, slot, &node);
        if (!ok)
            break;
        nodes_end += node_bytes(&head, &node.head);
        if (head.flags == PAGE_LEAF) {
            ok = add_record(w, kind, &node, tree);
        } else {
            const uint64_t child = (uint64_t)node.head.flags << 32 | node.head.size;
            ok = walk_page(w, kind, child, (uint16_t)(depth + 1), tree);
        }
    }
    free(page);
    /* Otherwise the page itself is damaged, and must not be blamed on the meta page. */
    return ok && nodes_end == size;
}

/* Sets the tree's depth and counts. */
static bool walk_tree(struct walk *w, enum tree_kind kind, struct env_tree *tree)
{
    *tree =
        (struct env_tree){.page_bytes = tree->page_bytes, .flags = tree->flags, .root = tree->root};
    return tree->root == ENV_NO_PAGE || walk_page(w, kind, tree->root, 1, tree);
}

/* ---- the whole ---- */

static uint64_t last_page(const struct walk *w)
{
    return META_PAGES + w->used_pages + w->free_pages - 1;
}

static bool is_within(const struct env_tree *tree, uint64_t last)
{
    return tree->root == ENV_NO_PAGE || tree->root <= last;
}

/* Each transaction but the first replaces the root of the main table, and lists the old root in the
 * free list under its own number. It may not reuse the pages of the transaction before it
 * (mdb_page_alloc), so that record stays, too. This shows that the last key itself is sound. */
bool env_pages_describe(const struct env_file *file, struct env_meta *meta)
{
    struct walk w = {.file = file, .meta = meta};
    if (!walk_tree(&w, TREE_MAIN, &meta->main) || !walk_tree(&w, TREE_FREE, &meta->free))
        return false;
    meta->last_page = last_page(&w);
    meta->txn_id = w.last_txn_id;
    if (meta->main.root == ENV_NO_PAGE)
        return meta->free.root == ENV_NO_PAGE;
    if (meta->txn_id == 0)
        meta->txn_id = 1;
    return (meta->txn_id <= 2 || w.has_txn_before) && meta->main.root != meta->free.root &&
           is_within(&meta->main, meta->last_page) && is_within(&meta->free, meta->last_page);
}

bool env_pages_add_up(const struct env_file *file, const struct env_meta *meta)
{
    struct env_tree main_table = meta->main, free_list = meta->free;
    struct walk w = {.file = file, .meta = meta, .seen = calloc(meta->last_page / 8 + 1, 1)};
    const bool ok = w.seen && walk_tree(&w, TREE_MAIN, &main_table) &&
                    walk_tree(&w, TREE_FREE, &free_list) && last_page(&w) == meta->last_page;
    free(w.seen);
    return ok;
}
