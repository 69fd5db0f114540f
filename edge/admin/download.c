/* SPDX-License-Identifier: Apache-2.0
 * Streams all pages of a list. While the client is behind, no further page is asked for: the call
 * waits as the request's user pointer.
 */
#include "edge/admin/call.h"

#include "proto/http/response.h"
#include "proto/http/server.h"

bool admin_download_read(struct admin_call *c)
{
    const char *name = admin_input_take(c, "format");
    for (c->format = 0; c->format < ADMIN_FORMATS; c->format++)
        if (name == NULL || strcmp(name, admin_format_name(c->format)) == 0)
            return true;
    return admin_call_fail_field(c, "format", ": expected json, csv, raw-csv, excel or ndjson");
}

static void begin(struct admin_call *c, const struct admin_export *e)
{
    const bool csv = c->format != ADMIN_NDJSON;
    char file[ADMIN_DISPOSITION_MAX];
    admin_file_disposition(e, &c->report.names, file);
    const struct http_header headers[] = {
        {"Content-Type", csv ? "text/csv; charset=utf-8" : "application/x-ndjson"},
        {"Content-Disposition", file},
        {"Cache-Control", "no-store"},
        {"X-Content-Type-Options", "nosniff"}};
    http_begin(c->req, 200, headers, sizeof headers / sizeof *headers, HTTP_LENGTH_UNKNOWN, NULL);
    c->streaming = true;
}

/* *queued: bytes that the client has yet to take. */
static bool write_page(struct admin_call *c, struct proto_answer *answer, size_t *queued)
{
    const struct admin_export e = {
        c->format,           c->op,  &c->query, admin_is_report(c->op) ? &c->report.period : NULL,
        admin_call_vault(c), c->body};
    struct base_buf lines = {0};
    struct proto_str row;
    bool ok = c->streaming || admin_export_head(&e, &lines);
    for (uint32_t i = 0; ok && i < answer->n; i++)
        ok = proto_answer_row(answer, &row) && admin_export_row(&e, row, &lines);
    if (ok && !c->streaming)
        begin(c, &e);
    if (ok && base_buf_len(&lines) > 0)
        *queued = http_write(c->req, base_buf_at(&lines), base_buf_len(&lines));
    base_buf_close(&lines);
    return ok;
}

void admin_download_page(struct admin_call *c, const struct ledger_answer *a)
{
    size_t queued = 0;
    c->query.head.after = a->answer->next;
    if (!write_page(c, a->answer, &queued))
        admin_call_fail(c, 502, "protocol", "the ledger's answer cannot be read");
    else if (a->answer->next == 0)
        admin_call_reply(c, 200);
    else if (queued >= HTTP_HIGH_WATER)
        http_request_set_user(c->req, c);
    else
        admin_call_ask(c, admin_download_page);
}

void admin_download_resume(void *context, struct http_request *req)
{
    struct admin_call *c = http_request_user(req);
    (void)context;
    http_request_set_user(req, NULL);
    if (c != NULL && http_request_is_gone(req))
        admin_call_reply(c, 503);
    else if (c != NULL)
        admin_call_ask(c, admin_download_page);
}
