/* SPDX-License-Identifier: Apache-2.0
 * The health of the providers over all edges: adds up the edges' reports (message/edges.h), and
 * judges the sums. It does no I/O, and reads no clock.
 */
#ifndef HOLDFAST_PROTO_STATUS_HEALTH_H
#define HOLDFAST_PROTO_STATUS_HEALTH_H

#include "proto/message/edges.h"

enum {
    PROTO_HEALTH_WINDOW_S = 300,
    PROTO_HEALTH_RECENT_S = 60,
    PROTO_HEALTH_STREAK = 3,      /* Fewer consecutive failures at one edge are isolated. */
    PROTO_HEALTH_PROVIDERS = 256, /* Providers with further names are left out. */
};

#define PROTO_HEALTH_STATES(X) X(1, idle) X(2, ok) X(3, failing)
#define X(number, name) PROTO_HEALTH_##name = (number),
enum proto_health_state { PROTO_HEALTH_STATES(X) };
#undef X

struct proto_provider_health {
    struct proto_provider_report sum; /* Its texts point to the arrays below. */
    bool fails_on_an_edge;            /* Some edge reports it as failing, within the window. */
    char name[PROTO_NAME_MAX + 1];
    char edge[PROTO_NAME_MAX + 1]; /* where the latest failure was */
    char words[PROTO_EDGE_SEALED_MAX];
};

/* It is empty if n is 0. */
struct proto_health {
    unsigned n;
    struct proto_provider_health providers[PROTO_HEALTH_PROVIDERS];
};

/* Adds a copy of what the edge reports, unless the edge is silent. */
void proto_health_add(struct proto_health *h, const struct proto_edge_row *edge);
/* Returns NULL if no edge has reported the provider. */
const struct proto_provider_health *proto_health_find(const struct proto_health *h,
                                                      const char *name);
/* A provider is `failing` if its latest try on some edge has failed, and that failure was not
 * isolated. An edge reports an isolated failure with served_us equal to failed_us, which readers of
 * every version take for neither an outage nor a recovery. NULL is `idle`. */
enum proto_health_state proto_health_state(const struct proto_provider_health *p);
const char *proto_health_state_name(unsigned state);

/* Returns whether at most a tenth of the last minute's tries have failed. Without such tries, the
 * latest one decides. */
bool proto_health_is_good(const struct proto_provider_report *r);
/* Returns whether most tries of the window have failed, and the provider has not recovered.
 * One or two isolated failures are not enough. */
bool proto_health_is_bad(const struct proto_provider_report *r);
/* Returns FAILING once the provider has been failing for a whole window, HEALTHY or UNKNOWN. */
enum proto_outage_state proto_health_verdict(const struct proto_provider_report *r, int64_t now_us);
/* Returns whether a web page has refused the try, as a proxy's block page does. Such a provider
 * counts as unreachable, which otherwise comes without a status. */
bool proto_health_is_blocked(unsigned failure, int status);
/* Returns whether the provider has retired the API. That counts as an unknown path, but has the
 * status of a rejected key. */
bool proto_health_is_retired(unsigned failure, int status);
#define PROTO_HEALTH_RETIRED_ADVICE                                                                \
    "Keep the key, and set base_url and dialects for the provider's current API. See 'A retired "  \
    "API' in docs/providers/routes.md."
/* Writes the latest failure, such as "refused the gateway's key (status 401)". */
void proto_health_cause(const struct proto_provider_report *r, char out[PROTO_NAME_MAX]);

#endif
