/* SPDX-License-Identifier: Apache-2.0
 * The rows of a query, as the table in proto/admin describes them.
 */
#include "tools/ctl/ctl.h"

#include "proto/base/check.h"

#include <errno.h>
#include <stdio.h>

struct listing {
    const struct admin_operation *op;
    const struct proto_query *query;
    const struct admin_period *period; /* of a report; NULL: none */
    struct base_buf lines;             /* of an export, not yet printed */
    yyjson_mut_val *rows;              /* NULL: there is one row */
    int64_t left;                      /* rows; 0: any number */
};

static int add_row(struct ctl *c, struct proto_str bytes, void *ctx)
{
    struct listing *l = ctx;
    union admin_row row;
    if (!admin_row_get(l->op->query, bytes, &row))
        return -EBADMSG;
    yyjson_mut_val *to = l->rows ? yyjson_mut_obj(c->doc) : c->out;
    const char *notice = admin_write_row(c->doc, to, l->op, l->query, &row, ctl_vault(c));
    if (notice && !yyjson_mut_obj_get(c->out, "notice"))
        out_text(c, c->out, "notice", notice);
    if (!admin_keeps(l->op, c->request, to))
        return 0;
    yyjson_mut_arr_append(l->rows, to);
    return !l->rows || --l->left == 0;
}

static void print_lines(struct base_buf *lines)
{
    if (base_buf_len(lines) > 0)
        (void)fwrite(base_buf_at(lines), 1, base_buf_len(lines), stdout);
    base_buf_clear(lines);
}

static struct admin_export export_of(struct ctl *c, const struct listing *l)
{
    return (struct admin_export){c->format, l->op, l->query, l->period, ctl_vault(c), c->request};
}

static int print_row(struct ctl *c, struct proto_str bytes, void *ctx)
{
    struct listing *l = ctx;
    const struct admin_export e = export_of(c, l);
    const size_t before = base_buf_len(&l->lines);
    if (!admin_export_row(&e, bytes, &l->lines))
        return -EBADMSG;
    if (base_buf_len(&l->lines) == before) /* it is not wanted */
        return 0;
    print_lines(&l->lines);
    return --l->left == 0 || ferror(stdout);
}

/* A query that is refused prints nothing, not even the head. */
static int print_rows(struct ctl *c, struct listing *l)
{
    const struct admin_export e = export_of(c, l);
    CHECK(admin_export_head(&e, &l->lines));
    int rv = ctl_ask(c, l->query, false, print_row, l);
    if (rv == CTL_OK)
        print_lines(&l->lines);
    base_buf_close(&l->lines);
    return ferror(stdout) ? ctl_fail(c, CTL_USAGE, "output", "the output cannot be written") : rv;
}

static int read_page(struct ctl *c, uint64_t after, yyjson_mut_val **page, void *ctx)
{
    struct listing *l = ctx;
    struct proto_query q = *l->query;
    q.head.after = after;
    *page = yyjson_mut_obj(c->doc);
    l->rows = yyjson_mut_obj_add_arr(c->doc, *page, l->op->rows);
    int rv = ctl_open(c, true);
    if (rv == CTL_OK)
        rv = ctl_ask_page(c, &q, false, add_row, l);
    out_uint(c, *page, "next", q.head.after);
    return rv;
}

static const char *columns[ADMIN_FIELDS_MAX + 1]; /* of the command's table */

yyjson_mut_val *ctl_table(struct ctl *c, const struct admin_operation *op,
                          const struct proto_query *query)
{
    unsigned n = 0;
    for (const struct admin_field *f = op->row; f->name; f++)
        if (!f->detail && admin_shown(f, query))
            columns[n++] = f->name;
    CHECK(n <= ADMIN_FIELDS_MAX);
    return out_table(c, op->rows, columns);
}

static bool has_value(yyjson_mut_val *row, const char *name)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(row, name);
    return yyjson_mut_get_bool(v) || yyjson_mut_get_uint(v) > 0 ||
           ((yyjson_mut_is_str(v) || yyjson_mut_is_arr(v)) && yyjson_mut_get_len(v) > 0);
}

static void drop_if_empty(yyjson_mut_val *rows, const char *name)
{
    yyjson_mut_arr_iter all = yyjson_mut_arr_iter_with(rows);
    for (yyjson_mut_val *row; (row = yyjson_mut_arr_iter_next(&all)) != NULL;)
        if (has_value(row, name))
            return;
    unsigned n = 0;
    for (unsigned i = 0; columns[i]; i++)
        if (strcmp(columns[i], name) != 0)
            columns[n++] = columns[i];
    columns[n] = NULL;
}

void ctl_drop_empty(struct ctl *c, const struct admin_operation *op)
{
    for (const struct admin_field *f = op->row; f && f->name && !c->json; f++) {
        if (f->sparse && op->rows)
            drop_if_empty(yyjson_mut_obj_get(c->out, op->rows), f->name);
        else if (f->sparse && !has_value(c->out, f->name))
            yyjson_mut_obj_remove_key(c->out, f->name);
    }
}

static int list(struct ctl *c, struct listing *l)
{
    if (c->follow)
        return ctl_follow(c, l->op, l->query, read_page, l);
    if (c->format)
        return print_rows(c, l);
    l->rows = l->op->rows ? ctl_table(c, l->op, l->query) : NULL;
    return ctl_ask(c, l->query, false, add_row, l);
}

int ctl_rows(struct ctl *c, const struct admin_operation *op, const struct proto_query *query,
             int64_t limit)
{
    return list(c, &(struct listing){.op = op, .query = query, .left = limit});
}

/* ---- reports ---- */

struct report {
    struct admin_period period;
    yyjson_mut_val *request;
    struct proto_query *query;
};

static int take_org(struct ctl *c, struct proto_str bytes, void *ctx)
{
    struct report *r = ctx;
    union admin_row row;
    (void)c;
    return admin_row_get(PROTO_QUERY_orgs, bytes, &row) &&
                   admin_period_begin(&r->period, &row.orgs, r->request, r->query)
               ? 1
               : -EBADMSG;
}

static int take_bound(struct ctl *c, struct proto_str bytes, void *ctx)
{
    (void)c;
    return admin_period_row(ctx, bytes) ? 0 : -EBADMSG;
}

int ctl_report(struct ctl *c, const struct admin_operation *op, yyjson_mut_val *request,
               struct proto_query *query, int64_t limit)
{
    struct report r = {.request = request, .query = query};
    struct proto_query bounds;
    char notice[ADMIN_NOTICE_MAX];
    int rv = ctl_query(c, PROTO_QUERY_orgs, &query->head.org, 0, false, take_org, &r);
    if (rv == CTL_OK && r.period.offsets_n == 0)
        rv = ctl_fail(c, CTL_UNAVAILABLE, "protocol", "the ledger's answer has no organisation");
    if (rv == CTL_OK && admin_period_query(query, &bounds))
        rv = ctl_ask(c, &bounds, false, take_bound, &r.period);
    if (rv == CTL_OK && c->format && admin_period_notice(&r.period, notice))
        (void)fprintf(stderr, "holdfastctl: %s\n", notice);
    if (rv == CTL_OK)
        rv = list(c,
                  &(struct listing){.op = op, .query = query, .period = &r.period, .left = limit});
    if (rv == CTL_OK && !c->format) {
        admin_period_write(&r.period, c->doc, c->out, op);
        ctl_report_for_people(c, op);
    }
    return rv;
}

/* Above the table of a search: what its columns leave out. */
static void tell_why(struct ctl *c, yyjson_mut_val *rows)
{
    yyjson_mut_val *lines = yyjson_mut_arr(c->doc);
    yyjson_mut_arr_iter all = yyjson_mut_arr_iter_with(rows);
    for (yyjson_mut_val *row; (row = yyjson_mut_arr_iter_next(&all)) != NULL;) {
        const char *p = yyjson_mut_get_str(yyjson_mut_obj_get(row, "why"));
        for (size_t n; p && *p; p += n + (p[n] == '\n')) {
            n = strcspn(p, "\n");
            yyjson_mut_arr_add_strncpy(c->doc, lines, p, n);
        }
    }
    if (yyjson_mut_arr_size(lines) > 0)
        yyjson_mut_obj_add_val(c->doc, c->out, "why", lines);
}

void ctl_report_for_people(struct ctl *c, const struct admin_operation *op)
{
    yyjson_mut_val *period = c->json ? NULL : yyjson_mut_obj_remove_key(c->out, "period");
    yyjson_mut_arr_iter rows = yyjson_mut_arr_iter_with(yyjson_mut_obj_get(c->out, op->rows));
    if (!period)
        return;
    if (op->query == PROTO_QUERY_calls && yyjson_mut_obj_get(c->request, "call"))
        tell_why(c, yyjson_mut_obj_get(c->out, op->rows));
    else
        yyjson_mut_obj_add_val(c->doc, c->out, "period", yyjson_mut_obj_remove_key(period, "text"));
    yyjson_mut_obj_add_val(c->doc, c->out, "note", yyjson_mut_obj_remove_key(period, "notice"));
    for (yyjson_mut_val *row; (row = yyjson_mut_arr_iter_next(&rows)) != NULL;) {
        yyjson_mut_val *local = yyjson_mut_obj_remove_key(row, "local_time");
        if (local)
            yyjson_mut_obj_put(row, yyjson_mut_str(c->doc, "time"), local);
    }
}

int ctl_show(struct ctl *c, const struct proto_query_head *query)
{
    for (unsigned n = 0; admin_nouns[n]; n++)
        for (const struct admin_operation *op = admin_nouns[n]->operations; op->summary; op++)
            if (op->query == query->kind && !op->rows)
                return ctl_rows(c, op, &(struct proto_query){.head = *query}, 0);
    CHECK(false);
}
