/* SPDX-License-Identifier: Apache-2.0
 * What a provider's answer has shown so far, and how far its report of usage can be believed.
 */
#ifndef HOLDFAST_EDGE_MONEY_ANSWER_H
#define HOLDFAST_EDGE_MONEY_ANSWER_H

#include "edge/cost/output.h"
#include "edge/money/end.h"
#include "edge/money/try.h"

/* See error.h. */
enum { EDGE_EARLY_ERROR_MS = 5000, EDGE_LATE_TIMEOUT_MS = 25000, EDGE_LATE_ERROR_MS = 30000 };

struct edge_answer {
    const struct edge_meter *meter;
    const struct edge_output *output;
    int status;             /* 0: no head has come. */
    int64_t reported_bytes; /* A stream had so much text when its last report came. */
    uint64_t until_ms;      /* The end of the call to the provider, or the present while it runs. */
    uint64_t error_after_ms; /* An error's status or event came so long after the call was sent. */
    int64_t left_cached;     /* As edge_reading.cached, once the client has left. */
    struct edge_end end;
    bool end_has_report; /* A stream's last report came with its end or its error, or later. */
    bool running;
    bool is_stream; /* The answer consists of events, whatever the client has asked for. */
    bool is_error;  /* It has an error's status. */
    bool passed;    /* An event has gone on towards the client. */
    bool whole;     /* It is complete, and so is its report. */
    bool stalled;   /* The edge does not read it, because of a slow client or for lack of memory. */
    bool shut_down; /* The end of the edge has cut the call. */
    bool lacked_ledger; /* The edge has cut the call, because it could not reach the ledger. */
    /* Its client is slow. Or no more calls could be read on when the client left, revoked its key or
     * made a guardrail block the answer. */
    bool client_hinders;
};

/* The try is sent now. Starts the count of its output. */
void edge_answer_expect(const struct edge_try *t, struct edge_output *o);

/* Returns the most tokens that a stream has made when its provider stops. The time before an awaited
 * head counts if the client has left, or if the edge has cut the stream. Otherwise that time
 * costs nothing, as when the provider breaks off or misses a deadline, or the edge stops. */
int64_t edge_answer_at_most(const struct edge_answer *a);

/* Returns whether a fault of the gateway has cut the call. No client can cause that. */
static inline bool edge_answer_is_cut_by_outage(const struct edge_answer *a)
{
    return (a->shut_down || a->lacked_ledger) && !edge_end_is_deserted(a->end);
}

static inline bool edge_status_is_timeout(int status)
{
    return status == 408 || status == 504 || status == 524;
}

/* Returns whether the answer is a refusal, as error.h defines it. */
bool edge_answer_is_refusal(const struct edge_answer *a);
/* Returns whether it is a refusal within EDGE_LATE_ERROR_MS and before any output, and is not taken to
 * be billed. The usage that the provider has reported until then is final. */
bool edge_answer_is_unbilled_refusal(const struct edge_answer *a);

/* Return whether a charge has to estimate that side. `units` are those of the report. */
bool edge_answer_lacks_input(const struct edge_try *t, const struct edge_answer *a,
                             const struct proto_units *units);
bool edge_answer_lacks_output(const struct edge_try *t, const struct edge_answer *a,
                              const struct proto_units *units);
/* Returns whether no report tells which part of the input was read from the cache. */
bool edge_answer_lacks_cache(const struct edge_try *t, const struct edge_answer *a,
                             const struct proto_units *units);
/* Returns whether the answer is whole, and its report can be true. */
bool edge_answer_is_reported(const struct edge_try *t, const struct edge_answer *a);
/* Returns whether the reports so far tell the input. */
bool edge_answer_has_input(const struct edge_try *t, const struct edge_answer *a);
/* Returns whether the try has a count of its whole request. A partial count has a token for each
 * other byte, so an estimate may be nearer to the bill. */
bool edge_count_is_exact(const struct edge_try *t);

/* Returns whether the report shows that the answer has ended well below its output bound. Providers
 * also name that bound as the reason if the context window is full. */
bool edge_meter_is_below_bound(const struct edge_call *call, const struct edge_bound *b,
                               const struct edge_meter *meter);
/* Returns the tokens that the text so far surely has. */
int64_t edge_meter_least_output(const struct edge_call *call, const struct edge_bound *b,
                                const struct edge_meter *meter);
/* Returns the output tokens of the whole call, if each of its answers has so many. */
int64_t edge_call_all_output(const struct edge_call *call, int64_t each);

#endif
