/* SPDX-License-Identifier: Apache-2.0
 * The metrics of signing in. An edge has one port for it, so they belong to the process. Any thread.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_COUNTS_H
#define HOLDFAST_EDGE_PEOPLE_COUNTS_H

#include "proto/metrics/prometheus.h"

#define PEOPLE_EVENTS(X)                                                                           \
    X(password_taken) X(password_refused) X(limited) X(busy) X(mail_sent) X(mail_lost)

#define X(name) PEOPLE_EVENT_##name,
enum people_event { PEOPLE_EVENTS(X) PEOPLE_EVENT_COUNT };
#undef X

void people_count(enum people_event event);
void people_count_trouble(bool has_trouble);
void people_counts_put(struct metrics_text *t);

#endif
