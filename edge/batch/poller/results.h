/* SPDX-License-Identifier: Apache-2.0
 * Adds up the usage in a batch's results while they are downloaded, so that the batch can be
 * charged. Each line has the result of one request, and its usage is read in the same way as for a
 * call outside a batch. Prices can depend on the input's length (the price tier) and on the region.
 * So there is one sum, called a group, for each pair of tier and region. This code does no I/O, and
 * may run on any thread. A line has one of these forms:
 *
 *   OpenAI     {"custom_id", "response": {"status_code", "body": ANSWER}}
 *   Anthropic  {"custom_id", "result": {"type": "succeeded", "message": ANSWER}}
 */
#ifndef HOLDFAST_EDGE_POLLER_RESULTS_H
#define HOLDFAST_EDGE_POLLER_RESULTS_H

#include "edge/batch/poller/api.h"
#include "edge/batch/poller/skim.h"

/* A batch has at most this many groups. A line that would need a further group is left out of the
 * sums, and is counted in poller_results.unread. */
enum { POLLER_GROUPS_MAX = 96 };

struct poller_group {
    /* A model's price can change at certain thresholds of input tokens. `tier` tells how many of
     * those thresholds each line in this group exceeds. */
    uint32_t tier;
    uint32_t input; /* The group's first line has this many input tokens. */
    char region[sizeof((struct edge_usage *)0)->region];
    struct proto_units units;
    /* What the lines cost by the batch's row, and with their floors (edge/money/floor_row.h). */
    int64_t nanos, due_nanos;
};

struct poller_results {
    uint64_t lines;   /* This counts all lines that are not blank. */
    uint64_t metered; /* This counts the answers whose usage is in the groups. */
    uint64_t unread;  /* This counts the answers whose usage could not be added. */
    uint64_t refused; /* This counts the errors that `kind` bills. They are charged as unread. */
    const struct edge_provider_kind *kind; /* The caller sets it for a file of failed lines. */
    uint64_t broken; /* This counts the lines that cannot be parsed as a result. */
    /* `marks` is a fingerprint of the batch: the sum of the hashes (proto_batch_mark) of the ids
     * that the client gave its requests (custom_id). It is computed only for Anthropic. */
    uint64_t marks;
    struct edge_uncounted uncounted;
    /* If the caller sets `on_line`, it is called for each line that joins a group. */
    void (*on_line)(void *arg, const struct edge_meter *meter, const struct proto_units *units,
                    struct poller_group *group);
    void *arg;
    uint32_t n_groups;
    struct poller_group group[POLLER_GROUPS_MAX];
    /* The remaining fields are private. */
    const struct edge_dialect *dialect;
    const struct proto_batch_row *row;
    struct poller_skim skim;
};

/* Starts an empty sum for a batch. `row` must outlive `r`. */
void poller_results_init(struct poller_results *r, const struct edge_dialect *dialect,
                         const struct proto_batch_row *row);
/* Frees the buffer in *r. It is safe to call on a zeroed struct. */
void poller_results_close(struct poller_results *r);
void poller_results_add(struct poller_results *r, const char *p, size_t n);
/* Processes the buffered line. Call it at the end, because the last line may lack a line feed. */
void poller_results_end(struct poller_results *r);
/* Writes the totals to the ledger command *s: it sets s->groups, s->answered and s->unread.
 * s->groups points into the buffer `room`. `billed` is the provider's count of answers, or negative
 * if unknown. Answers that the provider counts but the results lack are added to s->unread. */
void poller_results_settle(const struct poller_results *r, int64_t billed,
                           uint8_t room[PROTO_BATCH_GROUPS_BYTES], struct proto_batch_settle *s);

#endif
