/* SPDX-License-Identifier: Apache-2.0
 * The edge adds or uses fields that some providers refuse: the limit on output tokens, the request
 * for a usage report, and the customer's name. That must not break a call that works without a
 * gateway. So after such a refusal, which costs nothing, the request is amended and sent again.
 * This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_AMEND_H
#define HOLDFAST_EDGE_DIALECT_AMEND_H

#include "edge/dialect/dialect.h"

enum { EDGE_AMENDS_MAX = 4 }; /* A call is amended and sent again at most this often. */

/* A hint is an optional field of a request that was translated to the Chat Completions API. Many
 * providers refuse these fields, and coding agents always send them, so the edge drops those that
 * are refused. */
enum edge_hint {
    EDGE_HINT_EFFORT,
    EDGE_HINT_VERBOSITY,
    EDGE_HINT_REASONING,
    EDGE_HINT_METADATA,
    EDGE_HINT_USER,
    EDGE_HINT_CACHE_CONTROL,
    EDGE_HINT_CACHE_BREAKPOINT,
    EDGE_HINT_CACHE_OPTIONS,
    EDGE_HINT_CACHE_RETENTION,
    EDGE_HINTS,
};
extern const char *const edge_hint_names[EDGE_HINTS];

static inline bool edge_hint_is_refused(const struct edge_call *call, enum edge_hint hint)
{
    return (call->amends.no_hints >> hint & 1) != 0;
}

/* Returns whether metadata.customer_id is removed before the provider gets the request. The call's
 * parsed body must not have been freed by edge_call_close. */
bool edge_call_hides_customer(const struct edge_call *call, const struct edge_route *route);

/* Decides how to retry a call that the provider has refused with `status` and the body `error`.
 * `max_output` is the limit on output tokens that was sent. Sets *amends for the next try, and
 * returns a static description of the change for the log. Returns NULL if the refusal is not about
 * anything that the edge has added. */
const char *edge_call_amend(const struct edge_call *call, const struct edge_route *route,
                            int64_t max_output, int status, const char *error,
                            struct edge_amends *amends);

/* Returns whether edge_call_amend needs the parsed request body to handle this error. If not, the
 * caller can save the time of parsing a long body again. */
bool edge_amend_reads_body(int status, const char *error);

#endif
