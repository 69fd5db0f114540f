/* SPDX-License-Identifier: Apache-2.0
 * The parts of an advice, and what they share. Private to proto/admin.
 *
 * A part is a function that returns true when it is done. If it needs an answer of the ledger, it
 * returns advice_ask(), and is called again when all rows have come. a->code tells how that went.
 */
#ifndef HOLDFAST_PROTO_ADMIN_ADVICE_STATE_H
#define HOLDFAST_PROTO_ADMIN_ADVICE_STATE_H

#include "proto/admin/advice.h"

/* What the usage store has in the place of names beyond its bound (ledger/usage/rollup.h). */
#define ADVICE_FOLDED "(too many names)"

struct admin_advice;
/* false: no more rows are needed. */
typedef bool advice_on_row(struct admin_advice *a, const union admin_row *row);

/* What a name stands in. */
enum advice_role { ADVICE_BUDGET, ADVICE_LIMIT, ADVICE_BLOCK, ADVICE_KEY, ADVICE_FILTER };

struct advice_subject {
    yyjson_mut_val *object; /* that gets its notice */
    struct proto_str name;
    uint8_t dimension, role;
    bool is_new; /* it was typed just now: it gets the mild notices, too */
};

struct advice_spender {
    struct proto_str name;
    int64_t spent;
};

struct admin_advice {
    struct admin_task *task;
    const struct admin_operation *op;
    struct proto_command command;
    uint32_t number, level; /* number: of the record that the command has made or changed */
    yyjson_mut_doc *doc;
    yyjson_mut_val *out;
    uint64_t until_ms;

    unsigned part, stage; /* stage: for the part's own use; 0 when it begins */
    struct proto_query question;
    advice_on_row *on_row;
    unsigned code;       /* of the last question */
    unsigned usage_code; /* not OK: the usage store is not asked again */
    unsigned patience;   /* a busy usage store is asked again so often */
    bool gap;    /* the last question was about usage, and the store lacks a part of its time */
    bool silent; /* the ledger did not answer */
    bool count_spent;

    struct proto_budget_row budget; /* that the command is about; number 0: not known */

    bool about_mail; /* advice_delivery.c: one of the channels is an e-mail address */

    /* advice_same.c */
    unsigned same_name;
    uint32_t sibling;

    /* advice_budget.c, advice_member.c */
    uint32_t unmatched; /* a bit for each of the budget's patterns */
    unsigned replacing, stopped;
    uint8_t stop;

    /* advice_names.c */
    struct base_buf subjects;                 /* struct advice_subject */
    struct admin_names *names[PROTO_BY_time]; /* by dimension; 0: the catalogue */
    struct admin_names *reading;
    bool narrowed;

    struct advice_risk *risk; /* advice_risk.c */

    /* advice_spent.c */
    struct advice_spender *spenders; /* ADMIN_COUNTED_MAX */
    uint32_t n_spenders, n_sent, spelling;
    int64_t since_us; /* when the budget's window began */
    int64_t left_out; /* spent by names beyond these */
    bool lacks_calls, lacks_credits;
};

/* ---- advice_state.c ---- */
/* Returns false. The org is filled in. */
bool advice_ask(struct admin_advice *a, const struct proto_query *q, advice_on_row *on_row);
/* Adds a line to the object's notice. */
__attribute__((format(printf, 3, 4))) void advice_say(struct admin_advice *a, yyjson_mut_val *to,
                                                      const char *format, ...);
/* Why the last question has failed, as "the usage store is busy". */
const char *advice_cause(unsigned code);
/* The dimension of usage that has the names of a scope; 0: the scope has none. */
uint8_t advice_dimension(unsigned scope);
/* The member of a usage_query, usage_row or call_row for a dimension with names. */
struct proto_str *advice_filter(struct proto_usage_query *q, unsigned dimension);
/* The model as budgets and keys know it: "gpt-4o@priority" is "gpt-4o". */
struct proto_str advice_plain_model(struct proto_str model);

static inline bool advice_is_star(struct proto_str name)
{
    return name.n == 1 && name.p[0] == '*';
}
/* For "%.*s". */
#define ADVICE_STR(s) (int)(s).n, (s).n > 0 ? (s).p : ""

/* ---- the parts, in their order ---- */
bool advice_delivery(struct admin_advice *a);   /* advice_delivery.c */
bool advice_read_names(struct admin_advice *a); /* advice_names.c */
bool advice_tell_names(struct admin_advice *a);
bool advice_spent(struct admin_advice *a); /* advice_spent.c */
bool advice_same(struct admin_advice *a);  /* advice_same.c */
bool advice_risk(struct admin_advice *a);  /* advice_risk.c */

/* advice_budget.c */
bool advice_patterns(struct admin_advice *a);
bool advice_defaults(struct admin_advice *a);
bool advice_same_models(const struct proto_budget_row *a, const struct proto_budget_row *b);

bool advice_stopped(struct admin_advice *a); /* advice_member.c */

/* advice_credit.c */
bool advice_credit(struct admin_advice *a);
bool advice_concerns_credit(const struct admin_operation *op);
bool advice_search(struct admin_advice *a); /* advice_search.c */

/* advice_subjects.c: fills a->subjects. */
bool advice_find_subjects(struct admin_advice *a);

#endif
