/* SPDX-License-Identifier: Apache-2.0
 * How long records are needed. A dead record can no longer influence any result: that follows from
 * the record and replicated time alone. So each node deletes dead records when it likes, on any
 * thread. The chain and comparisons between nodes leave them out.
 */
#include "ledger/core/record.h"
#include "proto/base/bytes.h"

static bool hold_dead(const struct core_hold *h, int64_t clock_us)
{
    return core_hold_dead(h, clock_us);
}

static bool counter_dead(const struct core_counter *c, int64_t clock_us)
{
    return core_counter_dead(c, clock_us);
}

static bool rate_dead(const struct core_rate *r, int64_t clock_us)
{
    return core_rate_dead(r, clock_us);
}

/* An idle rate takes them off its sum up to a minute late. */
static bool steps_dead(const struct core_rate_steps *s, int64_t clock_us)
{
    return core_rate_is_old(s->last + CORE_RATE_STEPS, clock_us);
}

static bool login_dead(const struct core_login *l, int64_t clock_us)
{
    return l->until_us < clock_us;
}

bool core_child_dead(const struct core_child *c, int64_t clock_us)
{
    return c->end_us < clock_us - CORE_CHILD_KEEP_US && c->holds == 0 && !c->queued;
}

static bool child_dead(const struct core_child *c, int64_t clock_us)
{
    return core_child_dead(c, clock_us);
}

/* Copies the value's struct, because the store's bytes need not be aligned. false: the value has a
 * wrong size. */
static bool copy(void *to, size_t size, unsigned table, const void *value, size_t vlen)
{
    const size_t whole = core_record_whole(table, vlen);
    memset(to, 0, size);
    memcpy(to, value, vlen < size ? vlen : size);
    const bool has_tail =
        table == CORE_TABLE_hold || table == CORE_TABLE_child || table == CORE_TABLE_closed;
    return whole == size || (whole > size && has_tail);
}

#define DEAD_IF(number, type, dead)                                                                \
    case number: {                                                                                 \
        type v;                                                                                    \
        return copy(&v, sizeof v, number, value, vlen) && (dead);                                  \
    }
#define DEAD_never(number, name, type)
#define DEAD_by_time(number, name, type) DEAD_IF(number, type, v.keep_until_us < clock_us)
#define DEAD_by_rule(number, name, type) DEAD_IF(number, type, name##_dead(&v, clock_us))

bool core_record_dead(const void *key, size_t klen, const void *value, size_t vlen,
                      int64_t clock_us)
{
    switch (klen > 0 ? *(const uint8_t *)key : 0) {
#define X(number, name, key, life, type, size, expiry) DEAD_##expiry(number, name, type)
        CORE_TABLES(X)
#undef X
    default:
        return false;
    }
}

/* ---- where dead records can be ---- */
#define RANGE_never(number)
#define RANGE_by_time(number) number,
#define RANGE_by_rule(number) number,
#define X(number, name, key, life, type, size, expiry) RANGE_##expiry(number)
static const uint8_t ranges[] = {CORE_TABLES(X)};
#undef X
_Static_assert(sizeof ranges == CORE_DEAD_RANGES, "a range for each table whose records expire");

/* For tables whose keys begin with the time of an id: a record is needed at least this long after
 * that time; it may be made up to CORE_ID_AHEAD_MAX_US before it. 0: the key does not tell the age,
 * so the whole table is a range. */
static const int64_t life_us[CORE_TABLE_LAST + 1] = {
    [CORE_TABLE_hold] = CORE_LATE_WINDOW_US - CORE_ID_AHEAD_MAX_US,
    [CORE_TABLE_refused] = CORE_HOT_HORIZON_US,
    [CORE_TABLE_closed] = CORE_LATE_WINDOW_US - CORE_ID_AHEAD_MAX_US,
};

void core_dead_range(unsigned i, int64_t clock_us, uint8_t from[CORE_DEAD_KEY], size_t *from_n,
                     uint8_t to[CORE_DEAD_KEY], size_t *to_n)
{
    int64_t ms = (clock_us - life_us[ranges[i]]) / 1000 + 1; /* ids from here on are needed */
    from[0] = to[0] = ranges[i];
    *from_n = *to_n = 1;
    if (life_us[ranges[i]] == 0) {
        to[0]++;
        return;
    }
    if (ms <= 0)
        return; /* an empty range */
    base_put_be(to + 1, (uint64_t)ms, 6);
    *to_n = CORE_DEAD_KEY;
}
