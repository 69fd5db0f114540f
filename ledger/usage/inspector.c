/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/inspector.h"

#include "ledger/usage/db.h"

enum { NICE = 19, STEPS = 1000 /* of SQLite, between two looks at the thread */ };

static int is_stopping(void *arg)
{
    struct usage_inspector *i = arg;
    thread_lock(&i->thread);
    const bool stopping = i->thread.stopping;
    thread_unlock(&i->thread);
    return stopping;
}

static void inspect(struct usage_inspector *i)
{
    sqlite3 *sqlite = NULL;
    int rv = sqlite3_open_v2(i->path, &sqlite, SQLITE_OPEN_READONLY | SQLITE_OPEN_NOMUTEX, NULL);
    if (rv == SQLITE_OK) {
        sqlite3_progress_handler(sqlite, STEPS, is_stopping, i);
        rv = usage_db_inspect(sqlite);
    }
    if (usage_db_is_damage(rv) && !is_stopping(i))
        i->on_damage(i->ctx, sqlite3_errstr(rv));
    sqlite3_close(sqlite);
}

static void run(void *arg)
{
    struct usage_inspector *i = arg;
    while (!is_stopping(i)) {
        inspect(i);
        thread_lock(&i->thread);
        thread_wait_to_stop(&i->thread, USAGE_INSPECT_MS);
        thread_unlock(&i->thread);
    }
}

int usage_inspector_start(struct usage_inspector *i)
{
    return thread_start(&i->thread, "usage-check", NICE, run, i);
}

void usage_inspector_stop(struct usage_inspector *i)
{
    thread_stop(&i->thread);
}
