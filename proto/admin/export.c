/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/export.h"

#include "proto/admin/columns.h"
#include "proto/base/csv.h"

#include <stdlib.h>

const char *admin_format_name(enum admin_format format)
{
    static const char *const names[] = {"json",  "csv",  "raw-csv", "ndjson",
                                        "excel", "text", "html"};
    return names[format];
}

static bool put(struct base_buf *out, const char *text)
{
    return text && base_buf_add(out, text, strlen(text)) == 0;
}

static bool put_cell(struct base_buf *out, yyjson_mut_val *v, bool defuse)
{
    if (!v || yyjson_mut_is_null(v))
        return true;
    if (yyjson_mut_is_str(v))
        return base_csv_put(out, yyjson_mut_get_str(v), defuse);
    char *json = yyjson_mut_val_write(v, 0, NULL);
    bool ok = json && base_csv_put(out, json, defuse && yyjson_mut_is_ctn(v));
    free(json);
    return ok;
}

/* Excel makes a number or a date of "007", "12e3" or "3-4", and rounds long numbers. Quotes do not
 * stop it. A formula that is only a text does, and these characters cannot end that text. */
static bool is_altered(const char *text)
{
    const size_t digits = strspn(text, "0123456789");
    if (digits == 0 || text[strspn(text, "0123456789eE.,:/-")] != '\0')
        return false;
    return text[digits] != '\0' || digits > 11 || (text[0] == '0' && digits > 1);
}

static bool put_member(const struct admin_export *e, const struct admin_field *f,
                       yyjson_mut_val *row, struct base_buf *out)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(row, f->name);
    const char *text = yyjson_mut_get_str(v);
    if (e->format == ADMIN_EXCEL && f->kind == ADMIN_TEXT && text && is_altered(text))
        return put(out, "\"=\"\"") && put(out, text) && put(out, "\"\"\"");
    return put_cell(out, v, e->format != ADMIN_RAW_CSV && f->kind != ADMIN_MONEY);
}

static bool has_local_time(const struct admin_export *e)
{
    return e->format == ADMIN_EXCEL && e->period && !admin_period_is_utc(e->period) &&
           (e->query->head.kind != PROTO_QUERY_usage || e->query->usage.step != 0);
}

/* "2026-10-25 02:30:00" */
static bool put_local_time(const struct admin_export *e, yyjson_mut_val *row, struct base_buf *out)
{
    char text[ADMIN_LOCAL_TEXT];
    int64_t time_us;
    if (!admin_period_time_of(row, &time_us))
        return true;
    admin_period_local(e->period, time_us, text);
    text[strlen("2026-10-25")] = ' ';
    return base_buf_add(out, text, strlen("2026-10-25 02:30:00")) == 0;
}

/* Tables in users' databases have a fixed list of columns for calls. So these come only on request,
 * and last. */
static bool is_of_member(const struct admin_export *e, const struct admin_field *f)
{
    const unsigned kind = e->query->head.kind;
    return (kind == PROTO_QUERY_calls || kind == PROTO_QUERY_facts) &&
           f->at >= offsetof(struct proto_call_row, member);
}

static bool put_columns(const struct admin_export *e, yyjson_mut_val *row, bool of_member,
                        struct base_buf *out)
{
    const char *comma = of_member ? "," : "";
    for (const struct admin_field *f = e->op->row; f->name; f++) {
        if (!admin_shown(f, e->query) || !admin_is_fixed_column(e->op, f) ||
            is_of_member(e, f) != of_member)
            continue;
        if (!put(out, comma) || !(row ? put_member(e, f, row, out) : put(out, f->name)))
            return false;
        comma = ",";
    }
    return true;
}

/* row NULL: the names of the columns. */
static bool put_csv(const struct admin_export *e, yyjson_mut_val *row, struct base_buf *out)
{
    if (!put_columns(e, row, false, out))
        return false;
    if (has_local_time(e) &&
        !(put(out, ",") && (row ? put_local_time(e, row, out) : put(out, "local_time"))))
        return false;
    const bool with_member = yyjson_mut_get_bool(yyjson_mut_obj_get(e->request, "with_member"));
    return (!with_member || put_columns(e, row, true, out)) && put(out, "\n");
}

static bool put_json(yyjson_mut_val *row, struct base_buf *out)
{
    char *json = yyjson_mut_val_write(row, 0, NULL);
    bool ok = put(out, json) && put(out, "\n");
    free(json);
    return ok;
}

bool admin_export_head(const struct admin_export *e, struct base_buf *out)
{
    if (e->format == ADMIN_EXCEL && !put(out, "\xef\xbb\xbf"))
        return false;
    return e->format == ADMIN_NDJSON || put_csv(e, NULL, out);
}

bool admin_export_object(const struct admin_export *e, yyjson_mut_val *row, struct base_buf *out)
{
    return e->format == ADMIN_NDJSON ? put_json(row, out) : put_csv(e, row, out);
}

/* An empty cell would say that there is no address. */
static void mark_sealed(const struct admin_export *e, const union admin_row *row,
                        yyjson_mut_doc *doc, yyjson_mut_val *object, const char *notice)
{
    yyjson_mut_obj_add_str(doc, object, "notice", notice);
    for (const struct admin_field *f = e->op->row; f->name && e->format != ADMIN_NDJSON; f++) {
        const struct proto_str *sealed = (const void *)((const char *)row + f->at);
        yyjson_mut_val *v = yyjson_mut_obj_get(object, f->name);
        if (f->kind == ADMIN_SEALED && sealed->n > 0 && yyjson_mut_is_null(v))
            yyjson_mut_set_str(v, "(sealed: needs its vault.key)");
    }
}

bool admin_export_row(const struct admin_export *e, const union admin_row *row,
                      struct base_buf *out)
{
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *object = yyjson_mut_obj(doc);
    bool ok = object != NULL;
    if (ok) {
        const char *notice = admin_write_row(doc, object, e->op, e->query, row, e->vault);
        if (admin_keeps(e->op, e->request, object)) {
            if (notice)
                mark_sealed(e, row, doc, object, notice);
            ok = admin_export_object(e, object, out);
        }
    }
    yyjson_mut_doc_free(doc);
    return ok;
}
