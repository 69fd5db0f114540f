/* SPDX-License-Identifier: Apache-2.0
 * Some errors look like a wrong request, although another target can serve the same request. This
 * file tells them apart, and reads how long a provider asks the edge to wait. It does no I/O.
 */
#ifndef HOLDFAST_EDGE_TARGET_CAUSE_H
#define HOLDFAST_EDGE_TARGET_CAUSE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum edge_cause {
    EDGE_CAUSE_NONE,
    EDGE_CAUSE_CAPACITY, /* The account is limited, or the provider is busy. */
    EDGE_CAUSE_RETIRED,  /* The provider serves the model no longer. */
    EDGE_CAUSE_WINDOW,   /* The input does not fit the model's context window. */
};

/* `words` are the error's strings, without those that quote the request. */
enum edge_cause edge_cause_of(int status, const char *words);

/* Returns whether a response says that the provider has retired the API, with a status that
 * otherwise rejects a key. */
bool edge_api_is_retired(int status, const char *error);

/* Reads the headers Retry-After and retry-after-ms; either may be NULL. Returns milliseconds, at
 * most EDGE_BREAKER_PAUSE_MAX_MS, or 0 if neither names a wait. now_s is the wall clock. */
uint64_t edge_retry_after_ms(const char *retry_after, const char *retry_after_ms, int64_t now_s);
/* The same for the field retryDelay, such as "37s", which Google sends in an error's body. */
uint64_t edge_retry_delay_ms(const char *error, size_t n);

#endif
