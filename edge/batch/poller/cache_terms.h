/* SPDX-License-Identifier: Apache-2.0
 * Tells the poller what it cannot see in a batch's results: whether the lines ask for a long cache
 * (edge/dialect/cache_mark.h). The ledger keeps that as a suffix of the batch's field `file`.
 */
#ifndef HOLDFAST_EDGE_POLLER_CACHE_TERMS_H
#define HOLDFAST_EDGE_POLLER_CACHE_TERMS_H

#include "proto/base/types.h"

/* These numbers stand in the ids of files. One line with a long cache decides for its batch. */
enum batch_cache {
    BATCH_CACHE_SHORT = 0,
    BATCH_CACHE_LONG = 1,    /* Writes are long unless the report tells their lifetime. */
    BATCH_CACHE_DOUBLED = 2, /* The same, and long writes cost twice the catalogue's price. */
};

/* Returns a static text, which is empty for BATCH_CACHE_SHORT. */
const char *batch_cache_suffix(enum batch_cache cache);
enum batch_cache batch_cache_of(struct proto_str file);

#endif
