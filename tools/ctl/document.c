/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger what a document needs (proto/admin/document.h), and prints it.
 */
#include "tools/ctl/document.h"

#include "proto/admin/document.h"

#include <stdio.h>

const struct args_option ctl_document_options[] = {
    {"csv", .help = "print CSV for spreadsheets: no text in it is a formula"},
    {"excel", .help = "print such CSV for Excel, with a byte order mark"},
    {"raw-csv", .help = "print CSV for databases: every text as it is"},
    {"html", .help = "print a page that a browser can print or save as PDF"},
    {0}};

/* *form: as admin_form_name() takes it. */
static int read_form(struct ctl *c, const struct args *a, unsigned *form)
{
    static const unsigned forms[] = {ADMIN_CSV, ADMIN_EXCEL, ADMIN_RAW_CSV, ADMIN_HTML};
    *form = c->json ? 0 : ADMIN_PLAIN;
    for (unsigned i = 0; i < sizeof forms / sizeof *forms; i++) {
        if (!args_given(a, admin_form_name(forms[i])))
            continue;
        if (*form != ADMIN_PLAIN)
            return ctl_fail(c, CTL_USAGE, "usage", "--%s and --%s exclude each other",
                            admin_form_name(*form), admin_form_name(forms[i]));
        *form = forms[i];
    }
    return CTL_OK;
}

static int take_row(struct ctl *c, struct proto_str row, void *document)
{
    (void)c;
    return !admin_document_row(document, row);
}

static int print(struct ctl *c, const struct admin_document *d, unsigned form)
{
    const char *notice = admin_text_at(d->out, "/notice");
    struct base_buf bytes = {0};
    const bool ok = admin_document_print(d, form, &bytes) &&
                    fwrite(base_buf_at(&bytes), base_buf_len(&bytes), 1, stdout) == 1 &&
                    fflush(stdout) == 0;
    base_buf_close(&bytes);
    c->printed = true;
    if (notice && form < ADMIN_FORMATS) /* CSV has no place for it */
        (void)fprintf(stderr, "holdfastctl: %s\n", notice);
    return ok ? CTL_OK : ctl_fail(c, CTL_USAGE, "output", "the output cannot be written");
}

static int make(struct ctl *c, struct admin_document *d, unsigned form)
{
    struct proto_query q;
    int rv = CTL_OK;
    d->dashes = "--";
    while (rv == CTL_OK && admin_document_next(d, &q))
        rv = ctl_ask(c, &q, false, take_row, d);
    if (rv == CTL_OK && d->code != PROTO_OK) {
        yyjson_mut_obj_clear(c->out);
        return ctl_fail(c, CTL_REFUSED, proto_code_name(d->code), "%s", d->why);
    }
    return rv == CTL_OK && form != 0 ? print(c, d, form) : rv;
}

int ctl_document(struct ctl *c, const struct args *a, const char *path,
                 const struct admin_operation *op, const struct proto_query *asked)
{
    unsigned form;
    int rv = read_form(c, a, &form);
    if (rv != CTL_OK)
        return rv;
    if (c->url) {
        out_text(c, c->request, "format", admin_form_name(form));
        return ctl_remote(c, a, path, op, c->request, NULL);
    }
    struct admin_document *d = admin_document_new(op, c->doc, c->request, asked, c->out);
    if (!d)
        return ctl_fail(c, CTL_USAGE, "output", "out of memory");
    rv = make(c, d, form);
    admin_document_free(d);
    return rv;
}
