/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/lists.h"

#include "proto/text/str.h"
#include "tools/ctl/terminal/cells.h"

/* A column is the name of a field. "id=budget" shows the field `budget` under the title ID. */
static const struct view {
    const char *lists;
    const char *having; /* A field that tells two lists of one name apart, or NULL. */
    const char *needed, *optional;
    cells_maker *make_cells;
} views[] = {
    {"alerts", NULL, "time kind budget spent limit", "percent for resets", cells_of_alert},
    {"attention", NULL, "severity kind org since text advice", NULL, NULL},
    {"audit", NULL, "id=number time action who about", "ip change reason", cells_of_audit},
    {"batches", NULL, "id=batch state model held charged", "created lines provider key cancel hold",
     NULL},
    {"bindings", NULL, "for guardrail hides", NULL, cells_of_rule},
    {"budgets", NULL, "id=budget name=label for limit spent state left",
     "resets=reset held forecast", cells_of_budget},
    {"calls facts", NULL, "id time status who model spent",
     "in=input_tokens cached=cached_tokens out=output_tokens ms=took_ms customer provider",
     cells_of_call},
    {"channels", NULL, "id=channel name=label kind to state confirmed", "failure", NULL},
    {"children", NULL, "id=child name=label state budget spent left",
     "key=key_label expires calls refused held set_aside session written_off", NULL},
    {"guardrails", NULL, "name bound always checks", NULL, cells_of_guardrail},
    {"holds", "ends_by_itself", "hold held key ends_by_itself", "created", cells_of_hold},
    {"invites", NULL, "id=invite email role state mail",
     "expires team=team_name invited_by mail_failure", cells_of_member},
    {"items", NULL, "id=item to state attempts next_attempt", "alert owner why", NULL},
    {"keys", "public", "id=key name=label public owner spent_ever=spent state",
     "customer env models", cells_of_key},
    {"limits", NULL, "for models rpm tpm parallel",
     "calls tokens running strict skip_cache_reads inherit", cells_of_limit},
    {"members", "member",
     "id=member email role team=team_name spent_ever=spent blocked removed keys_stopped",
     "keys name signed_in sso scim models", cells_of_member},
    {"nodes", NULL, "id address role state lag build",
     "drift usage_gaps usage_lag clock_offset_ms term applied_index note why", NULL},
    {"orgs", NULL, "name uuid=org balance usage paused deleted",
     "credit_line drawn held promo fees", NULL},
    {"payments", NULL, "id=payment created amount state stuck taken_back debt",
     "automatic email plan intent note", NULL},
    {"plans", NULL, "name fee default retired",
     "prepayment days max_rpm max_tpm max_parallel sign_up_credit", cells_of_plan},
    {"prompts", NULL, "for text", NULL, cells_of_rule},
    {"services", NULL, "id=service name rights revoked", "created", NULL},
    {"teams", NULL, "id=team name keys blocked deleted models", "created", NULL},
    {"tokens", NULL, "id=token name=label role expires revoked stopped",
     "public cause stops made_by", NULL},
    {"usage", NULL,
     "time key team member customer user agent session env model provider other spent calls",
     "errors refused tokens_in=input_tokens cached=cached_tokens tokens_out=output_tokens "
     "p50_ms p95_ms",
     cells_of_sum},
};

static const char *const endings[] = {"deleted", "revoked"};

/* ---- rows ---- */

bool list_has_ended_rows(const struct admin_operation *op)
{
    if (op->rows == NULL)
        return false;
    for (const struct admin_field *f = op->row; f->name != NULL; f++)
        for (size_t i = 0; i < sizeof endings / sizeof *endings; i++)
            if (strcmp(f->name, endings[i]) == 0)
                return true;
    return false;
}

const char *list_hide_ended(const struct screen *s, yyjson_mut_val *rows)
{
    for (size_t i = 0; i < sizeof endings / sizeof *endings; i++) {
        const size_t all = yyjson_mut_arr_size(rows);
        for (size_t k = 0; k < all; k++) {
            yyjson_mut_val *row = yyjson_mut_arr_remove_first(rows);
            if (!admin_is_true(row, endings[i]))
                yyjson_mut_arr_append(rows, row);
        }
        const size_t hidden = all - yyjson_mut_arr_size(rows);
        if (hidden > 0)
            return screen_format(s, "--all also shows %zu %s.", hidden, endings[i]);
    }
    return "";
}

void list_put_refused_first(const struct screen *s, yyjson_mut_val *rows)
{
    yyjson_mut_val *others = yyjson_mut_arr(s->doc);
    for (size_t left = yyjson_mut_arr_size(rows); left > 0; left--) {
        yyjson_mut_val *row = yyjson_mut_arr_remove_first(rows);
        yyjson_mut_arr_append(value_is_set(row, "refusing_since") ? rows : others, row);
    }
    while (yyjson_mut_arr_size(others) > 0)
        yyjson_mut_arr_append(rows, yyjson_mut_arr_remove_first(others));
}

/* ---- columns ---- */

static const struct view *view_of(const char *list, yyjson_mut_val *row)
{
    for (const struct view *v = views; v < views + sizeof views / sizeof *views; v++)
        if (fields_have(v->lists, list) && (!v->having || yyjson_mut_obj_get(row, v->having)))
            return v;
    return NULL;
}

static void add_columns(struct table *t, const struct screen *s, yyjson_mut_val *rows,
                        const char *columns, bool optional)
{
    for (const char *column; (column = fields_next(s, &columns)) != NULL;) {
        struct proto_str field = proto_str_of(column);
        const char *title = admin_copy(s->doc, proto_str_take(&field, '=')).p;
        if (field.n > 0) {
            const char *nanos = screen_format(s, "%s_nanos", field.p);
            const char *title_nanos = screen_format(s, "%s_nanos", title);
            JSON_EACH (row, rows) {
                yyjson_mut_obj_remove_key(row, title);
                yyjson_mut_obj_rename_key(s->doc, row, nanos, title_nanos);
                yyjson_mut_obj_rename_key(s->doc, row, field.p, title);
            }
        }
        /* The first column is always shown, but a report has only the fields that were asked for. */
        if (t->n > 0 || yyjson_mut_obj_get(yyjson_mut_arr_get_first(rows), title) != NULL)
            table_add(t, title, optional);
    }
}

void list_prepare(struct table *t, const struct screen *s, const char *list, yyjson_mut_val *rows,
                  const char *const *columns)
{
    const struct view *view = view_of(list, yyjson_mut_arr_get_first(rows));
    if (view == NULL) {
        for (; *columns != NULL; columns++)
            table_add(t, *columns, false);
        return;
    }
    cells_tell_keys_apart(s, rows);
    if (view->make_cells != NULL) {
        JSON_EACH (row, rows)
            view->make_cells(s, row);
    }
    add_columns(t, s, rows, view->needed, false);
    add_columns(t, s, rows, view->optional, true);
    table_add(t, "remark", false);
    table_add(t, "notice", false);
}

const char *list_print(const struct screen *s, const char *list, yyjson_mut_val *rows,
                       const char *const *columns)
{
    struct table t = {0};
    list_prepare(&t, s, list, rows, columns);
    (void)table_fit(&t, s, rows);
    table_print_head(&t, s);
    table_print_rows(&t, s, rows);
    return table_legend(&t, s);
}
