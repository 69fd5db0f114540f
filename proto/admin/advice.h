/* SPDX-License-Identifier: Apache-2.0
 * The *advice* is the last stage of an admin task (task.h). After an operation has succeeded, the
 * advice adds human-readable notices to the answer, and carries out `budget put --count-spent`. It
 * never makes the operation fail.
 *
 * It may add these fields to the answer, or to a row of a list:
 *   notice        This text has sentences for people, one on each line.
 *   names         This list has {scope, name, used, similar} for each name in the notice. `used`
 *                 tells whether a call has had the name, and is null if that is unknown.
 *                 `similar` lists other spellings that are in use.
 *   matched       This tells whether a budget counts any call in its window; null means unknown.
 *   courier       This is the state (enum proto_courier) of the service that delivers alerts.
 *   spent_before  This is what was spent in a budget's window before the budget was made.
 *   counted       This tells whether --count-spent has added that amount to the budget.
 */
#ifndef HOLDFAST_PROTO_ADMIN_ADVICE_H
#define HOLDFAST_PROTO_ADMIN_ADVICE_H

#include "proto/admin/task.h"

enum {
    ADMIN_ADVICE_MS = 8000, /* The advice sends no further query once it has run for this long. */
    /* This shorter time replaces ADMIN_ADVICE_MS if the answer contains a new secret, because a
     * client that times out would lose the secret. */
    ADMIN_SECRET_ADVICE_MS = 1000,
    /* A name that the user gives is compared with the names in recent calls, going back this many
     * days. */
    ADMIN_USED_DAYS = 60,
    /* At most this many names of one scope are compared: those that spent most. */
    ADMIN_USED_MAX = 100000,
    ADMIN_SIMILAR_MAX = 3, /* A notice lists at most this many similar spellings. */
    /* For a budget with the subject `*`, --count-spent adds the spending of at most this many
     * names. */
    ADMIN_COUNTED_MAX = 1000,
    /* A new record's name is compared with the names of this many earlier records. */
    ADMIN_SAME_RECORDS = 2048,
    /* `budget list --at-risk` examines at most this many budgets with the subject `*`. */
    ADMIN_RISK_BUDGETS = 16,
    /* For each `*` budget, `budget list --at-risk` examines at most this many names: those that
     * spent most. */
    ADMIN_RISK_NAMES = 20,
};

/* Returns whether an advice may add fields to the operation's answer. */
bool admin_advises(const struct admin_operation *op);
/* Returns whether the operation is about alert channels, so that its answer may have `courier`. */
bool admin_is_about_channels(const struct admin_operation *op);
/* Makes the task yield the step ADMIN_TASK_ANSWERED, and run the advice when it resumes. `result`
 * is the result of the task's command, or NULL if the operation is a query. */
void admin_advice_begin(struct admin_task *t, const struct proto_result *result);

/* Removes the spaces around the names that a query filters by. Returns whether there were any. */
bool admin_query_trim(struct proto_query *q);

/* Returns the name or label that the command gives to a record, or "" if it gives none. Sets *kind
 * to the kind of that record; ADMIN_UUID stands for an org. */
struct proto_str admin_given_name(const struct proto_command *command, enum admin_kind *kind);

#endif
