/* SPDX-License-Identifier: Apache-2.0
 * The *advice* is a processing stage that adds warnings and hints to the answer of a successful
 * admin operation. For example, it warns if a new budget is for a customer whose name no recent
 * call has used. The advice also counts earlier spending towards a new or redefined budget
 * (count.c). It is the last stage of the task that runs the operation
 * (proto/admin/task/task.h), and never makes the operation fail.
 *
 * A *scope* is an attribute by which a budget selects calls, such as customer, agent or model. A
 * *name* is a value of that attribute, such as the customer "acme". A *wildcard budget* has the
 * name `*`, and limits each name separately. A budget's *window* is its current period.
 *
 * The advice may add these fields to the JSON answer, or to a row of a list:
 *   notice        This text has the warnings and hints, one sentence on each line.
 *   names         This list has {scope, name, used, similar} for each name that `notice` mentions.
 *                 `used` tells whether any call has used the name, and is null if that is unknown.
 *                 `similar` lists other spellings that are in use.
 *   matched       This tells whether any call in the window matches the budget; null means unknown.
 *   courier       This is the state (enum proto_courier) of the service that delivers alerts.
 *   spent_before  This is what was spent in a budget's window before the budget was made.
 *   counted       This tells whether the budget counts spent_before.
 */
#ifndef HOLDFAST_PROTO_ADMIN_ADVICE_ADVICE_H
#define HOLDFAST_PROTO_ADMIN_ADVICE_ADVICE_H

#include "proto/admin/task/task.h"

enum {
    ADMIN_ADVICE_MS = 8000, /* The advice sends no further query once it has run for this long. */
    /* This shorter time replaces ADMIN_ADVICE_MS if the answer contains a new secret, such as an
     * API key. A client that timed out would lose the secret. */
    ADMIN_SECRET_ADVICE_MS = 1000,
    /* To detect typing errors, the advice compares a name that the user gives (of a customer, for
     * example) with the names in recent calls. It looks back this many days. */
    ADMIN_USED_DAYS = 60,
    /* The check for typing errors reads at most this many customer names from recent calls, and
     * likewise for each other scope. If there are more, it reads those with the highest
     * spending. */
    ADMIN_USED_MAX = 100000,
    ADMIN_SIMILAR_MAX = 3, /* The advice suggests at most this many spellings for a name. */
    /* For a wildcard budget, the advice counts the earlier spending of at most this many names
     * (customers, for example). */
    ADMIN_COUNTED_MAX = 1000,
    ADMIN_RECOUNTED_MAX = 20000, /* The same for a budget whose counters may have to fall. */
    /* A budget is compared with at most this many defaults, and other budgets of its subject. */
    ADMIN_RELATED_MAX = 64,
    /* To warn of duplicates, the advice compares a newly created record, such as a team, with at
     * most this many earlier records of the same kind. An index of labels replaces that bound. */
    ADMIN_SAME_RECORDS = 2048,
    ADMIN_SAME_COUNTED = 32, /* It stops when so many records have the name. */
    /* `budget list --at-risk` lists the budgets that are forecast to run out. It examines at most
     * this many wildcard budgets. */
    ADMIN_RISK_BUDGETS = 16,
    /* For each wildcard budget, `budget list --at-risk` examines at most this many names
     * (customers, for example). It takes those with the highest spending. */
    ADMIN_RISK_NAMES = 20,
};

/* The plan of `holdfastctl apply` has these notices, too. */
#define ADMIN_UNCAPPED                                                                             \
    "no budget caps the whole organisation: 'budget put --scope org --window monthly --limit "     \
    "DOLLARS' does"
#define ADMIN_USER_IS_MEMBER                                                                       \
    "this is a member: use '--scope member'. The scope user counts only calls that name this "     \
    "user themselves, and does not limit the member's keys"

/* The kinds of notices about a count. */
#define ADMIN_NOT_COUNTED "not_counted"       /* It has failed, and can be repeated. */
#define ADMIN_DOUBTFUL_COUNT "doubtful_count" /* It lacks some calls or names. */
#define ADMIN_KEPT_COUNT "kept_count"         /* It could not lower the counters. */

/* Says whether a request of `budget put` wants earlier spending to be counted. */
enum admin_count_wish { ADMIN_COUNT_IF_USUAL, ADMIN_COUNT_YES, ADMIN_COUNT_NO };
static inline enum admin_count_wish admin_count_wish(yyjson_mut_val *request)
{
    yyjson_mut_val *count_spent = yyjson_mut_obj_get(request, "count_spent");
    if (yyjson_mut_is_false(count_spent) || admin_is_true(request, "from_zero"))
        return ADMIN_COUNT_NO;
    return count_spent != NULL ? ADMIN_COUNT_YES : ADMIN_COUNT_IF_USUAL;
}

/* Returns whether the advice may add fields to the operation's answer. */
bool admin_advises(const struct admin_operation *op);
/* Returns whether the operation is about alert channels (the destinations of alerts). The answer to
 * such an operation may have the field `courier`. */
bool admin_is_about_channels(const struct admin_operation *op);
/* Schedules the advice for task t, whose operation has succeeded. The advice does not run at once:
 * the task first returns ADMIN_TASK_ANSWERED to its caller, and runs the advice when the caller
 * resumes the task. `result` is the result of the task's command, or NULL if the operation is a
 * query. */
void admin_advice_begin(struct admin_task *t, const struct proto_result *result);
/* Schedules the advice for t->command, which has not been sent. It checks the command's names and
 * models, and the defaults for members. It sends only the queries `usage`, `prices` and `budgets`.
 * For `budget put`, `budget` is the row that the budget would have; otherwise it is all zero. */
void admin_advice_preview(struct admin_task *t, const struct proto_budget_row *budget);
/* Schedules only the count for t->command, a budget_put that another operation has sent. `former` is
 * the budget before it, or all zero. The stage `then` runs afterwards, and may be NULL. */
void admin_advice_count(struct admin_task *t, const struct proto_budget_row *former,
                        uint32_t budget, admin_stage *then);

/* Removes leading and trailing spaces from the names that a query filters by. Returns true if it
 * has removed any space. */
bool admin_query_trim(struct proto_query *q);

/* Returns the name or label that the command gives to a record, such as a team or an API key.
 * Returns "" if the command gives none. Sets *kind to the kind of that record; for an org, the kind
 * is ADMIN_UUID. */
struct proto_str admin_given_name(const struct proto_command *command, enum admin_kind *kind);

#endif
