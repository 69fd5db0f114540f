/* SPDX-License-Identifier: Apache-2.0
 * Declares the code that two monthly documents share (F70). The *statement* (org.c) shows
 * an org what it has paid and spent. With *invoices* (invoice.c), an org that resells calls bills
 * its own customers, teams or API keys, and the operator bills an org. The operator's *overview*
 * of all orgs (all.c) is a document of its own.
 *
 * For both documents, statement.c reads the request and queries the ledger. It checks that the
 * money charged matches the *usage store*, the ledger's database of past calls. This header is
 * private to proto/admin.
 */
#ifndef HOLDFAST_PROTO_ADMIN_STATEMENT_STATEMENT_H
#define HOLDFAST_PROTO_ADMIN_STATEMENT_STATEMENT_H

#include "proto/admin/statement/document.h"

#include <stdio.h>

enum {
    INVOICE_MARKUP_MAX = 1000, /* A markup is at most this many percent. */
    INVOICE_NUMBER_MAX = 64,   /* An invoice number has at most this many bytes. */
    INVOICE_TEXT_MAX = 400,    /* An address or a note has at most this many bytes. */
};

/* A *line* is a line item of a statement or an invoice. It totals the calls that one team, API key
 * or customer has made to one model. What was given back for such calls is a *rebate* line of its
 * own. admin_document.list holds the array of lines. */
struct statement_line {
    uint32_t number;  /* This is the id of the team or API key, or 0 if there is none. */
    const char *name; /* This is the name of the team, key or customer. */
    const char *model;
    int64_t spent, calls, input_tokens, output_tokens;
    bool rebate, estimated; /* `estimated`: a part of the amount is an estimate. */
};

struct statement {
    unsigned step;
    /* `subject` says who gets an invoice: PROTO_BY_customer, PROTO_BY_team or PROTO_BY_key. It is 0
     * for the org's own statement, and for the operator's invoice to the org (`bills_org`). */
    unsigned subject;
    bool bills_org;
    struct proto_month_row month;
    /* The month's totals are read both before and after the usage store is queried, because calls
     * may be charged in between. `earlier` is the first reading, and `month` is the latest. */
    struct proto_month_row earlier;
    struct proto_span added; /* The line items total the calls of this period. */
    /* `usage` is the whole org's spend in the month, according to the usage store. */
    int64_t usage;
    int64_t fee;              /* This is the fee in the lines, less what was given back of it. */
    int64_t listed;           /* This is the sum of the single payments that were found. */
    yyjson_mut_val *payments; /* This JSON array has those payments, the oldest first. */
    /* `totals` is the JSON object of totals.c, or NULL if the statement has none.
     * `total_rows` is its array that is being read. */
    yyjson_mut_val *totals, *total_rows;
    /* An invoice without calls may be meant for the subject that has this quoted name. */
    char meant[PROTO_NAME_MAX + 32];
    bool known;  /* The invoice's own subject has had calls at some time. */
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
/* Returns the negated balance that the org would have without the month's calls. Lines are rounded
 * from this sum on (paper_cents), so that their total equals the rounded items of the balance. */
static inline int64_t statement_owed_before(const struct proto_month_row *m)
{
    return (int64_t)(0 - (uint64_t)m->closing - (uint64_t)statement_spent(m));
}
/* Returns the month's fee, less rebates, in cents. Without rebates, the org's statement has it. */
static inline int64_t statement_fee_cents(const struct proto_month_row *m, int64_t fee)
{
    int64_t owed = (int64_t)((uint64_t)statement_owed_before(m) + (uint64_t)m->spend);
    return paper_cents(&owed, fee);
}
static inline int64_t statement_number(yyjson_mut_val *object, const char *name)
{
    return yyjson_mut_get_sint(yyjson_mut_obj_get(object, name));
}

/* Adds a line's model, calls and tokens to the JSON object `to`. */
static inline void statement_write_use(const struct admin_document *d, yyjson_mut_val *to,
                                       const struct statement_line *line)
{
    yyjson_mut_obj_add_str(d->doc, to, "model", line->model);
    yyjson_mut_obj_add_sint(d->doc, to, "calls", line->calls);
    yyjson_mut_obj_add_sint(d->doc, to, "input_tokens", line->input_tokens);
    yyjson_mut_obj_add_sint(d->doc, to, "output_tokens", line->output_tokens);
    yyjson_mut_obj_add_bool(d->doc, to, "rebate", line->rebate);
    yyjson_mut_obj_add_bool(d->doc, to, "estimated", line->estimated);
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

/* Returns the document's period, as in "2027-01-01 to 2027-01-31 (UTC)". */
static inline const char *statement_days(const struct admin_document *d)
{
    char text[ADMIN_NOTICE_MAX];
    (void)snprintf(text, sizeof text, "%s to %s (%s)", admin_text_at(d->out, "/period/first_day"),
                   admin_text_at(d->out, "/period/last_day"), d->period.zone);
    return admin_copy(d->doc, proto_str_of(text)).p;
}

/* Returns "2027-01" as 202701. Any other value gives the month (UTC) of `otherwise_us`, or 0. */
uint32_t statement_month_of(yyjson_mut_val *v, int64_t otherwise_us);
/* Writes the fields `month`, `final` and `currency`, and names the download by `kind`. */
void statement_write_month(struct admin_document *d, const char *kind, uint32_t month, bool final);
/* Returns the operator's name: from the request's field `from`, or else from the configuration. */
const char *statement_issuer(const struct admin_document *d);
extern const struct admin_author statement_all;
extern const struct admin_field statement_all_fields[]; /* These are the fields of an org's row. */
#define STATEMENT_ALL_TOTALS (statement_all_fields + 5) /* These also have a total. */

/* Appends the row of a titled amount to `rows`, unless that is NULL. Returns the row. */
yyjson_mut_val *statement_item(const struct admin_document *d, yyjson_mut_val *rows,
                               const char *title, int64_t amount);
/* Appends a row to this part of a statement's CSV. */
void statement_add_row(const struct admin_document *d, yyjson_mut_val *table, const char *part,
                       yyjson_mut_val *row);
/* Lays out rows of titled amounts under a heading. `total` is a last row, or NULL. */
void statement_lay_out_items(struct paper *p, const char *heading, yyjson_mut_val *rows,
                             yyjson_mut_val *total);
#define STATEMENT_NOT_OVER "The month is not over. These are its figures so far."
/* Lays out a table of JSON lines and its total, in cents; `owed` is the first sum for paper_cents(). */
void statement_lay_out_lines(const struct admin_document *d, struct paper *p,
                             const struct paper_column *columns, yyjson_mut_val *lines,
                             int64_t owed);
/* Takes one row of the audit trail, which is read backwards to find the month's payments. */
void statement_org_take_payment(struct admin_document *d, const struct proto_audit_row *row);
/* Completes the org's statement in d->out from the lines in d->list, which must be sorted. */
void statement_org_write(struct admin_document *d);
/* Lays out the org's statement for printing. It is a callback of struct admin_author. */
void statement_org_lay_out(const struct admin_document *d, struct paper *p);
/* Returns the org's statement as rows for CSV. It is a callback of struct admin_author. */
yyjson_mut_val *statement_org_table(const struct admin_document *d,
                                    const struct admin_field **columns);

/* Returns the dimension of the next totals that the org's statement needs, or 0. */
unsigned statement_totals_next(struct admin_document *d);
/* Takes one row of the usage by that dimension. */
void statement_totals_take(struct admin_document *d, const struct proto_usage_row *row);
/* Returns whether people see the totals in place of the balance. */
bool statement_totals_replace_balance(const struct admin_document *d);
/* Appends the totals to the rows for CSV, if the request has `total_rows`. */
void statement_totals_add_to_table(const struct admin_document *d, yyjson_mut_val *table);
/* `owed` is as for statement_lay_out_lines(). */
void statement_totals_lay_out(const struct admin_document *d, struct paper *p, int64_t owed);

/* Checks the request's fields that only invoices have. Returns false if it refuses the request. */
bool invoice_check(struct admin_reader *r, bool is_invoice);
/* Completes the invoices in d->out from the lines in d->list, which must be sorted. */
void invoice_write(struct admin_document *d);
/* Lays out the invoices for printing. It is a callback of struct admin_author. */
void invoice_lay_out(const struct admin_document *d, struct paper *p);
/* Returns the invoices as rows for CSV. It is a callback of struct admin_author. */
yyjson_mut_val *invoice_table(const struct admin_document *d, const struct admin_field **columns);

#endif
