/* SPDX-License-Identifier: Apache-2.0
 * A hash table from bytes to values of one size, for adding up. Nothing is ever taken out of it.
 * Entries are numbered from 0 in the order in which they came. It holds at most USAGE_TABLE_BYTES.
 */
#ifndef HOLDFAST_LEDGER_USAGE_TABLE_H
#define HOLDFAST_LEDGER_USAGE_TABLE_H

#include "proto/base/buf.h"
#include "proto/base/types.h"

#define USAGE_TABLE_BYTES ((size_t)128 << 20)

struct usage_table {
    struct base_buf bytes; /* each entry's value, then its key; both are aligned to 8 */
    struct usage_entry *entries;
    struct usage_slot *slots; /* twice as many as `room` */
    uint32_t n, room, value_size;
    uint32_t last; /* the entry of the last usage_table_put */
    uint64_t seed; /* callers choose the names, so they must not know the hashes */
};

void usage_table_init(struct usage_table *t, uint32_t value_size);
void usage_table_close(struct usage_table *t); /* it is empty then, and can be used again */
void usage_table_clear(struct usage_table *t); /* the same, but it keeps its memory */
/* NULL: there is none. Values and keys are valid until the next usage_table_put. */
void *usage_table_get(const struct usage_table *t, const void *key, size_t n);
/* The same, but makes a value of zeros if there is none. NULL: no room. */
void *usage_table_put(struct usage_table *t, const void *key, size_t n);
void *usage_table_value(const struct usage_table *t, uint32_t i);
struct proto_str usage_table_key(const struct usage_table *t, uint32_t i);

#endif
