/* SPDX-License-Identifier: Apache-2.0
 * A node's metrics for Prometheus. The loop publishes a copy of its figures every
 * SERVER_METRICS_EVERY_MS, under a short lock. The thread of the metrics port prints the last copy
 * and asks the file system itself. docs/reference/metrics.md explains each metric.
 */
#ifndef HOLDFAST_LEDGER_SERVER_METRICS_H
#define HOLDFAST_LEDGER_SERVER_METRICS_H

#include "ledger/attention/watch.h"
#include "ledger/node/node.h"
#include "ledger/usage/keeper.h"

enum { SERVER_METRICS_EVERY_MS = 250 };

struct log_store;
struct server_certificates;
struct server_metrics;

/* Listens where the configuration says; *out is NULL where it says nothing. Its arguments must outlive it. 0
 * or a negative errno with the cause in error. */
__attribute__((warn_unused_result)) int
server_metrics_open(struct server_metrics **out, const struct node_config *config,
                    const struct server_certificates *certificates, struct log_store *log,
                    char error[256]);
/* The loop, between events. NULL: nothing. */
void server_metrics_publish(struct server_metrics *m, const struct node *n,
                            const struct usage_keeper *usage, const struct watch *watch,
                            uint64_t mono_ms);
void server_metrics_close(struct server_metrics *m);

#endif
