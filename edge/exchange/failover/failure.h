/* SPDX-License-Identifier: Apache-2.0
 * Names the cause of a failed try (proto/message/tries.h), for the list of calls and the provider's
 * health.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FAILOVER_FAILURE_H
#define HOLDFAST_EDGE_EXCHANGE_FAILOVER_FAILURE_H

#include "edge/exchange/step.h"

/* Returns what the provider's response shows. Call it while x->reply.fetch is set. */
enum proto_failure exchange_failure_of(struct edge_exchange *x);
/* Counts the try against the provider's health. `error` is the provider's, and may be empty. */
void exchange_count_failure(struct edge_exchange *x, struct proto_str error);
/* Counts a try that is not made, because the provider has no token. x->error says why. */
void exchange_count_missing_token(struct edge_exchange *x);
/* Returns the name of the first such provider, in a call that has made no try. */
struct proto_str exchange_tokenless_provider(struct edge_exchange *x);
/* Gives the settle or release of a try its cause and the earlier tries, and remembers this try. */
void exchange_report_tries(struct edge_exchange *x, struct proto_command *c, uint16_t status);

#endif
