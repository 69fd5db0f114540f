/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/archive_thread.h"

#include "ledger/store/archive_history.h"
#include "ledger/store/archive_mark.h"
#include "ledger/store/thread.h"
#include "proto/message/batch.h"

#include <errno.h>
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

enum {
    NICE = 10,        /* requests go first */
    BUSY_LOOKS = 120, /* Nodes that share an archive take turns. A longer wait is a failure. */
    REREAD_BYTES = 64 << 20, /* One look begins no further file after this many. */
    REST_BYTES = 4 << 20,    /* While a trim is held back, this many are reread for each look. */
};

struct archive_thread {
    struct archive_thread_config config;
    struct log_store *log;
    struct thread thread;
    atomic_bool paused;
    _Atomic uint64_t suspect; /* an entry; 0: none */
    uint64_t applied;         /* guarded by the thread's mutex, as are the next four */
    struct archive_range range;
    struct store_why failure;            /* of the last try; "": it worked */
    bool is_damaged;                     /* That failure is due to its files. */
    struct store_why loss;               /* "": the archive has its beginning */
    unsigned busy_looks;                 /* in a row; used by the thread only */
    uint64_t reread_from;                /* the log's first entry at the last rereading; likewise */
    uint64_t rest_looks;                 /* until the same entries are reread; likewise */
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

static struct archive_search search_of(const struct archive_thread *t)
{
    return (struct archive_search){
        .dirs = &t->config.archive, .n_dirs = 1, .cluster = t->config.owner.cluster, .log = t->log};
}

static struct store_why loss_of(struct archive_thread *t, uint64_t first)
{
    const struct archive_thread_config *c = &t->config;
    struct store_why loss = {""}, ignored;
    /* A mark that cannot be written is written at a later look. */
    if (c->data && archive_mark_note(c->data, c->archive, first, &ignored) == 0)
        (void)archive_mark_finds_loss(c->data, c->archive, &c->owner.cluster, first, t->log, &loss);
    return loss;
}

/* `history` is NULL if it cannot be read. */
static void note_range(struct archive_thread *t, const struct archive *history)
{
    struct archive_range range = {.is_read = true};
    struct store_why loss = {""};
    if (history) {
        range.first = archive_first(history);
        range.last = archive_last(history);
        loss = loss_of(t, range.first);
    }
    thread_lock(&t->thread);
    t->range = range;
    t->loss = loss;
    thread_unlock(&t->thread);
}

static void read_range(struct archive_thread *t)
{
    const struct archive_search search = search_of(t);
    struct archive *history;
    struct store_why ignored;
    if (!t->config.archive || archive_history_open(&history, &search, &ignored) != 0)
        history = NULL;
    note_range(t, history);
    archive_close(history);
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
    return 0;
}

struct attempt {
    uint64_t archived; /* The archive is sound up to this entry, as far as retention needs it. */
    bool is_damaged;
    struct store_why why;
};

/* Reads those entries of file i that the log has, too, and writes the file again if that fails. */
static int mend_file(struct archive_thread *t, struct archive *a, unsigned i, struct attempt *out)
{
    const struct archive_watch watch = {t, go_on};
    const struct log_file_facts *f = archive_facts(a, i);
    struct store_why damage, cause;
    if (archive_reread(a, MAX(f->first, log_store_first(t->log)), f->last, &damage) == 0)
        return 0;
    const int rv = archive_rewrite(a, i, t->log, &watch, &cause);
    if (rv) {
        out->is_damaged = true;
        return store_why_set(&out->why, rv, "%s; %s", damage.text, cause.text);
    }
    if (t->config.on_rewritten)
        t->config.on_rewritten(t->config.ctx, damage.text);
    return 0;
}

static int mend_suspect(struct archive_thread *t, struct archive *a, struct attempt *out)
{
    const uint64_t index = atomic_exchange(&t->suspect, 0);
    if (index < log_store_first(t->log))
        return 0;
    for (unsigned i = 0; i < archive_files(a); i++)
        if (archive_facts(a, i)->first <= index && index <= archive_facts(a, i)->last)
            return mend_file(t, a, i, out);
    return 0;
}

/* Mends the files whose entries retention would delete now, and ends out->archived where it stops.
 * A follower or a backup can hold a trim back for days, so the same files are read at a low pace. */
static int mend_before_trim(struct archive_thread *t, struct archive *a, struct attempt *out)
{
    const uint64_t first = log_store_first(t->log);
    const uint64_t wanted = archive_wanted(t->log, &t->config, archive_last(a), time(NULL));
    uint64_t bytes = 0;
    if (first == t->reread_from && t->rest_looks > 0) {
        t->rest_looks--;
        return 0;
    }
    for (unsigned i = 0; i < archive_files(a) && first < wanted; i++) {
        const struct log_file_facts *f = archive_facts(a, i);
        struct log_span oldest;
        if (f->last < first)
            continue;
        const bool frees_segment = log_store_span(t->log, 0, &oldest) && f->first > oldest.last;
        if (f->first >= wanted || (bytes >= REREAD_BYTES && frees_segment)) {
            out->archived = f->first - 1;
            break;
        }
        const int rv = mend_file(t, a, i, out);
        if (rv)
            return rv;
        bytes += f->raw_bytes;
        out->archived = f->last;
    }
    t->reread_from = first;
    t->rest_looks = bytes / REST_BYTES;
    return 0;
}

/* Archives what it can. */
static int archive(struct archive_thread *t, uint64_t applied, struct attempt *out)
{
    const struct archive_thread_config *c = &t->config;
    const struct archive_search search = search_of(t);
    char folder[PATH_MAX];
    struct archive *a;
    struct store_why ignored;
    if (!c->archive)
        return 0;
    (void)archive_history_folder(c->archive, &c->owner.cluster, folder);
    int rv = archive_open(&a, folder, ARCHIVE_WRITE, &out->why);
    if (rv) {
        out->is_damaged = rv == -EUCLEAN;
        read_range(t);
        return rv;
    }
    /* This adds nothing, but refuses an archive that the log does not continue. */
    rv = archive_add(a, t->log, &c->owner, archive_last(a), NULL, &out->why);
    if (rv == 0)
        rv = add_sealed(t, a, applied, &out->why);
    if (rv == 0)
        rv = check_cover(t, a, &out->why);
    if (rv == 0)
        rv = mend_suspect(t, a, out);
    if (rv == 0)
        rv = mend_before_trim(t, a, out);
    if (archive_history_extend(a, &search, &ignored) == 0)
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
    struct attempt attempt = {0};
    if (t->paused || !is_agreed(t->log, applied)) {
        read_range(t);
        return;
    }
    const uint64_t checked_from = log_store_first(t->log);
    int rv = archive(t, applied, &attempt);
    if (rv != -EBUSY)
        t->busy_looks = 0;
    else if (++t->busy_looks < BUSY_LOOKS)
        return;
    thread_lock(&t->thread);
    t->failure = rv ? attempt.why : (struct store_why){{0}};
    t->is_damaged = attempt.is_damaged;
    thread_unlock(&t->thread);
    if (rv)
        tell_failure(t, rv, attempt.why.text);
    else
        t->told[0] = '\0';
    if (rv && !t->config.trim_unarchived)
        return;
    log_store_allow_trims(t->log, checked_from);
    uint64_t first = archive_wanted(t->log, &t->config, attempt.archived, (int64_t)time(NULL));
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

void archive_thread_suspect(struct archive_thread *t, uint64_t index)
{
    t->suspect = index;
}

bool archive_thread_fails(struct archive_thread *t, struct store_why *why)
{
    thread_lock(&t->thread);
    *why = t->failure;
    thread_unlock(&t->thread);
    return why->text[0] != '\0';
}

enum archive_trouble_kind archive_thread_trouble(struct archive_thread *t, struct store_why *why)
{
    enum archive_trouble_kind kind = ARCHIVE_SOUND;
    thread_lock(&t->thread);
    if (t->failure.text[0]) {
        kind = t->is_damaged ? ARCHIVE_DAMAGED : ARCHIVE_FAILS;
        *why = t->failure;
    } else if (t->loss.text[0]) {
        kind = ARCHIVE_LACKS_START;
        *why = t->loss;
    }
    thread_unlock(&t->thread);
    return kind;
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
