/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/statement/document.h"

#include "proto/base/format.h"

#include <stdlib.h>

bool admin_document_fail(struct admin_document *d, enum proto_code code, const char *format, ...)
{
    BASE_FORMAT(d->task->why, sizeof d->task->why, format);
    d->task->status = (int)proto_code_http(code);
    d->task->error = proto_code_name(code);
    return false;
}

/* ---- JSON ---- */

static void add_day(const struct admin_document *d, yyjson_mut_val *to, const char *name,
                    int64_t time_us)
{
    char text[ADMIN_LOCAL_TEXT];
    admin_period_local(&d->period, time_us, text);
    yyjson_mut_obj_add_strncpy(d->doc, to, name, text, strcspn(text, "T"));
}

void admin_document_period(const struct admin_document *d, yyjson_mut_val *to,
                           struct proto_span span)
{
    struct admin_period period = d->period;
    period.asked = period.added = span;
    period.plain_date = period.zoned = false;
    admin_period_write(&period, d->doc, to, d->task->op);
    to = yyjson_mut_obj_get(to, "period");
    yyjson_mut_obj_remove_key(to, "as_asked");
    add_day(d, to, "first_day", span.start_us);
    add_day(d, to, "last_day", span.end_us - 1);
}

/* ---- the other forms ---- */

static bool print_csv(const struct admin_document *d, enum admin_format format,
                      struct base_buf *out)
{
    struct admin_operation op = {0};
    const struct proto_query none = {0};
    const struct admin_export e = {.format = format, .op = &op, .query = &none};
    yyjson_mut_arr_iter all = yyjson_mut_arr_iter_with(d->task->op->author->table(d, &op.row));
    bool ok = admin_export_head(&e, out);
    for (yyjson_mut_val *row; ok && (row = yyjson_mut_arr_iter_next(&all)) != NULL;)
        ok = admin_export_object(&e, row, out);
    return ok;
}

static void print(struct admin_task *t, const struct admin_document *d)
{
    struct paper p = {.out = &t->output, .html = t->format == ADMIN_HTML, .decimals = 2};
    p.small_amounts = admin_is_true(d->request, "small_amounts");
    if (admin_is_export(t->format))
        p.failed = !print_csv(d, t->format, &t->output);
    else
        t->op->author->lay_out(d, &p);
    if (p.failed)
        admin_task_fail(t, 503, "unavailable", "out of memory");
    else
        admin_task_yield(t, ADMIN_TASK_OUTPUT, NULL);
}

/* ---- the stages ---- */

static bool take_row(struct admin_task *t, const union admin_row *row)
{
    struct admin_document *d = t->own;
    if (++d->rows > ADMIN_DOCUMENT_ROWS && t->query.head.kind == PROTO_QUERY_usage)
        return admin_document_fail(d, PROTO_USAGE_TOO_WIDE,
                                   "that needs more than %d rows of usage: ask for one customer, "
                                   "team or key",
                                   ADMIN_DOCUMENT_ROWS);
    t->op->author->row(d, row);
    return !t->error && !d->enough;
}

static void ask_author(struct admin_task *t)
{
    struct admin_document *d = t->own;
    struct proto_query q = {0};
    if (d->rows == 0 && (!d->name || t->query.head.kind == PROTO_QUERY_month))
        admin_document_fail(d, PROTO_MALFORMED, "the ledger's answer cannot be read");
    else if (t->op->author->next(d, &q))
        admin_task_ask(t, &q, take_row, ask_author);
    else if (t->format && !t->error)
        print(t, d);
    d->rows = 0;
    d->enough = false;
}

static bool take_org(struct admin_task *t, const union admin_row *row)
{
    struct admin_document *d = t->own;
    const struct proto_org_row *org = &row->orgs;
    d->name = admin_copy(d->doc, org->name).p;
    d->title = org->title.n > 0 ? admin_copy(d->doc, org->title).p : d->name;
    d->billing_day = org->billing_day;
    d->created_us = org->created_us;
    d->has_deposits = org->funding != -org->drawn;
    d->has_terms = org->fee_ppm != 0 || org->fees != 0 || org->credit_line != PROTO_CREDIT_LINE_MAX;
    if (admin_period_begin(&d->period, org, d->request, &d->asked))
        d->rows++;
    return false;
}

static void release(void *document)
{
    struct admin_document *d = document;
    base_buf_close(&d->list);
    free(d);
}

void admin_document_begin(struct admin_task *t)
{
    const uint8_t kind = t->own_key ? PROTO_QUERY_calendar : PROTO_QUERY_orgs;
    struct admin_document *d = calloc(1, sizeof *d + t->op->author->size);
    if (!d) {
        admin_task_fail(t, 503, "unavailable", "out of memory");
        return;
    }
    *d = (struct admin_document){.task = t,
                                 .doc = t->reader.doc,
                                 .request = t->reader.object,
                                 .out = t->out,
                                 .asked = t->asked,
                                 .dashes = t->reader.options ? "--" : "",
                                 .own = d + 1};
    struct proto_usage_query *u = &d->asked.usage;
#define X(name) u->name = proto_name_trim(u->name).n > 0 ? proto_name_trim(u->name) : u->name;
    PROTO_USAGE_NAMES(X)
#undef X
    t->own = d;
    t->release = release;
    if (t->op->org == ADMIN_ORG_NONE) {
        d->name = d->title = "all";
        ask_author(t);
        return;
    }
    admin_task_ask(t, &(struct proto_query){.head.kind = kind}, take_org, ask_author);
}
