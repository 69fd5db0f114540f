/* SPDX-License-Identifier: Apache-2.0
 * With `update`, a request that makes a record changes the record of that name instead, if there is
 * one. So a script can run twice. These stages of a task (task.h) come between two readings of the
 * request:
 *
 *   read -> search the list -+-> no record:        read the same request without `update`
 *                            +-> it differs:       read a request that changes the record
 *                            +-> it is as wanted:  answer without a command
 *
 * The search and the command are separate steps, so two requests at once can both make the record.
 * For budgets, the later one then takes its own back (update_twin.c).
 * Private to proto/admin.
 */
#ifndef HOLDFAST_PROTO_ADMIN_TASK_UPDATE_H
#define HOLDFAST_PROTO_ADMIN_TASK_UPDATE_H

#include "proto/admin/task/task.h"
#include "proto/secret/vault.h"

/* How well a row fits the request. Only the rows with the best fit count. */
enum update_fit {
    UPDATE_OTHER,
    UPDATE_BY_SUBJECT, /* It is a budget for the same calls, or a channel to the same address. */
    UPDATE_NAME_TAKEN, /* It has the name, but must not be changed into what is wanted. */
    UPDATE_BY_NAME,
};

/* One kind of record. The functions find the parsed request in t->command. */
struct update_kind {
    uint8_t command;
    const char *name_field;
    admin_stage *search; /* It ends in update_search(). */
    admin_stage *change; /* It runs if one record was found. */
};

struct admin_update {
    const struct update_kind *kind;
    admin_stage *read;
    yyjson_mut_val *request; /* The request without `update`. */
    struct proto_uuid id;    /* The command id that the caller has chosen. */
    uint32_t owner;          /* The member whose personal key is wanted; 0: a shared key. */

    /* The result of the last search. */
    enum update_fit fit;
    unsigned hits;
    uint32_t number;
    union admin_row row;
    char ids[ADMIN_SHOWN_MAX];

    yyjson_mut_val *change; /* The request that changes the record; NULL: nothing differs. */
    yyjson_mut_val *answer; /* What the answer says of the record that existed; NULL: none did. */
    bool is_implied;        /* The request has no `update`, so only an equal budget is changed. */
    /* If an update is implied, this is the request as it would have made the record. The change is
     * sent under the caller's id. If the ledger knows that id, the request is a retry. */
    yyjson_mut_val *creation;
    bool is_retry;
    yyjson_mut_val *effects;         /* Of the command before `change`, or NULL. */
    bool has_receipt;                /* A command has been sent before `change`. */
    struct proto_result made;        /* The result of the command that has made a budget. */
    admin_on_result *on_made;        /* It gets that result if the budget stays. */
    char opened[VAULT_TEXT_MAX + 1]; /* A channel's address and secret. */
};

/* ---- for read.c ---- */

/* Returns the kind of record that the task must search for, or NULL if it needs no search. */
const struct update_kind *admin_update_kind(const struct admin_task *t);
/* Runs before the first reading. */
void admin_update_prepare(struct admin_task *t, const struct update_kind *kind);
/* Runs after a lookup that was not ambiguous. If it was for a text such as `--budget name:3`, this
 * makes the name the request's label and returns true. The request must then be read again. */
bool admin_update_take_forced_name(struct admin_task *t, const struct update_kind *kind);
/* Runs after the first reading. The stage `read` makes the second one. */
void admin_update_begin(struct admin_task *t, const struct update_kind *kind, admin_stage *read);
/* Takes the ledger's refusal of the task's command. Returns true if the task goes on in spite of it. */
bool admin_update_retries(struct admin_task *t, unsigned code);
/* Adds `existed` and the record's number to the answer, if the request had `update`. */
void admin_update_tell(struct admin_task *t);

/* Every answer to a change has a receipt, also if no command was sent. Its index is then 0. */
void admin_write_empty_receipt(yyjson_mut_doc *doc, yyjson_mut_val *out);

/* Sends t->command, and passes the result to `on_result`. But if the command has made the twin of
 * another request's budget, it deletes the twin, and the task changes that budget instead. */
void admin_update_send(struct admin_task *t, admin_on_result *on_result);

/* ---- for the kinds ---- */

/* Tells how well a budget fits the request that `put` was read from. */
enum update_fit update_fit_of_budget(const struct admin_task *t, const struct proto_budget_row *b,
                                     const struct proto_budget_put *put);
/* Returns the query for the budgets that the task's budget_put can mean. */
struct proto_query_head update_budget_query(const struct admin_task *t);

/* Asks for a list, whose rows `on_row` passes to update_note(). */
void update_search(struct admin_task *t, struct proto_query_head query, admin_on_row *on_row,
                   admin_stage *then);
bool update_note(struct admin_task *t, const union admin_row *row, uint32_t number,
                 enum update_fit fit);
/* Compares a record's name with the one in the request. */
enum update_fit update_fit_of(const struct admin_task *t, struct proto_str name);
/* Fails the task if the search has found several records. */
bool update_is_unique(struct admin_task *t, const char *what);
/* Ends a search: makes the record, or runs the kind's `change`. */
admin_stage update_decide;
/* Puts the fields in which the request differs from the record into `change`. Fails the task if the
 * noun's `set` lacks one of them. `ignored` has names of fields, as "a|b". */
bool update_compare(struct admin_task *t, const char *ignored);
/* Both return NULL if there is none of that name. */
const struct admin_operation *update_operation(const struct admin_task *t, const char *verb);
const struct admin_field *update_field(const struct admin_field *fields, const char *name);
/* Writes the answer as it is without `change`. */
admin_stage update_write_answer;
/* Sends `change` as the noun's `set` or `put`, or answers at once if there is none. */
admin_stage update_finish;
/* Gives the next command an id that follows from the caller's id and from the command's kind. */
void update_derive_id(struct admin_task *t, uint8_t command);
__attribute__((format(printf, 2, 3))) bool update_conflict(struct admin_task *t, const char *format,
                                                           ...);

#endif
