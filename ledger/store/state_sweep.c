/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/state_sweep.h"

#include "ledger/store/state_sums.h"
#include "proto/base/check.h"

#include <errno.h>
#include <lmdb.h>
#include <string.h>

void state_sweep_init(struct state_sweep *w, const struct state_sweep_rules *rules)
{
    CHECK(rules->ranges <= SWEEP_RANGES);
    *w = (struct state_sweep){.rules = rules};
    state_changes_init(&w->dead);
}

void state_sweep_close(struct state_sweep *w)
{
    state_changes_close(&w->dead);
}

static int compare(const void *a, size_t an, const void *b, size_t bn)
{
    int order = memcmp(a, b, an < bn ? an : bn);
    return order != 0 ? order : (an > bn) - (an < bn);
}

struct range {
    uint8_t from[SWEEP_RANGE_KEY], to[SWEEP_RANGE_KEY];
    size_t from_n, to_n;
    bool summed;
};

static uint64_t piece_of(const struct state_sweep *w, unsigned i, int64_t grown)
{
    uint64_t found = w->range[i].found;
    return SWEEP_LOOKS + SWEEP_BY_GROWTH * (uint64_t)(grown > 0 ? grown : 0) +
           SWEEP_BY_FOUND * (found < SWEEP_FOUND_MAX ? found : SWEEP_FOUND_MAX);
}

/* Damage can make a record seem dead. Those that seem alive stay, so they need no check. */
static int judge(struct state_sweep *w, unsigned i, bool summed, MDB_val k, MDB_val v,
                 int64_t clock_us)
{
    size_t vlen = v.mv_size;
    if (summed && vlen < STATE_SUM_BYTES)
        return MDB_CORRUPTED;
    if (summed)
        vlen -= STATE_SUM_BYTES;
    if (!w->rules->dead(k.mv_data, k.mv_size, v.mv_data, vlen, clock_us))
        return 0;
    if (summed && !state_sums_verify(&k, &v))
        return MDB_CORRUPTED;
    w->range[i].found++;
    return state_changes_add(&w->dead, k.mv_data, k.mv_size, NULL, 0) == 0 ? 0 : ENOMEM;
}

/* Collects the dead records among the next `looks` of a range. Deletes nothing yet. */
static int look(struct state_sweep *w, unsigned i, const struct range *s, MDB_cursor *cursor,
                int64_t clock_us, uint64_t looks)
{
    MDB_val k = {w->range[i].at_n, w->range[i].at}, v;
    if (compare(k.mv_data, k.mv_size, s->from, s->from_n) < 0)
        k = (MDB_val){s->from_n, (void *)(uintptr_t)s->from};
    w->range[i].found = 0;
    int rv = mdb_cursor_get(cursor, &k, &v, MDB_SET_RANGE);
    while (rv == 0 && compare(k.mv_data, k.mv_size, s->to, s->to_n) < 0) {
        if (looks-- == 0) {
            if (k.mv_size > sizeof w->range[i].at)
                return MDB_CORRUPTED;
            memcpy(w->range[i].at, k.mv_data, k.mv_size);
            w->range[i].at_n = k.mv_size;
            return 0;
        }
        w->looked++;
        rv = judge(w, i, s->summed, k, v, clock_us);
        if (rv == 0)
            rv = mdb_cursor_get(cursor, &k, &v, MDB_NEXT);
    }
    w->range[i].at_n = 0; /* the end of the range */
    return rv == MDB_NOTFOUND ? 0 : rv;
}

static int delete_dead(struct state_sweep *w, MDB_cursor *cursor)
{
    const uint8_t *p = w->dead.base, *end = p + w->dead.n;
    int rv = 0;
    while (rv == 0 && p < end) {
        struct state_change dead = state_change_at(p);
        MDB_val k = {dead.klen, dead.key}, v;
        p = dead.next;
        rv = mdb_cursor_get(cursor, &k, &v, MDB_SET);
        if (rv == 0)
            rv = mdb_cursor_del(cursor, 0);
        w->swept++;
    }
    return rv == MDB_NOTFOUND ? MDB_CORRUPTED : rv; /* A damaged key has misled the search. */
}

int state_sweep_run(struct state_sweep *w, void *txn, const unsigned records[STATE_PARTS],
                    bool summed, int64_t clock_us, const int64_t grown[SWEEP_TABLES])
{
    int rv = 0;
    for (unsigned i = 0; i < w->rules->ranges && rv == 0; i++) {
        struct range s = {.summed = summed};
        w->rules->range(i, clock_us, s.from, &s.from_n, s.to, &s.to_n);
        CHECK(s.from_n > 0 && s.from_n <= sizeof s.from && s.to_n <= sizeof s.to);
        state_changes_clear(&w->dead);
        MDB_cursor *cursor;
        rv = mdb_cursor_open(txn, records[state_part(s.from, s.from_n)], &cursor);
        if (rv)
            return rv;
        rv = look(w, i, &s, cursor, clock_us, piece_of(w, i, grown[s.from[0]]));
        if (rv == 0)
            rv = delete_dead(w, cursor);
        mdb_cursor_close(cursor);
    }
    return rv;
}
