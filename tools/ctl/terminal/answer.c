/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/answer.h"

#include "proto/admin/advice/advice.h"
#include "proto/base/check.h"
#include "proto/text/str.h"
#include "tools/ctl/terminal/cells.h"
#include "tools/ctl/terminal/document.h"
#include "tools/ctl/terminal/left.h"
#include "tools/ctl/terminal/lists.h"
#include "tools/ctl/terminal/wording.h"

/* ---- adapting an answer ---- */

static void remove_fields(const struct screen *s, yyjson_mut_val *object, const char *fields)
{
    for (const char *field; (field = fields_next(s, &fields)) != NULL;)
        yyjson_mut_obj_remove_key(object, field);
}

static void adapt_budget(struct ctl *c, const struct screen *s)
{
    const char *fields =
        "notice budget label for limit spent held left state remark reset forecast "
        "soft_limit downgrade_to rpm status alert_at forecast_alert counts_since";
    yyjson_mut_val *budget = c->out;
    cells_of_budget(s, budget);
    c->out = yyjson_mut_obj(c->doc);
    yyjson_mut_doc_set_root(c->doc, c->out);
    for (const char *field; (field = fields_next(s, &fields)) != NULL;)
        if (value_is_set(budget, field) || fields_have("spent left", field))
            out_text(c, c->out, field, value_text(s, budget, field));
}

/* A company pays its providers itself. `setup` gives it an unlimited credit line, and it has no
 * deposits, so its accounts only repeat its spend. */
static void hide_unused_credit(const struct screen *s, yyjson_mut_val *org)
{
    if (strcmp(value_phrase(s, org, "credit_line"), "unlimited") != 0 ||
        value_nanos(org, "funding") != -value_nanos(org, "drawn") || value_is_set(org, "debt"))
        return;
    remove_fields(s, org, "balance available promo funding credit_line drawn credit_left debt");
    const char *fields = "fees fee_ppm low_balance";
    for (const char *field; (field = fields_next(s, &fields)) != NULL;)
        if (!value_is_set(org, field))
            yyjson_mut_obj_remove_key(org, field);
}

static void adapt_orgs(struct ctl *c, const struct screen *s, const struct admin_operation *op)
{
    if (op->rows == NULL) {
        hide_unused_credit(s, c->out);
        return;
    }
    yyjson_mut_val *orgs = yyjson_mut_obj_get(c->out, op->rows);
    if (yyjson_mut_arr_size(orgs) == 1)
        hide_unused_credit(s, yyjson_mut_arr_get_first(orgs));
}

void terminal_adapt(struct ctl *c, const struct admin_operation *op)
{
    const struct screen s = screen_open(c->doc);
    if (list_has_ended_rows(op) && !args_given(c->args, "all"))
        out_text(c, c->out, "legend", list_hide_ended(&s, yyjson_mut_obj_get(c->out, op->rows)));
    if (op->query == PROTO_QUERY_budget)
        adapt_budget(c, &s);
    if (op->query == PROTO_QUERY_caller)
        left_adapt(c, &s);
    if (op->query == PROTO_QUERY_member_budgets)
        list_put_refused_first(&s, yyjson_mut_obj_get(c->out, op->rows));
    if (op->query == PROTO_QUERY_orgs)
        adapt_orgs(c, &s, op);
    if (op->query == PROTO_QUERY_refusals)
        out_text(c, c->out, "legend",
                 "These are refused admin requests. For refused calls, see 'holdfastctl calls "
                 "--failed'.");
}

void terminal_adapt_error(struct ctl *c)
{
    const struct screen s = screen_open(c->doc);
    if (c->json || !base_is_for_person(STDERR_FILENO))
        return;
    const char *escaped = "";
    /* In one company, the person who is refused here is often the operator. */
    const bool is_forbidden =
        c->url != NULL && strcmp(c->code, proto_code_name(PROTO_FORBIDDEN)) == 0;
    char *rest = c->error;
    for (const char *line; (line = strsep(&rest, "\n")) != NULL;)
        escaped = screen_join(&s, escaped, "\n", screen_escape(&s, line));
    if (is_forbidden)
        escaped = screen_join(&s, escaped, "\n",
                              "On the server, holdfastctl without --url acts as the operator.");
    (void)snprintf(c->error, sizeof c->error, "%s", escaped);
}

/* ---- printing ---- */

static const char *take_text(struct ctl *c, const char *field)
{
    return admin_text(yyjson_mut_obj_remove_key(c->out, field)).p;
}

static void print_warnings(const struct screen *s, const char *lines)
{
    for (struct proto_str rest = proto_str_of(lines); rest.n > 0;)
        screen_wrap(s, "! ", admin_copy(s->doc, proto_str_take(&rest, '\n')).p);
}

/* A command that is no admin operation has changed something if its answer has a receipt.
 * `hold release` sends many commands, and counts them instead. */
static void replace_receipt(struct ctl *c, const struct screen *s, const char *path)
{
    const struct wording *wording = wording_of(path);
    const bool is_done = value_is_set(c->out, "chain") || value_is_set(c->out, "holds");
    if (wording == NULL || wording->sentence == NULL || !is_done)
        return;
    out_text(c, c->out, "sentence", wording_fill(s, wording->sentence, "", c->out));
    remove_fields(s, c->out, "index ordinal chain duplicate dry_run model");
}

/* A secret or a link is never wrapped, so that it is easy to copy. Its line begins with the field's
 * name, as in a pipe, because scripts also read it through `ssh -t`. */
static void print_change(struct ctl *c, const struct screen *s)
{
    const char *secret = take_text(c, "secret");
    const char *field = take_text(c, "secret_field");
    const char *link = take_text(c, "link");
    if (field[0] == '\0')
        field = "secret";
    screen_wrap(s, "", take_text(c, "sentence"));
    if (link[0] != '\0')
        (void)printf("link  %s\n", screen_escape(s, link));
    if (secret[0] != '\0') {
        screen_wrap(s, "", "Copy this secret now. It is shown only once:");
        (void)printf("%s  %s\n", field, screen_escape(s, secret));
    }
}

/* Returns the lines of a field, or "" if it is not for people. */
static const char *lines_of(const struct screen *s, yyjson_mut_val *object, const char *field)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(object, field);
    const char *lines = "";
    if (strstr(field, "_nanos") != NULL)
        return "";
    if (strchr(admin_text(yyjson_mut_arr_get_first(v)).p, ' ') == NULL)
        return value_text(s, object, field);
    JSON_EACH (sentence, v)
        lines = screen_join(s, lines, "\n", value_with_times(s, admin_text(sentence).p));
    return lines;
}

/* Returns whether it has printed anything. */
static bool print_fields(const struct screen *s, yyjson_mut_val *object)
{
    int width = 0;
    JSON_KEYS (key, object) {
        const struct proto_str field = admin_text(key);
        if ((int)field.n > width && lines_of(s, object, field.p)[0] != '\0')
            width = (int)field.n;
    }
    JSON_KEYS (key, object) {
        const char *field = admin_text(key).p;
        screen_wrap(s, screen_format(s, "%-*s  ", width, screen_escape(s, field)),
                    lines_of(s, object, field));
    }
    return width > 0;
}

void terminal_print(struct ctl *c, const char *path)
{
    struct screen s = screen_open(c->doc);
    s.exact = c->request == NULL; /* Prices, and the drift of the books, are not rounded. */
    yyjson_mut_val *rows = yyjson_mut_obj_remove_key(c->out, c->table);
    const char *legend = take_text(c, "legend");
    const char *headline = take_text(c, "headline");
    screen_wrap(&s, "", headline);
    if (headline[0] != '\0')
        (void)putchar('\n');
    print_warnings(&s, take_text(c, "notice"));
    replace_receipt(c, &s, path);
    print_change(c, &s);
    if (print_fields(&s, c->out) && rows != NULL)
        (void)putchar('\n');
    if (yyjson_mut_arr_size(rows) > 0)
        legend = screen_join(&s, legend, " ", list_print(&s, c->table, rows, c->columns));
    else if (rows != NULL && strcmp(c->table, "attention") == 0)
        (void)puts("Nothing needs attention.");
    else if (rows != NULL && admin_is_true(c->request, "at_risk"))
        (void)puts("No budget is known to be at risk.");
    else if (rows != NULL)
        (void)printf("No %s.\n", c->table);
    if (legend[0] != '\0')
        (void)putchar('\n');
    screen_wrap(&s, "", legend);
}

void terminal_print_document(struct ctl *c, struct base_buf *text)
{
    const struct screen s = screen_open(c->doc);
    document_print(&s, (struct proto_str){base_buf_at(text), (uint32_t)base_buf_len(text)});
}

void terminal_print_table(yyjson_mut_val *rows, const char *const *columns)
{
    struct screen s = screen_open(yyjson_mut_doc_new(NULL));
    CHECK(s.doc != NULL);
    s.exact = true;
    screen_wrap(&s, "", list_print(&s, "", rows, columns));
    yyjson_mut_doc_free(s.doc);
}
