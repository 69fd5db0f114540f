/* SPDX-License-Identifier: Apache-2.0
 * These functions tell the client and the operator how a call was served. They report the model,
 * the count of attempts, what a translation has dropped, and why a cheaper model or a failover was
 * skipped. This header is private to edge/exchange.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_NOTICE_H
#define HOLDFAST_EDGE_EXCHANGE_NOTICE_H

#include "edge/base/skip.h"
#include "edge/dialect/error.h"
#include "edge/translate/losses.h"
#include "proto/http/response.h"

enum {
    /* At most this many skipped models and targets are reported for one call. */
    EXCHANGE_SKIPS_MAX = 12,
    EXCHANGE_NOTICES_MAX = 8, /* An answer has this many informational headers at most. */
};

struct edge_exchange;

struct exchange_skips {
    bool above_soft; /* The ledger has said that a budget wants a cheaper model. */
    unsigned n;
    struct exchange_skip {
        enum edge_skipped what;
        enum edge_skip_reason reason;
        char model[PROTO_NAME_MAX + 1];
    } e[EXCHANGE_SKIPS_MAX];
};

/* These are the informational headers of an answer, and the texts that they point to. */
struct exchange_notices {
    struct http_header e[EXCHANGE_NOTICES_MAX];
    size_t n;
    char tries[2];
    struct edge_losses skipped;
};

/* Fills the headers that streams, non-streaming answers and errors have in common. `guardrail` is
 * the value of the guardrail header, or NULL. */
void exchange_notices(const struct edge_exchange *x, const char *guardrail,
                      struct exchange_notices *notices);

/* Records why a cheaper model or a failover target cannot take the call. The client is told only if
 * a cheaper model or a failover was needed. */
void exchange_skip(struct edge_exchange *x, enum edge_skipped what, enum edge_skip_reason reason,
                   const char *model);
/* Removes the recorded skips of cheaper models. Call it before those models are evaluated again. */
void exchange_forget_cheaper_skips(struct edge_exchange *x);
/* Returns the reason that an error of the edge or the ledger stands for. */
enum edge_skip_reason exchange_skip_reason(const struct edge_error *error);
/* Updates the metrics for each skip that is reported to the client. Call it once, at the end of the
 * call. */
void exchange_count_skips(const struct edge_exchange *x);

/* Counts the fields that a translation has dropped (x->losses), and logs new ones. `amended` says
 * that the same target gets the call again; an unchanged list of dropped fields is then not counted
 * again. */
void exchange_note_losses(struct edge_exchange *x, bool amended);

#endif
