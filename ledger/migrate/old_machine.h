/* SPDX-License-Identifier: Apache-2.0
 * Executes entries by the rules of b675346, in a child process: the program holdfast-machine, which
 * tools/old-programs builds from that release. Its records are in a store without a name, so they
 * are gone however the two processes end.
 *
 * Errors: a negative code, its cause in `why`. -ENOENT: the program is missing. -EUCLEAN: it refuses
 * an entry. After one, only close may be called. One thread.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_OLD_MACHINE_H
#define HOLDFAST_LEDGER_MIGRATE_OLD_MACHINE_H

#include "ledger/core/core.h"
#include "ledger/migrate/wire.h"
#include "ledger/store/state_store.h"

#include <stdio.h>
#include <sys/types.h>

#define OLD_PROGRAMS_HELP "where the programs of b675346 are; default: see docs/migrate.md"

struct old_machine_config {
    const char *programs;          /* their directory; NULL: it is looked for */
    const char *scratch;           /* a directory on the disk that takes the records */
    struct state_store *state;     /* the machine begins with a copy of it; NULL: before entry 1 */
    uint64_t texts_from, texts_to; /* the entries whose results are told */
    void *ctx;
    /* Each event of an entry. 0, or a negative code, which old_machine_apply returns. */
    int (*on_event)(void *ctx, const struct log_entry *e, const struct old_event *event,
                    struct proto_str text);
};

/* All zero: closed. */
struct old_machine {
    struct old_machine_config config;
    pid_t child;
    FILE *to, *from;
    char *text;
    struct state_store *store;
    struct state_reader view; /* of the records, after old_machine_finish */
    struct core_position at;  /* of the last entry applied */
    /* Leaders name their chains. A chain covers all before it, so one that agrees ends a dispute. */
    uint64_t confirmed; /* up to here somebody had our chain */
    uint64_t disputed;  /* the first entry since then that names another one; 0: none */
};

__attribute__((warn_unused_result)) int old_machine_open(struct old_machine *m,
                                                         const struct old_machine_config *config,
                                                         struct store_why *why);
void old_machine_close(struct old_machine *m);
__attribute__((warn_unused_result)) int old_machine_apply(struct old_machine *m,
                                                          const struct log_entry *entries,
                                                          unsigned n, struct store_why *why);
/* Ends the child, and opens m->view. */
__attribute__((warn_unused_result)) int old_machine_finish(struct old_machine *m,
                                                           struct store_why *why);

#endif
