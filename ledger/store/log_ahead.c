/* SPDX-License-Identifier: Apache-2.0
 * Why the log has a write-ahead file: a small commit to it writes one page and flushes once,
 * whereas an LMDB transaction writes five to seven pages and flushes twice.
 *
 * A commit does not call sched_yield first, which would cost a whole time slice on a busy machine.
 */
#include "ledger/store/log_ahead.h"

#include "ledger/store/checksum.h"
#include "ledger/store/log_segment.h"
#include "proto/base/bytes.h"
#include "proto/base/check.h"
#include "proto/base/clock.h"
#include "proto/base/random.h"
#include "proto/wire/level.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
    MARK_FORMAT_PLAIN = 1,
    MARK_FORMAT_MASKED = 2,
    MARK_GENERATION_AT = 4,
    MARK_FILL_AT = 12,
    MARK_SUM_BYTES = 4,
    MARK_BYTES = 16,
    MARK_FILLED_BYTES = MARK_BYTES + 1,
};

static const char mark_key[] = "ahead";

static struct log_segment *tail(const struct log_store *s)
{
    return s->segment[s->n - 1];
}

/* The place of a generation's first frame. No entry may be unfolded. */
static struct ahead_cursor first_frame(const struct log_store *s, uint64_t generation,
                                       enum ahead_layout layout)
{
    const uint64_t last = tail(s)->last;
    return (struct ahead_cursor){.generation = generation,
                                 .layout = layout,
                                 .index = last,
                                 .term = term_runs_of(&s->runs, last)};
}

/* ---- the mark ---- */

struct mark {
    uint64_t format, generation;
    enum ahead_layout layout;
    size_t txn_id; /* of the segment's last transaction */
};

static uint32_t mark_checksum(const uint8_t *value, size_t n)
{
    return record_checksum(mark_key, strlen(mark_key), value, n);
}

/* Returns its size. */
static size_t put_mark(uint8_t bytes[MARK_FILLED_BYTES], uint64_t generation,
                       enum ahead_layout layout)
{
    size_t sum_at = MARK_FILL_AT;
    base_put_le(bytes, layout == AHEAD_MASKED ? MARK_FORMAT_MASKED : MARK_FORMAT_PLAIN, 4);
    base_put_le(bytes + MARK_GENERATION_AT, generation, 8);
    if (layout == AHEAD_FILLED)
        bytes[sum_at++] = AHEAD_FILL;
    base_put_le(bytes + sum_at, mark_checksum(bytes, sum_at), MARK_SUM_BYTES);
    return sum_at + MARK_SUM_BYTES;
}

/* Every later format also begins with its number and ends with the checksum. */
static bool is_sound_mark(const MDB_val *value)
{
    if (value->mv_size < MARK_BYTES)
        return false;
    const uint8_t *bytes = value->mv_data;
    const size_t sum_at = value->mv_size - MARK_SUM_BYTES;
    return base_get_le(bytes + sum_at, MARK_SUM_BYTES) == mark_checksum(bytes, sum_at);
}

/* Looks at every record, because a mark with a damaged key must not pass for a missing one. */
static int find_mark(MDB_cursor *names, struct mark *out)
{
    MDB_val key, value;
    int rv;
    while ((rv = mdb_cursor_get(names, &key, &value, MDB_NEXT)) == 0) {
        const bool has_key =
            key.mv_size == strlen(mark_key) && memcmp(key.mv_data, mark_key, key.mv_size) == 0;
        if (!has_key && value.mv_size != MARK_BYTES && value.mv_size != MARK_FILLED_BYTES)
            continue;
        if (!has_key || !is_sound_mark(&value))
            return MDB_CORRUPTED;
        out->format = base_get_le(value.mv_data, 4);
        out->generation = base_get_le((const uint8_t *)value.mv_data + MARK_GENERATION_AT, 8);
        if (out->format == MARK_FORMAT_MASKED)
            out->layout = AHEAD_MASKED;
        else if (value.mv_size == MARK_FILLED_BYTES)
            out->layout = AHEAD_FILLED;
    }
    if (rv == MDB_NOTFOUND)
        return 0;
    return rv;
}

static int get_mark(MDB_env *env, struct mark *out)
{
    MDB_txn *txn;
    MDB_dbi names;
    MDB_cursor *cursor;
    int rv = mdb_txn_begin(env, NULL, MDB_RDONLY, &txn);
    if (rv)
        return rv;
    out->txn_id = mdb_txn_id(txn);
    rv = mdb_dbi_open(txn, NULL, 0, &names);
    if (rv == 0)
        rv = mdb_cursor_open(txn, names, &cursor);
    if (rv == 0) {
        rv = find_mark(cursor, out);
        mdb_cursor_close(cursor);
    }
    mdb_txn_abort(txn);
    return rv;
}

/* -EAGAIN: the segment has changed since it was loaded. */
static int read_mark(struct log_store *s, struct mark *out, struct store_why *why)
{
    char path[PATH_MAX];
    struct mark mark = {0};
    segment_path(s, tail(s)->first, "", path);
    const int rv = get_mark(tail(s)->env, &mark);
    if (rv == MDB_CORRUPTED)
        return store_why_set(why, -EUCLEAN, "%s: its mark for %s/" AHEAD_NAME " is damaged", path,
                             s->dir);
    if (rv)
        return env_fail(why, rv, "read", path);
    if (mark.format > MARK_FORMAT_MASKED)
        return store_why_newer(why, path, mark.format, MARK_FORMAT_MASKED);
    if (mark.txn_id != tail(s)->loaded_txn_id)
        return -EAGAIN;
    *out = mark;
    return 0;
}

/* ---- reading ---- */

/* Adds the terms of the unfolded entries from number `from` on. */
static int add_terms(struct log_store *s, unsigned from)
{
    const struct log_page *unfolded = &s->ahead.unfolded;
    int rv = 0;
    for (unsigned i = from; rv == 0 && i < unfolded->n; i++)
        rv = term_runs_append(&s->runs, unfolded->entries[i].index, unfolded->entries[i].term);
    return rv;
}

int log_ahead_load(struct log_store *s, struct store_why *why)
{
    struct log_ahead *a = &s->ahead;
    struct mark mark = {0};
    if (s->n == 0 || s->prefix[0] != '\0')
        return 0;
    int rv = read_mark(s, &mark, why);
    if (rv == -EUCLEAN && s->skips_bad_frames)
        return 0;
    if (rv || mark.generation == 0)
        return rv;
    struct ahead_cursor at = first_frame(s, mark.generation, mark.layout);
    rv = ahead_file_read(s->dir, &at, &a->unfolded, why);
    /* After a fold, the writer overwrites the frames. What we have read then means nothing. */
    const int again = read_mark(s, &mark, why);
    if (again)
        return again;
    if (rv && !(rv == -EUCLEAN && s->skips_bad_frames))
        return rv;
    if (add_terms(s, 0) != 0)
        return store_why_set(why, -ENOMEM, "no memory for the log's terms");
    a->at = at;
    return 0;
}

void log_ahead_drop(struct log_ahead *a)
{
    log_page_close(&a->unfolded);
    a->at = (struct ahead_cursor){0};
}

int log_ahead_read(struct log_store *s, uint64_t first, unsigned max, size_t max_bytes,
                   struct log_page *page, struct store_why *why)
{
    const struct log_page *unfolded = &s->ahead.unfolded;
    int rv = 0;
    pthread_mutex_lock(&s->mutex);
    if (unfolded->n > 0 && first >= unfolded->entries[0].index) {
        for (uint64_t i = first - unfolded->entries[0].index; i < unfolded->n && page->n < max;
             i++) {
            rv = log_page_put(page, &unfolded->entries[i]);
            if (rv || page->used >= max_bytes)
                break;
        }
    }
    pthread_mutex_unlock(&s->mutex);
    if (rv)
        return store_why_set(why, rv, "no memory to read %s", s->dir);
    log_page_settle(page);
    return (int)page->n;
}

/* ---- writing ---- */

/* After a failed write or flush, nobody knows what the disk holds. Only a new start finds out. */
static int break_log(struct log_store *s, int rv, const struct store_why *why)
{
    s->broken = *why;
    return rv;
}

static uint64_t new_generation(void)
{
    uint64_t generation = 0;
    while (generation == 0)
        base_random(&generation, sizeof generation);
    return generation;
}

static int fold(struct log_store *s, uint64_t generation, enum ahead_layout layout,
                struct store_why *why)
{
    struct log_ahead *a = &s->ahead;
    if (s->broken.text[0] != '\0')
        return store_why_set(why, -EIO, "%s", s->broken.text);
    const struct log_append entries = {a->unfolded.entries, a->unfolded.n};
    uint8_t bytes[MARK_FILLED_BYTES];
    MDB_val key = {strlen(mark_key), (void *)mark_key};
    MDB_val mark = {put_mark(bytes, generation, layout), bytes};
    const int rv = log_write_fold(s, &entries, &key, &mark, why);
    if (rv)
        return break_log(s, rv, why);
    /* Readers already find the entries in the segment. */
    pthread_mutex_lock(&s->mutex);
    a->unfolded.n = 0;
    a->unfolded.used = 0;
    a->at = first_frame(s, generation, layout);
    pthread_mutex_unlock(&s->mutex);
    return 0;
}

int log_ahead_end(struct log_store *s, struct store_why *why)
{
    if (s->ahead.at.generation == 0)
        return 0;
    return fold(s, 0, AHEAD_ZEROED, why);
}

static enum ahead_layout allowed_layout(struct log_store *s)
{
    pthread_mutex_lock(&s->mutex);
    const enum ahead_layout allowed = s->ahead.allowed;
    pthread_mutex_unlock(&s->mutex);
    return allowed;
}

static bool suits_frame(struct log_store *s, const struct log_append *appends, unsigned n)
{
    const struct log_ahead *a = &s->ahead;
    const struct log_segment *g = tail(s);
    const uint64_t unfolded_bytes = a->unfolded.used + (uint64_t)a->unfolded.n * ENTRY_OVERHEAD;
    if (n == 0 || g->last < g->first || g->bytes + unfolded_bytes >= s->segment_bytes)
        return false;
    uint64_t next = g->last + a->unfolded.n + 1;
    for (unsigned i = 0; i < n; i++) {
        for (unsigned j = 0; j < appends[i].n; j++, next++) {
            const struct log_entry *e = &appends[i].entries[j];
            if (e->index != next || e->kind == ENTRY_CHANGE)
                return false;
        }
    }
    return ahead_frame_bytes(appends, n) <= AHEAD_FRAME_MAX;
}

static int open_file(struct log_store *s, struct store_why *why)
{
    struct log_ahead *a = &s->ahead;
    if (a->frame)
        return 0;
    a->fd = ahead_file_open(s->dir, why);
    if (a->fd < 0)
        return a->fd;
    a->needs_fill = false;
    a->frame = malloc(AHEAD_FRAME_MAX);
    if (a->frame)
        return 0;
    (void)close(a->fd);
    return store_why_set(why, -ENOMEM, "no memory to write %s", s->dir);
}

static void close_file(struct log_ahead *a)
{
    if (!a->frame)
        return;
    (void)close(a->fd);
    free(a->frame);
    a->frame = NULL;
}

/* Opening the file fills it. It must be filled and durable before a mark refers to it. */
static int begin_generation(struct log_store *s, enum ahead_layout layout, struct store_why *why)
{
    struct log_ahead *a = &s->ahead;
    if (a->needs_fill || a->file_layout != layout) {
        const int rv = log_ahead_end(s, why);
        if (rv)
            return rv;
        close_file(a);
        a->file_layout = layout;
    }
    const int rv = open_file(s, why);
    if (rv)
        return break_log(s, rv, why);
    return fold(s, new_generation(), layout, why);
}

/* Shows the entries of a durable frame to other threads. */
static int publish(struct log_store *s, const struct log_append *appends, unsigned n,
                   struct store_why *why)
{
    struct log_ahead *a = &s->ahead;
    const unsigned before = a->unfolded.n;
    int rv = 0;
    pthread_mutex_lock(&s->mutex);
    if (before == 0)
        a->due_ms = base_mono_ms() + LOG_FOLD_MS;
    for (unsigned i = 0; i < n; i++)
        for (unsigned j = 0; rv == 0 && j < appends[i].n; j++)
            rv = log_page_put(&a->unfolded, &appends[i].entries[j]);
    log_page_settle(&a->unfolded);
    if (rv == 0)
        rv = add_terms(s, before);
    pthread_mutex_unlock(&s->mutex);
    if (rv)
        return store_why_set(why, rv, "no memory to write %s", s->dir);
    return 0;
}

static int write_frame(struct log_store *s, enum ahead_layout layout,
                       const struct log_append *appends, unsigned n, struct store_why *why)
{
    struct log_ahead *a = &s->ahead;
    const size_t size = ahead_frame_bytes(appends, n);
    int rv = 0;
    if (a->at.generation == 0 || a->at.layout != layout || a->at.offset + size > AHEAD_FILE_BYTES)
        rv = begin_generation(s, layout, why);
    if (rv)
        return rv;
    const size_t offset = a->at.offset;
    ahead_frame_put(a->frame, &a->at, appends, n);
    /* No head of this generation will lie within the frame, but a later one may. */
    if (layout == AHEAD_FILLED && ahead_has_zero_run(a->frame, size, AHEAD_BLOCK))
        a->needs_fill = true;
    rv = ahead_file_write(a->fd, s->dir, a->frame, size, offset, why);
    if (rv)
        return rv;
    return publish(s, appends, n, why);
}

int log_ahead_append(struct log_store *s, const struct log_append *appends, unsigned n,
                     struct store_why *why)
{
    const enum ahead_layout layout = allowed_layout(s);
    if (layout == AHEAD_ZEROED || !suits_frame(s, appends, n))
        return log_ahead_end(s, why);
    const int rv = write_frame(s, layout, appends, n, why);
    if (rv)
        return break_log(s, rv, why);
    return 1;
}

void log_ahead_close(struct log_store *s)
{
    struct store_why why;
    if (!s->ahead.frame)
        return;
    /* If this fails, the frames stay current, and the next start folds them. */
    (void)!log_ahead_end(s, &why);
    close_file(&s->ahead);
}

/* ---- log_store.h ---- */

void log_store_write_ahead(struct log_store *s, uint32_t level)
{
    CHECK(s->mode == LOG_STORE_WRITE && s->prefix[0] == '\0');
    const enum ahead_layout before = allowed_layout(s);
    enum ahead_layout layout = AHEAD_FILLED;
    if (level >= PROTO_LEVEL_AHEAD_FILL)
        layout = AHEAD_MASKED;
    if (before == AHEAD_ZEROED)
        ahead_file_prepare(s->dir);
    pthread_mutex_lock(&s->mutex);
    s->ahead.allowed = layout;
    pthread_mutex_unlock(&s->mutex);
}

int log_store_fold(struct log_store *s, struct store_why *why)
{
    CHECK(s->mode == LOG_STORE_WRITE);
    int rv = 0;
    pthread_mutex_lock(&s->writing);
    if (s->ahead.unfolded.n > 0)
        rv = begin_generation(s, s->ahead.at.layout, why);
    pthread_mutex_unlock(&s->writing);
    return rv;
}

struct log_unfolded log_store_unfolded(struct log_store *s)
{
    struct log_unfolded out = {.first = UINT64_MAX, .due_ms = UINT64_MAX};
    pthread_mutex_lock(&s->mutex);
    if (s->ahead.unfolded.n > 0) {
        out.first = s->ahead.unfolded.entries[0].index;
        out.due_ms = s->ahead.due_ms;
    }
    pthread_mutex_unlock(&s->mutex);
    return out;
}
