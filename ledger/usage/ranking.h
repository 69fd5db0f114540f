/* SPDX-License-Identifier: Apache-2.0
 * Keeps the costliest or the cheapest of the facts that it is shown, for the query `calls` with an
 * order. Of facts that have spent the same, the one that was shown first stays ahead.
 */
#ifndef HOLDFAST_LEDGER_USAGE_RANKING_H
#define HOLDFAST_LEDGER_USAGE_RANKING_H

#include "ledger/usage/fact.h"
#include "proto/message/query.h"

enum { USAGE_RANKED = PROTO_ANSWER_ROWS };

struct usage_ranking {
    enum proto_call_order order;
    uint32_t n;
    struct usage_fact *first[USAGE_RANKED]; /* in the order; they point into `room` */
    _Alignas(8) char room[USAGE_RANKED][USAGE_FACT_MAX];
};

/* Returns NULL if there is no memory. The caller frees the ranking with free(). */
struct usage_ranking *usage_ranking_new(enum proto_call_order order);
/* Returns whether a fact that has spent this much would get a place. */
bool usage_ranking_takes(const struct usage_ranking *r, int64_t spent);
/* Copies a fact that usage_ranking_takes has accepted. It may push the last one out. */
void usage_ranking_add(struct usage_ranking *r, const struct usage_fact *f);

#endif
