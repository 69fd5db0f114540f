/* SPDX-License-Identifier: Apache-2.0
 * Where a closed connection is known to stop a stream and its bill. One table serves providers that
 * the edge calls directly, and the hosts of OpenRouter. Anybody else may finish the answer and bill
 * it (edge_try_may_go_on). These functions do no I/O.
 */
#ifndef HOLDFAST_EDGE_TARGET_STOPPING_H
#define HOLDFAST_EDGE_TARGET_STOPPING_H

#include <stdbool.h>

struct edge_provider;

/* Does a provider stop a stream when its connection closes? */
enum edge_stopping {
    EDGE_STOPS,
    EDGE_STOPS_OWN_MODELS, /* It does, except for models that it passes on to Ollama's cloud. */
    EDGE_STOPS_BY_HOST,    /* That depends on the host, which the stream's first event names. */
    EDGE_MAY_GO_ON,
};

/* A vendor is trusted at its own host name, and by its kind on loopback. At any other host, a gateway
 * that speaks the vendor's API may keep its own connection open. */
enum edge_stopping edge_stopping_of(const struct edge_provider *provider);
/* Returns whether the host that OpenRouter calls by this name stops. */
bool edge_stopping_trusts_host(const char *name);

#endif
