/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/log_thread.h"

#include "ledger/store/thread.h"
#include "proto/base/clock.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

struct log_thread {
    struct log_store *store;
    struct log_thread_calls calls;
    struct thread thread;
    struct log_append
        queue[LOG_THREAD_QUEUE_MAX]; /* guarded by the thread's mutex, like those below */
    unsigned n;
    uint64_t trim; /* the first entry to keep; 0: nothing to trim */
    bool failed;
    struct log_thread_stats stats;
    struct log_append taken[LOG_THREAD_QUEUE_MAX]; /* used by the thread only */
};

/* Takes all appends that wait. 0, and *trim is 0: the thread is to end. */
static unsigned take(struct log_thread *t, uint64_t *trim)
{
    thread_lock(&t->thread);
    while (t->n == 0 && t->trim == 0 && !t->thread.stopping)
        thread_wait(&t->thread);
    unsigned n = t->n;
    memcpy(t->taken, t->queue, n * sizeof *t->queue);
    t->n = 0;
    *trim = t->thread.stopping ? 0 : t->trim;
    t->trim = 0;
    thread_unlock(&t->thread);
    return n;
}

static void trim_to(struct log_thread *t, uint64_t first)
{
    struct store_why why = {{0}};
    uint64_t before = log_store_first(t->store);
    int rv = log_store_trim(t->store, first, &why);
    uint64_t now = log_store_first(t->store);
    if (t->calls.on_trimmed && (now != before || (rv && rv != -EBUSY)))
        t->calls.on_trimmed(t->calls.ctx, now, rv ? why.text : NULL);
}

static void count(struct log_thread *t, unsigned n, uint64_t spent)
{
    thread_lock(&t->thread);
    t->stats.commits++;
    t->stats.commit_nanos += spent;
    t->stats.appends += n;
    for (unsigned i = 0; i < n; i++) {
        t->stats.entries += t->taken[i].n;
        for (unsigned j = 0; j < t->taken[i].n; j++)
            t->stats.bytes += t->taken[i].entries[j].len;
    }
    thread_unlock(&t->thread);
}

static void run(void *arg)
{
    struct log_thread *t = arg;
    unsigned n;
    uint64_t trim;
    while ((n = take(t, &trim)) > 0 || trim > 0) {
        if (trim > 0)
            trim_to(t, trim);
        if (n == 0)
            continue;
        struct store_why why;
        uint64_t before = base_mono_ns();
        int rv = log_store_append(t->store, t->taken, n, &why);
        if (rv) {
            thread_lock(&t->thread);
            t->failed = true;
            thread_unlock(&t->thread);
            t->calls.on_fatal(t->calls.ctx, why.text);
            return;
        }
        count(t, n, base_mono_ns() - before);
        for (unsigned i = 0; i < n; i++) {
            uint64_t first = t->taken[i].entries[0].index;
            t->calls.on_persisted(t->calls.ctx, first, first + t->taken[i].n - 1);
        }
        log_store_preallocate(t->store);
    }
}

int log_thread_start(struct log_thread **out, struct log_store *store,
                     const struct log_thread_calls *calls)
{
    struct log_thread *t = calloc(1, sizeof *t);
    if (!t)
        return -ENOMEM;
    t->store = store;
    t->calls = *calls;
    int rv = thread_start(&t->thread, "log", 0, run, t);
    if (rv) {
        free(t);
        return rv;
    }
    *out = t;
    return 0;
}

int log_thread_append(struct log_thread *t, const struct log_entry *entries, unsigned n)
{
    int rv = 0;
    thread_lock(&t->thread);
    if (t->failed) {
        rv = 0; /* on_fatal has the reason, and the process is about to end */
    } else if (t->n == LOG_THREAD_QUEUE_MAX) {
        rv = -ENOBUFS;
    } else {
        t->queue[t->n++] = (struct log_append){entries, n};
    }
    thread_unlock_and_wake(&t->thread);
    return rv;
}

void log_thread_trim(struct log_thread *t, uint64_t first)
{
    thread_lock(&t->thread);
    t->trim = first;
    thread_wake(&t->thread);
    thread_unlock(&t->thread);
}

void log_thread_stop(struct log_thread *t)
{
    if (!t)
        return;
    thread_stop(&t->thread);
    free(t);
}

void log_thread_stats(struct log_thread *t, struct log_thread_stats *out)
{
    thread_lock(&t->thread);
    *out = t->stats;
    out->queued = t->n;
    thread_unlock(&t->thread);
}
