/* SPDX-License-Identifier: Apache-2.0
 * The rows of a query, as the table in proto/admin describes them.
 */
#include "tools/ctl/ctl.h"

#include "proto/admin/budget_state.h"
#include "proto/admin/columns.h"
#include "proto/base/check.h"
#include "tools/ctl/child_tree.h"
#include "tools/ctl/terminal/answer.h"

#include <unistd.h>

const struct admin_operation *ctl_operation_of(unsigned query, bool lists,
                                               char path[ADMIN_PATH_MAX])
{
    for (unsigned n = 0; admin_nouns[n]; n++)
        for (const struct admin_operation *op = admin_nouns[n]->operations; op->summary; op++)
            if (op->query == query && (op->rows != NULL) == lists) {
                admin_path(admin_nouns[n], op, path);
                return op;
            }
    CHECK(false);
}

int ctl_rows(struct ctl *c, struct proto_query_head query, bool lists, yyjson_mut_val *out)
{
    char unused[ADMIN_PATH_MAX];
    struct admin_task t = ctl_task(c, ctl_operation_of(query.kind, lists, unused), query.org);
    t.then = admin_task_rows;
    t.asked.head = query;
    t.out = out;
    return ctl_run(c, &t, NULL);
}

/* ---- columns ---- */

static bool has_value(yyjson_mut_val *row, const char *name)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(row, name);
    const bool is_rare_amount = strcmp(name, "set_aside") == 0 || strcmp(name, "written_off") == 0;
    if (is_rare_amount && yyjson_mut_equals_str(v, "0.00"))
        return false;
    return yyjson_mut_get_bool(v) || yyjson_mut_get_uint(v) > 0 ||
           ((yyjson_mut_is_str(v) || yyjson_mut_is_arr(v)) && yyjson_mut_get_len(v) > 0);
}

static bool any_has_value(yyjson_mut_val *rows, const char *name)
{
    JSON_EACH (row, rows)
        if (has_value(row, name))
            return true;
    return false;
}

/* A call that failed at a provider gets the cause of its last try as its reason. */
static void show_causes(yyjson_mut_val *rows)
{
    yyjson_mut_arr_iter each = yyjson_mut_arr_iter_with(rows);
    yyjson_mut_val *row;
    while ((row = yyjson_mut_arr_iter_next(&each)) != NULL) {
        yyjson_mut_val *last = yyjson_mut_arr_get_last(yyjson_mut_obj_get(row, "tries"));
        const char *cause = yyjson_mut_get_str(yyjson_mut_obj_get(last, "cause"));
        if (cause != NULL && !has_value(row, "reason"))
            (void)yyjson_mut_set_str(yyjson_mut_obj_get(row, "reason"), cause);
    }
}

void ctl_choose_columns(struct ctl *c, const struct admin_operation *op,
                        const struct proto_query *query)
{
    static const char *const of_caller[] = {"budget", "scope", "name",  "window", "limit",  "spent",
                                            "held",   "left",  "reset", "mode",   "models", NULL};
    static const char *columns[ADMIN_FIELDS_MAX + 3];
    yyjson_mut_val *rows = yyjson_mut_obj_get(c->out, op->rows);
    const bool on_terminal = isatty(STDOUT_FILENO);
    const bool shows_budget =
        op->query == PROTO_QUERY_budget || op->command == PROTO_CMD_budget_raise;
    if (shows_budget && !c->json && !base_is_for_person(STDOUT_FILENO))
        admin_budget_state_remove(c->out);
    unsigned n = 0, appended = 0;
    for (const struct admin_field *f = op->row; f && f->name && !c->json; f++) {
        if (!op->rows && f->sparse && !has_value(c->out, f->name))
            yyjson_mut_obj_remove_key(c->out, f->name);
        if (!on_terminal && !admin_is_fixed_column(op, f))
            continue;
        const bool is_empty = f->sparse && !any_has_value(rows, f->name);
        if (!op->rows || f->detail || is_empty || !admin_shown(f, query))
            continue;
        columns[n++] = f->name;
        if (!on_terminal && admin_is_appended_column(op, f))
            appended++;
        CHECK(n <= ADMIN_FIELDS_MAX);
    }
    if (on_terminal && !c->json && !terminal_is_used(c) && any_has_value(rows, "tries")) {
        show_causes(rows);
        columns[n++] = "provider";
    }
    if (any_has_value(rows, "notice")) {
        const char **place = &columns[n - appended];
        memmove(place + 1, place, appended * sizeof *place);
        *place = "notice";
        n++;
    }
    columns[n] = NULL;
    if (op->query == PROTO_QUERY_children && !c->json)
        ctl_child_tree(c->doc, rows);
    c->table = op->rows;
    c->columns = columns;
    if (op->query == PROTO_QUERY_caller) {
        c->table = "budgets";
        c->columns = of_caller;
    }
}

/* ---- reports ---- */

enum { COST_LINE_MAX = 256 };

/* Above the table of a search: what its columns leave out. */
static void tell_why(struct ctl *c, yyjson_mut_val *rows)
{
    yyjson_mut_val *lines = yyjson_mut_arr(c->doc);
    JSON_EACH (row, rows) {
        const char *p = yyjson_mut_get_str(yyjson_mut_obj_get(row, "why"));
        for (size_t n; p && *p; p += n + (p[n] == '\n')) {
            n = strcspn(p, "\n");
            yyjson_mut_arr_add_strncpy(c->doc, lines, p, n);
        }
    }
    if (yyjson_mut_arr_size(lines) > 0)
        yyjson_mut_obj_add_val(c->doc, c->out, "why", lines);
}

static void add_cost_line(struct ctl *c, yyjson_mut_val *lines, struct proto_str text,
                          yyjson_mut_val *amount)
{
    char line[COST_LINE_MAX];
    const char *dollars = admin_text(amount).p;
    const char *sign = "";
    if (dollars[0] == '-') {
        sign = "-";
        dollars++;
    }
    (void)snprintf(line, sizeof line, "%.*s = %s$%s", (int)text.n, text.p, sign, dollars);
    yyjson_mut_arr_add_strcpy(c->doc, lines, line);
}

/* Above the table of a search: the lines that add up to each row's amount. */
static void tell_cost(struct ctl *c, yyjson_mut_val *rows)
{
    yyjson_mut_val *lines = yyjson_mut_arr(c->doc);
    JSON_EACH (row, rows) {
        yyjson_mut_val *bill = yyjson_mut_obj_get(row, "bill");
        yyjson_mut_val *note = yyjson_mut_obj_get(bill, "note");
        if (!bill)
            continue;
        JSON_EACH (line, yyjson_mut_obj_get(bill, "lines"))
            add_cost_line(c, lines, admin_text_of(line, "text"), yyjson_mut_obj_get(line, "amount"));
        add_cost_line(c, lines, proto_str_of("in total"), yyjson_mut_obj_get(row, "spent"));
        if (note)
            yyjson_mut_arr_append(lines, yyjson_mut_val_mut_copy(c->doc, note));
    }
    if (yyjson_mut_arr_size(lines) > 0)
        yyjson_mut_obj_add_val(c->doc, c->out, "cost", lines);
}

void ctl_report_for_people(struct ctl *c, const struct admin_operation *op)
{
    yyjson_mut_val *period = c->json ? NULL : yyjson_mut_obj_remove_key(c->out, "period");
    if (!period)
        return;
    if (op->query == PROTO_QUERY_calls && yyjson_mut_obj_get(c->request, "call")) {
        tell_why(c, yyjson_mut_obj_get(c->out, op->rows));
        tell_cost(c, yyjson_mut_obj_get(c->out, op->rows));
    } else {
        yyjson_mut_obj_add_val(c->doc, c->out, "period", yyjson_mut_obj_remove_key(period, "text"));
    }
    yyjson_mut_obj_add_val(c->doc, c->out, "note", yyjson_mut_obj_remove_key(period, "notice"));
    /* With --url the notice is there already. It stands last in both ways. */
    yyjson_mut_obj_add_val(c->doc, c->out, "notice", yyjson_mut_obj_remove_key(c->out, "notice"));
    JSON_EACH (row, yyjson_mut_obj_get(c->out, op->rows)) {
        yyjson_mut_val *local = yyjson_mut_obj_remove_key(row, "local_time");
        if (local)
            yyjson_mut_obj_put(row, yyjson_mut_str(c->doc, "time"), local);
    }
}
