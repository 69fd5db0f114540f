/* SPDX-License-Identifier: Apache-2.0
 * One call of the probe. It is read, edited, amended and metered by the code that does so for a
 * client's call. on_end comes once, from the loop, or from the start if nothing can be sent.
 */
#ifndef HOLDFAST_EDGE_PROBE_CALL_H
#define HOLDFAST_EDGE_PROBE_CALL_H

#include "edge/dialect/amend.h"
#include "edge/dialect/sse.h"
#include "edge/mirror/prices.h"

enum {
    PROBE_BOUND = 16,                  /* tokens; OpenAI's responses refuse less */
    PROBE_TEXT_MAX = 16384,            /* bytes of generated text, after which a stream is closed */
    PROBE_WORDS_MAX = 4 * PROBE_BOUND, /* a late stream with more has ignored its bound */
    PROBE_BODY_BYTES = 6 * PROTO_NAME_MAX + 512,
};

/* What all calls of a probe share. */
struct probe_context {
    const struct edge_config *config;
    struct fetcher *fetcher;
    struct edge_prices *prices;
    char no_prices[LEDGER_DETAIL_MAX]; /* why the ledger gave none; "": it has answered */
    int64_t timeout_ms;
};

struct probe_call {
    /* Set these before the start; the rest is zero. */
    const struct probe_context *ctx;
    const struct edge_route *route;
    void (*on_end)(void *arg);
    void *arg;
    /* The result. */
    struct edge_call request;
    const struct edge_dialect *upstream;
    enum edge_bound_member member;        /* that carried the bound of a chat */
    int64_t allowance;                    /* tokens that the edge would hold beyond the bound */
    const char *amended[EDGE_AMENDS_MAX]; /* what each further try has changed */
    unsigned n_amended;
    int status;    /* 0: no answer */
    char why[160]; /* the answer is missing or broke off; "": it is complete, or `closed` */
    bool timed_out;
    bool unsent;   /* it failed before the request had left */
    bool no_token; /* so it was not made */
    bool closed;   /* by the probe: the stream went on far beyond its bound */
    bool at_bound; /* the provider says that the bound has ended the answer */
    unsigned events;
    struct edge_meter meter;
    struct base_buf answer; /* see probe_call_text; of a stream only its last event */
    /* private */
    struct fetch_server server;
    struct fetch_call *fetch;
    struct edge_sse sse;
    struct base_buf forwarded, last_event;
    char body[PROBE_BODY_BYTES];
};

/* Returns whether the API generates text. The only other API that is probed makes embeddings. */
static inline bool probe_makes_text(const struct edge_dialect *api)
{
    return api->bound_field != NULL;
}

/* price: NULL if the model has none. A chat carries its bound in max_completion_tokens if it is
 * streamed, else in max_tokens: clients send both. */
void probe_call_start(struct probe_call *c, const struct edge_dialect *dialect, const char *model,
                      const struct edge_price *price, bool stream);
/* Asks for the list of models instead, which costs nothing. */
void probe_call_list(struct probe_call *c);
void probe_call_close(struct probe_call *c); /* after its end, or if it was never started */

const char *probe_call_text(const struct probe_call *c); /* the answer, with a NUL at its end */
/* Whether a model has answered: there is text or a report, and no error. */
bool probe_call_served(const struct probe_call *c);
/* Whether the bound was used up by reasoning. OpenAI may answer that with an error. */
bool probe_call_ran_out(const struct probe_call *c);
/* Whether the provider refuses the edge's key or account. */
bool probe_call_locked_out(const struct probe_call *c);

#endif
