/* SPDX-License-Identifier: Apache-2.0
 * A task runs one admin operation, for holdfastctl and for an edge's admin API alike. It does no I/O.
 * Its caller fills in the first fields of the struct, and calls admin_task_next() in a loop.
 *
 *   look up names <-> read the request -+-> send the command -------------+-> notices (advice.h)
 *                                       +-> find the period -> read pages -+
 *                                       +-> a document (document.h), or an import (import.h)
 *
 * Each of these parts is a chain of stages. A stage is a function that ends by asking for a step,
 * such as a query, and names the stage that follows the step. If a stage asks for no step, the task
 * ends.
 */
#ifndef HOLDFAST_PROTO_ADMIN_TASK_H
#define HOLDFAST_PROTO_ADMIN_TASK_H

#include "proto/admin/file_name.h"
#include "proto/admin/lookup.h"
#include "proto/admin/names.h"

enum {
    /* A request is refused if it needs more name lookups than this. */
    ADMIN_TASK_NAMES = 4,
    ADMIN_NO_ANSWER = PROTO_CODE_COUNT, /* This code means that the ledger did not answer. */
};

/* A step tells the caller what to do next. The caller may ignore READ, LISTING and ANSWERED. */
enum admin_task_step {
    ADMIN_TASK_END,      /* The task has ended. It has failed if `error` is set. */
    ADMIN_TASK_QUERY,    /* Send `query` with a credential, then call admin_task_answer(). */
    ADMIN_TASK_COMMAND,  /* Send `command` with a credential, then call `on_result`. */
    ADMIN_TASK_OUTPUT,   /* Write the bytes in `output` to the user. */
    ADMIN_TASK_READ,     /* The request is now in `command` or `asked`, and is not yet sent. */
    ADMIN_TASK_LISTING,  /* `asked` and `period` are final, and the first page comes next. */
    ADMIN_TASK_ANSWERED, /* The JSON answer is in `out`, and only its notices are still to come. */
};

struct admin_task;
typedef void admin_stage(struct admin_task *t);
/* Takes one row, whose strings are valid only during the call. Returns whether it wants more rows. */
typedef bool admin_on_row(struct admin_task *t, const union admin_row *row);
/* Takes the result of a command. `result` is NULL if the ledger did not answer. */
typedef void admin_on_result(struct admin_task *t, const struct proto_result *result);

struct admin_task {
    /* ---- The caller sets these fields, and zeroes all others. ---- */
    admin_stage *then; /* This stage runs next. A whole operation begins with admin_task_read. */
    const struct admin_noun *noun;
    const struct admin_operation *op;
    /* The caller sets the reader's options and reader.doc, and puts the JSON request in
     * reader.object. */
    struct admin_reader reader;
    yyjson_mut_val *out; /* The task writes its JSON answer into this object. */
    struct proto_uuid org;
    /* The task builds its commands here. The caller sets the id of the first one. */
    struct proto_command *command;
    void (*new_id)(struct proto_uuid *id); /* This function makes the ids of further commands. */
    enum admin_format format;              /* Every format but JSON is written to `output`. */
    uint64_t after;                        /* A list begins after this cursor. */
    int64_t limit;      /* A list has at most this many rows; 0 means no limit. */
    bool one_page;      /* A list in JSON ends after one page, and gets the cursor `next`. */
    bool names_file;    /* The output is a download, so the task fills `names` for its file name. */
    uint32_t own_key;   /* If an API key sent the request, this is that key's id. */
    uint32_t key_owner; /* If not 0, key labels are looked up only among this member's keys. */
    struct admin_shelf *shelf; /* The notices use this cache of names, unless it is NULL. */

    /* ---- The caller reads these fields. ---- */
    struct proto_query query;
    admin_on_result *on_result;
    struct base_buf output;
    /* If takes_failures is set, the caller must pass the ledger's refusals and time-outs on to the
     * task. Otherwise the caller reports them itself, and closes the task. */
    bool takes_failures;
    uint64_t next;            /* This is the cursor of the next page, or 0 after the last page. */
    struct proto_query asked; /* This is the query that the request describes. */
    struct admin_period period;
    struct admin_file_names names;
    /* A failed task has an error code, an HTTP status and a message. If a field of the request is
     * wrong, `field` names it, and `why` is the text to print after that name, such as
     * " is missing". */
    const char *error, *field;
    int status;
    char why[ADMIN_WHY_MAX];

    /* ---- Only the stages use these fields. ---- */
    enum admin_task_step step;
    admin_on_row *on_row;
    uint32_t level;           /* This is the cluster's feature level. */
    unsigned code;            /* This is the code of the last answer, or ADMIN_NO_ANSWER. */
    bool by_page;             /* The next stage runs after one page, instead of after all pages. */
    struct proto_str encoded; /* These are the bytes of the row that `on_row` is given. */
    /* If true, the names in the query's filter are not trimmed, because some stored calls match
     * them with their surrounding spaces. */
    bool keeps_spaces;
    struct admin_lookup lookup;
    /* These are the ids that were found for the request's names, in order. */
    uint32_t found[ADMIN_TASK_NAMES];
    unsigned n_found, n_used;
    /* This is the id of a budget that must be fetched before the request can be parsed, or 0. */
    uint32_t wanted_budget;
    struct proto_budget_row budget;
    /* The code for documents, imports and notices keeps its state in `own`. `release` frees that
     * state. */
    void *own;
    void (*release)(void *own);
};

/* ---- for the caller ---- */

/* Runs stages until one asks for a step. `level` is the cluster's feature level. */
enum admin_task_step admin_task_next(struct admin_task *t, uint32_t level);
/* Gives the task one page, or NULL if the ledger did not answer. Returns false if a row cannot be
 * decoded. The caller treats such a failure like a refusal by the ledger: see `takes_failures`. */
bool admin_task_answer(struct admin_task *t, struct proto_answer *answer);
/* Returns the format, columns and period with which the task exports its list. */
struct admin_export admin_task_export(const struct admin_task *t);
/* Frees the task's memory and wipes its secret. It may be called after any step. */
void admin_task_close(struct admin_task *t);

/* ---- stages that a task can begin with ---- */

/* Runs the whole operation. */
admin_stage admin_task_read;
/* Finishes the lookup that was begun in `lookup`. Then runs the operation, if `op` is set. */
admin_stage admin_task_look_up;
/* Runs the query in `asked`: finds its period, lists its rows, and adds the notices. */
admin_stage admin_task_list;
/* Writes the rows of the query in `asked` to `out`, without a period or further notices. */
admin_stage admin_task_rows;

/* ---- for stages ---- */

/* Asks for a step. `then` runs after it; if `then` is NULL, the task ends there. */
void admin_task_yield(struct admin_task *t, enum admin_task_step step, admin_stage *then);
/* Asks for a query about the task's org, and passes the rows of all pages to `on_row`. */
void admin_task_ask(struct admin_task *t, const struct proto_query *query, admin_on_row *on_row,
                    admin_stage *then);
/* Asks for `command` to be sent. `on_result` takes the place of the next stage. */
void admin_task_send(struct admin_task *t, admin_on_result *on_result);
/* Ends the task with an error. `error` must be a static string; `why` is copied. Returns false. */
bool admin_task_fail(struct admin_task *t, int status, const char *error, const char *why);

#endif
