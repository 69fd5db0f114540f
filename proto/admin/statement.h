/* SPDX-License-Identifier: Apache-2.0
 * What the org's statement (statement_org.c) and a reseller's invoices (invoice.c) are made of (F70).
 * statement.c reads the request, asks the ledger, and checks that usage and money agree. Private to
 * proto/admin.
 */
#ifndef HOLDFAST_PROTO_ADMIN_STATEMENT_H
#define HOLDFAST_PROTO_ADMIN_STATEMENT_H

#include "proto/admin/document.h"

enum {
    INVOICE_MARKUP_MAX = 1000, /* percent */
    INVOICE_NUMBER_MAX = 64,   /* bytes */
    INVOICE_TEXT_MAX = 400,    /* bytes of an address or a note */
};

/* The calls of one model. An element of the document's `list`. */
struct statement_line {
    uint32_t number;  /* of the team or key; 0: none */
    const char *name; /* of the team, key or customer */
    const char *model;
    int64_t spent, calls, input_tokens, output_tokens;
};

struct statement {
    unsigned step;
    unsigned subject; /* of invoices: PROTO_BY_customer, _team or _key. 0: the org's statement */
    struct proto_month_row month;
    struct proto_month_row earlier; /* the same month, before its usage was read */
    struct proto_span added;        /* the time of the lines */
    int64_t usage;                  /* what the whole org has spent, as the usage store says */
    bool folded;                    /* some names were too many to be kept */
};

static inline struct statement_line *statement_lines(const struct admin_document *d, size_t *n)
{
    *n = d->list.end / sizeof(struct statement_line);
    return (void *)d->list.base;
}
/* The usage store had no room for the names of these calls. A caller can choose such a customer,
 * but not such a model. */
static inline bool statement_is_folded(const struct statement_line *line)
{
    return strcmp(line->name, "(too many names)") == 0 && strcmp(line->model, line->name) == 0;
}
/* What the calls of the month have cost the org. */
static inline int64_t statement_spent(const struct proto_month_row *m)
{
    return (int64_t)((uint64_t)m->spend + (uint64_t)m->fee - (uint64_t)m->given_back);
}

/* Adds a line's model, calls and tokens. */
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

/* "2027-01-01 to 2027-01-31 (UTC)" */
static inline void statement_print_days(const struct admin_document *d, struct proto_text *t)
{
    proto_text_put(t, admin_text_at(d->out, "/period/first_day"));
    proto_text_put(t, " to ");
    proto_text_put(t, admin_text_at(d->out, "/period/last_day"));
    proto_text_put(t, " (");
    proto_text_put(t, d->period.zone);
    proto_text_put(t, ")");
}

/* Each `write` finishes d->out from the sorted lines. The others are as in struct admin_author. */
void statement_org_write(struct admin_document *d);
void statement_org_lay_out(const struct admin_document *d, struct paper *p);
yyjson_mut_val *statement_org_table(const struct admin_document *d,
                                    const struct admin_field **columns);

/* Checks the fields that only invoices have. */
bool invoice_check(struct admin_reader *r, bool is_invoice);
void invoice_write(struct admin_document *d);
void invoice_lay_out(const struct admin_document *d, struct paper *p);
yyjson_mut_val *invoice_table(const struct admin_document *d, const struct admin_field **columns);

#endif
