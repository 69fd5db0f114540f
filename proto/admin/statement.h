/* SPDX-License-Identifier: Apache-2.0
 * Declares the code that two monthly documents share (F70). The *statement* (statement_org.c) shows
 * an org what it has paid and spent. With *invoices* (invoice.c), an org that resells calls bills
 * its own customers, teams or API keys.
 *
 * For both documents, statement.c reads the request and queries the ledger. It checks that the
 * money charged matches the *usage store*, the ledger's database of past calls. This header is
 * private to proto/admin.
 */
#ifndef HOLDFAST_PROTO_ADMIN_STATEMENT_H
#define HOLDFAST_PROTO_ADMIN_STATEMENT_H

#include "proto/admin/document.h"

enum {
    INVOICE_MARKUP_MAX = 1000, /* A markup is at most this many percent. */
    INVOICE_NUMBER_MAX = 64,   /* An invoice number has at most this many bytes. */
    INVOICE_TEXT_MAX = 400,    /* An address or a note has at most this many bytes. */
};

/* A *line* is a line item of a statement or an invoice. It totals the calls that one team, API key
 * or customer has made to one model. admin_document.list holds the array of lines. */
struct statement_line {
    uint32_t number;  /* This is the id of the team or API key, or 0 if there is none. */
    const char *name; /* This is the name of the team, key or customer. */
    const char *model;
    int64_t spent, calls, input_tokens, output_tokens;
};

struct statement {
    unsigned step;
    /* `subject` says who gets an invoice: PROTO_BY_customer, PROTO_BY_team or PROTO_BY_key. It is 0
     * for the org's own statement. */
    unsigned subject;
    struct proto_month_row month;
    /* The month's totals are read both before and after the usage store is queried, because calls
     * may be charged in between. `earlier` is the first reading, and `month` is the latest. */
    struct proto_month_row earlier;
    struct proto_span added; /* The line items total the calls of this period. */
    /* `usage` is the whole org's spend in the month, according to the usage store. */
    int64_t usage;
    bool folded; /* The usage store had too many customer names, and has merged some of them. */
};

static inline struct statement_line *statement_lines(const struct admin_document *d, size_t *n)
{
    *n = d->list.end / sizeof(struct statement_line);
    return (void *)d->list.base;
}
/* When the usage store has no room for more distinct names, it merges further calls under the name
 * "(too many names)". Returns whether `line` holds these merged calls. The function requires that
 * text in both line->name and line->model, because a real customer could be named "(too many
 * names)". */
static inline bool statement_is_folded(const struct statement_line *line)
{
    return strcmp(line->name, "(too many names)") == 0 && strcmp(line->model, line->name) == 0;
}
/* Returns the org's net cost for the month: charges for calls, plus fees, minus the amounts that
 * were credited back. */
static inline int64_t statement_spent(const struct proto_month_row *m)
{
    return (int64_t)((uint64_t)m->spend + (uint64_t)m->fee - (uint64_t)m->given_back);
}

/* Adds a line's model, calls and tokens to the JSON object `to`. */
static inline void statement_write_use(const struct admin_document *d, yyjson_mut_val *to,
                                       const struct statement_line *line)
{
    yyjson_mut_obj_add_str(d->doc, to, "model", line->model);
    yyjson_mut_obj_add_sint(d->doc, to, "calls", line->calls);
    yyjson_mut_obj_add_sint(d->doc, to, "input_tokens", line->input_tokens);
    yyjson_mut_obj_add_sint(d->doc, to, "output_tokens", line->output_tokens);
}
#define STATEMENT_USE_ON_PAPER                                                                     \
    {"Model", "model", PAPER_NAME, "Unknown"}, {"Calls", "calls", PAPER_COUNT, NULL},              \
        {"Input tokens", "input_tokens", PAPER_COUNT, NULL},                                       \
        {"Output tokens", "output_tokens", PAPER_COUNT, NULL},                                     \
    {                                                                                              \
        "Amount", "amount_nanos", PAPER_DOLLARS, NULL                                              \
    }
#define STATEMENT_USE_IN_CSV                                                                       \
    {.name = "model", .kind = ADMIN_TEXT}, {.name = "calls"}, {.name = "input_tokens"},            \
        {.name = "output_tokens"},                                                                 \
    {                                                                                              \
        .name = "amount", .kind = ADMIN_MONEY                                                      \
    }

/* Appends the document's period, as in "2027-01-01 to 2027-01-31 (UTC)". */
static inline void statement_print_days(const struct admin_document *d, struct proto_text *t)
{
    proto_text_put(t, admin_text_at(d->out, "/period/first_day"));
    proto_text_put(t, " to ");
    proto_text_put(t, admin_text_at(d->out, "/period/last_day"));
    proto_text_put(t, " (");
    proto_text_put(t, d->period.zone);
    proto_text_put(t, ")");
}

/* Completes the org's statement in d->out from the lines in d->list, which must be sorted. */
void statement_org_write(struct admin_document *d);
/* Lays out the org's statement for printing. It is a callback of struct admin_author. */
void statement_org_lay_out(const struct admin_document *d, struct paper *p);
/* Returns the org's statement as rows for CSV. It is a callback of struct admin_author. */
yyjson_mut_val *statement_org_table(const struct admin_document *d,
                                    const struct admin_field **columns);

/* Checks the request's fields that only invoices have. Returns false if it refuses the request. */
bool invoice_check(struct admin_reader *r, bool is_invoice);
/* Completes the invoices in d->out from the lines in d->list, which must be sorted. */
void invoice_write(struct admin_document *d);
/* Lays out the invoices for printing. It is a callback of struct admin_author. */
void invoice_lay_out(const struct admin_document *d, struct paper *p);
/* Returns the invoices as rows for CSV. It is a callback of struct admin_author. */
yyjson_mut_val *invoice_table(const struct admin_document *d, const struct admin_field **columns);

#endif
