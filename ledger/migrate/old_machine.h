/* SPDX-License-Identifier: Apache-2.0
 * Runs the state machine of the old release (git commit b675346), so that log entries from that
 * release can be replayed, for example in a migration (migrate.h). The work is done by a child
 * process, holdfast-machine, which tools/old-programs builds from that release. The child keeps its
 * records in unlinked files, so no file is left behind even if the parent or the child crashes.
 *
 * On an error, a function returns a negative code and writes the cause to `why`. -ENOENT means that
 * the program is missing, and -EUCLEAN that it has rejected an entry. After an error, only
 * old_machine_close may be called. Use a machine from one thread only.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_OLD_MACHINE_H
#define HOLDFAST_LEDGER_MIGRATE_OLD_MACHINE_H

#include "ledger/core/core.h"
#include "ledger/migrate/wire.h"
#include "ledger/store/state_store.h"

#include <stdio.h>
#include <sys/types.h>

#define OLD_PROGRAMS_HELP "the first release's programs; default: see docs/operate/upgrade.md"

struct old_machine_config {
    /* This directory holds the old release's programs. If it is NULL, the default directories are
     * searched (see docs/operate/upgrade.md). */
    const char *programs;
    const char *scratch; /* The child's temporary store is created in this directory. */
    /* The child starts from a copy of this state, or from an empty state if this is NULL. */
    struct state_store *state;
    /* For the log entries with an index in this range, the child reports each command's result as
     * text, in an OLD_RESULT event. */
    uint64_t texts_from, texts_to;
    void *ctx;
    /* This callback receives each event (wire.h) that the child reports for log entry e, such as a
     * transfer of money. It returns 0, or a negative code that old_machine_apply then returns. */
    int (*on_event)(void *ctx, const struct log_entry *e, const struct old_event *event,
                    struct proto_str text);
};

/* An all-zero struct is a closed machine. */
struct old_machine {
    struct old_machine_config config;
    pid_t child;
    FILE *to, *from;
    char *text;
    struct state_store *store;
    struct state_reader view; /* The child's records can be read here after old_machine_finish. */
    struct core_position at;  /* This is the position of the last applied entry. */
    /* Raft leaders have written their running hash of the log into the log itself. The child
     * compares each such hash with its own. `confirmed` is the index of the last entry at which the
     * hashes matched. A match also confirms all earlier entries. */
    uint64_t confirmed;
    /* This is the index of the first entry since the last match at which a leader's hash differed
     * from the child's. It is 0 if there is no such entry. */
    uint64_t disputed;
};

__attribute__((warn_unused_result)) int old_machine_open(struct old_machine *m,
                                                         const struct old_machine_config *config,
                                                         struct store_why *why);
void old_machine_close(struct old_machine *m);
__attribute__((warn_unused_result)) int old_machine_apply(struct old_machine *m,
                                                          const struct log_entry *entries,
                                                          unsigned n, struct store_why *why);
/* Lets the child process write its records and exit, and then opens m->view. */
__attribute__((warn_unused_result)) int old_machine_finish(struct old_machine *m,
                                                           struct store_why *why);

#endif
