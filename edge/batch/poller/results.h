/* SPDX-License-Identifier: Apache-2.0
 * Adds up what the lines of a batch's results have used, while they come in pieces. Each answer is metered
 * by its dialect, like that of a call. Lines with the same price points are one group. Pure; any thread.
 *
 *   OpenAI     {"custom_id", "response": {"status_code", "body": ANSWER}}
 *   Anthropic  {"custom_id", "result": {"type": "succeeded", "message": ANSWER}}
 */
#ifndef HOLDFAST_EDGE_POLLER_RESULTS_H
#define HOLDFAST_EDGE_POLLER_RESULTS_H

#include "edge/batch/poller/api.h"
#include "edge/batch/poller/skim.h"

enum { POLLER_GROUPS_MAX = 96 }; /* a line that needs a further one counts as unread */

struct poller_group {
    uint32_t tier;  /* how many of the row's tiers its lines are above */
    uint32_t input; /* of its first line */
    char region[sizeof((struct edge_usage *)0)->region];
    struct proto_units units;
};

struct poller_results {
    uint64_t lines;   /* that are not blank */
    uint64_t metered; /* answers whose report is in the groups */
    uint64_t unread;  /* other answers */
    uint64_t broken;  /* lines that are no result */
    uint64_t marks;   /* as in batch_open; only of Anthropic's */
    struct edge_uncounted uncounted;
    uint32_t n_groups;
    struct poller_group group[POLLER_GROUPS_MAX];
    /* private */
    const struct edge_dialect *dialect;
    const struct proto_batch_row *row;
    struct poller_skim skim;
};

/* The row must outlive it. */
void poller_results_init(struct poller_results *r, const struct edge_dialect *dialect,
                         const struct proto_batch_row *row);
void poller_results_close(struct poller_results *r); /* accepts one that is all zero */
void poller_results_add(struct poller_results *r, const char *p, size_t n);
/* The last line needs no line feed. */
void poller_results_end(struct poller_results *r);
/* Fills groups, answered and unread. billed: the answers that the provider counts; negative: it does
 * not say. Those that the results lack are unread. */
void poller_results_settle(const struct poller_results *r, int64_t billed,
                           uint8_t room[PROTO_BATCH_GROUPS_BYTES], struct proto_batch_settle *s);

#endif
