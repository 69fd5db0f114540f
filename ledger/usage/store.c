/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/store.h"

#include "ledger/store/files.h"
#include "ledger/usage/provisional.h"
#include "ledger/usage/search.h"
#include "proto/base/log.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

/* ---- calls that have not ended ----
 * Most end in the transaction that opened them. Only the others are written. They are kept however
 * long they take, because the end needs their names. The column `time` says when a charge was
 * assumed, after which a correction may never come. Earlier releases wrote the opening's time. */

enum { RECENT = 256 }; /* places that are searched first */

struct place {
    uint64_t link;      /* they come in this order */
    int64_t assumed_us; /* or USAGE_NEVER_US */
    uint32_t at;        /* in `opened` */
    bool ended;
};

static void note_opened(struct usage_store *s, const struct usage_fact *f)
{
    const struct place p = {
        .link = f->link, .assumed_us = USAGE_NEVER_US, .at = (uint32_t)s->opened.end};
    if (base_buf_add(&s->opened, f, f->size) != 0 || base_buf_add(&s->places, &p, sizeof p) != 0)
        usage_db_fail(&s->db, "out of memory");
}

static struct place *find_place(const struct usage_store *s, uint64_t link)
{
    struct place *p = (void *)s->places.base;
    size_t n = s->places.end / sizeof *p;
    if (n > RECENT && p[n - RECENT].link <= link) {
        p += n - RECENT;
        n = RECENT;
    }
    for (; n > 1; n -= n / 2)
        p += p[n / 2].link <= link ? n / 2 : 0;
    return n == 1 && p->link == link ? p : NULL;
}

static void write_opened(struct usage_store *s)
{
    const struct place *p = (const void *)s->places.base;
    for (size_t i = 0; i < s->places.end / sizeof *p; i++) {
        const struct usage_fact *f = (const void *)(s->opened.base + p[i].at);
        if (!p[i].ended)
            USAGE_RUN(&s->db, "REPLACE INTO opened VALUES (?, ?, ?)", USAGE_INT(f->link),
                      USAGE_INT(p[i].assumed_us), USAGE_BYTES(f, f->size));
    }
    base_buf_clear(&s->opened);
    base_buf_clear(&s->places);
}

static const struct usage_fact *read_opened(struct usage_db *db, uint64_t link, char *room)
{
    sqlite3_stmt *row = USAGE_SQL(db, "SELECT fact FROM opened WHERE place = ?", USAGE_INT(link));
    if (!usage_db_row(db, row))
        return NULL;
    struct proto_str fact = usage_db_bytes(row, 0);
    if (fact.n == 0 || fact.n > USAGE_FACT_MAX)
        return NULL;
    fact.p = memcpy(room, fact.p, fact.n);
    sqlite3_reset(row);
    return usage_fact_next(&fact);
}

/* NULL: it was opened in a gap. room: USAGE_FACT_MAX bytes for it. */
static const struct usage_fact *take_opened(struct usage_store *s, const struct usage_fact *end,
                                            char *room)
{
    const bool ended = end->event != PROTO_EVENT_ASSUMED; /* else a correction may follow */
    struct place *p = find_place(s, end->link);
    if (p) {
        p->ended = ended;
        p->assumed_us = end->time_us;
        return (const void *)(s->opened.base + p->at);
    }
    const struct usage_fact *opened = read_opened(&s->db, end->link, room);
    if (opened && ended)
        USAGE_RUN(&s->db, "DELETE FROM opened WHERE place = ?", USAGE_INT(end->link));
    else if (opened)
        USAGE_RUN(&s->db, "UPDATE opened SET time = ? WHERE place = ?", USAGE_INT(end->time_us),
                  USAGE_INT(end->link));
    if (!opened && s->earlier)
        return read_opened(&s->earlier->db, end->link, room);
    return opened;
}

/* ---- the call that an adjustment is about ---- */

struct search {
    const struct usage_fact *adjusted, *found;
};

static bool on_candidate(void *ctx, const struct usage_fact *f)
{
    struct search *x = ctx;
    if (proto_uuid_eq(&f->hold, &x->adjusted->hold))
        x->found = f;
    return !x->found && f->id >> USAGE_ID_BITS == x->adjusted->link;
}

/* Valid until the blocks are used again. NULL: it is not kept any more. */
static const struct usage_fact *find_settled(struct usage_store *s, const struct usage_fact *f)
{
    struct search x = {.adjusted = f};
    const struct usage_walk walk = {.org = &f->org,
                                    .after = (f->link << USAGE_ID_BITS) - 1,
                                    .until_us = USAGE_NEVER_US,
                                    .ctx = &x,
                                    .on_fact = on_candidate};
    usage_blocks_walk(&s->blocks, &walk);
    if (!x.found && s->earlier)
        usage_blocks_walk(&s->earlier->blocks, &walk);
    return x.found;
}

/* ---- transactions ---- */

static void take_fact(struct usage_store *s, const struct usage_fact *f)
{
    union {
        struct usage_fact fact;
        char bytes[USAGE_FACT_MAX];
    } joined, room;
    const struct usage_fact *earlier = NULL;
    if (f->event == PROTO_EVENT_OPENED) {
        note_opened(s, f);
        return;
    }
    if (f->event == PROTO_EVENT_ADJUSTED) {
        usage_provisional_adjust(&s->db, f);
        earlier = proto_uuid_none(&f->hold) ? NULL : find_settled(s, f); /* a rebate has none */
    } else if (f->event != PROTO_EVENT_REFUSED) {
        earlier = take_opened(s, f, room.bytes);
        usage_requests_note(&s->requests, &s->db, f);
    }
    if (earlier) {
        usage_fact_join(&joined.fact, f, earlier);
        if (earlier->flags == USAGE_OPENED_PROVISIONAL && earlier->event == PROTO_EVENT_OPENED)
            usage_provisional_add(&s->db, earlier, f, &joined.fact);
        f = &joined.fact;
    }
    usage_rollup_add(&s->rollup, f);
    usage_search_note(&s->db, f);
    usage_blocks_add(&s->blocks, f);
}

static void note_gap(struct usage_store *s, const struct usage_mark *until)
{
    usage_provisional_forget(&s->db);
    s->gaps_end = until->index;
    USAGE_RUN(&s->db, "UPDATE gaps SET until = max(until, ?), last_entry = ? WHERE last_entry = ?",
              USAGE_INT(until->time_us), USAGE_INT(until->index), USAGE_INT(s->at.index));
    if (sqlite3_changes(s->db.sqlite) > 0) /* the last one goes on */
        return;
    USAGE_RUN(&s->db, "INSERT INTO gaps VALUES (min(?1, ?2), max(?1, ?2), ?3)",
              USAGE_INT(s->at.time_us), USAGE_INT(until->time_us), USAGE_INT(until->index));
    s->gaps++;
    base_log(BASE_LOG_WARN, "usage has a gap: holdfast-replay --usage rebuilds it",
             BASE_S("hint", "calls from before a migration stay a gap"),
             BASE_I("first", s->at.index + 1), BASE_I("last", until->index), NULL);
}

void usage_store_take(struct usage_store *s, const struct usage_span *span, struct proto_str facts)
{
    const struct usage_fact *f;
    if (s->db.failed || span->last.index <= s->at.index)
        return;
    if (span->after.index > s->at.index)
        note_gap(s, &span->after);
    while ((f = usage_fact_next(&facts)) != NULL)
        if (f->id >> USAGE_ID_BITS > s->at.index)
            take_fact(s, f);
    s->at = span->last;
}

static void read_position(struct usage_store *s)
{
    sqlite3_stmt *row = USAGE_SQL(&s->db,
                                  "SELECT entry, time, aged, block_bytes,"
                                  " (SELECT count(*) FROM gaps), (SELECT max(last_entry) FROM gaps)"
                                  " FROM position",
                                  {0});
    while (usage_db_row(&s->db, row)) {
        s->at.index = (uint64_t)sqlite3_column_int64(row, 0);
        s->at.time_us = sqlite3_column_int64(row, 1);
        s->rollup.aged_us = sqlite3_column_int64(row, 2);
        s->blocks.bytes = sqlite3_column_int64(row, 3);
        s->gaps = (uint64_t)sqlite3_column_int64(row, 4);
        s->gaps_end = (uint64_t)sqlite3_column_int64(row, 5);
    }
}

void usage_store_begin(struct usage_store *s, int64_t now_us)
{
    USAGE_RUN(&s->db, "BEGIN IMMEDIATE", {0});
    read_position(s);
    usage_rollup_age(&s->rollup, now_us);
}

bool usage_store_commit(struct usage_store *s)
{
    write_opened(s);
    usage_rollup_write(&s->rollup);
    usage_requests_write(&s->requests, &s->db);
    usage_blocks_write(&s->blocks);
    if (usage_rollup_tidy(&s->rollup, s->at.time_us)) {
        USAGE_RUN(&s->db, "DELETE FROM opened WHERE time < ?",
                  USAGE_INT(s->at.time_us - USAGE_ASSUMED_KEPT_US));
        usage_search_tidy(&s->db);
        usage_provisional_tidy(&s->db);
    }
    USAGE_RUN(&s->db, "UPDATE position SET entry = ?, time = ?, aged = ?, block_bytes = ?",
              USAGE_INT(s->at.index), USAGE_INT(s->at.time_us), USAGE_INT(s->rollup.aged_us),
              USAGE_INT(s->blocks.bytes));
    s->failing = !usage_db_end(&s->db);
    s->locked = s->db.locked;
    if (!s->failing)
        return true;
    s->at.index = 0; /* if the position cannot be read either */
    read_position(s);
    (void)usage_db_end(&s->db);
    return false;
}

/* The file stays the same one, because a backup or the inspector may be reading it. */
bool usage_store_replace(struct usage_store *s, struct usage_store *from, int64_t calls_bytes)
{
    sqlite3_backup *copy = sqlite3_backup_init(s->db.sqlite, "main", from->db.sqlite, "main");
    int rv = sqlite3_errcode(s->db.sqlite);
    if (copy)
        rv = sqlite3_backup_step(copy, -1);
    sqlite3_backup_finish(copy);
    if (rv == SQLITE_DONE) {
        usage_blocks_close(&s->blocks);
        usage_rollup_close(&s->rollup);
        usage_rollup_init(&s->rollup, &s->db);
        usage_blocks_init(&s->blocks, &s->db, calls_bytes);
        read_position(s);
    } else {
        usage_db_fail(&s->db, sqlite3_errstr(rv));
    }
    return usage_db_end(&s->db);
}

void usage_store_pin(struct usage_store *s)
{
    USAGE_RUN(&s->db, "BEGIN", {0});
    read_position(s);
}

/* ---- life ---- */

static void init_parts(struct usage_store *s, int lock, int64_t calls_bytes)
{
    s->lock = lock;
    usage_rollup_init(&s->rollup, &s->db);
    usage_blocks_init(&s->blocks, &s->db, calls_bytes);
}

struct usage_store *usage_store_new_temporary(int64_t calls_bytes)
{
    struct usage_store *s = calloc(1, sizeof *s);
    if (!s)
        return NULL;
    usage_db_open(&s->db, ""); /* SQLite takes the empty name for a temporary file. */
    init_parts(s, -1, calls_bytes);
    s->db.failed = !usage_db_end(&s->db);
    return s;
}

struct usage_store *usage_store_new_reader(const char *path, enum usage_access access)
{
    struct usage_store *s = calloc(1, sizeof *s);
    if (!s)
        return NULL;
    usage_db_open_read(&s->db, path, access);
    init_parts(s, -1, INT64_MAX);
    return s;
}

struct usage_store *usage_store_new(const char *dir, int64_t calls_bytes, struct store_why *why)
{
    char path[PATH_MAX];
    if (access(dir, F_OK) != 0 && files_make_dir(dir, why) != 0)
        return NULL;
    struct usage_store *s = calloc(1, sizeof *s);
    const int lock = s ? files_lock(dir, "LOCK", O_CREAT) : -ENOMEM;
    if (lock < 0) {
        (void)store_why_set(why, lock, "%s: %s", dir,
                            lock == -EBUSY ? "another process uses it" : strerror(-lock));
        free(s);
        return NULL;
    }
    usage_db_open(&s->db, files_path(dir, "usage.sqlite", path));
    init_parts(s, lock, calls_bytes);
    read_position(s);
    if (usage_db_end(&s->db))
        return s;
    (void)store_why_set(why, -EIO, "%s: %s", path, s->db.why.text);
    const int cause = s->db.damaged ? EUCLEAN : EIO;
    usage_store_free(s);
    errno = cause;
    return NULL;
}

void usage_store_free(struct usage_store *s)
{
    if (!s)
        return;
    base_buf_close(&s->opened);
    base_buf_close(&s->places);
    usage_requests_close(&s->requests);
    usage_blocks_close(&s->blocks);
    usage_rollup_close(&s->rollup);
    usage_db_close(&s->db);
    if (s->lock >= 0)
        (void)close(s->lock);
    free(s);
}
