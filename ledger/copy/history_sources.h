/* SPDX-License-Identifier: Apache-2.0
 * The sources of old log entries, for history.c: backups, the archive, and the other nodes. It asks
 * only `hello` and `entries` (seed_messages.h), which nodes of every version answer. All calls block.
 */
#ifndef HOLDFAST_LEDGER_COPY_HISTORY_SOURCES_H
#define HOLDFAST_LEDGER_COPY_HISTORY_SOURCES_H

#include "ledger/copy/history.h"
#include "ledger/store/archive.h"
#include "ledger/store/log_damage.h"

enum { HISTORY_LOCAL_SOURCES = 3 };

struct history_sources {
    const struct history_config *config;
    uint64_t end; /* the last entry that is wanted */
    /* For each of config->others, its first entry. It is end + 1 if the node has none of the wanted
     * entries, and 0 if the node does not answer. */
    uint64_t first[SEED_OTHERS_MAX];
    struct archive
        *local[HISTORY_LOCAL_SOURCES]; /* the backups' logs and the archive; NULL: none */
    /* A kept segment that overlaps the node's log cannot join it, so it is a source. NULL: none. */
    struct log_store *overlap;
    struct store_why silence; /* why a node does not answer; "": all answer */
    struct log_page page;     /* of the last read */
};

/* Asks every node where its log begins. */
void history_sources_open(struct history_sources *s, const struct history_config *config,
                          uint64_t end);
void history_sources_close(struct history_sources *s);
/* Gives up the local sources whose entries differ from those of this log. */
void history_sources_compare(struct history_sources *s, struct log_store *log);
/* Returns the entry from which on the sources have the rest of the range; range.last + 1: none. */
uint64_t history_sources_reach(const struct history_sources *s, struct log_range range);
/* Returns local files that have all entries from 1 to `last`, or NULL. */
struct archive *history_sources_start(const struct history_sources *s, uint64_t last);
/* Reads at least one entry from the start of the range into s->page. Their terms are at
 * least `term`, and never fall. -EAGAIN: no source gives that entry undamaged. */
__attribute__((warn_unused_result)) int history_sources_read(struct history_sources *s,
                                                             struct log_range range, uint64_t term,
                                                             struct store_why *why);

#endif
