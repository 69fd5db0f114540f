/* SPDX-License-Identifier: Apache-2.0
 * A provider's bill: the rows of its usage and cost exports, in one shape. It knows no ledger.
 *
 *   bill_read for each file, then bill_finish, then read the rows; bill_close in any case
 *
 * A function that returns false has put the cause into `why`. Times are microseconds UTC. Money is
 * read as decimal text, and rounded up to nano-dollars.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_BILL_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_BILL_H

#include "proto/base/buf.h"
#include "proto/types.h"
#include "proto/units.h"

#define BILL_DAY_US INT64_C(86400000000)
#define BILL_END_US INT64_C(4102444800000000)     /* the year 2100: no row is that late */
#define BILL_TOKENS_MAX INT64_C(1000000000000000) /* of one kind in a row */

enum {
    BILL_FILE_MAX = 64 * 1024 * 1024,
    BILL_DAYS_MAX = 400, /* of one comparison */
    BILL_MAP_MAX = 32,
    BILL_WHY_MAX = 900,
};

/* The kinds of export. Those before BILL_IDLE have a bucket for each span of time, also if nothing
 * was used in it. The others have only rows with use. */
enum bill_series {
    BILL_COMPLETIONS,
    BILL_EMBEDDINGS,
    BILL_MESSAGES,
    BILL_COSTS,
    BILL_IDLE, /* a page of empty buckets, which can be of any of these */
    BILL_USAGE_ROWS,
    BILL_COST_ROWS,
    BILL_CSV,
};

/* What an export says about something that raises prices. */
enum bill_answer { BILL_UNSAID, BILL_NO, BILL_YES };

struct bill_row {
    int64_t time_us;
    const char *file;
    size_t span;     /* the `place` of its span; 0: it has none */
    uint64_t source; /* tells downloads apart; for buckets it is their series */
    bool has_tokens, has_cost;
    int64_t cost;
    char model[PROTO_NAME_MAX + 1];
    int64_t tokens[PROTO_UNIT_request]; /* by enum proto_unit; each token is counted once */
    int64_t calls;                      /* 0: it does not count them */
    bool any_input;                     /* the kinds of input are not told apart */
    unsigned class;                     /* PROTO_CLASS_COUNT: it names none */
    enum bill_answer long_context, fast, regional;
};

/* A bucket, or a row that a page may have again. */
struct bill_span {
    enum bill_series series;
    int64_t start_us, end_us;
    uint64_t group, content; /* hashes; a bucket's group is 0 */
    const char *file;
    size_t place;    /* from 1, in the order of reading */
    bool more, last; /* it ends a page that announces another one; one that does not */
};

enum bill_field {
    BILL_FIELD_day,
    BILL_FIELD_model,
    BILL_FIELD_tier,
    BILL_FIELD_input, /* from here on: numbers */
    BILL_FIELD_uncached,
    BILL_FIELD_cached,
    BILL_FIELD_cache_write,
    BILL_FIELD_cache_write_1h,
    BILL_FIELD_output,
    BILL_FIELD_cost,
    BILL_FIELD_cents,
    BILL_FIELDS
};

struct bill {
    /* The caller may set these. */
    char decimal;               /* of CSV: '.' or ','; 0: each file's own numbers tell */
    char first;                 /* of dates as 01/02/2027: 'd' or 'm'; 0: they are refused */
    int64_t since_us, until_us; /* midnights; 0: bill_finish takes them from the exports */
    /* Set by bill_finish. */
    bool has_tokens, has_cost;
    bool loose_cost;      /* some is from pages of rows, of which one can be missing unnoticed */
    struct base_buf rows; /* of struct bill_row: each once, and only of those days */

    struct base_buf spans, sheets; /* sheets: a hash of each CSV */
    struct bill_column {
        enum bill_field field;
        struct proto_str name;
        bool found;
    } map[BILL_MAP_MAX];
    unsigned mapped;
    char why[BILL_WHY_MAX];
};

/* ---- bill_read.c ---- */
/* text: JSON or CSV, as UTF-8. file: its name, which must live as long as the bill. */
bool bill_read(struct bill *b, const char *file, const char *text);

/* ---- bill.c ---- */
/* Drops what was given twice. False: a page is missing, or exports contradict each other. */
bool bill_finish(struct bill *b);
void bill_close(struct bill *b);

static inline struct bill_row *bill_rows(const struct bill *b, size_t *n)
{
    *n = b->rows.end / sizeof(struct bill_row);
    return (void *)b->rows.base;
}

struct bill_date {
    char text[40];
};
/* "2027-01-31", and the time of day unless it is midnight. */
struct bill_date bill_date(int64_t us);

/* For the readers. bill_fail returns false. */
__attribute__((format(printf, 2, 3))) bool bill_fail(struct bill *b, const char *format, ...);
bool bill_add(struct bill *b, struct base_buf *to, const void *item, size_t size);
uint64_t bill_hash(const char *text);
/* False: it is empty, too long, or no clean text. */
bool bill_set_model(struct bill_row *row, struct proto_str name);
/* The class of a provider's service tier; PROTO_CLASS_COUNT: not known. */
unsigned bill_class(const char *tier);
/* Takes the other kinds of input out of `input`, and those of output out of `output`. False: the
 * parts are more than their sum. */
bool bill_take_parts(struct bill_row *row);

/* ---- bill_json.c: OpenAI's and Anthropic's pages ---- */
bool bill_read_json(struct bill *b, const char *file, const char *text);

/* ---- bill_csv.c ---- */
/* Names columns: "day=Date,cost=Amount (USD)". The text must live as long as the bill. */
bool bill_map(struct bill *b, const char *text);
bool bill_read_csv(struct bill *b, const char *file, const char *text);

#endif
