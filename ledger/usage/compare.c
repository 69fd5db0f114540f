/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/compare.h"

#include "ledger/usage/layout.h"

#include <sys/param.h>

const struct usage_compared usage_compared[USAGE_COMPARED] = {
    {"spent", USAGE_SPENT, true},
    {"fee", USAGE_FEE, true},
    {"written_off", USAGE_WRITTEN_OFF, true},
    {"calls", USAGE_CALLS, false},
    {"input_tokens", USAGE_INPUT, false},
    {"cached_tokens", USAGE_CACHED, false},
    {"output_tokens", USAGE_OUTPUT, false},
    {"given_back", USAGE_GIVEN_BACK, true},
    {"estimated", USAGE_ESTIMATED, true},
};

enum {
    FIRST_MARK = USAGE_COMPARED - 2, /* The marks are the last two of those figures. */
    SMALL_TABLE = 1024,              /* entries */
};
/* These bounds keep the arithmetic on a damaged book from overflowing. */
#define DAY_CODE_MAX (INT64_C(1) << 44)
#define BOOK_MAX (INT64_C(1) << 48)

enum side { AUDITED, START, ADDED, SIDES };

struct book_key {
    struct proto_uuid org;
    int64_t day_code;
};

/* A book's number in each store. */
struct book_numbers {
    bool has[SIDES];
    int64_t of[SIDES];
};

/* The key ends with the last byte of `who` that is used. */
struct row_key {
    int64_t time_us;
    uint8_t who[USAGE_WHO_MAX];
};
enum { ROW_HEAD = offsetof(struct row_key, who) };

/* The parts of a day that are left out. */
struct leniency {
    bool names, marks;
};

struct comparer {
    struct usage_comparison *c;
    struct usage_store *store[SIDES];
    /* The book and the day at hand. */
    struct proto_uuid org;
    struct book_numbers book;
    struct usage_days days;
    struct proto_span day;
    struct usage_table suspects; /* Its keys are the starts of the book's days that may differ. */
    /* One series of that day, from all stores. */
    struct usage_table rows; /* struct row_key -> struct usage_figures */
    struct leniency lenient;
    enum side reading;
    bool has_folded, too_large;
};

static void excuse(struct usage_comparison *c, enum usage_excuse why, struct proto_span time)
{
    struct proto_span *all = &c->excused[why];
    if (all->start_us == all->end_us)
        *all = time;
    all->start_us = MIN(all->start_us, time.start_us);
    all->end_us = MAX(all->end_us, time.end_us);
}

static void *put(struct comparer *x, struct usage_table *t, const void *key, size_t n)
{
    void *value = usage_table_put(t, key, n);
    if (!value)
        usage_db_fail(&x->store[ADDED]->db, "out of memory");
    return value;
}

/* Returns the time from which on all stores keep rows of this step. */
static int64_t kept_from(const struct comparer *x, unsigned step)
{
    int64_t time_us = -USAGE_DAY_US;
    for (enum side side = 0; side < SIDES; side++)
        if (x->store[side])
            time_us = MAX(time_us, usage_layout_kept(&x->store[side]->rollup, step, x->days));
    return time_us;
}

/* ---- one series of one day ---- */

static bool on_row(void *ctx, int64_t time_us, struct proto_str packed, struct proto_str sum)
{
    struct comparer *x = ctx;
    struct usage_sum all = {{0}};
    struct usage_who who;
    struct row_key key;
    key.time_us = time_us;
    usage_who_unpack(&who, packed);
    x->has_folded |= proto_str_eq(USAGE_NAME(&who, provider), proto_str_of(USAGE_FOLDED));
    const unsigned columns = x->lenient.names ? PROTO_BY(team) | PROTO_BY(key) : ~0u;
    const uint32_t n = usage_who_pack(&who, columns, key.who);
    struct usage_figures *row = usage_table_put(&x->rows, &key, ROW_HEAD + n);
    if (!row) {
        x->too_large = true;
        return false;
    }
    usage_sum_add(all.figure, USAGE_FIGURES, sum);
    uint64_t *to = x->reading == AUDITED ? row->found : row->expected;
    for (unsigned i = 0; i < (x->lenient.marks ? FIRST_MARK : USAGE_COMPARED); i++)
        to[i] += all.figure[usage_compared[i].figure];
    return true;
}

static void load(struct comparer *x, unsigned cut, unsigned step, struct leniency lenient)
{
    const int64_t since_us = MAX(x->day.start_us, kept_from(x, step));
    if (x->rows.room > SMALL_TABLE) /* Clearing it for each later series would take long. */
        usage_table_close(&x->rows);
    usage_table_clear(&x->rows);
    x->lenient = lenient;
    x->has_folded = false;
    if (since_us >= x->day.end_us)
        return;
    for (x->reading = 0; x->reading < SIDES; x->reading++)
        if (x->book.has[x->reading])
            (void)usage_bundle_read(&x->store[x->reading]->db,
                                    usage_layout_series(x->book.of[x->reading], cut, step),
                                    since_us, x->day.end_us, on_row, x);
}

static bool row_differs(const struct comparer *x, uint32_t i)
{
    const struct usage_figures *row = usage_table_value(&x->rows, i);
    return memcmp(row->found, row->expected, sizeof row->found) != 0;
}

static struct proto_str who_of(const struct comparer *x, uint32_t i)
{
    const struct proto_str key = usage_table_key(&x->rows, i);
    return (struct proto_str){key.p + ROW_HEAD, key.n - ROW_HEAD};
}

static void note_difference(struct comparer *x, unsigned step, uint32_t i)
{
    if (x->c->rows++ >= USAGE_DIFFERENCES_SHOWN)
        return;
    const struct proto_str who = who_of(x, i);
    struct usage_difference *d = &x->c->shown[x->c->rows - 1];
    *d = (struct usage_difference){.org = x->org, .day = x->day, .step = step, .who_n = who.n};
    memcpy(&d->time_us, usage_table_key(&x->rows, i).p, sizeof d->time_us);
    memcpy(d->who, who.p, who.n);
    memcpy(&d->figures, usage_table_value(&x->rows, i), sizeof d->figures);
}

/* ---- one day ---- */

/* Returns whether the cut differs in any step. With `notes`, its rows go into the results. */
static bool cut_differs(struct comparer *x, unsigned cut, struct leniency lenient, bool notes)
{
    bool differs = false;
    for (unsigned step = PROTO_STEP_DAY; step >= PROTO_STEP_MINUTE; step--) {
        load(x, cut, step, lenient);
        for (uint32_t i = 0; i < x->rows.n && !x->too_large; i++) {
            if (!row_differs(x, i))
                continue;
            differs = true;
            if (notes)
                note_difference(x, step, i);
        }
    }
    return differs;
}

/* Folding begins at twice this many rows. But a bundle leaves out those whose sums are 0. */
static bool is_folded(const struct comparer *x)
{
    return x->has_folded && x->rows.n >= x->c->audited->rollup.day_rows / USAGE_REFUSED_SHARE / 2;
}

/* Returns the excuses for which this cut has evidence. A call without its beginning has no model. */
static struct leniency evidence_of(struct comparer *x, unsigned cut)
{
    uint64_t lacking[USAGE_COMPARED] = {0};
    load(x, cut, PROTO_STEP_DAY, (struct leniency){0});
    struct leniency found = {.names = is_folded(x)};
    for (uint32_t i = 0; i < x->rows.n; i++) {
        const struct usage_figures *row = usage_table_value(&x->rows, i);
        struct usage_who who;
        usage_who_unpack(&who, who_of(x, i));
        found.names |= USAGE_NAME(&who, model).n == 0 && row_differs(x, i);
        for (unsigned k = FIRST_MARK; k < USAGE_COMPARED; k++)
            lacking[k] += row->expected[k] - row->found[k];
    }
    for (unsigned k = FIRST_MARK; k < USAGE_COMPARED; k++)
        found.marks |= lacking[k] != 0;
    return found;
}

/* Each call is in all cuts. So an honest cause shows in both of the first two. */
static struct leniency leniency_of(struct comparer *x, unsigned cut)
{
    const struct leniency teams = evidence_of(x, USAGE_CUT_TEAMS);
    const struct leniency keys = evidence_of(x, USAGE_CUT_KEYS);
    load(x, cut, PROTO_STEP_DAY, (struct leniency){0});
    return (struct leniency){.names = is_folded(x) || (teams.names && keys.names),
                             .marks = teams.marks && keys.marks};
}

static void compare_cut(struct comparer *x, unsigned cut)
{
    x->too_large = false;
    if (cut_differs(x, cut, (struct leniency){0}, false)) {
        const struct leniency lenient = leniency_of(x, cut);
        (void)cut_differs(x, cut, lenient, true);
        if (lenient.names)
            excuse(x->c, USAGE_EXCUSE_NAMES, x->day);
        if (lenient.marks)
            excuse(x->c, USAGE_EXCUSE_MARKS, x->day);
    }
    if (x->too_large)
        excuse(x->c, USAGE_EXCUSE_SIZE, x->day);
}

static bool touches(struct proto_span a, struct proto_span b)
{
    return a.start_us < a.end_us && a.start_us < b.end_us && b.start_us < a.end_us;
}

static bool has_gap(struct usage_store *s, struct proto_span day)
{
    if (!s || s->gaps == 0)
        return false;
    return usage_db_number(&s->db,
                           USAGE_SQL(&s->db, "SELECT 1 FROM gaps WHERE until >= ? AND since < ?",
                                     USAGE_INT(day.start_us), USAGE_INT(day.end_us)));
}

static void compare_day(struct comparer *x)
{
    struct usage_comparison *c = x->c;
    const uint64_t rows_before = c->rows;
    if (has_gap(c->audited, x->day)) /* note_gaps has excused it. */
        return;
    if (touches(c->after_log, x->day)) {
        excuse(c, USAGE_EXCUSE_AHEAD, x->day);
    } else if (touches(c->before_start, x->day) || has_gap(c->start, x->day)) {
        excuse(c, USAGE_EXCUSE_START, x->day);
    } else {
        for (unsigned cut = 0; cut < USAGE_CUTS; cut++)
            compare_cut(x, cut);
    }
    c->days += c->rows > rows_before;
}

/* ---- the days that may differ ---- */

/* Reads the stored bytes of one series in the order of their times. */
struct cursor {
    struct usage_db *db;
    sqlite3_stmt *rows;
    int64_t time_us; /* USAGE_NEVER_US: there are no more rows. */
};

static void advance(struct cursor *k)
{
    k->time_us = USAGE_NEVER_US;
    if (k->db && usage_db_row(k->db, k->rows))
        k->time_us = sqlite3_column_int64(k->rows, 0);
}

static struct cursor cursor_of(struct comparer *x, enum side side, unsigned cut, unsigned step,
                               bool bundled)
{
#define OF_SERIES " WHERE series = ? AND time >= ? AND time < ? ORDER BY time"
    struct cursor k = {0};
    if (x->book.has[side]) {
        const struct usage_value values[] = {
            USAGE_INT(usage_layout_series(x->book.of[side], cut, step)),
            USAGE_INT(kept_from(x, step)), USAGE_INT(USAGE_NEVER_US)};
        const char *sql = "SELECT time, who, sum FROM sums" OF_SERIES;
        if (bundled)
            sql = "SELECT time, NULL, bytes FROM bundles" OF_SERIES;
        k.db = &x->store[side]->db;
        k.rows = usage_db_bind(k.db, sql, values);
    }
    advance(&k);
    return k;
}

static bool is_same_row(const struct cursor *a, const struct cursor *b)
{
    return a->time_us == b->time_us &&
           proto_str_eq(usage_db_bytes(a->rows, 1), usage_db_bytes(b->rows, 1)) &&
           proto_str_eq(usage_db_bytes(a->rows, 2), usage_db_bytes(b->rows, 2));
}

static void suspect_and_advance(struct comparer *x, struct cursor *k)
{
    const int64_t start_us = usage_layout_day(k->time_us, x->days).start_us;
    (void)put(x, &x->suspects, &start_us, sizeof start_us);
    advance(k);
}

static void find_suspects(struct comparer *x, unsigned cut, unsigned step, bool bundled)
{
    struct cursor audited = cursor_of(x, AUDITED, cut, step, bundled);
    struct cursor start = cursor_of(x, START, cut, step, bundled);
    struct cursor added = cursor_of(x, ADDED, cut, step, bundled);
    while (added.time_us != USAGE_NEVER_US)
        suspect_and_advance(x, &added);
    while (audited.time_us != USAGE_NEVER_US || start.time_us != USAGE_NEVER_US) {
        if (is_same_row(&audited, &start)) {
            advance(&audited);
            advance(&start);
        } else if (audited.time_us <= start.time_us) {
            suspect_and_advance(x, &audited);
        } else {
            suspect_and_advance(x, &start);
        }
    }
}

/* ---- all books ---- */

static void compare_book(struct comparer *x)
{
    for (unsigned cut = 0; cut < USAGE_CUTS; cut++) {
        for (unsigned step = PROTO_STEP_DAY; step >= PROTO_STEP_MINUTE; step--) {
            find_suspects(x, cut, step, true);
            find_suspects(x, cut, step, false);
        }
    }
    for (uint32_t i = 0; i < x->suspects.n; i++) {
        int64_t start_us;
        memcpy(&start_us, usage_table_key(&x->suspects, i).p, sizeof start_us);
        x->day = usage_layout_day(start_us, x->days);
        compare_day(x);
    }
    usage_table_close(&x->suspects);
}

static bool is_sound_book(sqlite3_stmt *row)
{
    const int64_t number = sqlite3_column_int64(row, 0), code = sqlite3_column_int64(row, 2);
    return sqlite3_column_type(row, 1) == SQLITE_BLOB &&
           usage_db_bytes(row, 1).n == sizeof(struct proto_uuid) && number > 0 &&
           number < BOOK_MAX && code >= -USAGE_DAYS_HOURS_MAX && code < DAY_CODE_MAX &&
           usage_days_of(code).length_us > 0;
}

static void list_books(struct comparer *x, enum side side, struct usage_table *books)
{
    struct usage_store *s = x->store[side];
    if (s->rollup.aged_us < 0 || s->rollup.aged_us > USAGE_NEVER_US) {
        usage_db_damaged(&s->db, "its position is damaged");
        s->rollup.aged_us = 0;
    }
    sqlite3_stmt *rows = USAGE_SQL(&s->db, "SELECT book, org, utc_offset FROM books", {0});
    while (usage_db_row(&s->db, rows)) {
        struct book_numbers *book = NULL;
        if (is_sound_book(rows)) {
            struct book_key key = {.day_code = sqlite3_column_int64(rows, 2)};
            memcpy(&key.org, usage_db_bytes(rows, 1).p, sizeof key.org);
            book = put(x, books, &key, sizeof key);
        }
        if (x->store[ADDED]->db.failed)
            return;
        if (!book || book->has[side]) {
            usage_db_damaged(&s->db, "its list of books is damaged");
            return;
        }
        book->has[side] = true;
        book->of[side] = sqlite3_column_int64(rows, 0);
    }
}

static void note_gaps(struct usage_comparison *c)
{
    struct usage_db *db = &c->audited->db;
    sqlite3_stmt *rows = USAGE_SQL(db, "SELECT max(since, 0), until FROM gaps", {0});
    while (usage_db_row(db, rows)) {
        const int64_t since_us = MIN(sqlite3_column_int64(rows, 0), USAGE_NEVER_US);
        const int64_t until_us = MIN(sqlite3_column_int64(rows, 1), USAGE_NEVER_US);
        excuse(c, USAGE_EXCUSE_GAP, (struct proto_span){since_us, MAX(since_us, until_us) + 1});
    }
}

void usage_compare(struct usage_comparison *c)
{
    struct comparer x = {.c = c, .store = {c->audited, c->start, c->added}};
    struct usage_table books;
    usage_table_init(&books, sizeof(struct book_numbers));
    usage_table_init(&x.suspects, sizeof(int64_t));
    usage_table_init(&x.rows, sizeof(struct usage_figures));
    note_gaps(c);
    for (enum side side = 0; side < SIDES; side++)
        if (x.store[side])
            list_books(&x, side, &books);
    for (uint32_t i = 0; i < books.n; i++) {
        struct book_key key;
        memcpy(&key, usage_table_key(&books, i).p, sizeof key);
        memcpy(&x.book, usage_table_value(&books, i), sizeof x.book);
        x.org = key.org;
        x.days = usage_days_of(key.day_code);
        if (!c->org || proto_uuid_eq(c->org, &key.org))
            compare_book(&x);
    }
    usage_table_close(&x.rows);
    usage_table_close(&books);
}
