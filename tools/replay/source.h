/* SPDX-License-Identifier: Apache-2.0
 * Reads a node's data directory: log, state and identity; and, with --archive, the earlier part of
 * the log. If the node is running, each read is one short LMDB transaction, except for the view of
 * the state that is compared. Scanning process only: reading damaged pages may end the process.
 *
 * Functions that return an int give 0, or the exit code after they have filled the verdict.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_SOURCE_H
#define HOLDFAST_TOOLS_REPLAY_SOURCE_H

#include "ledger/store/archive.h"
#include "ledger/store/state_store.h"
#include "ledger/store/vote_store.h"
#include "tools/replay/options.h"
#include "tools/replay/verdict.h"

enum {
    SOURCE_PAGE_ENTRIES = 4096,          /* entries read at once, at most ... */
    SOURCE_PAGE_BYTES = 4 * 1024 * 1024, /* ... and about so many bytes of them */
};

struct replay_source {
    struct log_store *log;   /* NULL: it is a backup, whose log is the archive */
    struct archive *archive; /* NULL: none was given */
    int hold;                /* keeps the node from trimming its log meanwhile */
    struct state_store *state;
    bool live;         /* the node may be running */
    bool has_identity; /* false: a copy without the vote */
    struct node_identity identity;
    struct node_vote vote;
    struct log_page page;
};

__attribute__((warn_unused_result)) int
source_open(struct replay_source *s, const struct replay_options *o, struct replay_verdict *v);
void source_close(struct replay_source *s);

/* Of archive and log together; 0: there are no entries. */
uint64_t source_first(const struct replay_source *s);
uint64_t source_last(const struct replay_source *s);

/* Reads entries from `first` on into s->page, at most up to `last`. Returns their number (0: entry
 * `first` is missing), or -1 with the verdict. */
__attribute__((warn_unused_result)) int source_read(struct replay_source *s, uint64_t first,
                                                    uint64_t last, struct replay_verdict *v);
/* Makes entries visible that the node has written since. */
__attribute__((warn_unused_result)) int source_refresh(struct replay_source *s,
                                                       struct replay_verdict *v);
/* Opens a view of the newest checkpoint. *meta: its position. The caller closes the view. */
__attribute__((warn_unused_result)) int source_view(struct replay_source *s,
                                                    struct state_reader *view,
                                                    struct state_meta *meta,
                                                    struct replay_verdict *v);

#endif
