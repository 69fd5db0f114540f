/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/rollup.h"

#include "ledger/usage/layout.h"

#include <stdlib.h>
#include <sys/param.h>

#define COMMON (PROTO_BY(team) | PROTO_BY(model) | PROTO_BY(provider))
static const unsigned cuts[] = {COMMON,
                                COMMON | PROTO_BY(key),
                                COMMON | PROTO_BY(env),
                                COMMON | PROTO_BY(agent),
                                COMMON | PROTO_BY(customer),
                                COMMON | PROTO_BY(user),
                                ~0u};
enum { CUTS = sizeof cuts / sizeof *cuts };

static const int64_t step_us[] = {[PROTO_STEP_MINUTE] = USAGE_MINUTE_US,
                                  [PROTO_STEP_HOUR] = USAGE_HOUR_US,
                                  [PROTO_STEP_DAY] = USAGE_DAY_US};

struct book {
    struct proto_uuid org;
    int64_t days; /* its number; the column utc_offset has it */
};

/* The keys of tables in memory. They end with the last byte of `who` that is used. */
struct waiting_key {
    struct book book;
    int64_t minute_us;
    uint8_t who[USAGE_WHO_MAX];
};
struct row_key {
    int64_t series, time_us;
    uint8_t who[USAGE_WHO_MAX];
};
enum { WAITING_HEAD = offsetof(struct waiting_key, who), ROW_HEAD = offsetof(struct row_key, who) };

/* Locates a struct waiting_key in usage_rollup.packed. Its packed sum follows it there. */
struct place {
    int64_t book; /* This is the book's number. It is set just before the sums are written. */
    uint32_t at;
    uint16_t key_n, sum_n;
};

static int64_t series_of(int64_t book, unsigned cut, unsigned step)
{
    return (book * CUTS + cut) * 4 + step;
}

static const struct usage_days utc = {0, USAGE_DAY_US};

static bool is_one_day(struct usage_days days)
{
    return days.length_us != USAGE_DAY_US;
}

static int64_t round_down(int64_t time_us, unsigned step, struct usage_days days)
{
    const int64_t rest_us = (time_us - days.start_us) % step_us[step];
    return time_us - rest_us - (rest_us < 0 ? step_us[step] : 0);
}

/* The row of this step that holds the time. In a book of one day, the time must be in that day. */
static struct proto_span row_at(int64_t time_us, unsigned step, struct usage_days days)
{
    const int64_t start_us = round_down(time_us, step, days), end_us = start_us + step_us[step];
    const struct proto_span day = {days.start_us, days.start_us + days.length_us};
    if (!is_one_day(days))
        return (struct proto_span){start_us, end_us};
    if (step == PROTO_STEP_DAY)
        return day;
    return (struct proto_span){start_us, end_us < day.end_us ? end_us : day.end_us};
}

/* From when on there are rows of this step. A row of the next longer step begins then. */
static int64_t kept_from(const struct usage_rollup *r, unsigned step, struct usage_days days)
{
    if (step == PROTO_STEP_MINUTE)
        return round_down(r->aged_us, PROTO_STEP_HOUR, days) - USAGE_MINUTES_KEPT_US;
    if (step == PROTO_STEP_HOUR)
        return round_down(r->aged_us, PROTO_STEP_DAY, days) - USAGE_HOURS_KEPT_US;
    return INT64_MIN;
}

_Static_assert((int)CUTS == USAGE_CUTS, "layout.h has the number of cuts");

int64_t usage_layout_series(int64_t book, unsigned cut, unsigned step)
{
    return series_of(book, cut, step);
}

struct proto_span usage_layout_day(int64_t time_us, struct usage_days days)
{
    return row_at(time_us, PROTO_STEP_DAY, days);
}

int64_t usage_layout_kept(const struct usage_rollup *r, unsigned step, struct usage_days days)
{
    return kept_from(r, step, days);
}

void usage_rollup_init(struct usage_rollup *r, struct usage_db *db)
{
    *r = (struct usage_rollup){.db = db, .day_rows = USAGE_DAY_ROWS};
    usage_table_init(&r->waiting, sizeof(struct usage_sum));
}

void usage_rollup_close(struct usage_rollup *r)
{
    usage_table_close(&r->waiting);
    base_buf_close(&r->packed);
    base_buf_close(&r->places);
}

/* ---- writing ---- */

enum { SMALL_TABLE = 1024 }; /* entries */

struct writing {
    struct usage_rollup *rollup;
    struct usage_db *db;
    struct usage_table books; /* struct book -> its number */
    struct usage_table days;  /* series and day -> how many rows it has */
    struct usage_table rows;  /* of one cut: struct row_key -> what is added to it */
};

static void *put(struct usage_db *db, struct usage_table *t, const void *key, size_t n)
{
    void *value = usage_table_put(t, key, n);
    if (!value)
        usage_db_fail(db, "out of memory");
    return value;
}

static int64_t number_of(struct writing *w, const struct book *b)
{
    int64_t *number = put(w->db, &w->books, b, sizeof *b);
    if (number && *number == 0) {
        USAGE_RUN(w->db, "INSERT OR IGNORE INTO books VALUES (NULL, ?, ?)", USAGE_ORG(&b->org),
                  USAGE_INT(b->days));
        if (!usage_days_are_plain(b->days))
            USAGE_RUN(w->db, "UPDATE position SET format = ?", USAGE_INT(USAGE_FORMAT_ZONES));
        *number = usage_db_number(
            w->db, USAGE_SQL(w->db, "SELECT book FROM books WHERE org = ? AND utc_offset = ?",
                             USAGE_ORG(&b->org), USAGE_INT(b->days)));
    }
    return number ? *number : 0;
}

/* Whether this row of a day is there, or may be made. */
static bool has_place(struct writing *w, const struct row_key *k, uint32_t who_n, int64_t most)
{
    struct usage_db *db = w->db;
    if (usage_table_get(&w->rows, k, ROW_HEAD + who_n) ||
        usage_db_number(
            db, USAGE_SQL(db, "SELECT 1 FROM sums WHERE series = ? AND time = ? AND who = ?",
                          USAGE_INT(k->series), USAGE_INT(k->time_us), USAGE_BYTES(k->who, who_n))))
        return true;
    int64_t *rows = put(db, &w->days, k, ROW_HEAD);
    if (rows && *rows == 0)
        *rows = usage_db_number(
            db, USAGE_SQL(db, "SELECT count(*) FROM sums WHERE series = ? AND time = ?",
                          USAGE_INT(k->series), USAGE_INT(k->time_us)));
    if (!rows || *rows >= most)
        return false;
    ++*rows;
    return true;
}

/* Adds a waiting sum to its day, hour and minute in one cut. */
static void spread(struct writing *w, unsigned cut, const struct place *p)
{
    const struct proto_str key = {w->rollup->packed.base + p->at, p->key_n};
    const struct proto_str packed = {key.p + key.n, p->sum_n};
    const struct waiting_key *from = (const void *)key.p;
    const struct usage_days days = usage_days_of(from->book.days);
    const int64_t most =
        w->rollup->day_rows / (usage_sum_only_refusals(packed) ? USAGE_REFUSED_SHARE : 1);
    struct usage_who who;
    struct row_key k;
    usage_who_unpack(&who, (struct proto_str){key.p + WAITING_HEAD, key.n - WAITING_HEAD});
    uint32_t n = usage_who_pack(&who, cuts[cut], k.who);
    for (unsigned step = PROTO_STEP_DAY;
         step > 0 && from->minute_us >= kept_from(w->rollup, step, days); step--) {
        k.series = series_of(p->book, cut, step);
        k.time_us = row_at(from->minute_us, step, days).start_us;
        if (step == PROTO_STEP_DAY && !has_place(w, &k, n, most)) {
            for (unsigned i = 0; i < USAGE_NAMES; i++)
                who.name[i] = proto_str_of(USAGE_FOLDED);
            n = usage_who_pack(&who, cuts[cut], k.who);
        }
        struct usage_sum *sum = put(w->db, &w->rows, &k, ROW_HEAD + n);
        if (sum)
            usage_sum_add(sum->figure, USAGE_FIGURES, packed);
    }
}

static void write_cut(struct writing *w, unsigned cut, const struct place *places, size_t n)
{
    uint8_t bytes[USAGE_SUM_MAX];
    for (size_t i = 0; i < n; i++)
        spread(w, cut, &places[i]);
    for (uint32_t i = 0; i < w->rows.n; i++) {
        const struct proto_str key = usage_table_key(&w->rows, i);
        const struct proto_str sum = usage_sum_pack(usage_table_value(&w->rows, i), bytes);
        const struct row_key *k = (const void *)key.p;
        USAGE_RUN(
            w->db,
            "INSERT INTO sums VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET sum = plus(sum, ?4)",
            USAGE_INT(k->series), USAGE_INT(k->time_us), USAGE_BYTES(k->who, key.n - ROW_HEAD),
            USAGE_BYTES(sum.p, sum.n));
    }
    usage_table_clear(&w->rows);
}

/* Moves the sums of r->waiting to r->packed, where they take about a tenth of the memory. */
static void pack(struct usage_rollup *r)
{
    for (uint32_t i = 0; i < r->waiting.n && !r->db->failed; i++) {
        uint8_t bytes[USAGE_SUM_MAX + sizeof(int64_t)] = {0};
        const struct proto_str key = usage_table_key(&r->waiting, i);
        const struct proto_str sum = usage_sum_pack(usage_table_value(&r->waiting, i), bytes);
        const struct place p = {0, (uint32_t)r->packed.end, (uint16_t)key.n, (uint16_t)sum.n};
        const size_t aligned = roundup(key.n + sum.n, sizeof(int64_t));
        if (base_buf_add(&r->packed, key.p, key.n) != 0 ||
            base_buf_add(&r->packed, sum.p, aligned - key.n) != 0 ||
            base_buf_add(&r->places, &p, sizeof p) != 0)
            usage_db_fail(r->db, "out of memory");
    }
    usage_table_clear(&r->waiting);
}

/* A book's sums keep their order, because the earliest names get the rows of a day. */
static int by_book(const void *a, const void *b)
{
    const struct place *x = a, *y = b;
    const int64_t order = x->book != y->book ? x->book - y->book : (int64_t)x->at - y->at;
    return (order > 0) - (order < 0);
}

/* A book's rows are neighbours in the file. In this order, SQLite reads and writes a page once. */
static void write_books(struct writing *w, struct place *p, size_t all)
{
    for (size_t i = 0; i < all; i++)
        p[i].book = number_of(w, (const void *)(w->rollup->packed.base + p[i].at));
    qsort(p, all, sizeof *p, by_book);
    for (size_t n; all > 0 && !w->db->failed; p += n, all -= n) {
        for (n = 1; n < MIN(all, USAGE_WAITING_MAX) && p[n].book == p->book;)
            n++;
        for (unsigned cut = 0; cut < CUTS; cut++)
            write_cut(w, cut, p, n);
        if (w->rows.room > SMALL_TABLE) /* Clearing it for each later book would take long. */
            usage_table_close(&w->rows);
    }
}

void usage_rollup_write(struct usage_rollup *r)
{
    struct writing w = {.rollup = r, .db = r->db};
    usage_table_init(&w.books, sizeof(int64_t));
    usage_table_init(&w.days, sizeof(int64_t));
    usage_table_init(&w.rows, sizeof(struct usage_sum));
    pack(r);
    if (r->places.end > 0)
        write_books(&w, (void *)r->places.base, r->places.end / sizeof(struct place));
    usage_table_close(&w.rows);
    usage_table_close(&w.books);
    usage_table_close(&w.days);
    usage_rollup_close(r);
}

void usage_rollup_add(struct usage_rollup *r, const struct usage_fact *f)
{
    const struct proto_str who = usage_fact_who(f);
    struct waiting_key k;
    k.book = (struct book){f->org, usage_fact_days(f)};
    k.minute_us = round_down(f->time_us, PROTO_STEP_MINUTE, utc);
    memcpy(k.who, who.p, who.n);
    struct usage_sum *sum = put(r->db, &r->waiting, &k, WAITING_HEAD + who.n);
    if (sum)
        usage_sum_count(sum, f);
    if (r->waiting.n == USAGE_WAITING_MAX)
        pack(r);
    if (r->packed.end >= USAGE_PACKED_BYTES)
        usage_rollup_write(r);
}

void usage_rollup_age(struct usage_rollup *r, int64_t now_us)
{
    if (now_us > r->aged_us)
        r->aged_us = round_down(now_us, PROTO_STEP_HOUR, utc);
}

static void tidy_book(struct usage_rollup *r, int64_t book, struct usage_days days)
{
    if (is_one_day(days) && days.start_us < r->aged_us - 2 * USAGE_HOURS_KEPT_US)
        return; /* each year brings two such books, and they do not change any more */
    for (unsigned cut = 0; cut < CUTS; cut++) {
        for (unsigned step = PROTO_STEP_MINUTE; step <= PROTO_STEP_DAY; step++) {
            const int64_t series = series_of(book, cut, step);
            if (step != PROTO_STEP_DAY)
                usage_bundle_delete(r->db, series, kept_from(r, step, days));
            if (step != PROTO_STEP_MINUTE)
                usage_bundle_make(r->db, series, round_down(r->tidied_us, step, days));
        }
    }
}

bool usage_rollup_tidy(struct usage_rollup *r, int64_t log_us)
{
    const int64_t hour_us = round_down(log_us, PROTO_STEP_HOUR, utc);
    if (hour_us == r->tidied_us)
        return false;
    r->tidied_us = hour_us;
    sqlite3_stmt *books = USAGE_SQL(r->db, "SELECT book, utc_offset FROM books", {0});
    while (usage_db_row(r->db, books))
        tidy_book(r, sqlite3_column_int64(books, 0), usage_days_of(sqlite3_column_int64(books, 1)));
    return true;
}

/* ---- reading ---- */

struct reader {
    struct usage_rollup *rollup;
    const struct usage_reading *asked;
    unsigned cut;
    sqlite3_stmt *books;
    int64_t book;
    struct usage_days days;
    struct proto_span group;                      /* the last answer of group_at */
    struct proto_span wanted[PROTO_STEP_DAY + 1]; /* by step: rows that are not read yet */
    unsigned step;                                /* of the rows that are being read */
    bool enough;
};

/* False: that was the org's last book. The next call gives the first one again. */
static bool next_book(struct reader *x)
{
    struct usage_db *db = x->rollup->db;
    if (!x->books)
        x->books = USAGE_SQL(db, "SELECT book, utc_offset FROM books WHERE org = ?",
                             USAGE_ORG(x->asked->org));
    if (!usage_db_row(db, x->books)) {
        x->books = NULL;
        return false;
    }
    x->book = sqlite3_column_int64(x->books, 0);
    x->days = usage_days_of(sqlite3_column_int64(x->books, 1));
    return true;
}

static bool can_split(const struct reader *x, unsigned step, struct proto_span row)
{
    return step > PROTO_STEP_MINUTE && row.start_us >= kept_from(x->rollup, step - 1, x->days);
}

/* The shortest row that is kept for this time. Without calls in it, it is only that instant. */
static struct proto_span shortest_row(const struct reader *x, int64_t time_us)
{
    const struct proto_span none = {time_us, time_us};
    unsigned step = PROTO_STEP_DAY;
    struct proto_span row = row_at(time_us, step, x->days);
    if (time_us < row.start_us || time_us >= row.end_us)
        return none;
    while (can_split(x, step, row))
        row = row_at(time_us, --step, x->days);
    const int64_t series = series_of(x->book, x->cut, step);
    return row.start_us < time_us &&
                   usage_bundle_last(x->rollup->db, series, time_us) == row.start_us
               ? row
               : none;
}

/* The next time that lies inside no row. Rows of two books overlap where the zone was changed. */
static int64_t border_from(struct reader *x, int64_t time_us, bool later)
{
    for (int64_t before_us = -1; time_us > 0 && time_us != before_us;) {
        before_us = time_us;
        while (next_book(x)) {
            const struct proto_span row = shortest_row(x, time_us);
            time_us = later ? row.end_us : row.start_us;
        }
    }
    return time_us;
}

static int64_t fit(struct reader *x, int64_t time_us, bool later)
{
    if (time_us == 0 || time_us == USAGE_NEVER_US)
        return time_us;
    const int64_t before_us = border_from(x, time_us, false),
                  after_us = border_from(x, time_us, true);
    if (before_us != after_us &&
        usage_zone_span(x->asked->zone, PROTO_STEP_DAY, time_us).start_us == time_us)
        later = after_us - time_us < time_us - before_us;
    return later ? after_us : before_us;
}

void usage_rollup_fit(struct usage_rollup *r, struct usage_reading *a)
{
    struct reader x = {.rollup = r, .asked = a}; /* the first cut has every call, like all others */
    a->since_us = fit(&x, a->since_us, false);
    a->until_us = fit(&x, a->until_us, true);
}

/* The month, day, hour or minute of the report that has the middle of this row. */
static struct proto_span group_of(struct reader *x, struct proto_span row)
{
    const int64_t time_us = row.start_us + (row.end_us - row.start_us) / 2;
    if (time_us < x->group.start_us || time_us >= x->group.end_us)
        x->group = usage_zone_span(x->asked->zone, x->asked->step, time_us);
    return x->group;
}

static bool is_inside(struct proto_span row, struct proto_span all)
{
    return row.start_us >= all.start_us && row.end_us <= all.end_us;
}

/* A row that is too long for its group keeps its own time. */
static bool on_row(void *ctx, int64_t time_us, struct proto_str who, struct proto_str sum)
{
    struct reader *x = ctx;
    const struct usage_reading *a = x->asked;
    if (a->step == 0)
        return a->on_row(a->ctx, 0, who, sum);
    const struct proto_span row = row_at(time_us, x->step, x->days), group = group_of(x, row);
    const bool fits = x->step < a->step || is_inside(row, group);
    return a->on_row(a->ctx, fits ? group.start_us : time_us, who, sum);
}

static void read_wanted(struct reader *x, unsigned step)
{
    const struct proto_span rows = x->wanted[step];
    x->step = step;
    x->wanted[step] = (struct proto_span){0};
    if (!x->enough && rows.start_us < rows.end_us)
        x->enough = !usage_bundle_read(x->rollup->db, series_of(x->book, x->cut, step),
                                       rows.start_us, rows.end_us, on_row, x);
}

/* Rows that follow each other are read together. */
static void want(struct reader *x, unsigned step, struct proto_span rows)
{
    if (x->wanted[step].end_us != rows.start_us) {
        read_wanted(x, step);
        x->wanted[step].start_us = rows.start_us;
    }
    x->wanted[step].end_us = rows.end_us;
}

/* Wants the longest rows that lie inside this time, each inside one group. */
static void cover(struct reader *x, unsigned step, struct proto_span all)
{
    for (int64_t time_us = all.start_us; time_us < all.end_us;) {
        const struct proto_span row = row_at(time_us, step, x->days);
        struct proto_span part = {time_us, row.end_us < all.end_us ? row.end_us : all.end_us};
        if (!can_split(x, step, row)) { /* nor any up to there */
            const int64_t kept_us =
                step > PROTO_STEP_MINUTE ? kept_from(x->rollup, step - 1, x->days) : all.end_us;
            if (kept_us > part.end_us)
                part.end_us = kept_us < all.end_us ? kept_us : all.end_us;
            want(x, step, part);
        } else if (is_inside(row, all) && (!x->asked->step || is_inside(row, group_of(x, row)))) {
            want(x, step, row);
        } else {
            cover(x, step - 1, part);
        }
        time_us = part.end_us;
    }
}

/* No row of the book lies outside of it. */
static struct proto_span time_of_book(const struct reader *x)
{
    int64_t last_us = 0;
    if (is_one_day(x->days))
        return row_at(x->days.start_us, PROTO_STEP_DAY, x->days);
    for (unsigned step = PROTO_STEP_MINUTE; step <= PROTO_STEP_DAY; step++) {
        const int64_t time_us =
            usage_bundle_last(x->rollup->db, series_of(x->book, x->cut, step), USAGE_NEVER_US);
        last_us = time_us > last_us ? time_us : last_us;
    }
    return (struct proto_span){-USAGE_DAY_US, row_at(last_us, PROTO_STEP_DAY, x->days).end_us};
}

void usage_rollup_read(struct usage_rollup *r, const struct usage_reading *a)
{
    struct reader x = {.rollup = r, .asked = a};
    while (a->columns & ~cuts[x.cut])
        x.cut++;
    while (next_book(&x)) {
        struct proto_span all = time_of_book(&x);
        if (a->since_us > 0 && a->since_us > all.start_us)
            all.start_us = a->since_us;
        if (a->until_us < all.end_us)
            all.end_us = a->until_us;
        cover(&x, PROTO_STEP_DAY, all);
        for (unsigned step = PROTO_STEP_MINUTE; step <= PROTO_STEP_DAY; step++)
            read_wanted(&x, step);
    }
}
