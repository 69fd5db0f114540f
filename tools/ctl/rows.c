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
    struct base_buf lines; /* of an export, not yet printed */
    yyjson_mut_val *rows;  /* NULL: there is one row */
    int64_t left;          /* rows; 0: any number */
};

static int add_row(struct ctl *c, struct proto_str bytes, void *ctx)
{
    struct listing *l = ctx;
    union admin_row row;
    if (!admin_row_get(l->op->query, bytes, &row))
        return -EBADMSG;
    yyjson_mut_val *to = l->rows ? out_row(c, l->rows) : c->out;
    admin_write_row(c->doc, to, l->op, l->query, &row);
    return !l->rows || --l->left == 0;
}

static void print_lines(struct base_buf *lines)
{
    if (base_buf_len(lines) > 0)
        (void)fwrite(base_buf_at(lines), 1, base_buf_len(lines), stdout);
    base_buf_clear(lines);
}

static int print_row(struct ctl *c, struct proto_str bytes, void *ctx)
{
    struct listing *l = ctx;
    if (!admin_export_row(&(struct admin_export){c->format, l->op, l->query}, bytes, &l->lines))
        return -EBADMSG;
    print_lines(&l->lines);
    return --l->left == 0 || ferror(stdout);
}

/* A query that is refused prints nothing, not even the head. */
static int print_rows(struct ctl *c, struct listing *l)
{
    CHECK(admin_export_head(&(struct admin_export){c->format, l->op, l->query}, &l->lines));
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

yyjson_mut_val *ctl_table(struct ctl *c, const struct admin_operation *op,
                          const struct proto_query *query)
{
    static const char *columns[ADMIN_FIELDS_MAX + 1];
    unsigned n = 0;
    for (const struct admin_field *f = op->row; f->name; f++)
        if (!f->detail && admin_shown(f, query))
            columns[n++] = f->name;
    CHECK(n <= ADMIN_FIELDS_MAX);
    return out_table(c, op->rows, columns);
}

int ctl_rows(struct ctl *c, const struct admin_operation *op, const struct proto_query *query,
             int64_t limit)
{
    struct listing l = {.op = op, .query = query, .left = limit};
    if (c->follow)
        return ctl_follow(c, op, query, read_page, &l);
    if (c->format)
        return print_rows(c, &l);
    l.rows = op->rows ? ctl_table(c, op, query) : NULL;
    return ctl_ask(c, query, false, add_row, &l);
}

int ctl_show(struct ctl *c, const struct proto_query_head *query)
{
    for (unsigned n = 0; admin_nouns[n]; n++)
        for (const struct admin_operation *op = admin_nouns[n]->operations; op->summary; op++)
            if (op->query == query->kind && !op->rows)
                return ctl_rows(c, op, &(struct proto_query){.head = *query}, 0);
    CHECK(false);
}
