/* SPDX-License-Identifier: Apache-2.0
 * One request to a route of LiteLLM. Private to edge/litellm.
 *
 * A route is a list of steps. A step ends in exactly one way: it calls litellm_next, it asks the
 * ledger (and the answer does one of these), or it answers the request, which frees the job. The edge
 * decides no right: the ledger checks each query and command.
 *
 * The ledger has no transactions. If it refuses a command, a key or team that the job has made is
 * deleted again. Other changes stay, and the error says so.
 */
#ifndef HOLDFAST_EDGE_LITELLM_JOB_H
#define HOLDFAST_EDGE_LITELLM_JOB_H

#include "edge/admin/call.h"
#include "edge/litellm/subject.h"
#include "proto/foreign.h"

enum {
    LITELLM_ROWS_MAX = 10000
}; /* of an answer without pages; users of a template that changes */

struct litellm_job;
typedef void litellm_step(struct litellm_job *j);
typedef void litellm_visit(struct litellm_job *j, const struct proto_note_row *row);

struct litellm_route {
    const char *path, *method;
    uint64_t needs, takes;      /* sets of LITELLM_HAS */
    litellm_step *const *steps; /* the last one answers */
};
#define LITELLM_STEPS(...) ((litellm_step *const[]){__VA_ARGS__})
#define LITELLM_REGENERATE "/key/regenerate"
/* Each ends with a row of zeros. */
extern const struct litellm_route litellm_key_routes[], litellm_key_list_routes[],
    litellm_team_routes[], litellm_customer_routes[], litellm_budget_routes[];

struct litellm_job {
    struct admin_call *call;
    struct litellm_request request;
    enum litellm_field needed; /* The route requires this field, which names its subjects. */
    litellm_step *const *step; /* the next one */
    litellm_step *then;        /* gets the answer of the ledger */
    litellm_step *found_key;   /* the same for litellm_find_key, which may ask twice */
    uint32_t own_key;          /* the number of the API key that asks; 0: it is none */

    /* The subject that was read last, or the new one; and what it is to become. */
    struct litellm_subject it;
    struct base_buf bytes; /* of its row */
    bool exists;
    struct litellm_terms terms;
    int64_t counted;             /* what a new budget begins with */
    struct proto_note_put note;  /* without its subject */
    char text[PROTO_NOTE_MAX];   /* of that note */
    uint32_t team;               /* that the request names */
    struct proto_str models;     /* of a team, as its list (proto/access.h) */
    struct litellm_terms shared; /* of the template that the request names */
    struct litellm_terms former; /* of the one that the key has had */
    bool has_former;

    /* A loop over steps, and a scan of all subjects of a kind. */
    litellm_step *const *loop;
    yyjson_mut_arr_iter items;
    yyjson_mut_val *item;
    litellm_visit *visit;
    struct base_buf found;           /* numbers of subjects, as uint32_t; but see /team/list */
    yyjson_mut_val *list;            /* for the answer */
    size_t rows;                     /* counted by a scan */
    uint64_t page, page_size, pages; /* litellm_read_page sets these for the answer. */
    bool no_memory;

    /* Of a new subject. litellm_find_key uses `id`, too. */
    char secret[FOREIGN_TEXT_MAX + 1], public_part[PROTO_KEY_PUBLIC_LEN + 1], id[PROTO_HASH_TEXT];
    struct proto_hash cred;
    bool made, changed; /* the ledger has made the subject; has carried out any command */
    uint16_t refusal;   /* while the subject is deleted again; the text is in request.why */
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
/* key: from the path, still percent-encoded; empty: none. */
void litellm_job_run(struct admin_call *c, const struct litellm_route *route, struct proto_str key);
void litellm_next(struct litellm_job *j);
void litellm_answer(struct litellm_job *j, yyjson_mut_val *json);
/* Answers {name: json}. */
void litellm_answer_as(struct litellm_job *j, const char *name, yyjson_mut_val *json);
/* The message begins with the name of the field. */
__attribute__((format(printf, 4, 5))) void
litellm_fail(struct litellm_job *j, int status, enum litellm_field field, const char *format, ...);
/* Runs the next step if the condition holds. Otherwise it fails, as litellm_fail does. */
void litellm_require(struct litellm_job *j, bool condition, int status, enum litellm_field field,
                     const char *why);
/* The zeroed body of the next command. litellm_submit sends it, and goes on with `then`. */
#define LITELLM_COMMAND(j, name) (&litellm_command(j, PROTO_CMD_##name)->body.name)
struct proto_command *litellm_command(struct litellm_job *j, uint8_t kind);
void litellm_submit(struct litellm_job *j, litellm_step *then);
/* Sends the command only if it is needed. The next step runs in both cases. */
void litellm_submit_if(struct litellm_job *j, bool needed);
/* Repeats the steps from here to litellm_repeat for each j->item of a list that is not empty. */
void litellm_each(struct litellm_job *j, yyjson_mut_val *list);
litellm_step litellm_repeat;
/* Does the same for the list in the field j->needed. */
litellm_step litellm_each_needed;
/* Returns the name of the subject: the loop's current item, or else the text of j->needed. */
struct proto_str litellm_name(const struct litellm_job *j);

/* ---- find.c ---- */
/* Read j->it and set j->exists. If there is none, j->it is an empty subject with that id. */
void litellm_find(struct litellm_job *j, uint8_t kind, struct proto_str id, litellm_step *then);
void litellm_find_number(struct litellm_job *j, uint8_t kind, uint32_t number, litellm_step *then);
/* j->it is a new subject from now on. */
void litellm_begin(struct litellm_job *j, uint8_t kind, struct proto_str id);
litellm_step litellm_read_again;
/* Asks the usage store for the spend of a team or customer without a budget. */
litellm_step litellm_read_spend;
/* Visits all subjects of a kind. */
void litellm_scan(struct litellm_job *j, uint8_t kind, litellm_visit *visit, litellm_step *then);
/* Visitors: add the row to j->found; to j->list. */
litellm_visit litellm_collect, litellm_list;
/* Adds a row's JSON to a list, unless the job has met more than LITELLM_ROWS_MAX rows. */
void litellm_list_into(struct litellm_job *j, yyjson_mut_val *list,
                       const struct proto_note_row *row);
/* Fails if it has. */
litellm_step litellm_check_rows;
static inline size_t litellm_found_count(const struct litellm_job *j)
{
    return base_buf_len(&j->found) / sizeof(uint32_t);
}
uint32_t litellm_found_take(struct litellm_job *j); /* the first one */
/* Reads one page of j->found into j->list, and returns to the steps. j->rows: how many were found. */
void litellm_read_page(struct litellm_job *j, uint8_t kind, bool descending);
/* This step adds j->it to j->list, if it exists. */
litellm_step litellm_list_it;
/* Steps that answer with j->it; with j->list. */
litellm_step litellm_answer_it, litellm_answer_list;
yyjson_mut_val *litellm_write_it(struct litellm_job *j);

/* ---- change.c: what all kinds of subjects have in common ---- */
/* Reads the template in `budget_id`. It replaces j->it, so it comes before the subject is read. */
litellm_step litellm_find_template;
/* Sets j->terms and j->note from j->it and the request. Changes nothing in the ledger. */
litellm_step litellm_prepare;
/* The same for a customer or template that is deleted: no terms, and no note. */
litellm_step litellm_prepare_end;
/* The text of the field, or else a new UUID. */
struct proto_str litellm_id_or_new(struct litellm_job *j, enum litellm_field field);
/* Sets j->note from j->it and j->terms. false: it has failed the request. */
bool litellm_prepare_note(struct litellm_job *j);
/* Each sends a command if j->it differs from what it is to become. */
litellm_step litellm_put_budget, litellm_put_soft_budget, litellm_put_limit, litellm_put_note;
#define LITELLM_PUT_TERMS litellm_put_budget, litellm_put_soft_budget, litellm_put_limit
/* These steps act as if the request had `blocked: true` or `blocked: false`. */
litellm_step litellm_want_blocked, litellm_want_unblocked;
/* Revokes the keys in j->found. */
litellm_step litellm_revoke_found;

/* ---- models.c ---- */
/* Replaces the request's models by the names that the ledger knows their calls by. */
litellm_step litellm_name_models;

/* ---- keys.c, teams.c ---- */
/* text: a key's text, its SHA-256, or its token. */
void litellm_find_key(struct litellm_job *j, struct proto_str text, litellm_step *then);
/* Reads the key in `key`, or else the one that asks. Fails if there is none. */
litellm_step litellm_need_key;
/* Sets j->team from `team_id`. It replaces j->it, like litellm_find_template. */
litellm_step litellm_find_team;

#endif
