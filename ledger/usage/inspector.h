/* SPDX-License-Identifier: Apache-2.0
 * The *inspector* checks the usage store, the SQLite database behind usage reports, for corruption.
 * It runs at startup and once a day, so that damage is found before a report fails on it. The
 * inspector reads the whole file on its own thread and connection, so no report has to wait.
 */
#ifndef HOLDFAST_LEDGER_USAGE_INSPECTOR_H
#define HOLDFAST_LEDGER_USAGE_INSPECTOR_H

#include "ledger/store/thread.h"

#include <limits.h>

enum { USAGE_INSPECT_MS = 24 * 3600 * 1000 };

struct usage_inspector {
    char path[PATH_MAX]; /* This is the path of the SQLite file. */
    void *ctx;
    /* This callback runs on the inspector's thread when damage is found. */
    void (*on_damage)(void *ctx, const char *cause);
    struct thread thread;
};

/* Starts the inspector's thread. Set all fields except `thread` first. Returns 0 or a negative
 * errno. */
__attribute__((warn_unused_result)) int usage_inspector_start(struct usage_inspector *i);
void usage_inspector_stop(struct usage_inspector *i);

#endif
