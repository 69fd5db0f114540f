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

#include "proto/admin/task.h"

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

/* Whether answers of the operation may get these members. */
bool admin_advises(const struct admin_operation *op);
bool admin_is_about_channels(const struct admin_operation *op); /* its answer may have `courier` */
/* Asks for the step ADMIN_TASK_ANSWERED, and makes the advice the rest of the task. `result` is the
 * result of the task's command, or NULL if the operation is a query. */
void admin_advice_begin(struct admin_task *t, const struct proto_result *result);

/* Removes the spaces around the names that a query filters by. Returns whether there were any. */
bool admin_query_trim(struct proto_query *q);

/* The name by which people will find the record that this command makes or changes; "": none.
 * *kind: of the record; ADMIN_UUID: an org. */
struct proto_str admin_given_name(const struct proto_command *command, enum admin_kind *kind);

#endif
