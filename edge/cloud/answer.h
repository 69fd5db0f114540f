/* SPDX-License-Identifier: Apache-2.0
 * This file parses the response of a token server, which issues the temporary access tokens or AWS
 * keys with which the edge calls a provider. The server's messages may quote a secret, so errors
 * report only the HTTP status and well-known error codes. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_CLOUD_ANSWER_H
#define HOLDFAST_EDGE_CLOUD_ANSWER_H

#include "edge/cloud/secret.h"

enum { CLOUD_LIFE_MAX_S = 86400 }; /* A token's lifetime is capped at this many seconds. */

/* A fault tells why no credential could be obtained. */
struct cloud_fault {
    enum cloud_cause {
        CLOUD_FINE,
        CLOUD_BAD_FILE,
        CLOUD_EXPIRED_KEYS,
        CLOUD_UNREACHABLE,
        CLOUD_BUSY,
        CLOUD_REFUSED,
        CLOUD_NOT_IMPERSONATED,
        CLOUD_NO_TOKEN,
    } cause;
    bool is_stale;  /* The response has a secret, whose only fault is that it has expired. */
    bool of_tls;    /* The certificate of the token server, or of the proxy, was not accepted. */
    char text[192]; /* This message contains no secret. */
};

__attribute__((format(printf, 3, 4))) void cloud_fail(struct cloud_fault *f, enum cloud_cause cause,
                                                      const char *format, ...);

/* Parses the response to a request that was sent at the wall-clock time asked_ms. Returns true
 * with an unexpired token (if of_aws: AWS keys) in *out, or false with the cause in *fault.
 * If fault->is_stale is set, *out has the expired secret. */
bool cloud_answer_read(bool of_aws, int status, struct proto_str body, int64_t asked_ms,
                       struct cloud_secret *out, struct cloud_fault *fault);

#endif
