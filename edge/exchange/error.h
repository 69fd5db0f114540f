/* SPDX-License-Identifier: Apache-2.0
 * A call's error, which its client gets if nothing replaces it. Every step can read x->error, but
 * only exchange_record_error writes it. So a step completes an error of its own, and then records it.
 *
 * The thread that owns the request may call these functions (aside.c).
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_ERROR_H
#define HOLDFAST_EDGE_EXCHANGE_ERROR_H

#include "edge/dialect/error.h"

struct edge_exchange;

/* Replaces the call's error. Returns false, for functions that return false when they refuse. */
bool exchange_record_error(struct edge_exchange *x, const struct edge_error *error);

/* The functions below record the most usual errors. */
void exchange_forget_error(struct edge_exchange *x);
void exchange_fail(struct edge_exchange *x, int status, const char *type, const char *code,
                   const char *message);
/* Returns false. */
bool exchange_fail_for_memory(struct edge_exchange *x);
void exchange_blame_ledger(struct edge_exchange *x, enum ledger_outcome outcome);
void exchange_blame_client(struct edge_exchange *x);
/* Opens x->request.call, or records why that has failed. */
bool exchange_open_call(struct edge_exchange *x);

#endif
