/* SPDX-License-Identifier: Apache-2.0
 * A job handles one request to a LiteLLM route. Only edge/litellm uses this header. A subject is a
 * key, team, customer or budget template. Its terms are its budgets and rate limits. Its note is
 * the JSON in which the ledger keeps LiteLLM's other fields.
 *
 * A route is a list of steps. Each step ends with exactly one of three actions: it calls
 * litellm_next, sends a request to the ledger, or sends the HTTP response, which frees the job. The
 * callback for the ledger's answer must also end with one of these actions. The edge checks no
 * permissions: the ledger checks each query and command.
 *
 * The ledger has no transactions. If it refuses a command, a key or team that the job has made is
 * deleted again. Other changes stay, and the error says so.
 */
#ifndef HOLDFAST_EDGE_LITELLM_JOB_H
#define HOLDFAST_EDGE_LITELLM_JOB_H

#include "edge/admin/call.h"
#include "edge/litellm/subject.h"
#include "proto/foreign.h"

/* A response without pagination has at most this many rows. An update of a budget template changes
 * at most this many keys and customers. */
enum { LITELLM_ROWS_MAX = 10000 };

struct litellm_job;
typedef void litellm_step(struct litellm_job *j);
typedef void litellm_visit(struct litellm_job *j, const struct proto_note_row *row);

struct litellm_route {
    const char *path, *method;
    /* Both are masks of LITELLM_HAS bits. `needs` has the route's required field, if there is one,
     * and `takes` has its optional fields. */
    uint64_t needs, takes;
    /* The steps run in this order, and the last one sends the response. */
    litellm_step *const *steps;
};
#define LITELLM_STEPS(...) ((litellm_step *const[]){__VA_ARGS__})
#define LITELLM_REGENERATE "/key/regenerate"
/* Each table of routes ends with a zeroed entry. */
extern const struct litellm_route litellm_key_routes[], litellm_key_list_routes[],
    litellm_team_routes[], litellm_customer_routes[], litellm_budget_routes[];

struct litellm_job {
    struct admin_call *call;
    struct litellm_request request;
    /* This is the route's required field. Its value names the subjects to work on. */
    enum litellm_field needed;
    litellm_step *const *step; /* This step runs next. */
    litellm_step *then;        /* This step runs when the ledger has answered. */
    litellm_step *found_key;   /* This step runs when litellm_find_key has finished. */
    /* This is the numeric id of the API key that sent the request, or 0 for an admin token. */
    uint32_t own_key;

    /* `it` is the subject that the job is working on: the one that was read last, or a new one. */
    struct litellm_subject it;
    struct base_buf bytes; /* This buffer holds the strings of it.row. */
    bool exists;
    struct litellm_terms terms;
    int64_t counted;            /* A new budget starts with this spend, in nano-dollars. */
    struct proto_note_put note; /* The subject will get this note. Only its id and text are set. */
    char text[PROTO_NOTE_MAX];  /* This buffer holds note.text. */
    /* This is the numeric id of the team that the request names, or 0. */
    uint32_t team;
    /* This comma-separated list from the request names the models that a team may use. */
    struct proto_str models;
    /* These are the terms of the budget template that the request names. */
    struct litellm_terms shared;
    /* If `has_former` is set, these are the terms of the key's previous template. */
    struct litellm_terms former;
    bool has_former;

    /* A loop returns to the step `loop` for each of `items`; `item` is the current one. */
    litellm_step *const *loop;
    yyjson_mut_arr_iter items;
    yyjson_mut_val *item;
    litellm_visit *visit;
    /* A scan collects the numeric ids of subjects here, as uint32_t. /team/list stores an entry of
     * its own type for each team instead. */
    struct base_buf found;
    yyjson_mut_val *list;            /* This JSON array collects the rows of the response. */
    size_t rows;                     /* A scan counts the matching rows here. */
    uint64_t page, page_size, pages; /* litellm_read_page sets these for the answer. */
    bool no_memory;

    /* These fields hold the text, public part, id and credential of a new key. `id` also holds a
     * generated id of another subject, or the hash that litellm_find_key looks up. */
    char secret[FOREIGN_TEXT_MAX + 1], public_part[PROTO_KEY_PUBLIC_LEN + 1], id[PROTO_HASH_TEXT];
    struct proto_hash cred;
    /* `made` is set once the ledger has created the key or team, and `changed` once it has carried
     * out any command. */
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
/* Runs a request until it is answered. `key` is the API key in the URL's path, still
 * percent-encoded, or is empty. */
void litellm_job_run(struct admin_call *c, const struct litellm_route *route, struct proto_str key);
void litellm_next(struct litellm_job *j);
void litellm_answer(struct litellm_job *j, yyjson_mut_val *json);
/* Adds the field `name` to the response object, and sends it with status 200. */
void litellm_answer_as(struct litellm_job *j, const char *name, yyjson_mut_val *json);
/* Sends an error response, whose message is the field's name followed by the formatted text. */
__attribute__((format(printf, 4, 5))) void
litellm_fail(struct litellm_job *j, int status, enum litellm_field field, const char *format, ...);
/* Runs the next step if the condition holds. Otherwise it fails, as litellm_fail does. */
void litellm_require(struct litellm_job *j, bool condition, int status, enum litellm_field field,
                     const char *why);
/* LITELLM_COMMAND starts a new command, and returns its zeroed body. litellm_submit sends that
 * command, and calls `then` if the ledger accepts it. */
#define LITELLM_COMMAND(j, name) (&litellm_command(j, PROTO_CMD_##name)->body.name)
struct proto_command *litellm_command(struct litellm_job *j, uint8_t kind);
void litellm_submit(struct litellm_job *j, litellm_step *then);
/* Sends the command that LITELLM_COMMAND has started, and then runs the next step. If `needed` is
 * false, it only runs the next step. */
void litellm_submit_if(struct litellm_job *j, bool needed);
/* Runs the following steps, up to litellm_repeat, once for each element of the list. The element is
 * in j->item. The list must not be empty. */
void litellm_each(struct litellm_job *j, yyjson_mut_val *list);
litellm_step litellm_repeat;
/* This step calls litellm_each for the list in the route's required field. */
litellm_step litellm_each_needed;
/* Returns the name of the subject: the loop's current item, or else the text of j->needed. */
struct proto_str litellm_name(const struct litellm_job *j);

/* ---- find.c ---- */
/* Reads the subject with this id into j->it, sets j->exists, and calls `then`. If the ledger has no
 * such subject, j->it is empty. */
void litellm_find(struct litellm_job *j, uint8_t kind, struct proto_str id, litellm_step *then);
/* Works like litellm_find, but takes the subject's numeric id in the ledger. */
void litellm_find_number(struct litellm_job *j, uint8_t kind, uint32_t number, litellm_step *then);
/* Resets j->it to an empty subject of this kind and id, which does not exist yet. */
void litellm_begin(struct litellm_job *j, uint8_t kind, struct proto_str id);
litellm_step litellm_read_again;
/* Asks the usage store for the spend of a team or customer without a budget. */
litellm_step litellm_read_spend;
/* Calls `visit` for each subject of this kind in the ledger, and then calls `then`. */
void litellm_scan(struct litellm_job *j, uint8_t kind, litellm_visit *visit, litellm_step *then);
/* These are callbacks for litellm_scan. litellm_collect adds the row's numeric id to j->found, and
 * litellm_list adds its JSON to j->list. */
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
/* Reads the requested page of the subjects in j->found into j->list, and runs the next step. It
 * sets j->rows to the number of subjects on all pages. */
void litellm_read_page(struct litellm_job *j, uint8_t kind, bool descending);
/* This step adds j->it to j->list, if j->exists is set. */
litellm_step litellm_list_it;
/* These steps send j->it or j->list as the response. */
litellm_step litellm_answer_it, litellm_answer_list;
yyjson_mut_val *litellm_write_it(struct litellm_job *j);

/* ---- change.c: what all kinds of subjects have in common ---- */
/* This step reads the terms of the template that `budget_id` names into j->shared. It overwrites
 * j->it, so it must run before the subject is read. */
litellm_step litellm_find_template;
/* This step applies the request to j->it, and puts the new terms and note into j->terms and
 * j->note. It sends nothing to the ledger. */
litellm_step litellm_prepare;
/* This step empties j->terms and j->note, to delete a customer or template. */
litellm_step litellm_prepare_end;
/* Returns the field's text, or a new UUID if the request has none. */
struct proto_str litellm_id_or_new(struct litellm_job *j, enum litellm_field field);
/* Builds j->note from j->it and j->terms. If the note is too long, it sends an error response and
 * returns false. */
bool litellm_prepare_note(struct litellm_job *j);
/* These steps store the subject's budget, soft budget, rate limits and note, respectively. A step
 * sends its command only if the new value, in j->terms or j->note, differs from the one in
 * j->it. */
litellm_step litellm_put_budget, litellm_put_soft_budget, litellm_put_limit, litellm_put_note;
#define LITELLM_PUT_TERMS litellm_put_budget, litellm_put_soft_budget, litellm_put_limit
/* These steps act as if the request had `blocked: true` or `blocked: false`. */
litellm_step litellm_want_blocked, litellm_want_unblocked;
/* Revokes the keys in j->found. */
litellm_step litellm_revoke_found;

/* ---- models.c ---- */
/* This step replaces the model names in the request by their names in the price catalogue, because
 * the ledger checks calls against those. */
litellm_step litellm_name_models;

/* ---- keys.c, teams.c ---- */
/* Finds a key as litellm_find does. `text` is the API key itself, its SHA-256 in hex, or its
 * `token`. */
void litellm_find_key(struct litellm_job *j, struct proto_str text, litellm_step *then);
/* This step reads the key that the field `key` names, or else the key that sent the request. It
 * fails the request if there is no such key. */
litellm_step litellm_need_key;
/* This step sets j->team to the team that the loop's item or the field `team_id` names. It
 * overwrites j->it. */
litellm_step litellm_find_team;

#endif
