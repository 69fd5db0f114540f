/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/cells.h"

#include "proto/admin/notice.h"
#include "proto/base/check.h"
#include "proto/message/release_reason.h"
#include "proto/text/str.h"

#include <stdlib.h>

static bool is(yyjson_mut_val *row, const char *field, const char *text)
{
    return proto_str_is(admin_text_of(row, field), text);
}

static void put(const struct screen *s, yyjson_mut_val *row, const char *field, const char *text)
{
    admin_put_text(s->doc, row, field, proto_str_of(text));
}

/* Returns the first of these fields that has a value, or "". An id is written as #3. */
static const char *first_of(const struct screen *s, yyjson_mut_val *row, const char *fields)
{
    for (const char *field; (field = fields_next(s, &fields)) != NULL;) {
        if (!value_is_set(row, field))
            continue;
        if (value_kind(row, field) == VALUE_NUMBER)
            return screen_format(s, "#%s", value_text(s, row, field));
        return value_text(s, row, field);
    }
    return "";
}

static void remark(const struct screen *s, yyjson_mut_val *row, const char *text)
{
    put(s, row, "remark", screen_join(s, admin_text_of(row, "remark").p, "; ", text));
}

static void remark_on(const struct screen *s, yyjson_mut_val *row, const char *words,
                      const char *field)
{
    if (value_is_set(row, field))
        remark(s, row, screen_join(s, words, " ", value_text(s, row, field)));
}

/* ---- rules ---- */

const char *cells_subject(const struct screen *s, yyjson_mut_val *row)
{
    const char *scope = admin_text_of(row, "scope").p;
    const char *name = first_of(s, row, "email member name key selector subject");
    if (strcmp(name, "*") == 0 && value_is_set(row, "team_name"))
        return screen_format(s, "each %s of %s", scope, value_text(s, row, "team_name"));
    if (strcmp(name, "*") == 0)
        return screen_format(s, "each %s", scope);
    if (value_is_set(row, "email") && is(row, "scope", "member"))
        return name;
    return screen_join(s, scope, " ", name);
}

void cells_of_rule(const struct screen *s, yyjson_mut_val *row)
{
    put(s, row, "for", cells_subject(s, row));
}

void cells_of_limit(const struct screen *s, yyjson_mut_val *row)
{
    const char *rates = "rpm tpm parallel";
    cells_of_rule(s, row);
    for (const char *field; (field = fields_next(s, &rates)) != NULL;)
        if (!value_is_set(row, field)) /* 0 stands for no limit. */
            yyjson_mut_obj_remove_key(row, field);
}

void cells_of_guardrail(const struct screen *s, yyjson_mut_val *row)
{
    const char *detectors = "pii secrets injection words patterns moderation attachments";
    const char *checks = "";
    const char *usual = "off"; /* Beside a check that is inherited, `off` is worth showing. */
    for (const char *rest = detectors, *field; (field = fields_next(s, &rest)) != NULL;)
        if (is(row, field, "inherit"))
            usual = "inherit";
    for (const char *field; (field = fields_next(s, &detectors)) != NULL;)
        if (!is(row, field, usual))
            checks =
                screen_join(s, checks, ", ", screen_join(s, field, " ", value_text(s, row, field)));
    put(s, row, "checks", checks);
}

void cells_of_alert(const struct screen *s, yyjson_mut_val *row)
{
    cells_of_rule(s, row);
    put(s, row, "budget", first_of(s, row, "label budget"));
    if (is(row, "scope", "member")) { /* An address rarely fits into a column here. */
        remark_on(s, row, "for", "for");
        put(s, row, "for", "");
    }
    if (!value_is_set(row, "percent"))
        put(s, row, "percent", "");
    if (!value_is_set(row, "spent") && !value_is_set(row, "limit")) {
        put(s, row, "spent", "");
        put(s, row, "limit", "");
    }
    if (admin_is_true(row, "refused"))
        remark(s, row, "calls were refused");
    remark_on(s, row, "runs out", "runs_out");
}

void cells_of_plan(const struct screen *s, yyjson_mut_val *row)
{
    const double ppm = (double)yyjson_mut_get_uint(yyjson_mut_obj_get(row, "fee_ppm"));
    put(s, row, "fee", screen_format(s, "%.7g%%", ppm / 1e4));
}

/* ---- budgets ---- */

const char *cells_limit(const struct screen *s, yyjson_mut_val *budget)
{
    static const char *const spans[][2] = {{"absolute", " total"},
                                           {"hourly", "/hour"},
                                           {"daily", "/day"},
                                           {"weekly", "/week"},
                                           {"monthly", "/month"}};
    const char *limit = value_phrase(s, budget, "limit");
    for (size_t i = 0; i < sizeof spans / sizeof *spans; i++)
        if (is(budget, "window", spans[i][0]))
            return screen_format(s, "%s%s", limit, spans[i][1]);
    return screen_join(s, limit, " ", value_words(s, admin_text_of(budget, "window").p));
}

static const char *state_of_budget(const struct screen *s, yyjson_mut_val *row)
{
    if (admin_is_true(row, "deleted"))
        return "deleted";
    if (admin_is_true(row, "key_revoked"))
        return "key revoked";
    if (fields_have("unknown too_early", first_of(s, row, "state outlook")))
        return "ok";
    return value_words(s, first_of(s, row, "state outlook"));
}

/* A budget for each member or name has no counter of its own. */
static void show_fullest(const struct screen *s, yyjson_mut_val *row)
{
    const char *fullest = first_of(s, row, "fullest_email fullest_member fullest_name fullest_key");
    put(s, row, "spent", "");
    put(s, row, "left", "");
    if (yyjson_mut_get_uint(yyjson_mut_obj_get(row, "refusing_count")) > 1)
        remark(s, row,
               screen_format(s, "%s%s are refused",
                             admin_is_true(row, "refusing_more") ? "at least " : "",
                             value_text(s, row, "refusing_count")));
    if (fullest[0] != '\0')
        remark(s, row,
               screen_format(s, "fullest: %s, %s of %s", fullest,
                             value_dollars(s, value_nanos(row, "fullest_spent")),
                             value_dollars(s, value_nanos(row, "fullest_limit"))));
}

/* Another budget leaves the member less than LEFT says. */
static void show_binding(const struct screen *s, yyjson_mut_val *row)
{
    const char *owner = screen_format(s, "the %s", value_text(s, row, "binding_scope"));
    if (is(row, "binding_scope", "team"))
        owner = screen_format(s, "team %s", value_text(s, row, "binding_name"));
    else if (is(row, "binding_scope", "org"))
        owner = "the organisation";
    remark(s, row,
           screen_format(s, "%s budget %s of %s, which has %s left",
                         admin_is_true(row, "binding_refuses") ? "refused by" : "bound by",
                         value_text(s, row, "binding"), owner,
                         value_dollars(s, value_nanos(row, "binding_left"))));
}

void cells_of_budget(const struct screen *s, yyjson_mut_val *row)
{
    cells_of_rule(s, row);
    put(s, row, "state", state_of_budget(s, row));
    if (admin_has_notice(row, "idle")) /* SPENT says the same. */
        put(s, row, "notice", "");
    if (value_is_set(row, "binding"))
        show_binding(s, row);
    remark_on(s, row, "refusing since", "refusing_since");
    remark_on(s, row, "runs out", "runs_out");
    if (proto_str_starts_with(admin_text_of(row, "for"), "each "))
        show_fullest(s, row);
    remark_on(s, row, "raised by", "raised");
    remark_on(s, row, "set aside:", "set_aside");
    remark_on(s, row, "written off:", "written_off");
    remark_on(s, row, "only for", "models");
    if (value_is_set(row, "replaced_by"))
        remark_on(s, row, "replaced by budget", "replaced_by");
    else if (admin_is_true(row, "default"))
        remark(s, row, "default");
    if (!is(row, "mode", "hard_block"))
        remark_on(s, row, "mode", "mode");
    put(s, row, "limit", cells_limit(s, row));
    yyjson_mut_obj_remove_key(row, "limit_nanos");
}

/* ---- keys and calls ---- */

void cells_of_key(const struct screen *s, yyjson_mut_val *row)
{
    put(s, row, "owner", first_of(s, row, "email member team_name"));
    if (admin_is_true(row, "revoked"))
        put(s, row, "state", "revoked");
    else if (admin_is_true(row, "blocked"))
        put(s, row, "state", "blocked");
    if (is(row, "state", "blocked") && is(row, "blocked_by", "lead"))
        remark(s, row, "blocked by a lead");
    remark_on(s, row, "stopped:", "stopped");
    remark_on(s, row, "stops", "stops");
    remark_on(s, row, "expires", "expires");
    if (admin_is_true(row, "maker_left"))
        remark(s, row, "its maker has left");
}

void cells_of_member(const struct screen *s, yyjson_mut_val *row)
{
    if (admin_is_true(row, "lead"))
        remark(s, row, "lead");
    if (admin_is_true(row, "finance"))
        remark(s, row, "finance");
}

void cells_of_hold(const struct screen *s, yyjson_mut_val *row)
{
    put(s, row, "key", first_of(s, row, "label key"));
}

void cells_of_sum(const struct screen *s, yyjson_mut_val *row)
{
    if (value_is_set(row, "key_number"))
        put(s, row, "key", first_of(s, row, "key key_number"));
    if (yyjson_mut_obj_get(row, "member") != NULL)
        put(s, row, "member", first_of(s, row, "email member"));
}

void cells_of_call(const struct screen *s, yyjson_mut_val *row)
{
    yyjson_mut_val *refusal = yyjson_mut_obj_get(row, "refusal");
    yyjson_mut_val *last_try = yyjson_mut_arr_get_last(yyjson_mut_obj_get(row, "tries"));
    put(s, row, "who", first_of(s, row, "email key key_number"));
    if (!fields_have("settled released refused", admin_text_of(row, "event").p))
        remark_on(s, row, "", "event");
    if (yyjson_mut_get_uint(yyjson_mut_obj_get(row, "refused")) > 1)
        remark(s, row, screen_format(s, "%s calls", value_text(s, row, "refused")));
    if (!value_is_set(row, "status"))
        put(s, row, "status", "");
    if (is(row, "reason", PROTO_RELEASE_COUNT_NAME))
        remark(s, row, "only counted the input; the call has its own row");
    else
        remark_on(s, row, "", "reason");
    remark_on(s, row, "written off:", "written_off");
    if (value_is_set(refusal, "budget"))
        remark(s, row, screen_format(s, "budget %s", first_of(s, refusal, "label budget")));
    if (value_is_set(refusal, "guardrail"))
        remark(s, row, screen_format(s, "guardrail %s", value_text(s, refusal, "guardrail")));
    const uint64_t status = yyjson_mut_get_uint(yyjson_mut_obj_get(row, "status"));
    if (is(last_try, "cause", "stopped") && status == 402)
        remark(s, row, "Holdfast cut the answer off when its money ran out");
    else if (is(last_try, "cause", "stopped") && status == 400)
        remark(s, row, "Holdfast's own output limit, or a guardrail, ended the answer");
    else if (value_is_set(last_try, "cause"))
        remark(s, row,
               screen_join(s, value_text(s, last_try, "provider"), ": ",
                           value_text(s, last_try, "cause")));
}

struct key_use {
    const char *name;
    uint64_t number;
    yyjson_mut_val *row;
};

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct key_use *)a)->name, ((const struct key_use *)b)->name);
}

void cells_tell_keys_apart(const struct screen *s, yyjson_mut_val *rows)
{
    struct key_use *uses = calloc(yyjson_mut_arr_size(rows) + 1, sizeof *uses);
    size_t n = 0;
    CHECK(uses != NULL);
    JSON_EACH (row, rows) {
        const uint64_t number = yyjson_mut_get_uint(yyjson_mut_obj_get(row, "key_number"));
        if (number != 0 && value_is_set(row, "key"))
            uses[n++] = (struct key_use){admin_text_of(row, "key").p, number, row};
    }
    qsort(uses, n, sizeof *uses, by_name);
    for (size_t first = 0, end = 0; first < n; first = end) {
        bool is_shared = false;
        for (; end < n && by_name(&uses[first], &uses[end]) == 0; end++)
            is_shared |= uses[end].number != uses[first].number;
        for (size_t i = first; is_shared && i < end; i++) {
            const char *which = first_of(s, uses[i].row, "key_email email key_public key_number");
            put(s, uses[i].row, "key", screen_format(s, "%s (%s)", uses[i].name, which));
        }
    }
    free(uses);
}

/* ---- the audit trail ---- */

/* The ledger describes a record by words such as limit=100.00 and name="two words". */
static const char *next_word(const struct screen *s, struct proto_str *rest)
{
    struct proto_str word = {rest->p, 0};
    for (bool quoted = false; word.n < rest->n && (quoted || word.p[word.n] != ' '); word.n++)
        if (word.p[word.n] == '"')
            quoted = !quoted;
    *rest = (struct proto_str){rest->p + word.n, rest->n - word.n};
    (void)proto_str_take(rest, ' ');
    return admin_copy(s->doc, word).p;
}

/* Returns the words of `text` that `other` lacks. */
static const char *own_words(const struct screen *s, struct proto_str text, struct proto_str other)
{
    const char *padded = screen_format(s, " %s ", other.p), *own = "";
    while (text.n > 0) {
        const char *word = next_word(s, &text);
        if (strstr(padded, screen_format(s, " %s ", word)) == NULL)
            own = screen_join(s, own, " ", value_with_times(s, word));
    }
    return own;
}

void cells_of_audit(const struct screen *s, yyjson_mut_val *row)
{
    struct proto_str before = admin_text_of(row, "before"), after = admin_text_of(row, "after");
    const char *from = own_words(s, before, after), *to = own_words(s, after, before);
    put(s, row, "who", first_of(s, row, "who role"));
    if (before.n == 0 || after.n == 0 || proto_str_eq(before, after)) {
        put(s, row, "change", value_with_times(s, first_of(s, row, "after before")));
        return;
    }
    const char *change = screen_arrow(s, from[0] != '\0' ? from : "-", to[0] != '\0' ? to : "-");
    const char *record = next_word(s, &before);
    if (strcmp(record, next_word(s, &after)) == 0)
        change = screen_join(s, record, ": ", change);
    put(s, row, "change", change);
}
