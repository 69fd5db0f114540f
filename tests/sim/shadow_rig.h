/* SPDX-License-Identifier: Apache-2.0
 * Two machines with the same log. `plain` keeps all records in memory. `stored` has a tiny cache
 * over a map, and goes through checkpoints, crashes and restarts. Their chains must be equal after
 * every entry, and their records at the end.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_RIG_H
#define HOLDFAST_TESTS_SIM_SHADOW_RIG_H

#include "ledger/core/core.h"
#include "ledger/store/entry.h"
#include "tests/unit/record_map.h"

struct rig_entry {
    uint8_t *payload; /* NULL: not an entry with commands */
    size_t n;
    uint64_t term;
    uint8_t kind; /* of an entry without commands */
};

struct rig {
    struct core_machine *plain, *stored;
    struct map below, pending;
    struct core_position at, durable; /* of the checkpoint under way, of the last one */
    bool under_way;
    size_t cache_records;
    struct rig_entry *log;
    size_t entries, cap;
    uint64_t checkpoints, restarts;
    uint64_t random;
    uint64_t untold[3]; /* cost, fee, written off: what was transferred, less what calls told */
};

void rig_open(struct rig *g, uint64_t seed);
void rig_close(struct rig *g);
uint64_t rig_random(struct rig *g, uint64_t below);
/* Applies the entry to both; *out is that of `plain`. Ends the program if they differ. */
void rig_apply(struct rig *g, uint64_t term, const void *payload, size_t n,
               struct core_outcome *out);
void rig_skip(struct rig *g, uint64_t term, enum entry_kind kind);
/* Writes a last checkpoint, and compares all records that are not dead. */
void rig_compare_records(struct rig *g);
/* Prints the reason and how to repeat the run, and ends the program. */
__attribute__((noreturn, format(printf, 1, 2))) void shadow_fail(const char *format, ...);

#endif
