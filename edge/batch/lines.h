/* SPDX-License-Identifier: Apache-2.0
 * The requests of a batch, one after the other. Each is read by its dialect, passes the guardrails,
 * gets its output bound and the provider's name of its model, and adds its bound to the sum.
 *
 * A batch has one hold. So all its lines must have the same API, model and customer.
 * No I/O; for one thread at a time, which alone uses the policy.
 */
#ifndef HOLDFAST_EDGE_BATCH_LINES_H
#define HOLDFAST_EDGE_BATCH_LINES_H

#include "edge/batch/tail.h"
#include "edge/guard/guard.h"
#include "edge/hold/bound.h"

enum { BATCH_CUSTOM_ID_MAX = 512 }; /* A custom_id has at most this many characters. */

/* Where a batch runs, and at which prices. */
struct batch_target {
    const struct edge_route *route;
    struct edge_bound bound;   /* The bound of the whole batch has only names, amount and flags. */
    struct edge_amends amends; /* Earlier calls have shown that the model needs these changes. */
    int64_t learnt_output; /* Each answer may exceed its limit by this: edge_habits_allowance. */
    uint32_t max_input, max_output;
    uint32_t n_points;
    struct proto_point points[PROTO_MAX_point]; /* those that can apply to a batch */
};

/* Set the first five members; the others begin as zero. */
struct batch_lines {
    const struct edge_config *config;
    struct edge_policy *policy; /* NULL: there is no guardrail and no prompt */
    struct proto_hash salt;
    const struct batch_api *api;
    const char *customer; /* see edge_body_foreign_customer; NULL: `foreign_keys` is not set */
    char asked[PROTO_NAME_MAX + 1]; /* the model that the first line names */
    struct batch_target target;
    struct batch_terms terms;
    uint8_t done[PROTO_DETECTOR_COUNT]; /* as in struct edge_guard */
    bool unrestored;                    /* a single call would get values back into its answer */
};

enum batch_verdict {
    BATCH_TAKEN,
    BATCH_REFUSED, /* error is set, and names the line */
    /* `asked` and terms.endpoint are known. Set `target` and terms.model, and give the line again. */
    BATCH_NEEDS_TARGET,
};

/* Adds the line to `out` as the provider gets it, without a line break in it or behind it.
 * number: of the line in its file, or of the object in its list, from 1. */
enum batch_verdict batch_lines_add(struct batch_lines *l, struct edge_scanner *scanner,
                                   struct proto_str line, uint32_t number, struct base_buf *out,
                                   struct edge_error *error);
/* Puts the line before the error's message. custom_id may be empty. */
void batch_blame_line(const struct batch_api *api, uint32_t number, struct proto_str custom_id,
                      struct edge_error *error);
/* Providers count lengths in characters. The text is UTF-8. */
size_t batch_characters(struct proto_str text);
/* Whether it is that API's path. Clients of Azure leave out /v1. */
bool batch_names_endpoint(yyjson_val *url, unsigned endpoint);

#endif
