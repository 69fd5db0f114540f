/* SPDX-License-Identifier: Apache-2.0
 * Reads the answers of OpenAI's and Anthropic's usage and cost routes. A file has pages one after
 * the other, or a list of pages, or the `data` of pages as one list.
 *
 *   OpenAI                  data: [{start_time, end_time, results: [{object, ...}]}]
 *   Anthropic, *_report     data: [{starting_at, ending_at, results: [{...}]}]
 *   Anthropic, analytics/   data: [{starting_at, ending_at, group, usage or cost}]
 */

#include "proto/base/typed.h"
#include "proto/text/each.h"
#include "proto/wire/wire.h"
#include "tools/ctl/reconcile/bill.h"
#include "tools/ctl/reconcile/cell.h"

#include <stdlib.h>
#include <strings.h>
#include <yyjson.h>

enum { ERROR_SHOWN = 300 }; /* bytes of a provider's message */

struct reader {
    struct bill *b;
    const char *file;
    struct bill_span span; /* that is being read */
    int64_t refreshed_us;  /* The page has the use until this time. 0: it does not say. */
};

static yyjson_val *get(yyjson_val *object, const char *name)
{
    yyjson_val *v = yyjson_obj_get(object, name);
    return yyjson_is_null(v) ? NULL : v;
}

/* Of a string or a number; else empty. */
static struct proto_str text_of(yyjson_val *v)
{
    const char *p = yyjson_is_raw(v) ? yyjson_get_raw(v) : yyjson_get_str(v);
    return p ? (struct proto_str){p, (uint32_t)yyjson_get_len(v)} : proto_str_of("");
}

static const char *word(yyjson_val *object, const char *name)
{
    const char *text = yyjson_get_str(get(object, name));
    return text ? text : "";
}

static bool refuse(const struct reader *r, const char *member, const char *why)
{
    return bill_fail(r->b, "%s, at %s: %s %s", r->file, bill_date(r->span.start_us).text, member,
                     why);
}

static uint64_t hash_of(yyjson_val *v)
{
    char *text = yyjson_val_write(v, 0, NULL);
    const uint64_t hash = bill_hash(text ? text : "");
    free(text);
    return hash;
}

/* ---- tokens ---- */

struct counter {
    const char *inside, *name; /* inside: the member that holds it; NULL: none */
    enum proto_unit unit;
    bool must;
};

/* Here input and output are sums. Cached images cost as much as cached text. */
static const struct counter of_openai[] = {
    {NULL, "input_tokens", PROTO_UNIT_input, true},
    {NULL, "output_tokens", PROTO_UNIT_output, false},
    {NULL, "input_cached_tokens", PROTO_UNIT_cache_read, false},
    {NULL, "input_cached_audio_tokens", PROTO_UNIT_audio_cache_read, false},
    {NULL, "input_cache_write_tokens", PROTO_UNIT_cache_write, false},
    {NULL, "input_cache_write_12h_tokens", PROTO_UNIT_cache_write_1h, false},
    {NULL, "input_audio_tokens", PROTO_UNIT_audio_input, false},
    {NULL, "input_image_tokens", PROTO_UNIT_image_input, false},
    {NULL, "output_audio_tokens", PROTO_UNIT_audio_output, false},
    {NULL, "output_image_tokens", PROTO_UNIT_image_output, false},
    {0}};
static const struct counter of_anthropic[] = {
    {NULL, "uncached_input_tokens", PROTO_UNIT_input, true},
    {NULL, "output_tokens", PROTO_UNIT_output, true},
    {NULL, "cache_read_input_tokens", PROTO_UNIT_cache_read, false},
    {"cache_creation", "ephemeral_5m_input_tokens", PROTO_UNIT_cache_write, false},
    {"cache_creation", "ephemeral_1h_input_tokens", PROTO_UNIT_cache_write_1h, false},
    {0}};

static bool read_counters(const struct reader *r, const struct counter *c, yyjson_val *usage,
                          struct bill_row *row)
{
    for (; c->name; c++) {
        yyjson_val *v = get(c->inside ? get(usage, c->inside) : usage, c->name);
        if ((v || c->must) && !cell_count(text_of(v), &row->tokens[c->unit]))
            return refuse(r, c->name, v ? "is no number of tokens" : "is missing");
    }
    return true;
}

static bool read_tokens(const struct reader *r, yyjson_val *group, yyjson_val *usage,
                        struct bill_row *row)
{
    static const int64_t none[PROTO_UNIT_request];
    const bool openai = r->span.series == BILL_COMPLETIONS || r->span.series == BILL_EMBEDDINGS;
    if (!read_counters(r, openai ? of_openai : of_anthropic, usage, row))
        return false;
    if (openai && !bill_take_parts(row, true))
        return refuse(r, "input_tokens or output_tokens", "is less than its parts");
    if (!cell_count(text_of(get(usage, openai ? "num_model_requests" : "requests")), &row->calls))
        row->calls = 0;
    row->has_tokens = memcmp(row->tokens, none, sizeof none) != 0;
    if (row->has_tokens && !bill_set_model(row, text_of(get(group, "model"))))
        return refuse(r, "a row", "names no model: download the usage grouped by model");
    bill_set_terms(row, yyjson_is_true(get(group, "batch")) ? "batch" : word(group, "service_tier"),
                   word(group, "context_window"), word(group, "speed"),
                   word(group, "inference_geo"));
    return true;
}

/* ---- money ---- */

/* The providers spell kinds of tokens in many ways, such as "cached input" and
 * "cache_read_input_tokens". The first word that occurs decides. */
static enum proto_unit unit_of(const char *text)
{
    static const struct {
        const char *word;
        enum proto_unit unit;
    } words[] = {{"output", PROTO_UNIT_output},     {"uncached", PROTO_UNIT_input},
                 {"1h", PROTO_UNIT_cache_write_1h}, {"12h", PROTO_UNIT_cache_write_1h},
                 {"write", PROTO_UNIT_cache_write}, {"creation", PROTO_UNIT_cache_write},
                 {"cache", PROTO_UNIT_cache_read},  {"input", PROTO_UNIT_input},
                 {"embedding", PROTO_UNIT_input}};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (strstr(text, words[i].word))
            return words[i].unit;
    return PROTO_UNIT_request;
}

/* OpenAI's line item reads "[TIER | ]MODEL[ MODALITY], KIND[, long context]". That of an embedding
 * is only its model. */
static void read_line_item(const char *item, struct bill_row *row)
{
    const char *comma = strchr(item, ','), *bar = strstr(item, " | ");
    struct proto_str name = proto_str_of(item);
    row->cost_unit = unit_of(comma ? comma : item);
    if (strstr(item, "long context"))
        row->long_context = BILL_YES;
    if (row->cost_unit != PROTO_UNIT_request) {
        if (bar && (!comma || bar < comma))
            name.p = bar + strlen(" | ");
        name.n = (uint32_t)strcspn(name.p, comma ? " ," : "");
    }
    bill_copy_text(row->model, sizeof row->model, name);
}

/* Reads which API key has caused a cost, and which item was billed. */
static void read_cost_group(yyjson_val *group, struct bill_row *row)
{
    bill_copy_text(row->key, sizeof row->key, text_of(get(group, "api_key_id")));
    if (get(group, "line_item")) {
        read_line_item(word(group, "line_item"), row);
        return;
    }
    row->cost_unit = unit_of(word(group, "token_type"));
    const char *name = row->cost_unit == PROTO_UNIT_request ? "cost_type" : "model";
    bill_copy_text(row->model, sizeof row->model, text_of(get(group, name)));
}

/* OpenAI: {amount: {value: dollars, currency}}. Anthropic: {amount: "cents", currency}. */
static bool read_cost(const struct reader *r, yyjson_val *cost, struct bill_row *row)
{
    yyjson_val *amount = get(cost, "amount");
    const bool dollars = yyjson_is_obj(amount);
    const char *currency = word(dollars ? amount : cost, "currency");
    if (currency[0] && strcasecmp(currency, "usd") != 0)
        return refuse(r, "the currency", "is not USD, the only one that Holdfast has");
    if (!cell_money(text_of(dollars ? get(amount, "value") : amount), !dollars, &row->cost))
        return refuse(r, "amount", "is no amount of money");
    row->has_cost = true;
    return true;
}

/* ---- buckets and pages ---- */

static bool add_row(struct reader *r, yyjson_val *group, yyjson_val *figures)
{
    struct bill_span *s = &r->span;
    struct bill_row row = {.time_us = s->start_us, .file = r->file, .span = s->place};
    /* Rows of two widths are of two downloads. */
    row.source = s->series + (s->series > BILL_IDLE ? (uint64_t)(s->end_us - s->start_us) : 0);
    const bool cost = s->series == BILL_COSTS || s->series == BILL_COST_ROWS;
    if (!(cost ? read_cost(r, figures, &row) : read_tokens(r, group, figures, &row)))
        return false;
    if (cost)
        read_cost_group(group, &row);
    row.seen_us = r->refreshed_us;
    row.saved_us = r->refreshed_us != 0 ? r->refreshed_us : r->b->saved_us;
    s->used |= row.has_tokens || row.cost > 0;
    return bill_add(r->b, &r->b->rows, &row, sizeof row);
}

/* BILL_CSV: it is of no export that is known. */
static enum bill_series series_of(yyjson_val *item)
{
    yyjson_val *results = get(item, "results"), *first = yyjson_arr_get_first(results);
    if (!yyjson_is_arr(results))
        return get(item, "usage") ? BILL_USAGE_ROWS : get(item, "cost") ? BILL_COST_ROWS : BILL_CSV;
    if (!first)
        return BILL_IDLE;
    if (strcmp(word(first, "object"), "organization.usage.completions.result") == 0)
        return BILL_COMPLETIONS;
    if (strcmp(word(first, "object"), "organization.usage.embeddings.result") == 0)
        return BILL_EMBEDDINGS;
    if (get(first, "uncached_input_tokens"))
        return BILL_MESSAGES;
    return get(first, "amount") ? BILL_COSTS : BILL_CSV;
}

static bool read_time(yyjson_val *item, const char *seconds, const char *rfc3339, int64_t *us)
{
    yyjson_val *v = get(item, seconds);
    return cell_time(text_of(v ? v : get(item, rfc3339)), 0, us);
}

static bool read_span(struct reader *r, yyjson_val *item)
{
    struct bill_span *s = &r->span;
    if (s->series == BILL_CSV || !read_time(item, "start_time", "starting_at", &s->start_us) ||
        !read_time(item, "end_time", "ending_at", &s->end_us))
        return bill_fail(r->b,
                         "%s is no export that can be read. Expected OpenAI's usage/completions, "
                         "usage/embeddings or costs, or Anthropic's usage or cost",
                         r->file);
    if (s->end_us <= s->start_us || s->start_us / BILL_DAY_US != (s->end_us - 1) / BILL_DAY_US)
        return refuse(r, "a row",
                      "is not within one day (UTC): download it in buckets of 1d or 1h");
    s->file = r->file;
    s->place = r->b->spans.end / sizeof *s + 1;
    return true;
}

static bool read_item(struct reader *r, yyjson_val *item)
{
    struct bill_span *s = &r->span;
    yyjson_val *results = get(item, "results");
    if (!read_span(r, item))
        return false;
    if (s->series > BILL_IDLE) {
        yyjson_val *figures = get(item, s->series == BILL_USAGE_ROWS ? "usage" : "cost");
        s->group = hash_of(get(item, "group"));
        s->content = hash_of(figures);
        if (!add_row(r, get(item, "group"), figures))
            return false;
    }
    JSON_EACH_ITEM (result, results) {
        s->content += hash_of(result); /* in any order */
        if (!add_row(r, result, result))
            return false;
    }
    return bill_add(r->b, &r->b->spans, s, sizeof *s);
}

/* An empty bucket is of the same export as the others of its page. */
static bool read_page(struct reader *r, yyjson_val *data, bool more)
{
    enum bill_series of_page = BILL_IDLE;
    yyjson_arr_iter all = yyjson_arr_iter_with(data);
    yyjson_val *item;
    while (of_page == BILL_IDLE && (item = yyjson_arr_iter_next(&all)) != NULL)
        of_page = series_of(item);
    yyjson_arr_iter_init(data, &all);
    while ((item = yyjson_arr_iter_next(&all)) != NULL) {
        const bool ends = !yyjson_arr_iter_has_next(&all);
        of_page = series_of(item) == BILL_IDLE ? of_page : series_of(item);
        r->span =
            (struct bill_span){.series = of_page, .more = ends && more, .last = ends && !more};
        if (!read_item(r, item))
            return false;
    }
    return true;
}

static bool read_answer(struct reader *r, yyjson_val *page)
{
    const struct proto_str error = text_of(get(get(page, "error"), "message"));
    if (!cell_time(text_of(get(page, "data_refreshed_at")), 0, &r->refreshed_us))
        r->refreshed_us = 0;
    else if (r->b->refreshed_us == 0 || r->refreshed_us < r->b->refreshed_us)
        r->b->refreshed_us = r->refreshed_us;
    if (yyjson_is_arr(get(page, "data")))
        return read_page(r, get(page, "data"), yyjson_is_true(get(page, "has_more")));
    if (error.n > 0 && error.n <= ERROR_SHOWN && proto_utf8_clean(error))
        return bill_fail(r->b, "%s is no export, but the provider's error: %.*s", r->file,
                         (int)error.n, error.p);
    return bill_fail(r->b, "%s is no export: it has no list 'data'", r->file);
}

static bool read_root(struct reader *r, yyjson_val *root)
{
    yyjson_arr_iter all;
    r->refreshed_us = 0;
    if (!yyjson_arr_iter_init(root, &all))
        return read_answer(r, root);
    if (!get(yyjson_arr_get_first(root), "data"))
        return read_page(r, root, false);
    for (yyjson_val *page; (page = yyjson_arr_iter_next(&all)) != NULL;)
        if (!read_answer(r, page))
            return false;
    return true;
}

bool bill_read_json(struct bill *b, const char *file, const char *text)
{
    struct reader r = {.b = b, .file = file};
    const size_t n = strlen(text);
    bool ok = true;
    for (size_t at = 0; ok && (at += strspn(text + at, " \t\n")) < n;) {
        yyjson_read_err error;
        yyjson_doc *doc =
            yyjson_read_opts((char *)text + at, n - at,
                             YYJSON_READ_NUMBER_AS_RAW | YYJSON_READ_STOP_WHEN_DONE, NULL, &error);
        if (!doc)
            return bill_fail(b, "%s, line %zu, is not JSON: %s", file,
                             base_typed_line(text, at + error.pos < n ? at + error.pos : n),
                             error.msg);
        at += yyjson_doc_get_read_size(doc);
        ok = read_root(&r, yyjson_doc_get_root(doc));
        yyjson_doc_free(doc);
    }
    return ok;
}
