/* SPDX-License-Identifier: Apache-2.0
 * The renewer is the thread that renews the credentials of all providers (renewal.h). So a process
 * has one token for each provider, and no worker reads a file or waits for a token server. The
 * thread is started when the first credential that needs renewal is added.
 *
 * One thread at a time may call these functions.
 */
#ifndef HOLDFAST_EDGE_TARGET_RENEWER_H
#define HOLDFAST_EDGE_TARGET_RENEWER_H

#include "edge/target/targets.h"

struct edge_renewer;

/* Keeps the credentials of the providers in `t` fresh for as long as they are in use. *r must be
 * NULL before the first call. Returns 0 or a negative errno. */
__attribute__((warn_unused_result)) int edge_renewer_add(struct edge_renewer **r,
                                                         const struct edge_targets *t);
/* Blocks until each provider in `t` has a token or has failed to get one. Returns false if that
 * takes longer than wait_ms. */
bool edge_renewer_await(const struct edge_targets *t, uint64_t wait_ms);
/* Stops and frees the renewer, which may be NULL. Returns false if its thread is stuck, for
 * example on a network drive; then the process must end with _exit(). */
__attribute__((warn_unused_result)) bool edge_renewer_close(struct edge_renewer *r);

#endif
