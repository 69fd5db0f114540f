/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/litellm/request.h"

#include "proto/message/bounds.h"
#include "proto/rules/budget.h"
#include "proto/rules/money.h"
#include "proto/secret/foreign.h"

#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#define SECOND_US INT64_C(1000000)
enum { DAY_S = 24 * 3600, SPAN_MAX_DAYS = 36500 };

__attribute__((format(printf, 2, 3))) static bool refuse(struct litellm_request *r,
                                                         const char *format, ...)
{
    va_list list;
    va_start(list, format);
    const int n = snprintf(r->why, sizeof r->why, "%s", r->field);
    (void)vsnprintf(r->why + n, sizeof r->why - (size_t)n, format, list);
    va_end(list);
    return false;
}

static bool is_empty(yyjson_mut_val *v)
{
    return yyjson_mut_is_null(v) || yyjson_mut_is_false(v) ||
           ((yyjson_mut_is_ctn(v) || yyjson_mut_is_str(v)) && yyjson_mut_get_len(v) == 0);
}

/* ---- numbers. Like LiteLLM, they are also taken as texts ---- */

/* Whether a valid decimal number has a digit other than 0 behind so many decimals. */
static bool has_rest(struct proto_str text, long decimals)
{
    const size_t end = strcspn(text.p, "eE"), point = strcspn(text.p, ".eE");
    const long exponent = end < text.n ? strtol(text.p + end + 1, NULL, 10) : 0;
    for (size_t i = 0; i < end; i++) {
        const long place = (long)i - (long)point + (i < point); /* 1: tenths */
        if (text.p[i] >= '1' && text.p[i] <= '9' && place - decimals > exponent)
            return true;
    }
    return false;
}

/* Programs send sums of floats, as 0.30000000000000004. What is below a nano-dollar is cut off. */
static bool read_dollars(struct litellm_request *r, struct litellm_value *v)
{
    if (proto_decimal_scale(v->text, 9, &v->number) < 0 || v->number > PROTO_CREDIT_LINE_MAX)
        return refuse(r, ": expected dollars from 0 to 1000000000");
    v->number -= has_rest(v->text, 9);
    return true;
}

static bool read_up_to(struct litellm_request *r, struct litellm_value *v, int64_t most)
{
    return (proto_decimal_scale(v->text, 0, &v->number) == 0 && !has_rest(v->text, 0) &&
            v->number >= 1 && v->number <= most) ||
           refuse(r, ": expected a whole number from 1 to %lld", (long long)most);
}

static bool read_count(struct litellm_request *r, struct litellm_value *v)
{
    return read_up_to(r, v, UINT32_MAX);
}

static bool read_page_size(struct litellm_request *r, struct litellm_value *v)
{
    return read_up_to(r, v, LITELLM_PAGE_MAX);
}

static bool read_flag(struct litellm_request *r, struct litellm_value *v)
{
    v->number = yyjson_mut_is_true(v->json) || admin_litellm_among(v->text, "true True 1");
    return v->number || yyjson_mut_is_false(v->json) ||
           admin_litellm_among(v->text, "false False 0") || refuse(r, ": expected true or false");
}

static bool read_order(struct litellm_request *r, struct litellm_value *v)
{
    v->number = admin_litellm_among(v->text, "desc");
    return v->number || admin_litellm_among(v->text, "asc") || refuse(r, ": expected asc or desc");
}

/* ---- times ---- */

static const struct {
    const char *name, *others;
} windows[PROTO_WINDOW_LAST + 1] = {[PROTO_WINDOW_hourly] = {"1h", "1hr 60m 3600s"},
                                    [PROTO_WINDOW_daily] = {"1d", "24h"},
                                    [PROTO_WINDOW_weekly] = {"7d", "1w"},
                                    [PROTO_WINDOW_monthly] = {"30d", "1mo"}};

const char *litellm_window_name(int64_t window)
{
    return window >= 0 && window <= PROTO_WINDOW_LAST ? windows[window].name : NULL;
}

static bool read_window(struct litellm_request *r, struct litellm_value *v)
{
    for (v->number = PROTO_WINDOW_hourly; v->number <= PROTO_WINDOW_LAST; v->number++)
        if (admin_litellm_among(v->text, windows[v->number].name) ||
            admin_litellm_among(v->text, windows[v->number].others))
            return true;
    return refuse(r, ": expected 1h, 1d, 7d, 30d or 1mo: Holdfast's budgets follow the calendar");
}

/* To the same day of a later month, or to its last day. */
static int64_t months_s(int64_t now_us, int months)
{
    const time_t now = (time_t)(now_us / SECOND_US);
    struct tm then;
    (void)gmtime_r(&now, &then);
    const int day = then.tm_mday;
    then.tm_mon += months;
    const time_t at = timegm(&then); /* 31 April becomes 1 May */
    return at - now - (then.tm_mday != day ? then.tm_mday * DAY_S : 0);
}

static bool read_span(struct litellm_request *r, struct litellm_value *v)
{
    const int64_t seconds = admin_litellm_seconds(v->text);
    if (admin_litellm_among(v->text, "-1")) /* never */
        return true;
    if (seconds < 0 || seconds / DAY_S > SPAN_MAX_DAYS)
        return refuse(r,
                      ": expected a time such as 30s, 30m, 30h, 30d, 2w or 1mo, up to 100 years");
    const bool in_months = strstr(v->text.p, "mo") != NULL;
    v->number =
        SECOND_US * (in_months ? months_s(r->now_us, (int)(seconds / DAY_S / 30)) : seconds);
    return true;
}

/* ---- texts and lists ---- */

static bool is_text(yyjson_mut_val *v, size_t most)
{
    const struct proto_str text = admin_text(v);
    return text.n > 0 && text.n <= most && proto_utf8_clean(text);
}

static bool read_text(struct litellm_request *r, const struct litellm_value *v, size_t most)
{
    return is_text(v->json, most) ||
           refuse(r, ": expected a text of at most %zu bytes, without control characters", most);
}

static bool read_texts(struct litellm_request *r, const struct litellm_value *v, size_t most)
{
    bool valid = yyjson_mut_is_arr(v->json) && yyjson_mut_arr_size(v->json) <= LITELLM_LIST_MAX;
    JSON_EACH (one, v->json)
        valid = valid && is_text(one, most);
    return valid || refuse(r, ": expected a list of at most %d texts, each of 1 to %zu bytes",
                           LITELLM_LIST_MAX, most);
}

static bool read_name(struct litellm_request *r, struct litellm_value *v)
{
    return read_text(r, v, PROTO_NAME_MAX);
}

static bool read_names(struct litellm_request *r, struct litellm_value *v)
{
    return read_texts(r, v, PROTO_NAME_MAX);
}

static bool read_secret(struct litellm_request *r, struct litellm_value *v)
{
    return read_text(r, v, FOREIGN_TEXT_MAX);
}

static bool read_secrets(struct litellm_request *r, struct litellm_value *v)
{
    return read_texts(r, v, FOREIGN_TEXT_MAX);
}

static bool read_models(struct litellm_request *r, struct litellm_value *v)
{
    r->n_models = 0;
    if (!read_names(r, v))
        return false;
    if (admin_litellm_allows_all(v->json))
        return true;
    if (yyjson_mut_arr_size(v->json) > litellm_models_max(r))
        return refuse(r, ": a %s can name at most %u models", r->of_team ? "team" : "key",
                      litellm_models_max(r));
    JSON_EACH (one, v->json)
        r->models[r->n_models++].model = admin_text(one);
    return true;
}

/* ---- settings for each model ---- */

static bool is_by_model(yyjson_mut_val *json, size_t most)
{
    bool valid = yyjson_mut_is_obj(json) && yyjson_mut_obj_size(json) <= most;
    JSON_KEYS (model, json)
        valid = valid && is_text(model, PROTO_NAME_MAX);
    return valid;
}

static bool has_model_counts(struct litellm_request *r, yyjson_mut_val *json, const char *path)
{
    bool valid = is_by_model(json, CORE_TARGET_LIMITS_PER_SUBJECT);
    JSON_KEYS (model, json)
        valid = valid && litellm_number_of(JSON_VALUE(model), LITELLM_rpm_limit) > 0;
    return valid || refuse(r, "%s: expected at most %d models, each with a whole number from 1",
                           path, CORE_TARGET_LIMITS_PER_SUBJECT);
}

static bool read_model_counts(struct litellm_request *r, struct litellm_value *v)
{
    return has_model_counts(r, v->json, "");
}

static bool read_model_budgets(struct litellm_request *r, struct litellm_value *v)
{
    static const uint64_t takes = LITELLM_HAS(max_budget) | LITELLM_HAS(budget_limit) |
                                  LITELLM_HAS(budget_duration) | LITELLM_HAS(time_period) |
                                  LITELLM_HAS(rpm_limit) | LITELLM_HAS(tpm_limit);
    if (!is_by_model(v->json, LITELLM_MODEL_BUDGETS_MAX))
        return refuse(r, ": expected an object with at most %d models", LITELLM_MODEL_BUDGETS_MAX);
    JSON_KEYS (model, v->json) {
        struct litellm_request entry = {0};
        if (!yyjson_mut_is_obj(JSON_VALUE(model)))
            return refuse(r, ": expected budget_limit and time_period for each model");
        if (!litellm_request_read(&entry, JSON_VALUE(model), takes, 0))
            return refuse(r, ": %s", entry.why);
    }
    return true;
}

/* LiteLLM keeps some of its settings in the metadata. */
static bool read_metadata(struct litellm_request *r, struct litellm_value *v)
{
    static const char settings[] =
        "tag_rpm_limit mcp_rpm_limit budget_limits rpm_limit_type tpm_limit_type enforced_params "
        "temp_budget_increase allowed_vector_store_indexes enforced_batch_output_expires_after "
        "enforced_file_expires_after guardrails policies team_member_key_duration prompts logging "
        "callback_settings secret_manager_settings allowed_passthrough_routes priority "
        "disable_global_guardrails allowed_tools max_iterations";
    if (!yyjson_mut_is_obj(v->json))
        return refuse(r, ": expected an object");
    JSON_KEYS (name, v->json) {
        const bool is_rate =
            admin_litellm_among(admin_text(name), "model_rpm_limit model_tpm_limit");
        if (is_empty(JSON_VALUE(name)))
            continue;
        if (admin_litellm_among(admin_text(name), settings) || (is_rate && r->of_team))
            return refuse(r, ".%s has no counterpart in Holdfast", yyjson_mut_get_str(name));
        if (is_rate && !has_model_counts(r, JSON_VALUE(name), " (limits by model)"))
            return false;
    }
    return true;
}

/* ---- the members ---- */

static const struct {
    const char *name;
    bool (*read)(struct litellm_request *r, struct litellm_value *v);
} fields[] = {
#define X(name, type) {#name, read_##type},
    LITELLM_FIELDS(X)
#undef X
};

const char *litellm_field_name(enum litellm_field field)
{
    return fields[field].name;
}

static bool read_value(struct litellm_request *r, enum litellm_field field, yyjson_mut_val *json)
{
    struct litellm_value *v = &r->of[field];
    *v = (struct litellm_value){.given = true, .text = admin_text(json), .number = LITELLM_NONE};
    if (yyjson_mut_is_raw(json))
        v->text = (struct proto_str){yyjson_mut_get_raw(json), (uint32_t)yyjson_mut_get_len(json)};
    if (yyjson_mut_is_null(json) || (yyjson_mut_is_str(json) && v->text.n == 0))
        return true;
    v->json = json;
    return fields[field].read(r, v);
}

int64_t litellm_number_of(yyjson_mut_val *json, enum litellm_field field)
{
    struct litellm_request r = {0};
    return json != NULL && read_value(&r, field, json) ? r.of[field].number : LITELLM_NONE;
}

int64_t litellm_number_in(yyjson_mut_val *object, enum litellm_field field)
{
    return litellm_number_of(yyjson_mut_obj_get(object, fields[field].name), field);
}

static bool changes_nothing(struct proto_str name, yyjson_mut_val *json)
{
    static const struct {
        const char *names, *values; /* values NULL: any */
    } harmless[] = {
        {"token token_id key_name created_at created_by updated_at updated_by", NULL},
        {"include_team_keys include_created_by_keys", NULL}, /* there are no members of teams */
        {"key_type", "default llm_api"},
        {"rpm_limit_type tpm_limit_type", "best_effort_throughput"},
        {"sort_by", "created_at"},
    };
    for (size_t i = 0; i < sizeof harmless / sizeof *harmless; i++)
        if (admin_litellm_among(name, harmless[i].names) &&
            (harmless[i].values == NULL ||
             admin_litellm_among(admin_text(json), harmless[i].values)))
            return true;
    return is_empty(json) ||
           (admin_litellm_among(name, "models") && admin_litellm_allows_all(json));
}

static bool read_member(struct litellm_request *r, yyjson_mut_val *key, uint64_t takes)
{
    const struct proto_str name = admin_text(key);
    yyjson_mut_val *json = yyjson_mut_obj_iter_get_val(key);
    (void)snprintf(r->field, sizeof r->field, "%s",
                   is_text(key, PROTO_NAME_MAX) ? name.p : "a field");
    for (unsigned i = 0; i < LITELLM_FIELD_COUNT; i++)
        if ((takes >> i & 1) && admin_litellm_among(name, fields[i].name))
            return read_value(r, i, json);
    return changes_nothing(name, json) ||
           refuse(r, " has no counterpart in Holdfast on this route: leave it out");
}

bool litellm_request_read(struct litellm_request *r, yyjson_mut_val *object, uint64_t takes,
                          uint64_t needs)
{
    yyjson_mut_obj_iter all = yyjson_mut_obj_iter_with(object);
    r->of_team = (takes & LITELLM_HAS(team_alias)) != 0;
    for (unsigned i = 0; i < LITELLM_FIELD_COUNT; i++)
        r->of[i] = (struct litellm_value){.text = proto_str_of(""), .number = LITELLM_NONE};
    for (yyjson_mut_val *key; (key = yyjson_mut_obj_iter_next(&all)) != NULL;)
        if (!read_member(r, key, takes | needs))
            return false;
    for (unsigned i = 0; i < LITELLM_FIELD_COUNT; i++) {
        if ((needs >> i & 1) && (r->of[i].json == NULL || is_empty(r->of[i].json))) {
            (void)snprintf(r->field, sizeof r->field, "%s", fields[i].name);
            return refuse(r, " is missing");
        }
    }
    return true;
}

yyjson_mut_val *litellm_request_parse(struct litellm_request *r, yyjson_mut_doc *doc, char *text,
                                      size_t n)
{
    yyjson_read_err error = {.msg = "out of memory"};
    if (n == 0)
        return yyjson_mut_obj(doc);
    char *copy = calloc(1, n + YYJSON_PADDING_SIZE); /* read in place, so that it can be wiped */
    yyjson_doc *read =
        copy == NULL
            ? NULL
            : yyjson_read_opts(memcpy(copy, text, n), n,
                               YYJSON_READ_INSITU | YYJSON_READ_NUMBER_AS_RAW, NULL, &error);
    yyjson_val *root = yyjson_doc_get_root(read);
    yyjson_mut_val *object = yyjson_is_obj(root) ? yyjson_val_mut_copy(doc, root) : NULL;
    if (read == NULL)
        (void)refuse(r, "the body must be a JSON object: %s at byte %zu", error.msg, error.pos);
    else if (object == NULL)
        (void)refuse(r, "the body must be a JSON object");
    yyjson_doc_free(read);
    sodium_memzero(text, n);
    if (copy != NULL)
        sodium_memzero(copy, n);
    free(copy);
    return object;
}

static void wipe_text(yyjson_mut_val *v)
{
    if (yyjson_mut_is_str(v))
        sodium_memzero((char *)yyjson_mut_get_str(v), yyjson_mut_get_len(v));
}

void litellm_request_wipe(yyjson_mut_val *object)
{
    yyjson_mut_obj_iter all = yyjson_mut_obj_iter_with(object);
    for (yyjson_mut_val *name; (name = yyjson_mut_obj_iter_next(&all)) != NULL;) {
        if (!admin_litellm_among(admin_text(name), "key new_key key_hash keys"))
            continue;
        yyjson_mut_val *v = yyjson_mut_obj_iter_get_val(name);
        yyjson_mut_arr_iter list = yyjson_mut_arr_iter_with(v);
        for (; v != NULL; v = yyjson_mut_arr_iter_next(&list))
            wipe_text(v);
    }
}
