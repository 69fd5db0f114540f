/* SPDX-License-Identifier: Apache-2.0
 * This file records refused sign-ins, in the log event sign_in_refused and in a metric. It records
 * nothing that the client typed, because that may be a password. Any thread may call these
 * functions.
 *
 * Anybody can cause these log lines, so the three rate limits below apply. They are counted
 * separately for each pair of sign-in method and error code. A flood of one kind, or from one
 * client, therefore cannot hide other refusals. The event sign_in_refusals_left_out reports how
 * many lines were suppressed.
 */
#ifndef HOLDFAST_EDGE_BASE_SIGN_IN_LOG_H
#define HOLDFAST_EDGE_BASE_SIGN_IN_LOG_H

#include "proto/metrics/prometheus.h"
#include "proto/secret/address.h"

enum {
    /* One client may cause at most this many log lines a minute about one user account or
     * credential. */
    EDGE_ACCOUNT_LINES_MAX = 10,
    /* One IP address, or one IPv6 /64, may cause at most this many log lines a minute. */
    EDGE_SENDER_LINES_MAX = 30,
    /* All clients together may cause at most this many log lines a minute. */
    EDGE_CAUSE_LINES_MAX = 200,
};

/* This struct describes a sign-in attempt. A string is NULL or empty if its value is unknown. */
struct edge_sign_in {
    /* This static string names the sign-in method. It is NULL if the request is not a sign-in. */
    const char *way;
    uint8_t ip[16], ip_n;
    char account[ADDRESS_LOG_ID_TEXT];
    /* `credential` identifies the refused credential without revealing it. For a token,
     * `credential` is the part of the token that is not secret. Otherwise it is the id that the
     * audit trail shows in its field `actor`. */
    char credential[17];
    const char *sso, *subject, *why;
};

/* Counts and logs a refused sign-in. `cause` is the error code, and must be a static string. */
void edge_sign_in_refused(const struct edge_sign_in *a, const char *cause);
/* Logs how many lines the rate limits have suppressed. Call it regularly; it logs at most once a
 * second. At shutdown, pass true as `ending` to log without that delay. */
void edge_sign_in_log_tick(bool ending);
void edge_sign_in_log_put(struct metrics_text *t);

#endif
