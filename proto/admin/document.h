/* SPDX-License-Identifier: Apache-2.0
 * A document: an answer that is made of several queries, such as a statement. holdfastctl and the
 * edge ask the ledger, and the operation's author does the rest. Nothing here does I/O.
 *
 *   admin_document_new
 *   while (admin_document_next): ask its query, and give each row of each page to admin_document_row
 *   unless it has failed: `out` is the JSON, and admin_document_print gives the other forms
 *
 * The first query is always for the org's row, which has its calendar.
 */
#ifndef HOLDFAST_PROTO_ADMIN_DOCUMENT_H
#define HOLDFAST_PROTO_ADMIN_DOCUMENT_H

#include "proto/admin/paper.h"
#include "proto/admin/task.h"

enum {
    ADMIN_DOCUMENT_ROWS = 50000, /* of one query; more fail with USAGE_TOO_WIDE */
    ADMIN_DOCUMENT_NAME = 40,
};

struct admin_document {
    struct admin_task *task;
    yyjson_mut_doc *doc;
    yyjson_mut_val *request, *out;
    struct proto_query asked; /* what admin_read has made of the request */
    const char *dashes;       /* before the names of fields, in messages */
    /* of the org */
    const char *name, *title;
    uint8_t billing_day;
    int64_t created_us; /* 0: not known */
    struct admin_period period;

    unsigned rows;
    char subject[ADMIN_DOCUMENT_NAME]; /* for a file's name, as "statement-2027-01" */
    const char *whose;                 /* the same: whom it is for; NULL: the org */
    struct base_buf list;              /* the author's */
    void *own;                         /* the author's: `size` bytes, zero at first */
};

struct admin_author {
    size_t size;
    /* Fills in the next query, which is zero. False: there is none, and d->out is done. */
    bool (*next)(struct admin_document *d, struct proto_query *query);
    void (*row)(struct admin_document *d, const union admin_row *row);
    void (*lay_out)(const struct admin_document *d, struct paper *p);
    /* The rows of its CSV, and their columns. */
    yyjson_mut_val *(*table)(const struct admin_document *d, const struct admin_field **columns);
};

/* Makes the document of the task's operation. The task's `own` then points to the document. */
admin_stage admin_document_begin;

/* ---- for authors ---- */

/* Returns false. */
__attribute__((format(printf, 3, 4))) bool
admin_document_fail(struct admin_document *d, enum proto_code code, const char *format, ...);
/* Adds `period`, as reports have it, with its first and last day. */
void admin_document_period(const struct admin_document *d, yyjson_mut_val *to,
                           struct proto_span span);
/* The text at a JSON pointer. NULL: there is none. */
static inline const char *admin_text_at(yyjson_mut_val *v, const char *pointer)
{
    return yyjson_mut_get_str(yyjson_mut_ptr_get(v, pointer));
}

#endif
