/* SPDX-License-Identifier: Apache-2.0
 * Deletes dead records from the state store: those that can no longer influence any result. Each
 * checkpoint looks at the next piece of every range of keys where dead records can be, in its
 * transaction and on its thread. After the end of a range it begins again at the start. Which
 * records are dead is the rules' answer; a dead record must stay dead.
 *
 * A piece has SWEEP_LOOKS records. It is larger by SWEEP_BY_GROWTH for each record by which the
 * table grew with this checkpoint, and by SWEEP_BY_FOUND for each dead record in the piece before
 * (SWEEP_FOUND_MAX at most). So the pace follows the rate at which records are made, and the rate
 * at which they die when no more are made. Where nothing is dead it costs next to nothing. A round
 * over n records takes at most as long as n / SWEEP_BY_GROWTH new ones need to come: if r records
 * come a second and live for L seconds, the table never has more than about 1.14 r L.
 */
#ifndef HOLDFAST_LEDGER_STORE_STATE_SWEEP_H
#define HOLDFAST_LEDGER_STORE_STATE_SWEEP_H

#include "ledger/store/state_changes.h"

enum {
    SWEEP_RANGES = 32,
    SWEEP_RANGE_KEY = 16, /* bytes of a range's first and last key */
    SWEEP_LOOKS = 1000,
    SWEEP_BY_GROWTH = 4,
    SWEEP_BY_FOUND = 2,
    SWEEP_FOUND_MAX = 20000,
    SWEEP_TABLES = 256, /* values of a key's first byte */
};

struct state_sweep_rules {
    unsigned ranges; /* at most SWEEP_RANGES */
    /* The i-th range at this replicated time: from `from` up to, but without, `to`. All its keys
     * have the same first byte. */
    void (*range)(unsigned i, int64_t clock_us, uint8_t *from, size_t *from_n, uint8_t *to,
                  size_t *to_n);
    bool (*dead)(const void *key, size_t klen, const void *value, size_t vlen, int64_t clock_us);
};

struct state_sweep {
    const struct state_sweep_rules *rules;
    struct {
        uint8_t at[STATE_KEY_MAX]; /* the next piece begins here */
        size_t at_n;               /* 0: at the start of the range */
        uint64_t found;            /* dead records in the last piece */
    } range[SWEEP_RANGES];
    struct state_changes dead;
    uint64_t looked, swept; /* records, since the start */
};

void state_sweep_init(struct state_sweep *w, const struct state_sweep_rules *rules);
void state_sweep_close(struct state_sweep *w);

/* For state_store.c: looks at the next pieces. txn, records: of LMDB. grown: by how many records
 * each table grew. summed: the tables have checksums (state_sums.h). 0, or a code of LMDB. */
__attribute__((warn_unused_result)) int state_sweep_run(struct state_sweep *w, void *txn,
                                                        const unsigned records[STATE_PARTS],
                                                        bool summed, int64_t clock_us,
                                                        const int64_t grown[SWEEP_TABLES]);

#endif
