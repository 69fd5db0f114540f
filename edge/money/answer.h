/* SPDX-License-Identifier: Apache-2.0
 * What a provider's answer has shown so far, and how far its report of usage can be believed.
 */
#ifndef HOLDFAST_EDGE_MONEY_ANSWER_H
#define HOLDFAST_EDGE_MONEY_ANSWER_H

#include "edge/cost/output.h"
#include "edge/money/end.h"
#include "edge/money/try.h"

struct edge_answer {
    const struct edge_meter *meter;
    const struct edge_output *output;
    int status;             /* 0: no head has come. */
    int64_t reported_bytes; /* A stream had so much text when its last report came. */
    uint64_t until_ms;      /* The end of the call to the provider, or the present while it runs. */
    struct edge_end end;
    bool running;
    bool is_stream; /* The answer consists of events, whatever the client has asked for. */
    bool is_error;  /* It has an error's status. */
    bool passed;    /* An event has gone on towards the client. */
    bool whole;     /* It is complete, and so is its report. */
    bool stalled;   /* The edge does not read it, because of a slow client or for lack of memory. */
    bool shut_down; /* The end of the edge has cut the call. */
};

enum { EDGE_GIVEN_UP_MS = 30000 };

/* Returns whether a proxy has given up on an answer that the provider may still make and bill,
 * unless the body is the provider's own JSON error. `ms` is the time since the call was sent.
 * Such a try costs an estimate, whatever its status. After a 504 or 524 the call ends. After any
 * other status it fails over or is repeated as after a free error, and each try has its own hold. */
static inline bool edge_may_be_given_up(int status, uint64_t ms)
{
    return (status == 408 || status >= 500) && ms >= EDGE_GIVEN_UP_MS;
}

/* The try is sent now. Starts the count of its output. */
void edge_answer_expect(const struct edge_try *t, struct edge_output *o);

/* Returns the most tokens that a stream has made when its provider stops. The time before an awaited
 * head counts if the client has left, or if the edge has cut the stream. Otherwise that time
 * costs nothing, as when the provider breaks off or misses a deadline, or the edge stops. */
int64_t edge_answer_at_most(const struct edge_answer *a);

/* Return whether a charge has to estimate that side. `units` are those of the report. */
bool edge_answer_lacks_input(const struct edge_try *t, const struct edge_answer *a,
                             const struct proto_units *units);
bool edge_answer_lacks_output(const struct edge_try *t, const struct edge_answer *a,
                              const struct proto_units *units);
/* Returns whether the answer is whole, and its report can be true. */
bool edge_answer_is_reported(const struct edge_try *t, const struct edge_answer *a);
/* Returns whether the reports so far tell the input. */
bool edge_answer_has_input(const struct edge_try *t, const struct edge_answer *a);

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
