/* SPDX-License-Identifier: Apache-2.0
 * How many tokens a running call has made so far, as far as its edge can tell. Times are of the
 * loop's clock. Pure.
 *
 * The text of the answer counts by its bytes. Time counts at the route's highest pace, from the moment
 * the request was sent, for as long as the model may be thinking: before the first text, before and
 * after each piece of streamed reasoning, and in any long pause. Streamed reasoning may be only a
 * summary, so it counts by that time or by its bytes, whichever is more.
 *
 * On a new route, holds assume that a cheap model is faster than estimates do. So a cancelled call
 * does not pay for that guess. Only a stream that the edge cuts does, or else its money would be
 * spent twice.
 *
 * The time before a stream's head is always held, because a relay may keep the head back while the
 * model thinks. edge/money/answer.h says when it is charged.
 */
#ifndef HOLDFAST_EDGE_COST_OUTPUT_H
#define HOLDFAST_EDGE_COST_OUTPUT_H

#include "edge/cost/profile.h"

struct edge_meter;

enum {
    OUTPUT_SILENT_MS = 2000, /* a shorter pause within the answer is no unseen work */
    OUTPUT_WINDOW_MS = 1000, /* the pace is taken over this time */
    OUTPUT_GLANCE_MS = 250,  /* ... or at first over as much as there is, if it is so long */
    OUTPUT_BURST_MS = 50, /* A relay may pass on at once what it has kept back, within this time. */
    OUTPUT_NOTICE_S = 2,  /* a provider goes on so long after its caller has left */
};

struct edge_output {
    const struct edge_profile *profile;
    int64_t route_pace; /* edge_profile_pace when the request was sent */
    int64_t top_pace;   /* edge_profile_top_pace at that time */
    /* The provider sends its head before it generates, unless a relay keeps it back. */
    bool awaits_head;
    uint64_t head_ms; /* That head came then. 0: the provider may have worked since sent_ms. */
    int64_t others;   /* answers that are made beside the first one */
    uint64_t sent_ms; /* the request */
    uint64_t first_text_ms, text_ms; /* 0: none came */
    int64_t burst_bytes;             /* The text that came together with the first one. */
    uint64_t silent_ms;              /* pauses that are over */
    /* The answer is not read until its client has taken what there is. relay.c sets this; the next
     * text ends it. */
    bool behind;
    uint64_t behind_ms; /* pauses of that kind that are over */
    int64_t text_bytes, plain_bytes;
    int64_t words, odd_bytes, thought_bytes; /* These are as in struct edge_meter. */
    bool thinks;                             /* The latest text was reasoning. */
    int64_t texts;                           /* events with text */
    uint64_t window_ms;                      /* start of the window, and the text before it */
    int64_t window_bytes, window_plain, window_words, window_odd, window_thought;
    int64_t pace;         /* The highest of all windows without reasoning. 0: none is full. */
    int64_t thought_pace; /* The same of the windows with reasoning. */
    /* Sums of the windows without reasoning or a pause, by edge_profile_tokens_written. */
    int64_t written_tokens, written_ms;
};

void edge_output_begin(struct edge_output *o, const struct edge_profile *profile,
                       struct edge_whose whose, uint64_t now_ms);
/* A head has come. An error's head may be that of a proxy, so it tells nothing of the provider. */
void edge_output_head(struct edge_output *o, int status, uint64_t now_ms);
/* Takes all text that has come so far. Call it after each event of a stream. */
void edge_output_meter(struct edge_output *o, const struct edge_meter *meter, uint64_t now_ms);
/* The part of that which counts the bytes, as profile.h does. */
void edge_output_text(struct edge_output *o, int64_t text_bytes, int64_t plain_bytes,
                      uint64_t now_ms);

/* A text has at least so many tokens, whatever ratio its route has learnt. */
static inline int64_t edge_output_least(int64_t text_bytes, int64_t plain_bytes, int64_t words)
{
    return text_bytes - plain_bytes + words;
}

/* Returns the tokens that the time before an awaited head allows. The next four include them. */
int64_t edge_output_before_head(const struct edge_output *o, uint64_t now_ms);
/* Tokens made by now, which the hold must cover. */
int64_t edge_output_tokens(const struct edge_output *o, uint64_t now_ms);
/* The same without a margin: what the provider is likely to bill. */
int64_t edge_output_likely(const struct edge_output *o, uint64_t now_ms);
/* The most tokens that it can have made when the provider notices that its caller has left. */
int64_t edge_output_at_most(const struct edge_output *o, uint64_t now_ms);
/* The same for a stream that the edge has cut. */
int64_t edge_output_when_cut(const struct edge_output *o, uint64_t now_ms);
/* The most tokens that a whole answer has beside its text; 0 where a route has always shown all. */
int64_t edge_output_beside_text(const struct edge_output *o, uint64_t now_ms);
/* Tokens a second: the highest pace of this answer; the route's while that is not known. */
int64_t edge_output_pace(const struct edge_output *o, uint64_t now_ms);
/* It works unseen: for more than OUTPUT_SILENT_MS, and most of its tokens were not shown. */
bool edge_output_is_hidden(const struct edge_output *o, uint64_t now_ms);

#endif
