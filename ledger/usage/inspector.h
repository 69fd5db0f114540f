/* SPDX-License-Identifier: Apache-2.0
 * Looks for damage in the usage store before a report meets it: at the start, and once a day. It
 * reads the whole file, on a thread and a connection of its own, so no report waits for it.
 */
#ifndef HOLDFAST_LEDGER_USAGE_INSPECTOR_H
#define HOLDFAST_LEDGER_USAGE_INSPECTOR_H

#include "ledger/store/thread.h"

#include <limits.h>

enum { USAGE_INSPECT_MS = 24 * 3600 * 1000 };

struct usage_inspector {
    char path[PATH_MAX]; /* of the SQLite file */
    void *ctx;
    void (*on_damage)(void *ctx, const char *cause); /* on the inspector's thread */
    struct thread thread;
};

/* Fill in all but the thread first. 0, or a negative errno. */
__attribute__((warn_unused_result)) int usage_inspector_start(struct usage_inspector *i);
void usage_inspector_stop(struct usage_inspector *i);

#endif
