/* SPDX-License-Identifier: Apache-2.0
 * Reads the pages of an LMDB file without LMDB, to find out what a meta page must say. For
 * env_meta.c only. No content of the file can crash these functions.
 *
 * The layouts are those of LMDB 0.9 (MDB_page, MDB_meta and MDB_db in its mdb.c), in the machine's
 * byte order.
 */
#ifndef HOLDFAST_LEDGER_STORE_ENV_PAGES_H
#define HOLDFAST_LEDGER_STORE_ENV_PAGES_H

#include <stdbool.h>
#include <stdint.h>

#define ENV_NO_PAGE UINT64_MAX /* the root of an empty tree */

struct env_page_head {
    uint64_t number;
    uint16_t unused;
    uint16_t flags;
    union {
        struct {                /* of a branch or a leaf */
            uint16_t slots_end; /* the end of the array of node offsets, which follows this head */
            uint16_t nodes_start; /* The nodes fill the page from here on. */
        };
        uint32_t overflow_pages; /* of the first page of a large value */
    };
};

struct env_tree {
    uint32_t page_bytes; /* in the free list's tree only */
    uint16_t flags;
    uint16_t depth;
    uint64_t branch_pages, leaf_pages, overflow_pages;
    uint64_t entries;
    uint64_t root;
};

/* The start of page 0 or 1. It describes the file after one transaction. */
struct env_meta {
    struct env_page_head head;
    uint32_t magic, version;
    uint64_t address, map_bytes;
    struct env_tree free; /* The free list maps each transaction to the pages that it has freed. */
    struct env_tree main; /* The main table has an env_tree for each named table. */
    uint64_t last_page;
    uint64_t txn_id;
};

struct env_file {
    int fd;
    uint32_t page_bytes;
    uint64_t pages;
};

/* Derives the depths, the counts, `last_page` and `txn_id` of *meta from its two roots. It reads
 * only the free list and the main table. false: these roots cannot be those of one transaction. */
bool env_pages_describe(const struct env_file *file, struct env_meta *meta);
/* Returns whether each page up to `last_page` is either free or in a tree, exactly once. It reads
 * all tables. *meta must be a result of env_pages_describe. */
bool env_pages_add_up(const struct env_file *file, const struct env_meta *meta);

#endif
