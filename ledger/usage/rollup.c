/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/rollup.h"

#define COMMON (PROTO_BY(team) | PROTO_BY(model) | PROTO_BY(provider))
static const unsigned cuts[] = {COMMON,
                                COMMON | PROTO_BY(key),
                                COMMON | PROTO_BY(env),
                                COMMON | PROTO_BY(agent),
                                COMMON | PROTO_BY(customer),
                                COMMON | PROTO_BY(user),
                                ~0u};
enum { CUTS = sizeof cuts / sizeof *cuts };

static const int64_t step_us[] = {[PROTO_STEP_MINUTE] = USAGE_HOUR_US / 60,
                                  [PROTO_STEP_HOUR] = USAGE_HOUR_US,
                                  [PROTO_STEP_DAY] = USAGE_DAY_US};

struct book {
    struct proto_uuid org;
    int64_t utc_offset;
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

static int64_t series_of(int64_t book, unsigned cut, unsigned step)
{
    return (book * CUTS + cut) * 4 + step;
}

static int64_t round_down(int64_t time_us, unsigned step, int64_t utc_offset)
{
    return time_us - (time_us + 2 * USAGE_DAY_US + utc_offset * USAGE_HOUR_US) % step_us[step];
}

static int64_t round_up(int64_t time_us, unsigned step, int64_t utc_offset)
{
    return round_down(time_us + step_us[step] - 1, step, utc_offset);
}

/* From when on there are rows of this step. A row of the next longer step begins then. */
static int64_t kept_from(const struct usage_rollup *r, unsigned step, int64_t utc_offset)
{
    if (step == PROTO_STEP_MINUTE)
        return r->aged_us - USAGE_MINUTES_KEPT_US;
    if (step == PROTO_STEP_HOUR)
        return round_down(r->aged_us, PROTO_STEP_DAY, utc_offset) - USAGE_HOURS_KEPT_US;
    return INT64_MIN;
}

void usage_rollup_init(struct usage_rollup *r, struct usage_db *db)
{
    *r = (struct usage_rollup){.db = db, .day_rows = USAGE_DAY_ROWS};
    usage_table_init(&r->waiting, sizeof(struct usage_sum));
}

void usage_rollup_close(struct usage_rollup *r)
{
    usage_table_close(&r->waiting);
}

/* ---- writing ---- */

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
                  USAGE_INT(b->utc_offset));
        *number = usage_db_number(
            w->db, USAGE_SQL(w->db, "SELECT book FROM books WHERE org = ? AND utc_offset = ?",
                             USAGE_ORG(&b->org), USAGE_INT(b->utc_offset)));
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
static void spread(struct writing *w, unsigned cut, struct proto_str key, struct proto_str packed)
{
    const struct waiting_key *from = (const void *)key.p;
    const int64_t book = number_of(w, &from->book), offset = from->book.utc_offset;
    const int64_t most =
        w->rollup->day_rows / (usage_sum_only_refusals(packed) ? USAGE_REFUSED_SHARE : 1);
    struct usage_who who;
    struct row_key k;
    usage_who_unpack(&who, (struct proto_str){key.p + WAITING_HEAD, key.n - WAITING_HEAD});
    uint32_t n = usage_who_pack(&who, cuts[cut], k.who);
    for (unsigned step = PROTO_STEP_DAY;
         step > 0 && from->minute_us >= kept_from(w->rollup, step, offset); step--) {
        k.series = series_of(book, cut, step);
        k.time_us = round_down(from->minute_us, step, offset);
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

static void write_cut(struct writing *w, unsigned cut)
{
    const struct usage_table *waiting = &w->rollup->waiting;
    uint8_t bytes[USAGE_SUM_MAX];
    for (uint32_t i = 0; i < waiting->n; i++)
        spread(w, cut, usage_table_key(waiting, i),
               usage_sum_pack(usage_table_value(waiting, i), bytes));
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
    usage_table_close(&w->rows);
}

void usage_rollup_write(struct usage_rollup *r)
{
    struct writing w = {.rollup = r, .db = r->db};
    usage_table_init(&w.books, sizeof(int64_t));
    usage_table_init(&w.days, sizeof(int64_t));
    usage_table_init(&w.rows, sizeof(struct usage_sum));
    for (unsigned cut = 0; cut < CUTS && !r->db->failed; cut++)
        write_cut(&w, cut);
    usage_table_close(&w.books);
    usage_table_close(&w.days);
    usage_table_close(&r->waiting);
}

void usage_rollup_add(struct usage_rollup *r, const struct usage_fact *f)
{
    const struct proto_str who = usage_fact_who(f);
    struct waiting_key k;
    k.book = (struct book){f->org, f->utc_offset};
    k.minute_us = round_down(f->time_us, PROTO_STEP_MINUTE, 0);
    memcpy(k.who, who.p, who.n);
    struct usage_sum *sum = put(r->db, &r->waiting, &k, WAITING_HEAD + who.n);
    if (sum)
        usage_sum_count(sum, f);
    if (r->waiting.n == USAGE_WAITING_MAX)
        usage_rollup_write(r);
}

void usage_rollup_age(struct usage_rollup *r, int64_t now_us)
{
    if (now_us > r->aged_us)
        r->aged_us = round_down(now_us, PROTO_STEP_HOUR, 0);
}

static void tidy_book(struct usage_rollup *r, int64_t book, int64_t utc_offset)
{
    for (unsigned cut = 0; cut < CUTS; cut++) {
        for (unsigned step = PROTO_STEP_MINUTE; step <= PROTO_STEP_DAY; step++) {
            const int64_t series = series_of(book, cut, step);
            if (step != PROTO_STEP_DAY)
                usage_bundle_delete(r->db, series, kept_from(r, step, utc_offset));
            if (step != PROTO_STEP_MINUTE)
                usage_bundle_make(r->db, series, round_down(r->tidied_us, step, utc_offset));
        }
    }
}

bool usage_rollup_tidy(struct usage_rollup *r, int64_t log_us)
{
    const int64_t hour_us = round_down(log_us, PROTO_STEP_HOUR, 0);
    if (hour_us == r->tidied_us)
        return false;
    r->tidied_us = hour_us;
    sqlite3_stmt *books = USAGE_SQL(r->db, "SELECT book, utc_offset FROM books", {0});
    while (usage_db_row(r->db, books))
        tidy_book(r, sqlite3_column_int64(books, 0), sqlite3_column_int64(books, 1));
    return true;
}

/* ---- reading ---- */

struct reader {
    struct usage_rollup *rollup;
    const struct usage_reading *asked;
    int64_t book, utc_offset;
    unsigned cut;
    bool enough;
};

static bool on_row(void *ctx, int64_t time_us, struct proto_str who, struct proto_str sum)
{
    const struct reader *x = ctx;
    const struct usage_reading *a = x->asked;
    return a->on_row(a->ctx, a->step ? round_down(time_us, a->step, x->utc_offset) : 0, who, sum);
}

/* Reads the whole steps in this time, and shorter ones before and after them. */
static void cover(struct reader *x, unsigned step, int64_t since_us, int64_t until_us)
{
    if (step == 0 || since_us >= until_us)
        return;
    const int64_t from = round_up(since_us, step, x->utc_offset);
    int64_t to = round_down(until_us, step, x->utc_offset);
    if (x->asked->step && step > x->asked->step) { /* only where the shorter ones are gone */
        const int64_t shorter = kept_from(x->rollup, step - 1, x->utc_offset);
        to = shorter < to ? shorter : to;
    }
    if (from >= to) {
        cover(x, step - 1, since_us, until_us);
        return;
    }
    cover(x, step - 1, since_us, from);
    if (!x->enough)
        x->enough = !usage_bundle_read(x->rollup->db, series_of(x->book, x->cut, step), from, to,
                                       on_row, x);
    cover(x, step - 1, to, until_us);
}

static unsigned shortest_step(const struct reader *x, int64_t time_us)
{
    unsigned step = PROTO_STEP_MINUTE;
    while (time_us < kept_from(x->rollup, step, x->utc_offset))
        step++;
    return step;
}

void usage_rollup_read(struct usage_rollup *r, const struct usage_reading *a)
{
    struct reader x = {.rollup = r, .asked = a};
    while (a->columns & ~cuts[x.cut])
        x.cut++;
    sqlite3_stmt *books =
        USAGE_SQL(r->db, "SELECT book, utc_offset FROM books WHERE org = ?", USAGE_ORG(a->org));
    while (usage_db_row(r->db, books)) {
        x.book = sqlite3_column_int64(books, 0);
        x.utc_offset = sqlite3_column_int64(books, 1);
        cover(&x, PROTO_STEP_DAY,
              round_down(a->since_us, shortest_step(&x, a->since_us), x.utc_offset),
              round_up(a->until_us, shortest_step(&x, a->until_us), x.utc_offset));
    }
}
