/* SPDX-License-Identifier: Apache-2.0
 * A count is *futile* if its call is never sent, usually because the money does not cover it. No rate
 * limit counts such a call, so each worker bounds futile counts, for each sender, key and org.
 * A sender is a key or child key together with the names that it has sent, such as the customer.
 *
 * The first futile count begins a period. At the bound, further calls are not counted in that period,
 * unless they are *hopeful*: they would fit with as many tokens for each byte as the last futile count
 * has shown. Hopeful calls have a bound of their own, so a flood of other calls cannot keep them out.
 * A count is noted when its call ends, so the counts that are under way can exceed a bound.
 *
 * Bound: EDGE_FUTILE_PLACES senders, and as many keys and orgs. One that loses its place begins anew.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_FUTILE_COUNTS_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_FUTILE_COUNTS_H

#include <stdbool.h>
#include <stdint.h>

enum {
    EDGE_FUTILE_PERIOD_S = 10,
    EDGE_FUTILE_OF_SENDER = 10,    /* futile counts in a period */
    EDGE_FUTILE_OF_KEY = 100,      /* the same for a key with all its children and names */
    EDGE_FUTILE_OF_ORG = 200,      /* the same for all keys of an org */
    EDGE_FUTILE_HOPEFUL_TIMES = 3, /* Hopeful calls may add so many times as many. */
    EDGE_FUTILE_PLACES = 1024,
    EDGE_FUTILE_SCOPES = 3,
};

struct edge_futile_who {
    uint64_t of[EDGE_FUTILE_SCOPES]; /* hashes of the call's sender, key and org, in that order */
    bool has_file; /* The count of a text tells nothing about a file, nor the other way round. */
};

/* What a count has shown. `tokens` is 0 if it has failed. */
struct edge_futile_sample {
    int64_t tokens, body_bytes;
};

/* Zero-initialise this struct. */
struct edge_futile_counts {
    struct edge_futile_period {
        uint64_t of, until_ms;
        unsigned plain, hopeful;
        struct edge_futile_sample last[2]; /* by has_file */
    } periods[EDGE_FUTILE_SCOPES][EDGE_FUTILE_PLACES];
    uint64_t until_ms; /* From then on, nobody is at a bound. */
};

void edge_futile_note(struct edge_futile_counts *f, struct edge_futile_who who, bool was_hopeful,
                      struct edge_futile_sample sample, uint64_t now_ms);
/* Returns whether a call must do without a count. */
bool edge_futile_bars(const struct edge_futile_counts *f, struct edge_futile_who who,
                      bool is_hopeful, uint64_t now_ms);
/* Returns the tokens that a count would probably show for such a body, or 0 if that is not known. */
int64_t edge_futile_guess(const struct edge_futile_counts *f, struct edge_futile_who who,
                          int64_t body_bytes, uint64_t now_ms);

#endif
