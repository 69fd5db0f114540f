/* SPDX-License-Identifier: Apache-2.0
 * These functions report how a call was served: to the client in response headers, and to the
 * operator in metrics and logs. They report the model, the count of attempts, the fields that were
 * dropped in a translation to another API, and the alternatives that were skipped.
 *
 * A call may have two kinds of alternative. A budget may switch the call to a cheaper model. After
 * a failure, the edge may try a failover target, which is another model or provider. A "skip"
 * records why the call could not use one alternative. This header is private to edge/exchange.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FAILOVER_NOTICE_H
#define HOLDFAST_EDGE_EXCHANGE_FAILOVER_NOTICE_H

#include "edge/base/skip.h"
#include "edge/dialect/error.h"
#include "edge/translate/losses.h"
#include "proto/http/response.h"

enum {
    /* At most this many skipped models and targets are reported for one call. */
    EXCHANGE_SKIPS_MAX = 12,
    /* A response has at most this many headers that tell how the call was served. */
    EXCHANGE_NOTICES_MAX = 8,
};

struct edge_exchange;

struct exchange_skips {
    /* The ledger has reported that a budget is above its soft limit, so the call should use a
     * cheaper model. */
    bool above_soft;
    unsigned n;
    struct exchange_skip {
        enum edge_skipped what;
        enum edge_skip_reason reason;
        char model[PROTO_NAME_MAX + 1];
    } e[EXCHANGE_SKIPS_MAX];
};

/* This struct holds the response headers that tell how a call was served, and buffers for their
 * values. */
struct exchange_notices {
    struct http_header e[EXCHANGE_NOTICES_MAX];
    size_t n;
    char tries[sizeof "4294967295"];
    char tool_calls[sizeof "4294967295"];
    struct edge_losses skipped;
};

/* Fills *notices with the headers that tell how the call was served. Streams, non-streaming
 * responses and errors all carry these headers. `guardrail` is the value of the guardrail header,
 * or NULL. */
void exchange_notices(const struct edge_exchange *x, const char *guardrail,
                      struct exchange_notices *notices);

/* Records why a cheaper model or a failover target cannot take the call. The client sees the reason
 * only if the call turns out to need that kind of alternative. */
void exchange_skip(struct edge_exchange *x, enum edge_skipped what, enum edge_skip_reason reason,
                   const char *model);
/* Removes the recorded skips of cheaper models. Call it before those models are evaluated again. */
void exchange_forget_cheaper_skips(struct edge_exchange *x);
/* Converts an error of the edge or the ledger to the matching reason for exchange_skip. */
enum edge_skip_reason exchange_skip_reason(const struct edge_error *error);
/* Updates the metrics for each skip that is reported to the client. Call it once, at the end of the
 * call. */
void exchange_count_skips(const struct edge_exchange *x);

/* Updates the metrics for the request fields that a translation has dropped (x->losses). Logs a
 * warning if a field is dropped for the first time. Set `amended` if the call is being sent to the
 * same target again. In that case, the fields are counted only if they differ from those of the
 * previous attempt. */
void exchange_note_losses(struct edge_exchange *x, bool amended);

#endif
