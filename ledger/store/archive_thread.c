/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/archive_thread.h"

#include "ledger/store/thread.h"
#include "proto/batch.h"

#include <errno.h>
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { NICE = 10 }; /* requests go first */

struct archive_thread {
    struct archive_thread_config config;
    struct log_store *log;
    struct thread thread;
    atomic_bool paused;
    uint64_t applied;                    /* guarded by the thread's mutex, as are the next two */
    struct archive_range range;
    struct store_why failure;            /* of the last try; "": it worked */
    char told[sizeof(struct store_why)]; /* the last reported failure; used by the thread only */
};

/* ---- rules ---- */

uint64_t archive_wanted(struct log_store *log, const struct archive_thread_config *config,
                        uint64_t archived, int64_t now_s)
{
    uint64_t bytes = log_store_bytes(log), first = 0;
    struct log_span span;
    for (unsigned i = 0; log_store_span(log, i, &span) && span.sealed; i++) {
        bool safe = config->trim_unarchived || span.last <= archived;
        bool large = config->keep_bytes > 0 && bytes > config->keep_bytes;
        bool old = config->keep_s > 0 && span.written_s > 0 && now_s > span.written_s &&
                   (uint64_t)(now_s - span.written_s) > config->keep_s;
        if (!safe || (!large && !old))
            break;
        first = span.last + 1;
        bytes -= span.bytes;
    }
    return first;
}

/* ---- the thread ---- */

/* `a` may be NULL. */
static void note_range(struct archive_thread *t, const struct archive *a)
{
    struct archive_range range = {.is_read = true};
    if (a && archive_files(a) > 0 &&
        proto_uuid_eq(&archive_facts(a, 0)->cluster, &t->config.owner.cluster)) {
        range.first = archive_first(a);
        range.last = archive_last(a);
    }
    thread_lock(&t->thread);
    t->range = range;
    thread_unlock(&t->thread);
}

static void read_range(struct archive_thread *t)
{
    struct archive *a;
    struct store_why ignored;
    if (!t->config.archive || archive_open(&a, t->config.archive, ARCHIVE_READ, &ignored) != 0)
        a = NULL;
    note_range(t, a);
    archive_close(a);
}

static bool go_on(void *ctx, uint64_t last, uint64_t raw_bytes)
{
    struct archive_thread *t = ctx;
    (void)last, (void)raw_bytes;
    thread_lock(&t->thread);
    bool on = !t->thread.stopping;
    thread_unlock(&t->thread);
    return on;
}

static int add_sealed(struct archive_thread *t, struct archive *a, uint64_t applied,
                      struct store_why *why)
{
    const struct archive_watch watch = {t, go_on};
    struct log_span span;
    int rv = 0;
    for (unsigned i = 0; rv == 0 && log_store_span(t->log, i, &span); i++) {
        uint64_t from = archive_last(a) + 1;
        if (!span.sealed || span.last > applied)
            break;
        if (span.last < from)
            continue;
        rv = archive_add(a, t->log, &t->config.owner, span.last, &watch, why);
        if (rv == 0 && t->config.on_archived)
            t->config.on_archived(t->config.ctx, from > 1 ? from : span.first, span.last);
    }
    return rv;
}

/* A retention deletes entries up to the archive's last one, so they must all have been archived.
 * Fetched history can be older than the archive. But if the first file names one before it, the
 * operator has only moved the older files away. */
static int check_cover(struct archive_thread *t, struct archive *a, struct store_why *why)
{
    static const struct proto_hash none;
    const struct archive_thread_config *c = &t->config;
    const uint64_t first = log_store_first(t->log);
    const bool trims = c->keep_bytes > 0 || c->keep_s > 0;
    if (!trims || c->trim_unarchived || first == 0 || first > archive_last(a))
        return 0;
    const struct log_file_facts *oldest = archive_facts(a, 0);
    if (first < oldest->first && memcmp(&oldest->previous, &none, sizeof none) == 0)
        return store_why_set(why, -ERANGE,
                             "%s lacks entries %" PRIu64 " to %" PRIu64
                             ", which only a new archive can take",
                             c->archive, first, oldest->first - 1);
    /* This adds nothing, but refuses the archive of another cluster or history. */
    return archive_add(a, t->log, &c->owner, archive_last(a), NULL, why);
}

/* Archives what it can. *archived: the last archived entry, also after a failure. */
static int archive(struct archive_thread *t, uint64_t applied, uint64_t *archived,
                   struct store_why *why)
{
    struct archive *a;
    *archived = 0;
    if (!t->config.archive)
        return 0;
    int rv = archive_open(&a, t->config.archive, ARCHIVE_WRITE, why);
    if (rv) {
        read_range(t);
        return rv;
    }
    rv = add_sealed(t, a, applied, why);
    if (rv == 0)
        rv = check_cover(t, a, why);
    *archived = archive_last(a);
    note_range(t, a);
    archive_close(a);
    return rv;
}

static void tell_failure(struct archive_thread *t, int rv, const char *why)
{
    if (rv == -ECANCELED || strcmp(why, t->told) == 0)
        return;
    (void)snprintf(t->told, sizeof t->told, "%s", why);
    if (t->config.on_failed)
        t->config.on_failed(t->config.ctx, why);
}

/* `migrate` writes its entries (machine version 0) and applies them without the other nodes. They
 * and the old entries before them may be this node's alone, until a later entry is applied. */
static bool is_agreed(struct log_store *log, uint64_t applied)
{
    struct log_page page;
    struct proto_batch b;
    struct store_why ignored;
    log_page_init(&page);
    const bool migration = log_store_read(log, applied, 1, 1, &page, &ignored) > 0 &&
                           page.entries->kind == ENTRY_COMMAND &&
                           proto_batch_open(&b, page.entries->data, page.entries->len) &&
                           b.header.machine == 0;
    log_page_close(&page);
    return !migration;
}

static void look(struct archive_thread *t, uint64_t applied)
{
    struct store_why why = {{0}};
    uint64_t archived;
    if (t->paused || !is_agreed(t->log, applied)) {
        read_range(t);
        return;
    }
    const uint64_t checked_from = log_store_first(t->log);
    int rv = archive(t, applied, &archived, &why);
    thread_lock(&t->thread);
    t->failure = rv ? why : (struct store_why){{0}};
    thread_unlock(&t->thread);
    if (rv)
        tell_failure(t, rv, why.text);
    else
        t->told[0] = '\0';
    if (rv && !t->config.trim_unarchived)
        return;
    log_store_allow_trims(t->log, checked_from);
    uint64_t first = archive_wanted(t->log, &t->config, archived, (int64_t)time(NULL));
    if (first > 0)
        t->config.on_wanted(t->config.ctx, first);
}

/* False: the thread is to end. */
static bool wait_for_turn(struct archive_thread *t, uint64_t *applied)
{
    unsigned ms = t->config.every_ms ? t->config.every_ms : ARCHIVE_EVERY_MS;
    thread_lock(&t->thread);
    thread_wait_to_stop(&t->thread, ms);
    *applied = t->applied;
    bool on = !t->thread.stopping;
    thread_unlock(&t->thread);
    return on;
}

static void run(void *arg)
{
    struct archive_thread *t = arg;
    uint64_t applied;
    read_range(t);
    while (wait_for_turn(t, &applied))
        look(t, applied);
}

int archive_thread_start(struct archive_thread **out, struct log_store *log,
                         const struct archive_thread_config *config)
{
    struct archive_thread *t = calloc(1, sizeof *t);
    if (!t)
        return -ENOMEM;
    t->config = *config;
    t->log = log;
    t->paused = config->paused;
    int rv = thread_start(&t->thread, "archive", NICE, run, t);
    if (rv) {
        free(t);
        return rv;
    }
    *out = t;
    return 0;
}

void archive_thread_applied(struct archive_thread *t, uint64_t index)
{
    thread_lock(&t->thread);
    t->applied = index;
    thread_unlock(&t->thread);
}

void archive_thread_pause(struct archive_thread *t, bool paused)
{
    t->paused = paused;
}

bool archive_thread_fails(struct archive_thread *t, struct store_why *why)
{
    thread_lock(&t->thread);
    *why = t->failure;
    thread_unlock(&t->thread);
    return why->text[0] != '\0';
}

struct archive_range archive_thread_range(struct archive_thread *t)
{
    thread_lock(&t->thread);
    const struct archive_range range = t->range;
    thread_unlock(&t->thread);
    return range;
}

void archive_thread_stop(struct archive_thread *t)
{
    if (!t)
        return;
    thread_stop(&t->thread);
    free(t);
}
