/* SPDX-License-Identifier: Apache-2.0
 * This header declares the parts of an advice (advice.h), and the state that they share. It is
 * private to proto/admin.
 *
 * A part is a function that returns true when it is done. To query the ledger, it returns
 * advice_ask(). To send a command, it fills the task's command, sets `on_row` to NULL, and returns
 * false. In both cases it is called again afterwards, with the ledger's result code in `code`.
 */
#ifndef HOLDFAST_PROTO_ADMIN_ADVICE_STATE_H
#define HOLDFAST_PROTO_ADMIN_ADVICE_STATE_H

#include "proto/admin/advice.h"

/* The usage store records calls under this name once it has too many different names
 * (ledger/usage/rollup.h). */
#define ADVICE_FOLDED "(too many names)"

struct admin_advice;
/* Takes one row of a query's answer. Returns whether it wants more rows. */
typedef bool advice_on_row(struct admin_advice *a, const union admin_row *row);

/* The role tells where a name is used: in a budget, a rate limit, a blocked customer, a key or a
 * report's filter. */
enum advice_role { ADVICE_BUDGET, ADVICE_LIMIT, ADVICE_BLOCK, ADVICE_KEY, ADVICE_FILTER };

struct advice_subject {
    yyjson_mut_val *object; /* Notices about the name are added to this JSON object. */
    struct proto_str name;
    uint8_t dimension, role;
    /* If true, the name comes from the current request. Such a name also gets a notice if no call
     * has used it yet. */
    bool is_new;
};

struct advice_spender {
    struct proto_str name;
    int64_t spent;
};

struct admin_advice {
    struct admin_task *task;
    const struct admin_operation *op;
    struct proto_command command;
    /* `number` is the id of the record that the command has created or changed. `level` is the
     * cluster's feature level. */
    uint32_t number, level;
    yyjson_mut_doc *doc;
    yyjson_mut_val *out;
    uint64_t until_ms;

    /* `part` is the index of the running part. That part keeps its progress in `stage`, which
     * starts at 0. */
    unsigned part, stage;
    struct proto_query question;
    advice_on_row *on_row;
    unsigned code;       /* This is the result code of the last query or command. */
    unsigned usage_code; /* Once this holds an error code, the usage store is not queried again. */
    unsigned patience;   /* A query is retried this many times if the usage store is busy. */
    bool gap;            /* The usage store has no data for part of the last query's period. */
    bool silent;         /* The ledger has failed to answer, so nothing more is sent. */
    bool count_spent;

    /* This is the budget that the command is about. Its id, budget.budget, is 0 until the row has
     * been read from the ledger. */
    struct proto_budget_row budget;

    /* At least one of the alert channels that the operation is about is an e-mail channel. */
    bool about_mail;

    /* `same_name` counts the records that have the new record's name. */
    unsigned same_name;
    /* `sibling` is the id of another budget that limits the same calls, or 0 if there is none. */
    uint32_t sibling;

    /* The next fields belong to advice_budget.c and advice_member.c. */
    /* Bit i is set if the budget's model pattern i matches no model in the price catalogue. */
    uint32_t unmatched;
    unsigned replacing, stopped;
    uint8_t stop;

    /* The next fields belong to advice_names.c. */
    struct base_buf subjects; /* This array has a struct advice_subject for each name to check. */
    /* The names in use are kept here for each PROTO_BY_* dimension. Index 0 has the models of the
     * price catalogue. */
    struct admin_names *names[PROTO_BY_time];
    struct admin_names *reading;
    bool narrowed;

    struct advice_risk *risk; /* advice_risk.c keeps its state here. */

    /* The next fields belong to advice_spent.c. */
    struct advice_spender *spenders; /* This array has room for ADMIN_COUNTED_MAX entries. */
    uint32_t n_spenders, n_sent, spelling;
    int64_t since_us; /* The budget's current window began at this time. */
    int64_t left_out; /* This amount was spent by names that did not fit into `spenders`. */
    bool lacks_calls, lacks_credits;
};

/* ---- advice_state.c ---- */
/* Prepares a query about the task's org, whose rows will go to `on_row`. Always returns false. */
bool advice_ask(struct admin_advice *a, const struct proto_query *q, advice_on_row *on_row);
/* Appends a line to the field `notice` of the object `to`. */
__attribute__((format(printf, 3, 4))) void advice_say(struct admin_advice *a, yyjson_mut_val *to,
                                                      const char *format, ...);
/* Returns the reason for a query's error code in words, such as "the usage store is busy". */
const char *advice_cause(unsigned code);
/* Returns the PROTO_BY_* dimension that has the names of a budget scope, or 0 if the scope has no
 * names. */
uint8_t advice_dimension(unsigned scope);
/* Returns the field of the query that filters by this dimension, such as `customer`. */
struct proto_str *advice_filter(struct proto_usage_query *q, unsigned dimension);
/* Returns the model's name without an option, as budgets and keys use it: "gpt-4o@priority" becomes
 * "gpt-4o". */
struct proto_str advice_plain_model(struct proto_str model);

static inline bool advice_is_star(struct proto_str name)
{
    return name.n == 1 && name.p[0] == '*';
}
/* Expands a struct proto_str to the two arguments that the format "%.*s" takes. */
#define ADVICE_STR(s) (int)(s).n, (s).n > 0 ? (s).p : ""

/* ---- the parts ---- */
/* Warns if nothing delivers alerts or invitations. */
bool advice_delivery(struct admin_advice *a);
/* Reads the names that are in use into a->names. */
bool advice_read_names(struct admin_advice *a);
/* Compares a->subjects with the names that are in use, and adds the resulting notices. */
bool advice_tell_names(struct admin_advice *a);
/* Reports what was spent before a budget was created. With --count-spent, it adds that amount to
 * the budget. */
bool advice_spent(struct admin_advice *a);
/* Warns if another record has the same name. */
bool advice_same(struct admin_advice *a);
/* For `budget list --at-risk`, adds a row for each name (such as a customer) that is at risk under
 * a budget with the subject `*`. */
bool advice_risk(struct admin_advice *a);

/* Warns of each model pattern of the budget that matches no model in the price catalogue. */
bool advice_patterns(struct admin_advice *a);
/* Warns if members' own budgets replace a default budget. */
bool advice_defaults(struct admin_advice *a);
bool advice_same_models(const struct proto_budget_row *a, const struct proto_budget_row *b);

/* Reports the API keys and tokens that have stopped working because a member's role or team has
 * changed. */
bool advice_stopped(struct admin_advice *a);

/* Warns if an org has an unlimited credit line and no budget that caps it. */
bool advice_credit(struct admin_advice *a);
bool advice_concerns_credit(const struct admin_operation *op);
/* Explains why a search by id has found no call, or several. */
bool advice_search(struct admin_advice *a);

/* Collects the names in the command, the filters or the rows into `subjects`. */
bool advice_find_subjects(struct admin_advice *a);

#endif
