/* SPDX-License-Identifier: Apache-2.0
 * A provider that reports its cost can show that a model costs more than the catalogue says, for
 * example because it answers a retired name with a newer model. Later holds and estimates of that
 * model on that route then get a surcharge. It ends with the first call at the catalogue's price.
 *
 * One key must not inflate the holds of others. So they get the surcharge only after a run of such
 * calls, and where a client can steer the price, only as far as a second key has confirmed it.
 *
 * All workers of an edge share one table, and any thread may use it.
 */
#ifndef HOLDFAST_EDGE_COST_SURCHARGE_H
#define HOLDFAST_EDGE_COST_SURCHARGE_H

#include "proto/rules/price.h"

#include <pthread.h>

enum {
    EDGE_SURCHARGE_MODELS = 64,           /* A further one replaces the oldest. */
    EDGE_SURCHARGE_CALLS = 3,             /* So many calls in a row are a run. */
    EDGE_SURCHARGE_MS = 24 * 3600 * 1000, /* It lasts so long after its last call. */
    EDGE_SURCHARGE_TIMES_MAX = 10,        /* Holds grow by at most this factor. */
};

/* One model on one route. A new price makes it another one. */
struct edge_surcharged {
    size_t route;
    int64_t price; /* edge_price_blended of its row */
    uint32_t factor_ppm;
    char row[PROTO_NAME_MAX + 1];
    char name[PROTO_NAME_MAX + 1]; /* The model's name in the last call. Several can share a row. */
};

struct edge_surcharge {
    struct edge_surcharged model;
    uint64_t until_ms;
    unsigned calls;
    uint64_t caller;     /* This key has met the highest ratio of cost and price. */
    int64_t highest_ppm; /* That ratio. */
    int64_t second_ppm;  /* The highest ratio of all other keys, or 0. */
};

struct edge_surcharges {
    pthread_mutex_t lock;
    _Atomic uint64_t until_ms; /* From then on no entry counts, so a reader needs no lock. */
    struct edge_surcharge e[EDGE_SURCHARGE_MODELS];
};

/* A call of `caller` has cost `ratio_ppm` millionths of its price, which is more than one. */
void edge_surcharge_note(struct edge_surcharges *t, const struct edge_surcharged *model,
                         uint64_t caller, int64_t ratio_ppm, uint64_t now_ms);
/* A call has cost no more than its price. */
void edge_surcharge_end(struct edge_surcharges *t, const struct edge_surcharged *model,
                        uint64_t now_ms);
/* Returns the factor for the caller's holds, or 0 if there is none. It takes only a few dozen values,
 * because the catalogue keeps a copy of a row for each factor. */
uint32_t edge_surcharge_ppm(struct edge_surcharges *t, const struct edge_surcharged *model,
                            uint64_t caller, bool may_be_steered, uint64_t now_ms);
/* Copies entry i, and returns whether it has a run of calls. */
bool edge_surcharge_lasts(struct edge_surcharges *t, unsigned i, uint64_t now_ms,
                          struct edge_surcharge *out);

#endif
