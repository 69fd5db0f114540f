/* SPDX-License-Identifier: Apache-2.0
 * The renewer is the thread that renews the credentials of all providers (renewal.h). All worker
 * threads share one access token for each provider, and no worker has to read a file or wait for a
 * token server. The renewer is started when the first credential that needs renewal is added.
 *
 * One thread at a time may call these functions.
 */
#ifndef HOLDFAST_EDGE_TARGET_RENEWER_H
#define HOLDFAST_EDGE_TARGET_RENEWER_H

#include "edge/target/targets.h"

struct edge_renewer;

/* Makes the renewer *r renew the credentials of the providers in `t`, for as long as those
 * credentials are in use. The function creates the renewer when it is first needed, so *r must be
 * NULL before the first call. Returns 0 or a negative errno. */
__attribute__((warn_unused_result)) int edge_renewer_add(struct edge_renewer **r,
                                                         const struct edge_targets *t);
/* Blocks until each provider in `t` has a token or has failed to get one. Returns false if that
 * takes longer than wait_ms. */
bool edge_renewer_await(const struct edge_targets *t, uint64_t wait_ms);
/* Stops and frees the renewer, which may be NULL. Returns false if its thread is stuck, for example
 * while reading a file on a network drive; then the process must end with _exit(). */
__attribute__((warn_unused_result)) bool edge_renewer_close(struct edge_renewer *r);

#endif
