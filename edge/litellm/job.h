/* SPDX-License-Identifier: Apache-2.0
 * The edge serves the management API of LiteLLM, another LLM gateway. A job handles one HTTP
 * request to that API. Only edge/litellm uses this header. It uses these words:
 *
 *   key       An API key.
 *   subject   The key, team, customer or template that a request reads or changes.
 *   terms     A subject's budgets and rate limits.
 *   template  A named set of terms for keys and customers. LiteLLM calls it a budget.
 *   note      A JSON object that the ledger stores for a subject. It holds the LiteLLM fields
 *             that have no other place in the ledger.
 *   row       One subject in an answer of the ledger, or in a list that the client gets.
 *
 * Each route (HTTP endpoint) is implemented as a list of functions, called steps. Each step ends
 * with exactly one of three actions: it calls litellm_next, sends a request to the ledger, or sends
 * the HTTP response, which frees the job. The callback for the ledger's answer must also end with
 * one of these actions. The edge checks no permissions: the ledger checks each query and command.
 *
 * A job may send several commands, and the ledger cannot apply them as one transaction. If the
 * ledger refuses a command, the job deletes any key or team that it has created. The job's other
 * changes stay in effect, and the error message tells the client so.
 */
#ifndef HOLDFAST_EDGE_LITELLM_JOB_H
#define HOLDFAST_EDGE_LITELLM_JOB_H

#include "edge/admin/call.h"
#include "edge/litellm/subject.h"
#include "proto/secret/foreign.h"

/* A response without pagination has at most this many rows. An update of a budget template changes
 * at most this many keys and customers. */
enum { LITELLM_ROWS_MAX = 10000 };

struct litellm_job;
typedef void litellm_step(struct litellm_job *j);
typedef void litellm_visit(struct litellm_job *j, const struct proto_note_row *row);

struct litellm_route {
    const char *path, *method;
    /* `needs` and `takes` are sets of request fields, as masks of LITELLM_HAS bits. `needs` has the
     * route's required field, if there is one. `takes` has the route's optional fields. */
    uint64_t needs, takes;
    /* The steps run in this order, and the last one sends the response. */
    litellm_step *const *steps;
};
#define LITELLM_STEPS(...) ((litellm_step *const[]){__VA_ARGS__})
#define LITELLM_REGENERATE "/key/regenerate"
/* Each table of routes ends with a zeroed entry. */
extern const struct litellm_route litellm_key_routes[], litellm_key_list_routes[],
    litellm_team_routes[], litellm_customer_routes[], litellm_budget_routes[];

/* A key's settings for single models, as its note has them. Each is an object by the models' names,
 * or is NULL. */
struct litellm_by_model {
    yyjson_mut_val *budgets, *rpm, *tpm;
};

struct litellm_job {
    struct admin_call *call;
    struct litellm_request request;
    /* This is the route's required field. Its value names the subjects to work on. */
    enum litellm_field needed;
    litellm_step *const *step; /* This step runs next. */
    litellm_step *then;        /* This step runs when the ledger has answered. */
    litellm_step *found_key;   /* This step runs when litellm_find_key has finished. */
    litellm_step *found_team;  /* This step runs when the search for a `team_id` has finished. */
    /* This is the numeric id of the API key that sent the request, or 0 for an admin token. */
    uint32_t own_key;
    uint32_t created; /* This is the number in the last command's result. */

    /* The field `it` holds the job's current subject. That is either the subject that the job last
     * read from the ledger, or a subject that the job is creating. */
    struct litellm_subject it;
    struct base_buf bytes; /* This buffer holds the strings of it.row. */
    bool exists;
    struct litellm_terms terms;
    int64_t counted;                    /* A new budget starts with this spend, in nano-dollars. */
    struct proto_budget_row old_budget; /* The budget that is changed; all zero for a new one. */
    struct proto_str notice;            /* It says why a budget's count is not complete. */
    /* litellm_put_note stores this note for the subject. Only note.id and note.text are set. */
    struct proto_note_put note;
    char text[PROTO_NOTE_MAX]; /* This buffer holds note.text. */
    /* This is the numeric id of the team that the request names, or 0. */
    uint32_t team;
    /* For a `team_id` that is also a number: that number, and the team with that id, or 0. */
    uint32_t team_by_number, team_by_id;
    /* This comma-separated list from the request names the models that a team may use. */
    struct proto_str models;
    /* These are the terms of the budget template that the request names. */
    struct litellm_terms shared;
    /* If `has_former` is set, `former` has the terms of the template that the API key used before
     * this request. */
    struct litellm_terms former;
    bool has_former;
    /* These are the settings that the API key had before the request. by_model.c also keeps the
     * models that it still has to work on, and the ids of their budgets in the ledger. */
    struct litellm_by_model former_by_model;
    yyjson_mut_val *models_left, *budget_ids;

    /* The next three fields are the state of litellm_each. `loop` is the first step of the loop's
     * body, `items` iterates over the list, and `item` is the current element. */
    litellm_step *const *loop;
    yyjson_mut_arr_iter items;
    yyjson_mut_val *item;
    litellm_visit *visit;
    /* During litellm_scan, this buffer collects the numeric ids of subjects, as uint32_t. The route
     * /team/list uses the buffer differently: it stores one struct for each team. */
    struct base_buf found;
    yyjson_mut_val *list; /* This JSON array collects the rows of the response. */
    /* During litellm_scan, this counts the rows that match the request. */
    size_t rows;
    /* litellm_read_page sets these pagination values for the response. */
    uint64_t page, page_size, pages;
    bool no_memory;

    /* When the job creates an API key, `secret` is the key's full text, and `public_part` is the
     * part that may be displayed. `id` is the id for the key's note.
     *
     * The buffer `id` has two more uses. litellm_id_or_new writes a new UUID to it, and
     * litellm_find_key writes the hash that it looks up. */
    char secret[FOREIGN_TEXT_MAX + 1], public_part[PROTO_KEY_PUBLIC_LEN + 1], id[PROTO_HASH_TEXT];
    /* The ledger recognizes the newly created API key by this hash. */
    struct proto_hash cred;
    /* `made` is set once the ledger has created a key or team for this job. `changed` is set once
     * the ledger has carried out any command of this job. */
    bool made, changed;
    /* This is the code with which the ledger refused a command. The message is in request.why. */
    uint16_t refusal;
};

static inline const struct litellm_value *litellm_value(const struct litellm_job *j,
                                                        enum litellm_field field)
{
    return &j->request.of[field];
}

static inline bool litellm_is_too_large(const struct http_request *req)
{
    const uint64_t n = http_request_body_announced(req);
    return n > LITELLM_BODY_MAX && n != HTTP_BODY_UNTOLD;
}

/* ---- job.c ---- */
/* Starts a job that runs the route's steps and answers the request. `key` is the API key in the
 * URL's path, still percent-encoded. It is empty if the path has no key. */
void litellm_job_run(struct admin_call *c, const struct litellm_route *route, struct proto_str key);
void litellm_next(struct litellm_job *j);
void litellm_answer(struct litellm_job *j, yyjson_mut_val *json);
/* Adds `json` to the response object as the field `name`, and sends the response with status
 * 200. */
void litellm_answer_as(struct litellm_job *j, const char *name, yyjson_mut_val *json);
/* Sends an error response, whose message is the field's name followed by the formatted text. */
__attribute__((format(printf, 4, 5))) void
litellm_fail(struct litellm_job *j, int status, enum litellm_field field, const char *format, ...);
/* Runs the next step if the condition holds. Otherwise it fails, as litellm_fail does. */
void litellm_require(struct litellm_job *j, bool condition, int status, enum litellm_field field,
                     const char *why);
/* Starts a new ledger command of the kind `name`, and returns its zeroed body for the caller to
 * fill. */
#define LITELLM_COMMAND(j, name) (&litellm_command(j, PROTO_CMD_##name)->body.name)
struct proto_command *litellm_command(struct litellm_job *j, uint8_t kind);
/* Sends the command that LITELLM_COMMAND has started, and calls `then` if the ledger accepts it. */
void litellm_submit(struct litellm_job *j, litellm_step *then);
/* Sends the command that LITELLM_COMMAND has started, and then runs the next step. If `needed` is
 * false, it only runs the next step. */
void litellm_submit_if(struct litellm_job *j, bool needed);
/* Starts a loop. It runs the route's next steps, up to litellm_repeat, once for each element of the
 * list. The element is in j->item. The list must not be empty. */
void litellm_each(struct litellm_job *j, yyjson_mut_val *list);
litellm_step litellm_repeat;
/* This step calls litellm_each for the list in the route's required field. */
litellm_step litellm_each_needed;
/* Returns the text by which the request identifies the current subject. Inside a litellm_each loop,
 * that is j->item. Otherwise it is the value of the route's required field. */
struct proto_str litellm_name(const struct litellm_job *j);

/* ---- find.c ---- */
/* Reads the subject with this id into j->it, sets j->exists, and calls `then`. If the ledger has no
 * such subject, j->it is empty. */
void litellm_find(struct litellm_job *j, uint8_t kind, struct proto_str id, litellm_step *then);
/* Works like litellm_find, but takes the subject's numeric id in the ledger. */
void litellm_find_number(struct litellm_job *j, uint8_t kind, uint32_t number, litellm_step *then);
/* Resets j->it to an empty subject with this kind and id, and marks the subject as not yet existing
 * in the ledger. */
void litellm_begin(struct litellm_job *j, uint8_t kind, struct proto_str id);
litellm_step litellm_read_again;
/* This step reads j->it.spend from the ledger's usage records, if the spend is not yet known. That
 * is the case for a team or customer without a budget. */
litellm_step litellm_read_spend;
/* Calls `visit` for each subject of this kind in the ledger, and then calls `then`. */
void litellm_scan(struct litellm_job *j, uint8_t kind, litellm_visit *visit, litellm_step *then);
/* These are callbacks for litellm_scan. litellm_collect adds the row's numeric id to j->found, and
 * litellm_list adds the row, as JSON, to j->list. */
litellm_visit litellm_collect, litellm_list;
/* Counts the row in j->rows, and adds its JSON to `list` unless that count exceeds
 * LITELLM_ROWS_MAX. */
void litellm_list_into(struct litellm_job *j, yyjson_mut_val *list,
                       const struct proto_note_row *row);
/* This step fails the request if the job has counted more than LITELLM_ROWS_MAX rows. */
litellm_step litellm_check_rows;
static inline size_t litellm_found_count(const struct litellm_job *j)
{
    return base_buf_len(&j->found) / sizeof(uint32_t);
}
/* Removes the first numeric id from j->found, and returns it. */
uint32_t litellm_found_take(struct litellm_job *j);
/* Reads one page of results into j->list, and runs the next step. j->found must hold the numeric
 * ids of all matching subjects. The request selects the page and its size. j->rows is set to the
 * count of subjects on all pages. */
void litellm_read_page(struct litellm_job *j, uint8_t kind, bool descending);
/* This step adds j->it to j->list, if j->exists is set. */
litellm_step litellm_list_it;
/* The step litellm_answer_it sends j->it as the response. The step litellm_answer_list sends
 * j->list. */
litellm_step litellm_answer_it, litellm_answer_list;
yyjson_mut_val *litellm_write_it(struct litellm_job *j);

/* ---- change.c: what all kinds of subjects have in common ---- */
/* This step finds the template that the request names in `budget_id`, and copies the template's
 * terms to j->shared. The step overwrites j->it, so it must run before the request's own subject is
 * read. */
litellm_step litellm_find_template;
/* This step applies the request to j->it, and puts the new terms and note into j->terms and
 * j->note. It sends nothing to the ledger. */
litellm_step litellm_prepare;
/* This step empties j->terms and j->note, to delete a customer or template. */
litellm_step litellm_prepare_end;
/* Returns the text of `field` in the request, or a new UUID if the request lacks that field. */
struct proto_str litellm_id_or_new(struct litellm_job *j, enum litellm_field field);
/* Builds j->note from j->it and j->terms. If the note is too long, it sends an error response and
 * returns false. */
bool litellm_prepare_note(struct litellm_job *j);
/* These steps store the subject's budget, soft budget, rate limits and note, respectively. A step
 * sends its command only if the new value, in j->terms or j->note, differs from the one in
 * j->it. */
litellm_step litellm_put_budget, litellm_put_soft_budget, litellm_put_limit, litellm_put_note;
#define LITELLM_PUT_TERMS litellm_put_budget, litellm_put_soft_budget, litellm_put_limit
/* The step litellm_want_blocked sets the request's field `blocked` to true, as if the client had
 * sent that value. The step litellm_want_unblocked sets the field to false. */
litellm_step litellm_want_blocked, litellm_want_unblocked;
/* This step revokes the API keys whose numeric ids are in j->found. */
litellm_step litellm_revoke_found;

/* ---- count.c ---- */
/* Sends the budget_put that LITELLM_COMMAND has started, makes the budget count what was spent in its
 * window, and runs the next step. */
litellm_step litellm_submit_and_count;

/* ---- by_model.c ---- */
struct litellm_by_model litellm_by_model_of(yyjson_mut_val *note);
/* Returns whether the key's note in j->it has any such setting. */
bool litellm_has_by_model(const struct litellm_job *j);
/* This step stores the budgets and rate limits for single models that litellm_prepare has changed. */
litellm_step litellm_put_by_model;

/* ---- models.c ---- */
/* This step replaces the model names in the request by their names in the price catalogue, because
 * the ledger checks calls against the catalogue's names. */
litellm_step litellm_name_models;

/* ---- keys.c, teams.c ---- */
/* Reads an API key into j->it, sets j->exists, and calls `then`. `text` is the API key itself, its
 * SHA-256 in hex, or the id that responses show in the key's field `token`. */
void litellm_find_key(struct litellm_job *j, struct proto_str text, litellm_step *then);
/* This step reads an API key into j->it. The request's field `key` says which one. Without that
 * field, the step reads the API key that authenticated the request. The request fails if the API
 * key does not exist. */
litellm_step litellm_need_key;
/* This step looks up a team, and stores its numeric id in j->team. Inside a litellm_each loop,
 * j->item names the team. Otherwise the request's field `team_id` does. The step overwrites
 * j->it. */
litellm_step litellm_find_team;

#endif
