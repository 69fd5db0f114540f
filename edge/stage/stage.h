/* SPDX-License-Identifier: Apache-2.0
 * What may refuse a request before money is held for it. A stage checks one thing and notes what it
 * finds in struct edge_request. The table in stage.c has the order; no stage calls another one. On
 * the worker's loop thread; but the stages of a long body run on another one.
 */
#ifndef HOLDFAST_EDGE_STAGE_STAGE_H
#define HOLDFAST_EDGE_STAGE_STAGE_H

#include "edge/dialect/dialect.h"
#include "edge/dialect/form.h"
#include "edge/translate/losses.h"

struct http_request;

/* A client's request, as far as it is known. */
struct edge_request {
    const struct edge_config *config;
    const struct edge_targets *targets; /* of the generation with which it began */
    struct http_request *http;
    /* who calls, from the header fields */
    struct proto_hash cred;                 /* the key's hash; only the ledger knows whose it is */
    char public_part[PROTO_PUBLIC_MAX + 1]; /* of the key, for the log */
    /* Stands for the key in limits, pauses and shares; never 0. A root and its children have the same
     * number. So a table of what a key has sent or may read goes by `cred`. */
    uint64_t caller;
    bool is_child; /* The key has the form of a child key. */
    char user[PROTO_NAME_MAX + 1], agent[PROTO_NAME_MAX + 1], env[PROTO_NAME_MAX + 1];
    char session[PROTO_NAME_MAX + 1];
    char customer[PROTO_NAME_MAX + 1]; /* from a header; if it is "", the body names it */
    uint8_t ip[PROTO_IP_MAX];
    uint32_t ip_len;
    struct proto_hash idempotency; /* of the Idempotency-Key; all zero: none was sent */
    /* what is called, from the body */
    struct edge_call call;          /* its dialect is known from the start */
    struct edge_form form;          /* if the dialect takes one */
    struct base_buf reshaped;       /* The call's body, if edge/translate/reshape.h has made it. */
    struct edge_losses reshape_losses;
    char asked[PROTO_NAME_MAX + 1]; /* the model that the client named; call.model is what runs */
    const struct edge_alias *alias; /* of that name; NULL: none */
    bool falls_back;                /* no target takes the call's API: edge_dialect_falls_back */
    bool has_litellm_fields;        /* No provider gets them: edge/translate/litellm_fields.h. */
    bool wants_cost;                /* The answer gets `usage.cost`: edge/exchange/reply/usage_cost.h. */
    uint64_t conversation;          /* the same for all its turns; see edge_route_lot */
    const struct edge_route *route; /* the target; the exchange chooses it */
};

/* The i-th model that the client's name stands for; NULL after the last. */
static inline const char *edge_request_model(const struct edge_request *r, unsigned i)
{
    if (r->alias == NULL)
        return i == 0 ? r->asked : NULL;
    return i < r->alias->n_models ? r->alias->models[i] : NULL;
}

/* Both may be NULL, and return false when they refuse; error is then set. */
struct edge_stage {
    bool (*head)(struct edge_request *r, struct edge_error *error); /* before the body is read */
    bool (*body)(struct edge_request *r, struct edge_error *error); /* r->call has been read */
};

/* Runs all stages on the head. False: refused. */
bool edge_request_check_head(struct edge_request *r, struct edge_error *error);
/* After that: reads the body, and runs all stages on it. */
bool edge_request_check_body(struct edge_request *r, struct edge_error *error);

/* ---- the stages ---- */

/* The key, from `Authorization: Bearer`, else x-api-key, else api-key, else x-goog-api-key; in Gemini's API also from the query. Refuses with 401 what does
 * not look like a key. Needs r->http and r->config only. With `foreign_keys`, LiteLLM's keys
 * and its field x-litellm-api-key count, too. */
bool edge_key_read(struct edge_request *r, struct edge_error *error);
/* The answer to the request tells in a header that the key stops at this time. */
void edge_key_tell_stop(const struct edge_config *config, struct http_request *req,
                        int64_t stops_us);
/* The same for the text of a key; NULL: there is none. */
bool edge_key_parse(const char *key, struct edge_request *r, struct edge_error *error);
/* Says why a key is stopped. If a sign-in from a terminal would end the refusal, adds the steps. A
 * child key gets no such advice, because its agent must not look for a key without a cap. */
void edge_key_advise(const struct edge_config *config, struct http_request *req,
                     struct edge_error *error);
/* The header fields that attribute the call, and the client's address. */
bool edge_attribution_read(struct edge_request *r, struct edge_error *error);
/* The customer, from its header field, and from the IDs that `foreign_keys` and `read_client_ids`
 * add. body: as the client has sent it, because a reshaped call lacks those IDs. */
bool edge_customer_read(struct edge_request *r, yyjson_val *body, struct edge_error *error);
bool edge_idempotency_read(struct edge_request *r, struct edge_error *error);
/* Refuses a model that has no target for the call's API. */
bool edge_model_find(struct edge_request *r, struct edge_error *error);
bool edge_models_are_known(struct edge_request *r, struct edge_error *error);
bool edge_conversation_read(struct edge_request *r, struct edge_error *error);

/* Returns a number that is the same in all turns of an open call's conversation, or 0. */
uint64_t edge_conversation_of(const struct edge_request *r);

#endif
