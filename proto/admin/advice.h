/* SPDX-License-Identifier: Apache-2.0
 * What follows an operation that was done: notices for people, and `budget put --count-spent`. It
 * adds members to the operation's answer, and never makes it fail. holdfastctl and the admin API
 * both use it. It does no I/O: the caller asks the ledger what it names.
 *
 *   a = admin_advice_new(&occasion);
 *   while ((step = admin_advice_next(a)).query || step.command)
 *       send it, then admin_advice_rows(a, answer) or admin_advice_result(a, result);
 *   admin_advice_free(a);
 *
 * The members, of an answer or of a row of a list:
 *   notice    sentences for people, one a line
 *   names     [{scope, name, used, similar}]: each name that the notice is about. used: a call has
 *             had it; null: not known. similar: other spellings that are in use
 *   matched   of a budget: a call counts in its window; null: not known
 *   courier   of an operation on channels: the name of its enum proto_courier
 *   spent_before, counted   of `budget put`
 */
#ifndef HOLDFAST_PROTO_ADMIN_ADVICE_H
#define HOLDFAST_PROTO_ADMIN_ADVICE_H

#include "proto/admin/admin.h"
#include "proto/admin/names.h"

enum {
    ADMIN_ADVICE_MS = 8000,        /* no question begins later */
    ADMIN_SECRET_ADVICE_MS = 1000, /* if the answer has a new secret: its client must not give up */
    ADMIN_USED_DAYS = 60,          /* names of calls of so many days are compared */
    ADMIN_USED_MAX = 100000,       /* and so many of a scope, those that spent most */
    ADMIN_SIMILAR_MAX = 3,         /* spellings that are told */
    ADMIN_COUNTED_MAX = 1000,      /* names of a `*` budget that --count-spent counts */
    ADMIN_SAME_RECORDS = 2048,     /* a new record is compared with so many before it */
    ADMIN_RISK_BUDGETS = 16,       /* `*` budgets under which --at-risk looks for names */
    ADMIN_RISK_NAMES = 20,         /* and the names of each, those that spent most */
};

/* All that it points to must live until admin_advice_free. Command and query are copied. */
struct admin_occasion {
    const struct admin_operation *op;
    const struct admin_reader *reader;   /* that has read the request */
    const struct proto_command *command; /* with its result; or else */
    const struct proto_result *result;
    const struct proto_query *query; /* as it was read, with its org */
    yyjson_mut_val *out;             /* the answer so far, in the reader's document */
    uint32_t level;                  /* in force */
    struct admin_shelf *shelf;       /* NULL: none. Only for callers who may read usage */
};

/* At most one is set. The caller fills in the credential, and a command's id. */
struct admin_advice_step {
    struct proto_query *query;
    struct proto_command *command;
};

struct admin_advice;

/* Whether answers of the operation may get these members. */
bool admin_advises(const struct admin_operation *op);
bool admin_is_about_channels(const struct admin_operation *op); /* its answer may have `courier` */
/* NULL: there is nothing to add, or no memory. */
struct admin_advice *admin_advice_new(const struct admin_occasion *occasion);
struct admin_advice_step admin_advice_next(struct admin_advice *a);
/* NULL: the ledger did not answer. Nothing more is asked then. */
void admin_advice_rows(struct admin_advice *a, struct proto_answer *answer);
void admin_advice_result(struct admin_advice *a, const struct proto_result *result);
void admin_advice_free(struct admin_advice *a);

/* Whether the query has a name with blanks at its ends. */
bool admin_query_has_blanks(const struct proto_query *q);
/* Calls from before blanks stopped to count are stored with them, and a filter must still find those.
 * Makes the query that adds them up. False: there is no need. */
bool admin_query_probe(const struct proto_query *q, uint32_t level, struct proto_query *probe);
/* Takes the blanks off, unless they count at this level or the probe has found calls. found: its row;
 * NULL: none. */
void admin_query_trim(struct proto_query *q, uint32_t level, const struct proto_usage_row *found);

/* The name by which people will find the record that this command makes or changes; "": none.
 * *kind: of the record; ADMIN_UUID: an org. */
struct proto_str admin_given_name(const struct proto_command *command, enum admin_kind *kind);

#endif
