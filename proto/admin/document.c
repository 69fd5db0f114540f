/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/document.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

const char *admin_form_name(unsigned form)
{
    return form == ADMIN_PLAIN ? "text" : form == ADMIN_HTML ? "html" : admin_format_name(form);
}

struct admin_document *admin_document_new(const struct admin_operation *op, yyjson_mut_doc *doc,
                                          yyjson_mut_val *request, const struct proto_query *asked,
                                          yyjson_mut_val *out)
{
    struct admin_document *d = malloc(sizeof *d);
    void *own = calloc(1, op->author->size);
    if (!d || !own) {
        free(d);
        free(own);
        return NULL;
    }
    *d = (struct admin_document){.op = op,
                                 .doc = doc,
                                 .request = request,
                                 .out = out,
                                 .asked = *asked,
                                 .dashes = "",
                                 .own = own};
    struct proto_usage_query *u = &d->asked.usage;
#define X(name) u->name = proto_name_trim(u->name).n > 0 ? proto_name_trim(u->name) : u->name;
    PROTO_USAGE_NAMES(X)
#undef X
    return d;
}

void admin_document_free(void *document)
{
    struct admin_document *d = document;
    base_buf_close(&d->list);
    free(d->own);
    free(d);
}

bool admin_document_fail(struct admin_document *d, enum proto_code code, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    (void)vsnprintf(d->why, sizeof d->why, format, list);
    va_end(list);
    d->code = code;
    return false;
}

/* ---- queries ---- */

static bool unreadable(struct admin_document *d)
{
    return admin_document_fail(d, PROTO_MALFORMED, "the ledger's answer cannot be read");
}

bool admin_document_next(struct admin_document *d, struct proto_query *query)
{
    *query = (struct proto_query){0};
    if (d->queries++ == 0)
        query->head.kind = d->by_key ? PROTO_QUERY_calendar : PROTO_QUERY_orgs;
    else if (d->code == PROTO_OK && d->rows == 0 && d->kind != PROTO_QUERY_usage)
        return unreadable(d);
    else if (d->code != PROTO_OK || !d->op->author->next(d, query))
        return false;
    query->head.org = d->asked.head.org;
    d->kind = query->head.kind;
    d->rows = 0;
    return true;
}

const char *admin_document_keep(const struct admin_document *d, struct proto_str text)
{
    const char *copy = yyjson_mut_get_str(yyjson_mut_strncpy(d->doc, text.n ? text.p : "", text.n));
    return copy ? copy : "";
}

static bool take_org(struct admin_document *d, const struct proto_org_row *org)
{
    d->name = admin_document_keep(d, org->name);
    d->title = org->title.n > 0 ? admin_document_keep(d, org->title) : d->name;
    d->billing_day = org->billing_day;
    d->created_us = org->created_us;
    return admin_period_begin(&d->period, org, d->request, &d->asked) || unreadable(d);
}

bool admin_document_row(struct admin_document *d, struct proto_str bytes)
{
    union admin_row row;
    if (!admin_row_get(d->kind, bytes, &row))
        return unreadable(d);
    if (++d->rows > ADMIN_DOCUMENT_ROWS)
        return admin_document_fail(d, PROTO_USAGE_TOO_WIDE,
                                   "that needs more than %d rows of usage: ask for one customer, "
                                   "team or key",
                                   ADMIN_DOCUMENT_ROWS);
    if (d->queries == 1)
        return take_org(d, &row.orgs);
    d->op->author->row(d, &row);
    return d->code == PROTO_OK;
}

/* ---- JSON ---- */

void admin_document_notice(struct admin_document *d, const char *text)
{
    char all[4 * ADMIN_NOTICE_MAX];
    const char *before = admin_text_at(d->out, "/notice");
    (void)snprintf(all, sizeof all, "%s%s%s", before ? before : "", before ? "\n" : "", text);
    admin_document_text(d, d->out, "notice", proto_str_of(all));
}

void admin_document_text(const struct admin_document *d, yyjson_mut_val *to, const char *name,
                         struct proto_str text)
{
    admin_write(d->doc, to, &(struct admin_field){.name = name, .kind = ADMIN_TEXT}, &text);
}

void admin_document_money(const struct admin_document *d, yyjson_mut_val *to, const char *name,
                          int64_t nanos)
{
    admin_write(d->doc, to, &(struct admin_field){.name = name, .kind = ADMIN_MONEY}, &nanos);
}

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
    admin_period_write(&period, d->doc, to, d->op);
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
    yyjson_mut_arr_iter all = yyjson_mut_arr_iter_with(d->op->author->table(d, &op.row));
    bool ok = admin_export_head(&e, out);
    for (yyjson_mut_val *row; ok && (row = yyjson_mut_arr_iter_next(&all)) != NULL;)
        ok = admin_export_object(&e, row, out);
    return ok;
}

bool admin_document_print(const struct admin_document *d, unsigned form, struct base_buf *out)
{
    struct paper p = {.out = out, .html = form == ADMIN_HTML, .decimals = 2};
    if (form < ADMIN_FORMATS)
        return print_csv(d, form, out);
    d->op->author->lay_out(d, &p);
    return !p.failed;
}
