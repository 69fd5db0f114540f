/* SPDX-License-Identifier: Apache-2.0
 * A *try* is one attempt to have a provider serve a call. This file names why a try has failed.
 * Only reports read it. A provider's own words are never part of it, because they can quote a key
 * or a prompt.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_TRIES_H
#define HOLDFAST_PROTO_MESSAGE_TRIES_H

#include "proto/wire/fields.h"

/* X(number, name, phrase). The phrase follows a provider's name. The log holds the numbers. */
#define PROTO_FAILURES(X)                                                                          \
    X(1, unreachable, "could not be reached")                                                      \
    X(2, timeout, "did not answer in time")                                                        \
    X(3, key_refused, "refused the gateway's key")                                                 \
    X(4, no_credit, "has no credit left on the gateway's account")                                 \
    X(5, rate_limited, "is limiting the gateway's calls")                                          \
    X(6, provider_error, "answered with an error of its own")                                      \
    X(7, not_found, "does not know the model or path")                                             \
    X(8, request_refused, "refused the request")                                                   \
    X(9, broken_answer, "sent an incomplete or unreadable response")                               \
    X(10, client_left, "had not finished when the client left")                                    \
    X(11, stopped, "was cut off by the gateway")                                                   \
    X(12, token_missing, "was not called, because the gateway has no valid token for it")

#define X(number, name, phrase) PROTO_FAILURE_##name = (number),
enum proto_failure { PROTO_FAILURE_NONE, PROTO_FAILURES(X) PROTO_FAILURE_COUNT };
#undef X

enum { PROTO_TRIES_BYTES = 255 }; /* of the encoded earlier tries of one call */

/* `status` is that of HTTP, and `failure` an enum proto_failure. */
#define PROTO_FIELDS_failed_try(F)                                                                 \
    F(STR, provider, PROTO_NAME_MAX)                                                               \
    F(U16, status, 0)                                                                              \
    F(U8, failure, 0)
PROTO_DECLARE(failed_try)

/* The end of a settle or release. `failure` is that of its own try. `tries` has the call's earlier
 * ones, as proto_failed_try messages, the oldest first. */
#define PROTO_TRIES(F)                                                                             \
    F(LEVEL, attention, PROTO_LEVEL_ATTENTION)                                                     \
    F(U8, failure, 0)                                                                              \
    F(BIN, tries, PROTO_TRIES_BYTES)

const char *proto_failure_name(unsigned failure);   /* "?" for an unknown number */
const char *proto_failure_phrase(unsigned failure); /* "failed" for an unknown number */
enum proto_failure proto_failure_named(struct proto_str name);

#endif
