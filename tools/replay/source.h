/* SPDX-License-Identifier: Apache-2.0
 * Reads a node's data directory or a backup: log, state and identity; and, with --archive, the
 * earlier part of the log. If the node is running, each read is one short LMDB transaction, except
 * for the view of the state that is compared. Scanning process only: reading damaged pages may end
 * the process.
 *
 * Functions that return an int give 0, or the exit code after they have filled the verdict.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_SOURCE_H
#define HOLDFAST_TOOLS_REPLAY_SOURCE_H

#include "ledger/store/archive.h"
#include "ledger/store/log_kept.h"
#include "ledger/store/state_store.h"
#include "ledger/store/vote_store.h"
#include "tools/replay/options.h"
#include "tools/replay/verdict.h"

#include <limits.h>

enum {
    SOURCE_PAGE_ENTRIES = 4096,     /* entries read at once, at most ... */
    SOURCE_PAGE_BYTES = 256 * 1024, /* ... and about so many bytes, to stay in the CPU's cache */
    SOURCE_PARTS = 2,
};

struct replay_source {
    struct log_store *log; /* NULL: it is a backup */
    /* The log files before `log`, oldest first: those of --archive, then the directory's own. Where
     * two overlap, the later one is read. */
    struct archive *part[SOURCE_PARTS];
    unsigned parts;
    uint64_t cut_start;         /* the first entry that was set aside because of damage; 0: none */
    struct log_kept kept;       /* the sound segments from there on */
    struct log_store *kept_log; /* the one that was read last; NULL: none */
    char log_dir[PATH_MAX];
    int hold;          /* keeps the node from trimming its log meanwhile */
    bool first_format; /* a backup that b675346 made */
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

/* Returns whether this entry is read from a kept segment. A gap may follow it. */
bool source_is_kept(const struct replay_source *s, uint64_t index);
/* false: this entry was set aside because of damage, as the verdict says. */
__attribute__((warn_unused_result)) bool source_check_cut(const struct replay_source *s,
                                                          uint64_t index, struct replay_verdict *v);
/* Reads entry `first` and some after it into s->page, at most up to `last`. false: it is missing or
 * cannot be read, as the verdict says. */
__attribute__((warn_unused_result)) bool source_need(struct replay_source *s, uint64_t first,
                                                     uint64_t last, struct replay_verdict *v);
/* Closes the state, and reads this one from now on. The source owns it. */
void source_replace_state(struct replay_source *s, struct state_store *state);
/* Makes entries visible that the node has written since. */
__attribute__((warn_unused_result)) int source_refresh(struct replay_source *s,
                                                       struct replay_verdict *v);
/* Opens a view of the newest checkpoint. *meta: its position. The caller closes the view. */
__attribute__((warn_unused_result)) int source_view(struct replay_source *s,
                                                    struct state_reader *view,
                                                    struct state_meta *meta,
                                                    struct replay_verdict *v);

#endif
