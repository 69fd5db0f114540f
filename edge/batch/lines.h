/* SPDX-License-Identifier: Apache-2.0
 * A batch is a set of LLM requests that a provider answers later. This file processes those
 * requests, which are called lines. Each line is parsed, checked by the guardrails (content
 * filters), and edited in the same way as a call outside a batch. The highest possible costs of all
 * lines are added up, and that sum is later held in the ledger.
 *
 * The ledger reserves the money for a whole batch in one hold. So all lines of a batch must have
 * the same endpoint, model and customer. This code does no I/O. Only one thread at a time may use a
 * struct batch_lines and its `policy`.
 */
#ifndef HOLDFAST_EDGE_BATCH_LINES_H
#define HOLDFAST_EDGE_BATCH_LINES_H

#include "edge/batch/tail.h"
#include "edge/guard/guard.h"
#include "edge/money/bound.h"

enum { BATCH_CUSTOM_ID_MAX = 512 }; /* A custom_id has at most this many characters. */

/* A target has the provider and model that will run a batch, and their prices. */
struct batch_target {
    const struct edge_route *route;
    /* `bound` describes the hold for the whole batch. Only its model names, amount and flags are
     * set. */
    struct edge_bound bound;
    /* `amends` lists changes to make in each request, because the provider has refused earlier
     * calls to this model without them. */
    struct edge_amends amends;
    /* Some models exceed the requested limit on output tokens. learnt_output is the number of extra
     * tokens that the hold covers for each answer (edge_habits_allowance). */
    int64_t learnt_output;
    uint32_t max_input, max_output;
    uint32_t n_points;
    /* `points` lists the model's prices. Prices that cannot apply to a batch are left out. */
    struct proto_point points[PROTO_MAX_point];
};

/* The caller sets `config`, `policy`, `salt`, `api` and `customer`. The other fields start as
 * zero. */
struct batch_lines {
    const struct edge_config *config;
    /* `policy` has the API key's guardrails and system prompt. It is NULL if there are none. */
    struct edge_policy *policy;
    struct proto_hash salt;
    const struct batch_api *api;
    /* `customer` replaces the customer of every line. It comes from the API key or an HTTP header.
     * If neither names one, it is NULL, or "" if lines may also name their customer as for the
     * LiteLLM gateway (the setting `foreign_keys`). */
    const char *customer;
    /* `asked` is the model or alias that the batch's first line asks for. */
    char asked[PROTO_NAME_MAX + 1];
    /* `first_customer` is the customer that the first line names. If it is "", terms.customer is
     * the safety_identifier that all lines so far share, or "". */
    char first_customer[PROTO_NAME_MAX + 1];
    struct batch_target target;
    struct batch_terms terms;
    /* done[i] is the strictest action, such as redacting or blocking, that the guardrail detector i
     * has caused in any line so far. */
    uint8_t done[PROTO_DETECTOR_COUNT];
    /* A guardrail can replace sensitive values in a request with placeholders, and restore the
     * values in the answer. Restoring does not work in batches. `unrestored` is true if a line got
     * placeholders although `policy` asks for restoring. */
    bool unrestored;
    /* The edge has limited the calls of a line's hosted tools. */
    bool limited_by_edge;
};

enum batch_verdict {
    BATCH_TAKEN,
    /* The line is refused. `error` is set, and its message says which line it was. */
    BATCH_REFUSED,
    /* The first line has been parsed, so `asked` and terms.endpoint in struct batch_lines are now
     * set. The caller must set `target` and terms.model, and then pass the line again. */
    BATCH_NEEDS_TARGET,
};

/* Checks and edits a line, and appends it to `out` without any line break. `number` is the line's
 * position in the file or array, counted from 1. */
enum batch_verdict batch_lines_add(struct batch_lines *l, struct edge_scanner *scanner,
                                   struct proto_str line, uint32_t number, struct base_buf *out,
                                   struct edge_error *error);
/* Prefixes the error's message with the line's number and with `custom_id`, the client's id for the
 * line. `custom_id` may be empty. */
void batch_blame_line(const struct batch_api *api, uint32_t number, struct proto_str custom_id,
                      struct edge_error *error);
/* Returns the number of characters in UTF-8 text. Providers limit lengths in characters. */
size_t batch_characters(struct proto_str text);
/* Returns whether `url` is the path of batch_endpoints[endpoint], with or without /v1. */
bool batch_names_endpoint(yyjson_val *url, unsigned endpoint);

#endif
