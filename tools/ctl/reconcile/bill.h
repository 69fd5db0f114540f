/* SPDX-License-Identifier: Apache-2.0
 * `holdfastctl reconcile` compares what an LLM provider has billed with what the ledger has
 * charged. These functions read the provider's side, and do not use the ledger. An *export* is a
 * usage or cost report that was downloaded from the provider, as CSV or as pages of JSON. A *bill*
 * holds the rows of all exports in one common format.
 *
 * Call bill_read for each file, then bill_finish, and then read the rows. Always call bill_close,
 * even after a failure.
 *
 * A function that returns false has put the cause into the bill's `why`. Times are microseconds
 * UTC. Money is read as decimal text, and rounded up to nano-dollars.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_BILL_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_BILL_H

#include "proto/base/buf.h"
#include "proto/base/types.h"
#include "proto/rules/units.h"

#define BILL_DAY_US INT64_C(86400000000)
/* All rows lie before this time, the start of the year 2100. */
#define BILL_END_US INT64_C(4102444800000000)
/* A row has at most this many tokens of one kind. */
#define BILL_TOKENS_MAX INT64_C(1000000000000000)

enum {
    BILL_FILE_MAX = 64 * 1024 * 1024,
    BILL_DAYS_MAX = 400, /* One comparison covers at most this many days. */
    BILL_MAP_MAX = 32,
    BILL_WHY_MAX = 900,
};

/* A *series* is a kind of export. Exports of the first four series consist of *buckets*. A bucket
 * reports one time interval, and is present even if that interval had no usage. Exports of the last
 * three series have no buckets, and omit the intervals without usage. */
enum bill_series {
    BILL_COMPLETIONS,
    BILL_EMBEDDINGS,
    BILL_MESSAGES,
    BILL_COSTS,
    /* BILL_IDLE marks a JSON page whose buckets are all empty. Such a page could belong to any of
     * the four series above. */
    BILL_IDLE,
    BILL_USAGE_ROWS,
    BILL_COST_ROWS,
    BILL_CSV,
};

/* Records what an export says about a surcharge, such as the one for long contexts. BILL_UNSAID
 * means that the export does not say whether the surcharge applies. */
enum bill_answer { BILL_UNSAID, BILL_NO, BILL_YES };

struct bill_row {
    int64_t time_us;
    const char *file;
    /* `span` links the row to the time interval that it covers. That interval is the struct
     * bill_span whose `place` equals `span`. If the row has no bill_span, `span` is 0. */
    size_t span;
    /* `source` tells rows of different exports apart. For the series BILL_COMPLETIONS to
     * BILL_COSTS, `source` is simply the enum bill_series value. For other series, it also encodes
     * the length of the row's time interval (JSON) or the file's hash (CSV). */
    uint64_t source;
    uint64_t workspace; /* This is a hash of the workspace or project, or 0 if none is named. */
    /* books.c links one row of each workspace: [0] for a model's tokens, [1] for a day's cost. */
    struct bill_row *next_workspace[2];
    /* The row's export reports use at `seen_us`. Its file is dated `saved_us`; 0 means unknown. */
    int64_t seen_us, saved_us;
    bool has_tokens, has_cost;
    int64_t cost;
    int64_t rounding; /* The true cost may differ from `cost` by this much. */
    /* In a row of cost, this is the model if `cost_unit` is a kind of token. Otherwise it is the name
     * of the line item, and `cost_unit` is PROTO_UNIT_request. Only JSON has these two and `key`. */
    char model[PROTO_NAME_MAX + 1];
    enum proto_unit cost_unit;
    char key[PROTO_NAME_MAX + 1]; /* This is the id of the API key, or empty. */
    /* The token counts are indexed by enum proto_unit. No token is counted under two units. */
    int64_t tokens[PROTO_UNIT_request];
    int64_t calls;  /* The number of calls is 0 if the export does not give it. */
    bool any_input; /* The export does not separate cached from uncached input tokens. */
    bool is_free;   /* The provider gives these tokens for free, in return for shared data. */
    unsigned class; /* This is the service tier, or PROTO_CLASS_COUNT if the export names none. */
    enum bill_answer long_context, fast, regional;
};

/* A span is the time interval of one bucket or row in a JSON export. A gap between spans reveals a
 * missing page, and a duplicate span reveals a page that was read twice. */
struct bill_span {
    enum bill_series series;
    int64_t start_us, end_us;
    /* `group` is a hash of the fields that the export is grouped by, such as the model; it is 0 for
     * a bucket. `content` is a hash of the reported usage or cost. */
    uint64_t group, content;
    const char *file;
    size_t place; /* Spans are numbered from 1, in the order in which they were read. */
    /* `more` is set if this span ends a page and another page follows. `last` is set if it ends the
     * final page. */
    bool more, last;
    bool used; /* The span has tokens or a cost. */
};

/* These are the meanings that a column of a CSV export can have. Each row has the field, its name
 * for --map, and its columns in the files of OpenAI's and Anthropic's consoles. */
#define BILL_COLUMNS(X)                                                                            \
    X(day, "day", "start_time_iso", "usage_date_utc")                                              \
    X(start, "", "start_time", "")                                                                 \
    X(end, "", "end_time", "")                                                                     \
    X(model, "model", "", "model_version")                                                         \
    X(tier, "service_tier", "", "usage_type")                                                      \
    X(batch, "", "batch", "")                                                                      \
    X(window, "", "", "context_window")                                                            \
    X(speed, "", "", "speed")                                                                      \
    X(geo, "", "", "inference_geo")                                                                \
    X(workspace, "workspace", "project_id", "")                                                    \
    X(currency, "currency", "amount_currency", "")                                                 \
    X(requests, "requests", "num_model_requests", "")                                              \
    X(input, "input_tokens", "", "")                                                               \
    X(uncached, "uncached_tokens", "", "usage_input_tokens_no_cache")                              \
    X(cached, "cached_tokens", "input_cached_tokens", "usage_input_tokens_cache_read")             \
    X(cache_write, "cache_write_tokens", "input_cache_write_tokens",                               \
      "usage_input_tokens_cache_write_5m")                                                         \
    X(cache_write_1h, "cache_write_1h_tokens", "input_cache_write_12h_tokens",                     \
      "usage_input_tokens_cache_write_1h")                                                         \
    X(output, "output_tokens", "", "usage_output_tokens")                                          \
    X(audio_input, "", "input_audio_tokens", "")                                                   \
    X(audio_cached, "", "input_cached_audio_tokens", "")                                           \
    X(audio_output, "", "output_audio_tokens", "")                                                 \
    X(image_input, "", "input_image_tokens", "")                                                   \
    X(image_output, "", "output_image_tokens", "")                                                 \
    X(cost, "cost", "amount_value", "cost_usd")                                                    \
    X(cents, "cents", "", "")
/* The fields from BILL_FIELD_input onwards are tokens, and those from BILL_FIELD_cost are money. */
enum bill_field {
#define X(field, ...) BILL_FIELD_##field,
    BILL_COLUMNS(X)
#undef X
        BILL_FIELDS
};

struct bill {
    /* The caller may set `decimal`, `first`, `since_us` and `until_us` before it reads files. */
    /* This is the decimal separator in CSV, '.' or ','. With 0, it is detected for each file. */
    char decimal;
    /* `first` says whether a date such as 01/02/2027 begins with the day ('d') or the month ('m').
     * With 0, it is detected for each file. */
    char first;
    /* The next file was downloaded no later than this time. 0 means that the time is unknown. */
    int64_t saved_us;
    /* The period to compare runs from since_us to until_us, which are both at midnight. If either
     * is 0, bill_finish derives it from the exports. */
    int64_t since_us, until_us;
    bool may_be_idle; /* The caller has downloaded the pages itself, so they may lack any use. */
    /* This is the earliest `data_refreshed_at` of any page, or 0 if none has one. */
    int64_t refreshed_us;
    /* bill_finish sets `has_tokens`, `has_cost`, `loose_cost` and `rows`. */
    bool has_tokens, has_cost;
    /* If true, the costs may be incomplete: some come from a kind of export in which a missing page
     * cannot be detected. */
    bool loose_cost;
    /* This array of struct bill_row has the rows of the period, without duplicates. */
    struct base_buf rows;

    /* `spans` is an array of struct bill_span. `sheets` has a hash of each CSV file, so that no
     * file is counted twice. */
    struct base_buf spans, sheets;
    struct bill_column {
        enum bill_field field;
        struct proto_str name;
        bool found;
    } map[BILL_MAP_MAX];
    unsigned mapped;
    /* So many CSV rows with use have an empty cell of input or output tokens. The first is here. */
    size_t empty_cells, empty_line;
    const char *empty_file;
    char why[BILL_WHY_MAX];
};

/* ---- bill_read.c ---- */
/* Adds the rows of one export, which is JSON or CSV in UTF-8. `file` is its name, and must live as
 * long as the bill. */
bool bill_read(struct bill *b, const char *file, const char *text);

/* ---- bill.c ---- */
/* Removes duplicate rows. Returns false if a page is missing, or if exports contradict each
 * other. */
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
/* Formats a time as "2027-01-31", and adds the time of day unless it is midnight. */
struct bill_date bill_date(int64_t us);

/* Normalizes a model's name, so that ledger and bill agree: "openai/gpt-4o-2024-08-06" becomes
 * "gpt-4o". */
void bill_plain_model(struct proto_str name, char out[PROTO_NAME_MAX + 1]);
/* Copies as much of a provider's text as fits. All but printable ASCII becomes '?'. */
void bill_copy_text(char *out, size_t size, struct proto_str text);

/* ---- helpers in bill.c for the JSON and CSV parsers ---- */
/* Writes an error message to b->why, and returns false. */
__attribute__((format(printf, 2, 3))) bool bill_fail(struct bill *b, const char *format, ...);
bool bill_add(struct bill *b, struct base_buf *to, const void *item, size_t size);
uint64_t bill_hash(const char *text);
/* Sets the row's model. Returns false if the name is empty, too long, or not printable UTF-8. */
bool bill_set_model(struct bill_row *row, struct proto_str name);
/* Sets the row's class and surcharges from the provider's words, such as "priority" or "0-200k". An
 * unknown word leaves every price possible. */
void bill_set_terms(struct bill_row *row, const char *tier, const char *window, const char *speed,
                    const char *geo);
/* Subtracts the special kinds of tokens, such as cached and audio, from the row's input and output
 * counts. Call it if the export's input and output counts include those special tokens, which would
 * otherwise be counted twice. Returns false if a count becomes negative. With `nested`, the counts
 * of cache reads and writes include their own special kinds, too, as OpenAI's do. */
bool bill_take_parts(struct bill_row *row, bool nested);

/* ---- bill_json.c: OpenAI's and Anthropic's pages ---- */
bool bill_read_json(struct bill *b, const char *file, const char *text);

/* ---- bill_page.c: single replies of the providers' APIs ---- */
enum { BILL_CURSOR_MAX = 1024 };
/* Adds the rows of one page of a report. `cursor` gets the value that asks for the next page, or ""
 * after the last one. */
bool bill_read_page(struct bill *b, const char *file, struct proto_str reply,
                    char cursor[BILL_CURSOR_MAX]);

/* An entry is a project or an API key. Its hint is the redacted secret of a key. */
struct bill_entry {
    char id[PROTO_NAME_MAX + 1], name[PROTO_NAME_MAX + 1], hint[PROTO_NAME_MAX + 1];
};
/* The same for one page of a list. It appends to `entries`, and uses only b->why. */
bool bill_read_list(struct bill *b, const char *file, struct proto_str reply,
                    struct base_buf *entries, char cursor[BILL_CURSOR_MAX]);
/* Copies the message of an error response as printable ASCII. Writes "" if there is no message, or
 * if the message quotes a part of the key. */
void bill_read_error(struct proto_str reply, const char *key, char *message, size_t size);

/* ---- bill_csv.c ---- */
/* Parses a value of --map, which assigns CSV columns to fields: "day=Date,cost=Amount (USD)". The
 * text must live as long as the bill. */
bool bill_map(struct bill *b, const char *text);
bool bill_read_csv(struct bill *b, const char *file, const char *text);

#endif
