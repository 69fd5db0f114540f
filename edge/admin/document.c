/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger what a document needs (proto/admin/document.h), and sends it in one piece.
 */
#include "edge/admin/call.h"

#include "proto/admin/document.h"
#include "proto/http/response.h"

/* The page has the names that callers chose. It may use its own style, and nothing else. */
static const char policy[] = "default-src 'none'; style-src 'unsafe-inline'; form-action 'none'; "
                             "frame-ancestors 'none'; base-uri 'none'";

bool admin_document_read_form(struct admin_call *c)
{
    const char *name = admin_input_take(c, "format");
    for (c->form = 0; c->form < ADMIN_FORMS; c->form++) {
        if (c->form == ADMIN_NDJSON || (name && strcmp(name, admin_form_name(c->form)) != 0))
            continue;
        if (c->form != 0 && c->form < ADMIN_FORMATS) /* it needs the right to export */
            c->format = c->form;
        return true;
    }
    return admin_call_fail_field(c, "format", ": expected json, text, html, csv, raw-csv or excel");
}

static void send_form(struct admin_call *c, const struct admin_document *d)
{
    char file[ADMIN_DISPOSITION_MAX];
    const struct proto_str parts[] = {proto_str_of(d->name), proto_str_of(d->subject),
                                      proto_str_of(d->whose ? d->whose : "")};
    const struct http_header headers[] = {{"Content-Type", c->format ? "text/csv; charset=utf-8"
                                                           : c->form == ADMIN_HTML
                                                               ? "text/html; charset=utf-8"
                                                               : "text/plain; charset=utf-8"},
                                          {"Content-Disposition", c->format ? file : NULL},
                                          {"Content-Security-Policy", policy},
                                          {"Cross-Origin-Resource-Policy", "same-origin"},
                                          {"Referrer-Policy", "no-referrer"},
                                          {"Cache-Control", "no-store"},
                                          {"X-Content-Type-Options", "nosniff"}};
    struct base_buf bytes = {0};
    admin_file_of_parts(parts, sizeof parts / sizeof *parts, file);
    if (admin_document_print(d, c->form, &bytes)) {
        http_begin(c->req, 200, headers, sizeof headers / sizeof *headers, HTTP_LENGTH_UNKNOWN,
                   NULL);
        c->streaming = true;
        (void)http_write(c->req, base_buf_at(&bytes), base_buf_len(&bytes));
        admin_call_reply(c, 200);
    } else {
        admin_call_fail(c, 503, "unavailable", "out of memory");
    }
    base_buf_close(&bytes);
}

static void on_page(struct admin_call *c, const struct ledger_answer *a);

static void go_on(struct admin_call *c)
{
    struct admin_document *d = c->own;
    if (admin_document_next(d, &c->query))
        admin_call_ask(c, on_page);
    else if (d->code != PROTO_OK)
        admin_call_fail(c, (int)proto_code_http(d->code), proto_code_name(d->code), "%s", d->why);
    else if (c->form != 0)
        send_form(c, d);
    else
        admin_call_reply(c, 200);
}

static void on_page(struct admin_call *c, const struct ledger_answer *a)
{
    bool sound = true;
    for (uint32_t i = 0; sound && i < a->answer->n; i++) {
        struct proto_str row = {"", 0}; /* one that cannot be read fails the document */
        (void)proto_answer_row(a->answer, &row);
        sound = admin_document_row(c->own, row);
    }
    c->query.head.after = a->answer->next;
    if (sound && a->answer->next != 0)
        admin_call_ask(c, on_page);
    else
        go_on(c);
}

void admin_document_run(struct admin_call *c)
{
    if (c->query.usage.key == 0)
        c->query.usage.key = c->report.own_key;
    struct admin_document *d = admin_document_new(c->op, c->doc, c->body, &c->query, c->out);
    if (!d) {
        admin_call_fail(c, 503, "unavailable", "out of memory");
        return;
    }
    d->by_key = c->report.own_key != 0;
    c->own = d;
    c->release = admin_document_free;
    go_on(c);
}
