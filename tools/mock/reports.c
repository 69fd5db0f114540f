/* SPDX-License-Identifier: Apache-2.0
 * Serves the account (account.h) by the providers' routes for usage, cost and keys. It has their
 * habits: dated names of models, null for all that is not grouped, pages that are shorter than the
 * limit, dollars at OpenAI and cents at Anthropic, and the bounds that their SDKs document.
 */
#include "tools/mock/account.h"

#include "proto/args/args.h"
#include "proto/base/clock.h"
#include "proto/http/request.h"
#include "proto/text/printed.h"
#include "proto/text/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>
#include <yyjson.h>

#define BETA "analytics-usage-cost-2026-08-24"
#define CURSOR "page/+=" /* It must be escaped in a query. */

enum { PAGE_DAYS = 10, PAGE_ROWS = 50, PAGE_KEYS = 2, RANGE_DAYS = 31, DIMENSIONS = 5 };

static const struct route {
    const char *path, *dimensions;
    bool of_anthropic, has_cost, of_embeddings;
    int64_t limit, limit_max;
} routes[] = {
    {"/v1/organization/costs", "project_id|line_item|api_key_id", false, true, false, 7, 180},
    {"/v1/organization/usage/completions", "project_id|api_key_id|model|batch|service_tier", false,
     false, false, 7, 31},
    {"/v1/organization/usage/embeddings", "project_id|api_key_id|model", false, false, true, 7, 31},
    {"/v1/organizations/analytics/cost",
     "api_key_id|model|service_tier|context_window|inference_geo|speed|cost_type|token_type", true,
     true, false, 20, 1000},
    {"/v1/organizations/analytics/usage",
     "api_key_id|model|service_tier|context_window|inference_geo|speed", true, false, false, 20,
     1000},
};

struct report {
    struct http_request *req;
    const struct route *route;
    const struct mock_account *account;
    yyjson_mut_doc *doc;
    yyjson_mut_val *data;
    int64_t start_s, end_s, refreshed_s, limit, from;
    int64_t next; /* where the next page begins; 0: this is the last one */
};

/* ---- the query ---- */

static const char *decode(const char *p, const char *ends, char out[MOCK_NAME_MAX])
{
    size_t n = 0;
    for (; *p && !strchr(ends, *p); p++) {
        char c = *p;
        if (c == '+')
            c = ' ';
        if (*p == '%' && p[1] && proto_hex_parse((struct proto_str){p + 1, 2}, (uint8_t *)&c, 1))
            p += 2;
        if (n + 1 < MOCK_NAME_MAX)
            out[n++] = c;
    }
    out[n] = '\0';
    return p;
}

/* Finds the next value of NAME or NAME[], from *at on. */
static bool next_value(const char **at, const char *name, char value[MOCK_NAME_MAX])
{
    char key[MOCK_NAME_MAX];
    while (**at) {
        const char *p = decode(*at, "=&", key);
        p = decode(*p == '=' ? p + 1 : p, "&", value);
        *at = *p ? p + 1 : p;
        key[strcspn(key, "[")] = '\0';
        if (strcmp(key, name) == 0)
            return true;
    }
    value[0] = '\0';
    return false;
}

static const char *text_of(const struct http_request *req, const char *name,
                           char value[MOCK_NAME_MAX])
{
    const char *at = http_request_query(req);
    (void)next_value(&at, name, value);
    return value;
}

static int64_t number_of(const struct http_request *req, const char *name, int64_t preset)
{
    char value[MOCK_NAME_MAX];
    int64_t number;
    if (!proto_plain_integer(proto_str_of(text_of(req, name, value)), &number))
        return preset;
    return number;
}

static bool has(const struct http_request *req, const char *name, const char *wanted)
{
    char value[MOCK_NAME_MAX];
    for (const char *at = http_request_query(req); next_value(&at, name, value);)
        if (strcmp(value, wanted) == 0)
            return true;
    return false;
}

static bool groups_by(const struct report *r, const char *dimension)
{
    return has(r->req, "group_by", dimension);
}

/* Returns what is wrong, or NULL. */
static const char *read_range(struct report *r)
{
    char value[MOCK_NAME_MAX];
    int64_t start_us, end_us;
    if (!r->route->of_anthropic) {
        r->start_s = number_of(r->req, "start_time", -1);
        r->end_s = number_of(r->req, "end_time", base_wall_us() / 1000000);
        return r->start_s < 0 ? "start_time is required" : NULL;
    }
    const char *beta = http_request_header(r->req, "anthropic-beta");
    if (!beta || !strstr(beta, BETA) || !http_request_header(r->req, "anthropic-version"))
        return "this route needs anthropic-version, and anthropic-beta: " BETA;
    if (!has(r->req, "time_bucket_width", "1d") ||
        !args_date_parse(text_of(r->req, "starting_at", value), &start_us) ||
        !args_date_parse(text_of(r->req, "ending_at", value), &end_us))
        return "starting_at, ending_at and time_bucket_width=1d are required";
    r->start_s = start_us / 1000000;
    r->end_s = end_us / 1000000;
    return r->end_s - r->start_s > (int64_t)RANGE_DAYS * MOCK_DAY_S ? "the range exceeds 31 days"
                                                                    : NULL;
}

static const char *read_query(struct report *r)
{
    char value[MOCK_NAME_MAX];
    unsigned dimensions = 0;
    for (const char *at = http_request_query(r->req); next_value(&at, "group_by", value);) {
        if (proto_plain_word(r->route->dimensions, proto_str_of(value)).n == 0)
            return "group_by has an unknown dimension";
        if (strcmp(value, "cost_type") != 0 && strcmp(value, "token_type") != 0)
            dimensions++;
    }
    if (dimensions > DIMENSIONS)
        return "group_by takes at most 5 dimensions";
    r->limit = number_of(r->req, "limit", r->route->limit);
    if (r->limit < 1 || r->limit > r->route->limit_max)
        return "limit is out of range";
    if (text_of(r->req, "page", value)[0]) {
        if (strncmp(value, CURSOR, strlen(CURSOR)) != 0)
            return "page is no cursor";
        r->from = strtol(value + strlen(CURSOR), NULL, 10) & INT32_MAX;
    }
    return read_range(r);
}

/* ---- rows ---- */

static struct proto_printed key_id(bool of_anthropic, uint32_t key)
{
    struct proto_printed id = {""};
    if (key != 0)
        (void)snprintf(id.text, sizeof id.text, "%s_%u", of_anthropic ? "apikey" : "key", key);
    return id;
}

static void put(const struct report *r, yyjson_mut_val *group, const char *dimension,
                const char *value)
{
    if (groups_by(r, dimension) && value[0])
        yyjson_mut_obj_add_strcpy(r->doc, group, dimension, value);
    else
        yyjson_mut_obj_add_null(r->doc, group, dimension);
}

static yyjson_mut_val *group_of(const struct report *r, const struct mock_entry *e, unsigned unit)
{
    static const char *const units[2][MOCK_UNITS] = {
        {"input_tokens", "cached_input_tokens", "cache_write_tokens", "cache_write_12h_tokens",
         "output_tokens"},
        {"uncached_input_tokens", "cache_read_input_tokens",
         "cache_creation.ephemeral_5m_input_tokens", "cache_creation.ephemeral_1h_input_tokens",
         "output_tokens"}};
    char model[2 * MOCK_NAME_MAX] = "", item[3 * MOCK_NAME_MAX];
    yyjson_mut_val *group = yyjson_mut_obj(r->doc);
    if (!e->is_item)
        (void)snprintf(model, sizeof model, "%s%s", e->model,
                       e->of_anthropic ? "-20260801" : "-2026-08-06");
    (void)snprintf(item, sizeof item, "%s, %s", model, units[0][unit]);
    put(r, group, "api_key_id", key_id(e->of_anthropic, e->key).text);
    if (e->of_anthropic) {
        put(r, group, "model", model);
        put(r, group, "service_tier", e->is_batch ? "batch" : "standard");
        put(r, group, "context_window", "0-200k");
        put(r, group, "inference_geo", "global");
        put(r, group, "speed", "standard");
        put(r, group, "cost_type", e->is_item ? e->model : "tokens");
        put(r, group, "token_type", e->is_item ? "" : units[1][unit]);
    } else if (r->route->has_cost) {
        put(r, group, "line_item", e->is_item ? e->model : item);
    } else {
        put(r, group, "model", model);
        put(r, group, "service_tier", "default");
        yyjson_mut_obj_add_val(r->doc, group, "batch",
                               groups_by(r, "batch") ? yyjson_mut_bool(r->doc, e->is_batch)
                                                     : yyjson_mut_null(r->doc));
    }
    return group;
}

/* The sum of a group on one day. */
struct row {
    yyjson_mut_val *group;
    int64_t calls, nanos, tokens[MOCK_UNITS];
};

static bool is_wanted(const struct report *r, const struct mock_entry *e, int64_t day_s)
{
    char value[MOCK_NAME_MAX];
    const char *at = http_request_query(r->req);
    if (e->of_anthropic != r->route->of_anthropic || e->time_s < day_s ||
        e->time_s >= MIN(day_s + MOCK_DAY_S, r->refreshed_s))
        return false;
    if (!r->route->has_cost && (e->is_item || e->is_embedding != r->route->of_embeddings))
        return false;
    return !next_value(&at, "api_key_ids", value) ||
           has(r->req, "api_key_ids", key_id(e->of_anthropic, e->key).text);
}

static struct row *row_of(struct base_buf *rows, yyjson_mut_val *group)
{
    for (size_t at = 0; at < rows->end; at += sizeof(struct row)) {
        struct row *row = (void *)(rows->base + at);
        if (yyjson_mut_equals(row->group, group))
            return row;
    }
    if (base_buf_add(rows, &(struct row){.group = group}, sizeof(struct row)) != 0)
        abort();
    return (void *)(rows->base + rows->end - sizeof(struct row));
}

static struct base_buf rows_of_day(const struct report *r, int64_t day_s)
{
    const struct mock_entry *entries = (void *)r->account->entries.base;
    struct base_buf rows = {0};
    for (size_t i = 0; i < r->account->entries.end / sizeof *entries; i++) {
        const struct mock_entry *e = &entries[i];
        if (!is_wanted(r, e, day_s))
            continue;
        row_of(&rows, group_of(r, e, MOCK_INPUT))->calls += e->calls;
        for (unsigned unit = 0; unit < MOCK_UNITS; unit++) {
            if (e->tokens[unit] == 0 && e->nanos[unit] == 0)
                continue;
            struct row *row = row_of(&rows, group_of(r, e, unit));
            row->tokens[unit] += e->tokens[unit];
            row->nanos += e->nanos[unit];
        }
    }
    return rows;
}

static int64_t input_of(const struct row *row)
{
    const int64_t *n = row->tokens;
    return n[MOCK_INPUT] + n[MOCK_CACHED] + n[MOCK_WRITTEN] + n[MOCK_WRITTEN_1H];
}

/* ---- OpenAI: a bucket for each day ---- */

static yyjson_mut_val *openai_result(const struct report *r, const struct row *row)
{
    yyjson_mut_doc *doc = r->doc;
    yyjson_mut_val *out = row->group;
    const int64_t *n = row->tokens;
    if (r->route->has_cost) {
        yyjson_mut_val *amount = yyjson_mut_obj_add_obj(doc, out, "amount");
        yyjson_mut_obj_add_real(doc, amount, "value", (double)row->nanos / 1e9);
        yyjson_mut_obj_add_str(doc, amount, "currency", "usd");
        yyjson_mut_obj_add_str(doc, out, "object", "organization.costs.result");
        yyjson_mut_obj_add_null(doc, out, "quantity");
        return out;
    }
    yyjson_mut_obj_add_int(doc, out, "num_model_requests", row->calls);
    yyjson_mut_obj_add_int(doc, out, "input_tokens", input_of(row));
    if (r->route->of_embeddings) {
        yyjson_mut_obj_add_str(doc, out, "object", "organization.usage.embeddings.result");
        return out;
    }
    yyjson_mut_obj_add_str(doc, out, "object", "organization.usage.completions.result");
    yyjson_mut_obj_add_int(doc, out, "input_cached_tokens", n[MOCK_CACHED]);
    yyjson_mut_obj_add_int(doc, out, "input_cache_write_tokens",
                           n[MOCK_WRITTEN] + n[MOCK_WRITTEN_1H]);
    yyjson_mut_obj_add_int(doc, out, "input_cache_write_12h_tokens", n[MOCK_WRITTEN_1H]);
    yyjson_mut_obj_add_int(doc, out, "output_tokens", n[MOCK_OUTPUT]);
    return out;
}

static void put_buckets(struct report *r)
{
    const int64_t end = r->from + MIN(r->limit, PAGE_DAYS);
    int64_t day_s = (r->start_s / MOCK_DAY_S + r->from) * MOCK_DAY_S;
    for (int64_t day = r->from; day < end && day_s < r->end_s; day++, day_s += MOCK_DAY_S) {
        struct base_buf rows = rows_of_day(r, day_s);
        yyjson_mut_val *bucket = yyjson_mut_arr_add_obj(r->doc, r->data);
        yyjson_mut_obj_add_str(r->doc, bucket, "object", "bucket");
        yyjson_mut_obj_add_int(r->doc, bucket, "start_time", day_s);
        yyjson_mut_obj_add_int(r->doc, bucket, "end_time", day_s + MOCK_DAY_S);
        yyjson_mut_val *results = yyjson_mut_obj_add_arr(r->doc, bucket, "results");
        for (size_t at = 0; at < rows.end; at += sizeof(struct row))
            yyjson_mut_arr_append(results, openai_result(r, (void *)(rows.base + at)));
        base_buf_close(&rows);
    }
    if (day_s < r->end_s)
        r->next = end;
}

/* ---- Anthropic: a row for each day and group with use, the newest first ---- */

static void put_anthropic_row(const struct report *r, const struct row *row, int64_t day_s)
{
    yyjson_mut_doc *doc = r->doc;
    yyjson_mut_val *item = yyjson_mut_arr_add_obj(doc, r->data);
    const int64_t *n = row->tokens;
    char cents[40];
    yyjson_mut_obj_add_strcpy(doc, item, "starting_at", proto_timestamp(day_s * 1000000).text);
    yyjson_mut_obj_add_strcpy(doc, item, "ending_at",
                              proto_timestamp((day_s + MOCK_DAY_S) * 1000000).text);
    yyjson_mut_obj_add_val(doc, item, "group", row->group);
    yyjson_mut_val *out = yyjson_mut_obj_add_obj(doc, item, r->route->has_cost ? "cost" : "usage");
    if (r->route->has_cost) {
        (void)snprintf(cents, sizeof cents, "%.7f", (double)row->nanos / 1e7);
        yyjson_mut_obj_add_strcpy(doc, out, "amount", cents);
        yyjson_mut_obj_add_strcpy(doc, out, "list_amount", cents);
        yyjson_mut_obj_add_str(doc, out, "currency", "USD");
        yyjson_mut_obj_add_null(doc, out, "requests");
        return;
    }
    yyjson_mut_val *written = yyjson_mut_obj_add_obj(doc, out, "cache_creation");
    yyjson_mut_obj_add_int(doc, written, "ephemeral_5m_input_tokens", n[MOCK_WRITTEN]);
    yyjson_mut_obj_add_int(doc, written, "ephemeral_1h_input_tokens", n[MOCK_WRITTEN_1H]);
    yyjson_mut_obj_add_int(doc, out, "uncached_input_tokens", n[MOCK_INPUT]);
    yyjson_mut_obj_add_int(doc, out, "cache_read_input_tokens", n[MOCK_CACHED]);
    yyjson_mut_obj_add_int(doc, out, "output_tokens", n[MOCK_OUTPUT]);
    yyjson_mut_obj_add_int(doc, out, "total_tokens", input_of(row) + n[MOCK_OUTPUT]);
    yyjson_mut_obj_add_int(doc, out, "requests", row->calls);
}

static void put_rows(struct report *r)
{
    const int64_t end = r->from + MIN(r->limit, PAGE_ROWS);
    int64_t n = 0;
    for (int64_t day = (r->end_s - 1) / MOCK_DAY_S; day >= r->start_s / MOCK_DAY_S; day--) {
        struct base_buf rows = rows_of_day(r, day * MOCK_DAY_S);
        for (size_t at = 0; at < rows.end; at += sizeof(struct row), n++)
            if (n >= r->from && n < end)
                put_anthropic_row(r, (void *)(rows.base + at), day * MOCK_DAY_S);
        base_buf_close(&rows);
    }
    if (n > end)
        r->next = end;
}

/* ---- replies. These functions return what is wrong, or NULL ---- */

static const char *write_report(struct report *r, yyjson_mut_val *page)
{
    char cursor[MOCK_NAME_MAX];
    const char *wrong = read_query(r);
    if (wrong)
        return wrong;
    r->refreshed_s = (base_wall_us() / 1000000 - r->account->lag_s) / MOCK_HOUR_S * MOCK_HOUR_S;
    if (r->route->of_anthropic) {
        put_rows(r);
        yyjson_mut_obj_add_strcpy(r->doc, page, "data_refreshed_at",
                                  proto_timestamp(r->refreshed_s * 1000000).text);
    } else {
        put_buckets(r);
        yyjson_mut_obj_add_str(r->doc, page, "object", "page");
    }
    (void)snprintf(cursor, sizeof cursor, CURSOR "%" PRId64, r->next);
    yyjson_mut_obj_add_bool(r->doc, page, "has_more", r->next != 0);
    yyjson_mut_obj_add_val(r->doc, page, "next_page",
                           r->next ? yyjson_mut_strcpy(r->doc, cursor) : yyjson_mut_null(r->doc));
    return NULL;
}

static void write_keys(const struct report *r, yyjson_mut_val *page, bool of_anthropic)
{
    char text[MOCK_NAME_MAX];
    const char *after = strchr(text_of(r->req, of_anthropic ? "after_id" : "after", text), '_');
    uint32_t key = after ? (uint32_t)strtol(after + 1, NULL, 10) : 0;
    for (unsigned n = 0; n < PAGE_KEYS && key < r->account->n_keys; n++) {
        const char *secret = r->account->keys[key++];
        yyjson_mut_val *item = yyjson_mut_arr_add_obj(r->doc, r->data);
        yyjson_mut_obj_add_strcpy(r->doc, item, "id", key_id(of_anthropic, key).text);
        (void)snprintf(text, sizeof text, "Key %u", key);
        yyjson_mut_obj_add_strcpy(r->doc, item, "name", text);
        (void)snprintf(text, sizeof text, "sk-...%s", secret + MAX(strlen(secret), 4) - 4);
        yyjson_mut_obj_add_strcpy(r->doc, item,
                                  of_anthropic ? "partial_key_hint" : "redacted_value", text);
    }
    yyjson_mut_obj_add_bool(r->doc, page, "has_more", key < r->account->n_keys);
    yyjson_mut_obj_add_strcpy(r->doc, page, "last_id", key_id(of_anthropic, key).text);
}

static const char *write_page(struct report *r, yyjson_mut_val *page, const char *path)
{
    for (r->route = routes; r->route < routes + sizeof routes / sizeof *routes; r->route++)
        if (strcmp(path, r->route->path) == 0)
            return write_report(r, page);
    if (strcmp(path, "/v1/organization/projects") == 0) {
        yyjson_mut_obj_add_str(r->doc, yyjson_mut_arr_add_obj(r->doc, r->data), "id", "proj_1");
        yyjson_mut_obj_add_bool(r->doc, page, "has_more", false);
    } else if (strcmp(path, "/v1/organization/projects/proj_1/api_keys") == 0) {
        write_keys(r, page, false);
    } else if (strcmp(path, "/v1/organizations/api_keys") == 0) {
        write_keys(r, page, true);
    } else {
        return "unknown path";
    }
    return NULL;
}

static const char *control(struct mock_account *account, const struct http_request *req,
                           const char *what)
{
    struct mock_entry item = {.time_s = base_wall_us() / 1000000 -
                                        number_of(req, "days_ago", 0) % 1000 * MOCK_DAY_S,
                              .key = (uint32_t)number_of(req, "key", 0),
                              .of_anthropic = has(req, "anthropic", "1"),
                              .is_item = true,
                              .nanos = {number_of(req, "nanos", 0)}};
    bool ok = true;
    if (strcmp(what, "lag") == 0) {
        account->lag_s = number_of(req, "hours", 0) % 10000 * MOCK_HOUR_S;
    } else if (strcmp(what, "price") == 0) {
        ok = mock_account_set_price(text_of(req, "model", item.model), number_of(req, "in", 0),
                                    number_of(req, "out", 0));
    } else if (strcmp(what, "item") == 0) {
        (void)text_of(req, "name", item.model);
        ok = base_buf_add(&account->entries, &item, sizeof item) == 0;
    } else {
        return "unknown path";
    }
    return ok ? NULL : "there is no room";
}

#define CONTROL "/mock/account/"

bool mock_is_account_path(const char *path)
{
    return strncmp(path, "/v1/organization", strlen("/v1/organization")) == 0 ||
           strncmp(path, CONTROL, strlen(CONTROL)) == 0;
}

/* Returns the status. */
static int write_reply(const struct mock_options *o, struct report *r, yyjson_mut_val *page,
                       const char **wrong)
{
    const char *path = http_request_path(r->req);
    const bool controls = strncmp(path, CONTROL, strlen(CONTROL)) == 0;
    *wrong = "this route needs an admin key";
    if (!controls && strcmp(mock_secret_of(r->req), o->admin_key) != 0)
        return 401;
    *wrong = "the method is not allowed";
    if (http_request_method(r->req) != (controls ? HTTP_METHOD_POST : HTTP_METHOD_GET))
        return 405;
    struct mock_account *account = mock_account_lock();
    r->account = account;
    *wrong =
        controls ? control(account, r->req, path + strlen(CONTROL)) : write_page(r, page, path);
    mock_account_unlock();
    return *wrong ? 400 : 200;
}

void mock_account_serve(const struct mock_worker *worker, struct http_request *req)
{
    const bool of_anthropic = strstr(http_request_path(req), "/organizations/") != NULL;
    struct report r = {.req = req, .doc = yyjson_mut_doc_new(NULL)};
    yyjson_mut_val *page = yyjson_mut_obj(r.doc);
    struct base_buf json = {0};
    const char *wrong;
    size_t n = 0;
    r.data = yyjson_mut_obj_add_arr(r.doc, page, "data");
    const int status = write_reply(worker->options, &r, page, &wrong);
    char *text = yyjson_mut_val_write(page, 0, &n);
    if (wrong)
        mock_reply_failure(req, of_anthropic ? MOCK_MESSAGES : MOCK_CHAT, status, wrong);
    else
        mock_reply_json(req, status, &json, text ? base_buf_add(&json, text, n) : -1);
    free(text);
    yyjson_mut_doc_free(r.doc);
}
