/* SPDX-License-Identifier: Apache-2.0
 * A *task* runs one admin operation, such as `budget put`. Both holdfastctl and the gateway's admin
 * API use tasks. A task does no I/O itself. Its caller fills in the first fields of struct
 * admin_task, and calls admin_task_next() in a loop. Each call returns a *step*: something that the
 * caller must do, such as sending a query to the ledger.
 *
 * A task goes through these phases:
 *
 *   look up names <-> read the request -+-> preview.h -> send the command -+-> notices (advice.h)
 *                                       +-> find the period -> read pages -+
 *                                       +-> a document (document.h), or an import (import.h)
 *
 * A *lookup* finds the id for a name in the request, such as a team's name. *Notices* are hints for
 * the user that are added to the answer.
 *
 * Each phase is a chain of functions, called *stages*. A stage ends by asking for a step, and names
 * the stage to run after that step. If a stage asks for no step and names no next stage, the task
 * ends.
 */
#ifndef HOLDFAST_PROTO_ADMIN_TASK_TASK_H
#define HOLDFAST_PROTO_ADMIN_TASK_TASK_H

#include "proto/admin/file_name.h"
#include "proto/admin/lookup.h"
#include "proto/admin/names.h"

enum {
    /* A request is refused if it needs more name lookups than this. */
    ADMIN_TASK_NAMES = 4,
    ADMIN_NO_ANSWER = PROTO_CODE_COUNT, /* This code means that the ledger did not answer. */
};

/* A step tells the caller what to do next. The steps READ, LISTING and ANSWERED only report
 * progress, so the caller may ignore them. The names in backquotes are fields of struct
 * admin_task. */
enum admin_task_step {
    ADMIN_TASK_END,     /* The task has ended. It has failed if `error` is set. */
    ADMIN_TASK_QUERY,   /* Send `query` with a credential, then call admin_task_answer(). */
    ADMIN_TASK_COMMAND, /* Send `command` with a credential, then call `on_result`. */
    ADMIN_TASK_OUTPUT,  /* Write the bytes in `output` to the user. */
    /* The request has been parsed into `command` or `asked`, but has not been sent yet. */
    ADMIN_TASK_READ,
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
    /* `then` is the stage that runs next. To run a whole operation, set it to admin_task_read. */
    admin_stage *then;
    const struct admin_noun *noun;
    const struct admin_operation *op;
    /* `reader` parses the request. The caller sets the reader's options and reader.doc, and puts
     * the JSON request in reader.object. */
    struct admin_reader reader;
    yyjson_mut_val *out; /* The task writes its JSON answer into this object. */
    struct proto_uuid org;
    /* The task builds each ledger command in *command. The caller sets the first command's id. */
    struct proto_command *command;
    void (*new_id)(struct proto_uuid *id); /* This function makes the ids of further commands. */
    enum admin_format format;              /* Every format but JSON is written to `output`. */
    uint64_t after;                        /* A list begins after this cursor. */
    int64_t limit; /* A list has at most this many rows; 0 means no limit. */
    /* If `one_page` is set, a list in JSON ends after one page. The answer's field `next` then has
     * the cursor of the following page. */
    bool one_page;
    /* Set `names_file` if the output is a download. The task then fills in `names`, from which the
     * file name is built. */
    bool names_file;
    uint32_t rights; /* These are the sender's (enum proto_right), or 0 if they are unknown. */
    struct proto_uuid own_org; /* This is the sender's org. It is none if unknown, or all orgs. */
    bool sees_part;            /* The ledger shows the sender only a part of the org's calls. */
    uint32_t own_key;          /* If an API key sent the request, this is that key's id. */
    /* If `key_owner` is not 0, it is a member's id. An API key's label in the request is then
     * looked up only among that member's API keys. */
    uint32_t key_owner;
    /* `led_team` is the team that this member leads, or 0. A lead's `key set` looks among that
     * team's keys instead. If a lead's search finds nothing, it is repeated among all keys. */
    uint32_t led_team;
    /* `shelf` caches the names (such as customers) that calls have used, which the task needs for
     * its notices. It may be NULL. */
    struct admin_shelf *shelf;
    const char *issuer; /* This is the operator's name and address for statements, or "". */
    bool wants_draft;   /* See draft.h. */

    /* ---- The caller reads these fields. ---- */
    yyjson_mut_val *draft; /* It is set before the decisive command, and the caller clears it. */
    struct proto_query query;
    admin_on_result *on_result;
    struct base_buf output;
    /* `takes_failures` says who handles a refusal or a time-out of the ledger. If true, the caller
     * must pass the failure to the task. If false, the caller reports the failure to the user, and
     * closes the task. */
    bool takes_failures;
    bool dry_run;             /* The request asks only for a preview, so no command is sent. */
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
    struct proto_str encoded; /* These are the bytes of the row that `on_row` is given. */
    unsigned code;            /* This is the code of the last answer, or ADMIN_NO_ANSWER. */
    /* If `by_page` is set, the next stage runs after one page of the query's answer. Otherwise it
     * runs after the last page. */
    bool by_page;
    /* Spaces around the names in a query's filter are normally removed. But old calls may be stored
     * under a name with spaces, such as " acme". If the filter matches such calls, `keeps_spaces`
     * is set, and the spaces stay. */
    bool keeps_spaces;
    struct admin_lookup lookup;
    /* These are the ids that were found for the request's names, in order. */
    uint32_t found[ADMIN_TASK_NAMES];
    unsigned n_found, n_used;
    /* This is the id of a budget that must be fetched before the request can be parsed, or 0. */
    uint32_t wanted_budget;
    struct proto_budget_row budget;
    struct admin_update *update;   /* The state of a request with `update` (update.h), or NULL. */
    struct admin_preview *preview; /* The state of the preview (preview/hook.h), or NULL. */
    /* The code for documents, imports and notices keeps its state in `own`. `release` frees that
     * state. */
    void *own;
    void (*release)(void *own);
};

/* ---- for the caller ---- */

/* Runs stages until one asks for a step. */
enum admin_task_step admin_task_next(struct admin_task *t);
/* Gives the task one page of the ledger's answer to t->query. Pass NULL if the ledger did not
 * answer. Returns false if a row cannot be decoded. The caller treats such a failure like a refusal
 * by the ledger: see `takes_failures`. */
bool admin_task_answer(struct admin_task *t, struct proto_answer *answer);
/* Returns the format, columns and period with which the task exports its list. */
struct admin_export admin_task_export(const struct admin_task *t);
/* Frees the task's memory, and wipes t->reader.secret, which may hold a new API key or token. The
 * caller may close a task after any step. */
void admin_task_close(struct admin_task *t);

/* ---- stages that a task can begin with ---- */

/* Runs the whole operation. */
admin_stage admin_task_read;
/* Asks the ledger for the id of the name in t->lookup, which admin_lookup_begin() has prepared.
 * Then runs the operation, if t->op is set. */
admin_stage admin_task_look_up;
/* Runs the query in `asked`: finds its period, lists its rows, and adds the notices. */
admin_stage admin_task_list;
/* Runs the query in `asked`, and writes its rows to `out`. Unlike admin_task_list, it adds neither
 * the period nor the notices of proto/admin/advice/advice.h. */
admin_stage admin_task_rows;

/* ---- for stages ---- */

/* Returns false if the ledger will refuse this sender's command. A stage then asks nothing before the
 * command, so that the ledger explains the refusal, and records it once. */
bool admin_task_may_send(const struct admin_task *t);
/* Makes admin_task_next() return `step` to the caller. The stage `then` runs after that step. If
 * `then` is NULL, the task ends after the step. */
void admin_task_yield(struct admin_task *t, enum admin_task_step step, admin_stage *then);
/* Asks the task's caller to send `query` for the task's org. `on_row` gets every row of the answer.
 * The stage `then` runs after the last page. */
void admin_task_ask(struct admin_task *t, const struct proto_query *query, admin_on_row *on_row,
                    admin_stage *then);
/* Asks the caller to send t->command. The task continues in `on_result`, which gets the ledger's
 * result. */
void admin_task_send(struct admin_task *t, admin_on_result *on_result);
/* Ends the task with an error. `error` must be a static string; `why` is copied. Returns false. */
bool admin_task_fail(struct admin_task *t, int status, const char *error, const char *why);

#endif
