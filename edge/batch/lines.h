/* SPDX-License-Identifier: Apache-2.0
 * Processes the requests of a batch, which are called lines. Each line is parsed, checked by the
 * guardrails, and edited like a single call. Its highest possible cost is added to a sum.
 *
 * A batch has one hold. So all its lines must have the same endpoint, model and customer. This code
 * does no I/O. Only one thread at a time may use the lines and their policy.
 */
#ifndef HOLDFAST_EDGE_BATCH_LINES_H
#define HOLDFAST_EDGE_BATCH_LINES_H

#include "edge/batch/tail.h"
#include "edge/guard/guard.h"
#include "edge/hold/bound.h"

enum { BATCH_CUSTOM_ID_MAX = 512 }; /* A custom_id has at most this many characters. */

/* A target says where a batch runs, and at which prices. */
struct batch_target {
    const struct edge_route *route;
    /* `bound` describes the hold for the whole batch. Only its model names, amount and flags are
     * set. */
    struct edge_bound bound;
    struct edge_amends amends; /* Earlier calls have shown that the model needs these changes. */
    /* This many tokens are held for each answer beyond its output limit (edge_habits_allowance). */
    int64_t learnt_output;
    uint32_t max_input, max_output;
    uint32_t n_points;
    struct proto_point points[PROTO_MAX_point]; /* Only these prices can apply to a batch. */
};

/* The caller sets the first five fields. The others start as zero. */
struct batch_lines {
    const struct edge_config *config;
    struct edge_policy *policy; /* This is NULL if the key has no guardrail and no system prompt. */
    struct proto_hash salt;
    const struct batch_api *api;
    /* If the setting `foreign_keys` is on, `customer` is the customer that the request's headers
     * name, or "" if they name none. If the setting is off, `customer` is NULL. */
    const char *customer;
    char asked[PROTO_NAME_MAX + 1]; /* The first line names this model. */
    struct batch_target target;
    struct batch_terms terms;
    /* For each detector, this is the strictest action that was taken. */
    uint8_t done[PROTO_DETECTOR_COUNT];
    /* `unrestored` is true if values were redacted that the policy would restore in the answer to a
     * single call. They are not restored in a batch's results. */
    bool unrestored;
};

enum batch_verdict {
    BATCH_TAKEN,
    BATCH_REFUSED, /* The error is set, and names the line. */
    /* The first line has set `asked` and terms.endpoint. The caller must set `target` and
     * terms.model, and then pass the line again. */
    BATCH_NEEDS_TARGET,
};

/* Checks and edits a line, and appends it to `out` without any line break. `number` is its position
 * in the file or array, counted from 1. */
enum batch_verdict batch_lines_add(struct batch_lines *l, struct edge_scanner *scanner,
                                   struct proto_str line, uint32_t number, struct base_buf *out,
                                   struct edge_error *error);
/* Prefixes the error's message with the line's number and custom_id, which may be empty. */
void batch_blame_line(const struct batch_api *api, uint32_t number, struct proto_str custom_id,
                      struct edge_error *error);
/* Returns the number of characters in UTF-8 text. Providers limit lengths in characters. */
size_t batch_characters(struct proto_str text);
/* Returns whether `url` is the path of batch_endpoints[endpoint], with or without /v1. */
bool batch_names_endpoint(yyjson_val *url, unsigned endpoint);

#endif
