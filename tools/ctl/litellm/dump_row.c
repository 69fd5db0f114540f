/* SPDX-License-Identifier: Apache-2.0
 * Reads the values of a row. A list or an object may stand in a text, as it does in CSV.
 */
#include "proto/admin/litellm.h"
#include "proto/base/check.h"
#include "proto/rules/money.h"
#include "proto/text/text.h"
#include "tools/ctl/litellm/dump.h"
#include "tools/ctl/reconcile/cell.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

struct reading {
    struct dump *d;
    yyjson_mut_val *row;
    const char *where;
    char mark;
    bool failed;
};

static void refuse(struct reading *r, const char *column, const char *expected)
{
    if (!r->failed)
        (void)dump_fail(r->d, "%s: %s: expected %s", r->where, column, expected);
    r->failed = true;
}

/* ---- single values ---- */

bool dump_dollars(const char *text, int64_t *nanos)
{
    const bool negative = text[0] == '-';
    const int rv = proto_decimal_scale(proto_str_of(text + negative), 9, nanos);
    if (rv == -EINVAL)
        return false;
    *nanos = negative ? 0 : rv != 0 || *nanos > DUMP_NANOS_MAX ? DUMP_NANOS_MAX : *nanos;
    return true;
}

bool dump_is_duration(const char *text)
{
    return !text || admin_litellm_seconds(proto_str_of(text)) > 0;
}

bool dump_model_budget(yyjson_mut_val *entry, struct dump_model_budget *out)
{
    yyjson_mut_val *limit =
        yyjson_mut_is_obj(entry) ? yyjson_mut_obj_get(entry, "budget_limit") : entry;
    if (yyjson_mut_is_obj(entry) && !tree_says(limit))
        limit = yyjson_mut_obj_get(entry, "max_budget");
    const char *text =
        yyjson_mut_is_raw(limit) ? yyjson_mut_get_raw(limit) : yyjson_mut_get_str(limit);
    const char *period = tree_text(entry, "time_period");
    *out = (struct dump_model_budget){
        .nanos = DUMP_NONE, .duration = period ? period : tree_text(entry, "budget_duration")};
    if (!tree_says(limit))
        return true;
    return text && dump_is_duration(out->duration) && dump_dollars(text, &out->nanos);
}

int64_t dump_rate(yyjson_mut_val *value)
{
    int64_t n;
    const char *text = yyjson_mut_get_str(value);
    if (yyjson_mut_is_raw(value))
        text = yyjson_mut_get_raw(value);
    if (!text || proto_decimal_scale(proto_str_of(text), 0, &n) != 0 || n < 1)
        return DUMP_NONE;
    return MIN(n, UINT32_MAX);
}

static const char *text_of(struct reading *r, const char *column)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(r->row, column);
    if (yyjson_mut_is_ctn(v))
        refuse(r, column, "a single value");
    if (yyjson_mut_is_bool(v))
        return yyjson_mut_get_bool(v) ? "true" : "false";
    return yyjson_mut_is_raw(v) ? yyjson_mut_get_raw(v) : tree_text(r->row, column);
}

static int64_t dollars_of(struct reading *r, const char *column)
{
    char number[PROTO_PLAIN_MAX];
    int64_t nanos = DUMP_NONE;
    const char *text = text_of(r, column);
    if (text && !(cell_number(proto_str_of(text), r->mark, number) && dump_dollars(number, &nanos)))
        refuse(r, column, "dollars, such as 1234.50");
    return nanos;
}

static int64_t count_of(struct reading *r, const char *column)
{
    char number[PROTO_PLAIN_MAX];
    int64_t n = DUMP_NONE;
    const char *text = text_of(r, column);
    if (!text)
        return n;
    char mark = cell_mark(proto_str_of(text), true);
    if (!mark)
        mark = r->mark;
    const int rv = cell_number(proto_str_of(text), mark, number) && *number != '-'
                       ? proto_decimal_scale(proto_str_of(number), 0, &n)
                       : -EINVAL;
    if (rv == -EINVAL)
        refuse(r, column, "a whole number from 0");
    return rv != 0 || n > UINT32_MAX ? UINT32_MAX : n;
}

/* PostgreSQL writes the zone UTC as "+00". */
static int64_t time_of(struct reading *r, const char *column)
{
    int64_t us = 0;
    const char *text = text_of(r, column);
    const size_t n = text ? strlen(text) : 0;
    if (n > 16 && strchr("+-", text[n - 3]))
        text = tree_print(r->d->doc, "%s:00", text);
    if (text && !cell_time(proto_str_of(text), 0, &us) && us <= 0)
        refuse(r, column, "a time, such as 2027-01-31 12:00:00");
    return us;
}

static bool truth_of(struct reading *r, const char *column)
{
    char plain[PROTO_PLAIN_MAX];
    const char *text = text_of(r, column);
    const bool yes = text && tree_among(proto_plain(proto_str_of(text), plain), "t true yes 1");
    if (text && !yes && !tree_among(plain, "f false no 0"))
        refuse(r, column, "true or false");
    return yes;
}

/* ---- lists and objects ---- */

static yyjson_mut_val *whole_json(yyjson_mut_doc *doc, const char *text)
{
    struct proto_str rest = proto_str_of(text);
    yyjson_mut_val *v = tree_read_json(doc, &rest, true);
    return rest.n == 0 ? v : NULL;
}

/* An array of PostgreSQL: {a,"b c"}. NULL: the text is none. */
static yyjson_mut_val *sql_array(yyjson_mut_doc *doc, const char *text)
{
    yyjson_mut_val *out = yyjson_mut_arr(doc);
    char *item = tree_alloc(doc, strlen(text) + 1), *end = item;
    bool quoted = false;
    if (*text++ != '{')
        return NULL;
    for (; *text; text++) {
        if (*text == '"') {
            quoted = !quoted;
        } else if (*text == '\\' && text[1]) {
            *end++ = *++text;
        } else if (quoted || !strchr(",}", *text)) {
            *end++ = *text;
        } else {
            const struct proto_str name = proto_plain_trim(proto_str_of(item));
            if (name.n > 0)
                (void)yyjson_mut_arr_add_strncpy(doc, out, name.p, name.n);
            item = ++end;
            if (*text == '}')
                return text[1] ? NULL : out;
        }
    }
    return NULL;
}

static yyjson_mut_val *list_of(struct reading *r, const char *column)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(r->row, column);
    const char *text = yyjson_mut_get_str(v);
    if (!v || yyjson_mut_is_null(v) || (text && !*text))
        return yyjson_mut_arr(r->d->doc);
    if (text)
        v = *text == '[' ? whole_json(r->d->doc, text) : sql_array(r->d->doc, text);
    bool good = yyjson_mut_is_arr(v);
    JSON_EACH (each, v)
        good &= yyjson_mut_is_str(each);
    if (!good)
        refuse(r, column, "a list of names, such as {a,b}");
    return v;
}

/* LiteLLM has stored some objects and lists as JSON texts inside JSON. */
static yyjson_mut_val *json_of(struct reading *r, yyjson_mut_val *in, const char *column)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(in, column);
    while (yyjson_mut_is_str(v) && yyjson_mut_get_len(v) > 0) {
        v = whole_json(r->d->doc, yyjson_mut_get_str(v));
        if (!v)
            refuse(r, column, "JSON");
    }
    return v;
}

static yyjson_mut_val *as_object(struct reading *r, yyjson_mut_val *v, const char *column)
{
    if (tree_says(v) && !yyjson_mut_is_obj(v))
        refuse(r, column, "a JSON object");
    return yyjson_mut_is_obj(v) ? v : yyjson_mut_obj(r->d->doc);
}

static yyjson_mut_val *object_of(struct reading *r, const char *column)
{
    return as_object(r, json_of(r, r->row, column), column);
}

/* LiteLLM keeps some settings in the metadata, and its responses may repeat them beside it. */
static yyjson_mut_val *setting_of(struct reading *r, yyjson_mut_val *metadata, const char *name)
{
    yyjson_mut_val *v = json_of(r, r->row, name);
    if (tree_says(v))
        return v;
    return json_of(r, metadata, name);
}

/* If the setting `name` is empty, LiteLLM takes the field `in_budget` of each model's budget. */
static yyjson_mut_val *rates_of(struct reading *r, const struct dump_row *row, const char *name,
                                const char *in_budget)
{
    yyjson_mut_val *rates = as_object(r, setting_of(r, row->metadata, name), name);
    if (tree_says(rates))
        return rates;
    rates = yyjson_mut_obj(r->d->doc);
    JSON_KEYS (model, row->limits.by_model) {
        yyjson_mut_val *rate = yyjson_mut_obj_get(JSON_VALUE(model), in_budget);
        if (tree_says(rate))
            tree_put(r->d->doc, rates, yyjson_mut_get_str(model), rate);
    }
    return rates;
}

static void read_further_limits(struct reading *r, struct dump_row *row)
{
    struct dump_limits *l = &row->limits;
    l->model_rpm = rates_of(r, row, "model_rpm_limit", "rpm_limit");
    l->model_tpm = rates_of(r, row, "model_tpm_limit", "tpm_limit");
    l->windows = setting_of(r, row->metadata, "budget_limits");
    if (tree_says(l->windows) && !yyjson_mut_is_arr(l->windows))
        refuse(r, "budget_limits", "a JSON list");
}

/* ---- a row ---- */

static void read_limits(struct reading *r, struct dump_limits *l)
{
    l->max_nanos = dollars_of(r, "max_budget");
    l->soft_nanos = dollars_of(r, "soft_budget");
    l->rpm = count_of(r, "rpm_limit");
    l->tpm = count_of(r, "tpm_limit");
    l->parallel = count_of(r, "max_parallel_requests");
    l->duration = text_of(r, "budget_duration");
    l->reset_us = time_of(r, "budget_reset_at");
    l->by_model = object_of(r, "model_max_budget");
}

static void read_names(struct reading *r, struct dump_row *row)
{
    static const struct {
        const char *id, *alias;
    } columns[DUMP_TABLES] = {[DUMP_KEY] = {"token", "key_alias"},
                              [DUMP_TEAM] = {"team_id", "team_alias"},
                              [DUMP_BUDGET] = {"budget_id", "budget_id"},
                              [DUMP_CUSTOMER] = {"user_id", "alias"},
                              [DUMP_USER] = {"user_id", "user_alias"},
                              [DUMP_MEMBERSHIP] = {"user_id", "user_id"},
                              [DUMP_ORGANIZATION] = {"organization_id", "organization_alias"},
                              [DUMP_TAG] = {"tag_name", "tag_name"},
                              [DUMP_PROJECT] = {"project_id", "project_alias"}};
    struct proto_hash hash;
    row->id = text_of(r, columns[row->table].id);
    row->alias = text_of(r, columns[row->table].alias);
    row->team = text_of(r, "team_id");
    row->user = text_of(r, "user_id");
    row->budget = text_of(r, "budget_id");
    row->organization = text_of(r, "organization_id");
    if (!row->organization)
        row->organization = text_of(r, "org_id");
    if (!row->id)
        refuse(r, columns[row->table].id, "an id");
    else if (row->table == DUMP_MEMBERSHIP)
        row->id = tree_print(r->d->doc, "%s %s", row->team ? row->team : "", row->id);
    else if (row->table == DUMP_KEY &&
             proto_hex_parse(proto_str_of(row->id), hash.b, sizeof hash.b))
        row->id = proto_hash_print(&hash, tree_alloc(r->d->doc, PROTO_HASH_TEXT));
    else if (row->table == DUMP_KEY)
        refuse(r, "token", "a key's hash of 64 hex digits");
}

bool dump_add(struct dump *d, enum dump_table table, yyjson_mut_val *members, const char *where,
              char mark)
{
    struct reading r = {.d = d, .row = members, .where = where, .mark = mark};
    struct dump_row row = {.table = table, .order = d->n + 1, .all = members};
    read_names(&r, &row);
    read_limits(&r, &row.limits);
    row.spend_nanos = dollars_of(&r, "spend");
    row.spend_nanos = row.spend_nanos == DUMP_NONE ? 0 : row.spend_nanos;
    row.expires_us = time_of(&r, "expires");
    row.blocked = truth_of(&r, "blocked");
    row.models = list_of(&r, "models");
    row.metadata = object_of(&r, "metadata");
    read_further_limits(&r, &row);
    if (r.failed)
        return false;
    if (d->n == d->cap) {
        d->cap = 2 * d->cap + 64;
        struct dump_row *rows = realloc(d->rows, d->cap * sizeof *rows);
        CHECK(rows != NULL);
        d->rows = rows;
    }
    d->rows[d->n++] = row;
    return true;
}
