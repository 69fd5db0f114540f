/* SPDX-License-Identifier: Apache-2.0
 * Fetches a node's *history*: the entries before its log's first one, as far as other nodes have
 * them. A seeded node lacks them, and so does one that has set a damaged part aside (log_cut.h).
 * The latter also reads its backups and its archive, and copies only the entries that its kept
 * segments lack (history_parts.h).
 *
 *   1. Copy    the entries into a log of their own, DATA/log/history-INDEX.
 *   2. Check   them. All parts are executed, followed by the node's own log, in a state under
 *              DATA/history. That must give the node's chain.
 *   3. Move    their segments to the front of the node's log. Every reader of the log then has them.
 *
 * Each step continues where a crash has stopped it. If neither the copy nor those files have entry 1,
 * nothing can be executed, so only checksums and terms are checked.
 *
 * The fetch pauses when disk space runs low, and discards its progress if the disk fills further.
 * With log retention it happens only once, and keep_hours counts from the fetch.
 *
 * Runs on a thread of its own beside the running node, and blocks.
 */
#ifndef HOLDFAST_LEDGER_COPY_HISTORY_H
#define HOLDFAST_LEDGER_COPY_HISTORY_H

#include "ledger/copy/seed_node.h"
#include "ledger/core/migration.h"
#include "ledger/store/log_store.h"

/* Seeding makes this folder, and it stays until the history is fetched. */
#define HISTORY_FOLDER "history"

struct history_config {
    const char *data;
    struct log_store *log;
    struct node_identity id;
    struct core_position applied;     /* a position that the node's state machine has had */
    struct core_migration migration;  /* of that machine */
    uint64_t others[SEED_OTHERS_MAX]; /* the other members, the preferred source first */
    unsigned n_others;
    struct seed_link link;
    uint64_t gap;       /* Only the entries from here on are fetched; 0: all. */
    const char *backup; /* These three directories come before the other nodes; NULL: none. */
    const char *older_backup;
    const char *archive;
    bool adopts_kept;       /* Kept segments join the log, and are not copied. */
    bool trusts_kept;       /* An earlier attempt has read them, so this one need not. */
    bool once;              /* One move is enough, because the node trims its log. */
    uint64_t segment_bytes; /* 0: the default */
    uint64_t keep_bytes;    /* Only the newest segments with so many bytes are kept; 0: all. */
    uint64_t leave_bytes;   /* The work pauses when the disk has less free space. */
    uint64_t yield_bytes;   /* With less than this, the unfinished copy is deleted. */
    size_t cache_records;
    const struct copy_watch *watch; /* Its steps are "copy" and "check". May be NULL. */
};

struct history_facts {
    bool lacking;     /* Entries that the log lacked were found. */
    bool discarded;   /* The copy was given up, so the next attempt begins anew. */
    bool trusts_kept; /* for the next attempt */
};

/* Makes one attempt, and always sets *out. 0: the log begins no later than that of any other node,
 * or `once` has been met. After a failure, call it again later:
 *   -EAGAIN     A node does not answer, or cannot give an entry.
 *   -EUCLEAN    The entries are not this node's history. Prefer another source.
 *   -EBUSY      Somebody holds the log.
 *   -ENOSPC     The disk is too full.
 *   -ECANCELED  The watch has ended it. */
__attribute__((warn_unused_result)) int history_fetch(const struct history_config *config,
                                                      struct history_facts *out,
                                                      struct store_why *why);

#endif
