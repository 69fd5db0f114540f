/* SPDX-License-Identifier: Apache-2.0
 * Reads a request to one of LiteLLM's routes: its JSON body and the parameters of its URL. Pure.
 *
 * A route names the fields that it takes. Any other field passes only if it changes nothing: it is
 * null, false, empty, at LiteLLM's default, or one that only answers have. So nothing is ignored.
 */
#ifndef HOLDFAST_EDGE_LITELLM_REQUEST_H
#define HOLDFAST_EDGE_LITELLM_REQUEST_H

#include "proto/admin/litellm.h"

enum {
    LITELLM_BODY_MAX = 128 * 1024,
    LITELLM_LIST_MAX = 1000, /* keys, teams, customers or templates that one request names */
    LITELLM_PAGE_MAX = 100,  /* rows of a page */
};
#define LITELLM_NONE INT64_C(-1) /* the number of a field that is missing or null */

/* X(name, type). The types are the functions read_TYPE in request.c. */
#define LITELLM_FIELDS(X)                                                                          \
    /* the terms of a key, team, customer or template come first */                                \
    X(max_budget, dollars)                                                                         \
    X(soft_budget, dollars)                                                                        \
    X(budget_duration, window)                                                                     \
    X(rpm_limit, count)                                                                            \
    X(tpm_limit, count)                                                                            \
    X(max_parallel_requests, count)                                                                \
    X(spend, dollars)                                                                              \
    X(key, secret)                                                                                 \
    X(new_key, secret)                                                                             \
    X(key_hash, secret)                                                                            \
    X(keys, secrets)                                                                               \
    X(key_alias, name)                                                                             \
    X(team_alias, name)                                                                            \
    X(alias, name)                                                                                 \
    X(team_id, name)                                                                               \
    X(user_id, name)                                                                               \
    X(end_user_id, name)                                                                           \
    X(budget_id, name)                                                                             \
    X(id, name)                                                                                    \
    X(key_aliases, names)                                                                          \
    X(team_ids, names)                                                                             \
    X(user_ids, names)                                                                             \
    X(budgets, names)                                                                              \
    X(tags, names)                                                                                 \
    X(models, models)                                                                              \
    X(metadata, metadata)                                                                          \
    X(duration, span)                                                                              \
    X(grace_period, span)                                                                          \
    X(blocked, flag)                                                                               \
    X(return_full_object, flag)                                                                    \
    X(page, count)                                                                                 \
    X(size, page_size)                                                                             \
    X(page_size, page_size)                                                                        \
    X(sort_order, order)

#define X(name, type) LITELLM_##name,
enum litellm_field { LITELLM_FIELDS(X) LITELLM_FIELD_COUNT };
#undef X
enum { LITELLM_TERM_COUNT = LITELLM_max_parallel_requests + 1 };

#define LITELLM_HAS(name) (UINT64_C(1) << LITELLM_##name)
#define LITELLM_TERMS ((UINT64_C(1) << LITELLM_TERM_COUNT) - 1)

struct litellm_value {
    bool given;            /* also if it is null */
    yyjson_mut_val *json;  /* NULL: it is missing, null, or an empty text */
    struct proto_str text; /* of a text or number; else empty */
    /* Nano-dollars, a count, enum proto_window, microseconds from now, or 1 for true and "desc". */
    int64_t number;
};

struct litellm_request {
    struct litellm_value of[LITELLM_FIELD_COUNT];
    uint32_t n_models; /* 0: all */
    struct proto_allowed models[PROTO_LIST_ENTRIES];
    bool of_team;   /* the models are a team's, which has more of them, and patterns */
    int64_t now_us; /* set by the caller: months of a duration are counted from here */
    /* Of a refusal. `why` is a whole sentence, and never has the value of a field. */
    char field[PROTO_NAME_MAX + 1]; /* "": it is about none */
    char why[ADMIN_WHY_MAX];
};

static inline unsigned litellm_models_max(const struct litellm_request *r)
{
    return r->of_team ? (unsigned)PROTO_LIST_ENTRIES : (unsigned)PROTO_MAX_allowed;
}

/* A JSON object in `doc`, with each number as its text. An empty text counts as {}. Wipes `text`.
 * NULL: refused. */
yyjson_mut_val *litellm_request_parse(struct litellm_request *r, yyjson_mut_doc *doc, char *text,
                                      size_t n);
/* Reads the members of `object`, which must outlive *r. takes, needs: sets of LITELLM_HAS.
 * false: refused. */
__attribute__((warn_unused_result)) bool litellm_request_read(struct litellm_request *r,
                                                              yyjson_mut_val *object,
                                                              uint64_t takes, uint64_t needs);
/* Wipes the texts of keys in an object. Accepts NULL. */
void litellm_request_wipe(yyjson_mut_val *object);

const char *litellm_field_name(enum litellm_field field);
/* The number of a field in another object, such as a note; LITELLM_NONE if it has no valid one. */
int64_t litellm_number_in(yyjson_mut_val *object, enum litellm_field field);
/* As "30d". NULL: the window does not end, or is LITELLM_NONE. */
const char *litellm_window_name(int64_t window);

/* Of a JSON text; else empty. */
static inline struct proto_str litellm_text(yyjson_mut_val *v)
{
    return yyjson_mut_is_str(v)
               ? (struct proto_str){yyjson_mut_get_str(v), (uint32_t)yyjson_mut_get_len(v)}
               : proto_str_of("");
}

#endif
