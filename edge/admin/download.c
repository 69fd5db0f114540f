/* SPDX-License-Identifier: Apache-2.0
 * Answers that are not JSON: all pages of a list, or a document.
 */
#include "edge/admin/call.h"

#include "proto/admin/statement/document.h"
#include "proto/http/response.h"

/* A document has the names that callers chose. It may use its own style, and nothing else. */
static const char policy[] = "default-src 'none'; style-src 'unsafe-inline'; form-action 'none'; "
                             "frame-ancestors 'none'; base-uri 'none'";

bool admin_download_read(struct admin_call *c)
{
    const char *name = admin_input_take(c, "format");
    for (c->format = 0; c->format < ADMIN_FORMATS; c->format++)
        if (admin_has_format(c->op, c->format) &&
            (name == NULL || strcmp(name, admin_format_name(c->format)) == 0))
            return true;
    return admin_call_fail_field(c, "format",
                                 c->op->author
                                     ? ": expected json, text, html, csv, raw-csv or excel"
                                     : ": expected json, csv, raw-csv, excel or ndjson");
}

static void begin(struct admin_call *c)
{
    static const char *const types[] = {[ADMIN_NDJSON] = "application/x-ndjson",
                                        [ADMIN_PLAIN] = "text/plain; charset=utf-8",
                                        [ADMIN_HTML] = "text/html; charset=utf-8"};
    const struct admin_document *d = c->op->author ? c->task.own : NULL;
    const struct admin_export e = admin_task_export(&c->task);
    char file[ADMIN_DISPOSITION_MAX];
    if (d != NULL)
        admin_file_of_document(d->name, d->subject, d->whose, file);
    else
        admin_file_disposition(&e, &c->task.names, file);
    const struct http_header headers[] = {
        {"Content-Type", types[c->format] ? types[c->format] : "text/csv; charset=utf-8"},
        {"Content-Disposition", admin_is_export(c->format) ? file : NULL},
        {"Content-Security-Policy", d ? policy : NULL},
        {"Cross-Origin-Resource-Policy", d ? "same-origin" : NULL},
        {"Referrer-Policy", d ? "no-referrer" : NULL},
        {"Cache-Control", "no-store"},
        {"X-Content-Type-Options", "nosniff"}};
    http_begin(c->req, 200, headers, sizeof headers / sizeof *headers, HTTP_LENGTH_UNKNOWN, NULL);
    c->streaming = true;
}

size_t admin_download_write(struct admin_call *c)
{
    struct base_buf *bytes = &c->task.output;
    if (!c->streaming)
        begin(c);
    const size_t n = base_buf_len(bytes),
                 queued = n ? http_write(c->req, base_buf_at(bytes), n) : 0;
    base_buf_close(bytes); /* a call that waits for its client keeps no page */
    return queued;
}
