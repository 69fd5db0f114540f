/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/export.h"

#include <stdlib.h>

const char *admin_format_name(enum admin_format format)
{
    static const char *const names[] = {
        "json", [ADMIN_CSV] = "csv", [ADMIN_RAW_CSV] = "raw-csv", [ADMIN_NDJSON] = "ndjson"};
    return names[format];
}

static bool put(struct base_buf *out, const char *text)
{
    return text && base_buf_add(out, text, strlen(text)) == 0;
}

static bool is_formula(const char *text)
{
    text += strspn(text, " ");
    return text[0] && strchr("=+-@\t\r\n", text[0]);
}

/* Spreadsheets of some countries begin a new cell at a semicolon. */
static bool put_text(struct base_buf *out, const char *text, bool defuse)
{
    const char *quote = strpbrk(text, "\",;\t\r\n") ? "\"" : "";
    bool ok = put(out, quote);
    for (const char *p = text; ok && *p; p++) {
        if (defuse && (p == text || p[-1] == ';') && is_formula(p + strspn(p, "\"")))
            ok = put(out, "'");
        ok = ok && base_buf_add(out, p, 1) == 0 && (*p != '"' || put(out, "\""));
    }
    return ok && put(out, quote);
}

static bool put_cell(struct base_buf *out, yyjson_mut_val *v, bool defuse)
{
    if (!v || yyjson_mut_is_null(v))
        return true;
    if (yyjson_mut_is_str(v))
        return put_text(out, yyjson_mut_get_str(v), defuse);
    char *json = yyjson_mut_val_write(v, 0, NULL);
    bool ok = json && put_text(out, json, defuse && yyjson_mut_is_ctn(v));
    free(json);
    return ok;
}

/* row NULL: the names of the columns. */
static bool put_csv(const struct admin_export *e, yyjson_mut_val *row, struct base_buf *out)
{
    const char *comma = "";
    for (const struct admin_field *f = e->op->row; f->name; f++) {
        const bool defuse = e->format == ADMIN_CSV && f->kind != ADMIN_MONEY;
        if (!admin_shown(f, e->query))
            continue;
        if (!put(out, comma) ||
            !(row ? put_cell(out, yyjson_mut_obj_get(row, f->name), defuse) : put(out, f->name)))
            return false;
        comma = ",";
    }
    return put(out, "\n");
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
    return e->format == ADMIN_NDJSON || put_csv(e, NULL, out);
}

bool admin_export_object(const struct admin_export *e, yyjson_mut_val *row, struct base_buf *out)
{
    return e->format == ADMIN_NDJSON ? put_json(row, out) : put_csv(e, row, out);
}

bool admin_export_row(const struct admin_export *e, struct proto_str bytes, struct base_buf *out)
{
    union admin_row row;
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *object = yyjson_mut_obj(doc);
    bool ok = object && admin_row_get(e->op->query, bytes, &row);
    if (ok) {
        admin_write_row(doc, object, e->op, e->query, &row);
        ok = admin_export_object(e, object, out);
    }
    yyjson_mut_doc_free(doc);
    return ok;
}
