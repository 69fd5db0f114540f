/* SPDX-License-Identifier: Apache-2.0
 * How long records are needed. A dead record can no longer influence any result: that follows from
 * the record and replicated time alone. So each node deletes dead records when it likes, on any
 * thread. The chain and comparisons between nodes leave them out.
 */
#include "ledger/core/record.h"
#include "proto/base/bytes.h"

bool core_record_dead(const void *key, size_t klen, const void *value, size_t vlen,
                      int64_t clock_us)
{
    union { /* the store's bytes need not be aligned */
        struct core_hold hold;
        struct core_closed closed;
        struct core_done done;
        struct core_counter counter;
        struct core_name name;
        struct core_rate rate;
        struct core_rate_steps steps;
        struct core_idempotency idempotency;
        struct core_alert alert;
        struct core_login login;
    } v;
    if (klen == 0)
        return false;
    memset(&v, 0, sizeof v);
    memcpy(&v, value, vlen < sizeof v ? vlen : sizeof v);
    vlen = core_record_whole(*(const uint8_t *)key, vlen);
    switch (*(const uint8_t *)key) {
    case CORE_TABLE_hold:
        return vlen >= sizeof v.hold && core_hold_dead(&v.hold, clock_us);
    case CORE_TABLE_refused:
    case CORE_TABLE_closed:
        return vlen == sizeof v.closed && v.closed.keep_until_us < clock_us;
    case CORE_TABLE_command:
        return vlen == sizeof v.done && v.done.keep_until_us < clock_us;
    case CORE_TABLE_idempotency:
        return vlen == sizeof v.idempotency && v.idempotency.keep_until_us < clock_us;
    case CORE_TABLE_counter:
        return vlen == sizeof v.counter && core_counter_dead(&v.counter, clock_us);
    case CORE_TABLE_name:
        return vlen == sizeof v.name && v.name.keep_until_us < clock_us;
    case CORE_TABLE_rate:
        return vlen == sizeof v.rate && core_rate_dead(&v.rate, clock_us);
    case CORE_TABLE_steps: /* an idle rate takes them off its sum up to a minute late */
        return vlen == sizeof v.steps && core_rate_is_old(v.steps.last + CORE_RATE_STEPS, clock_us);
    case CORE_TABLE_alert:
        return vlen == sizeof v.alert && v.alert.keep_until_us < clock_us;
    case CORE_TABLE_login:
        return vlen == sizeof v.login && v.login.until_us < clock_us;
    default:
        return false;
    }
}

/* ---- where dead records can be ---- */
/* life_us: for tables whose keys begin with the time of an id: a record is needed at least this
 * long after that time; it may be made up to CORE_ID_AHEAD_MAX_US before it. 0: the key does not
 * tell the age, so the whole table is a range. */
static const struct {
    enum core_table table;
    int64_t life_us;
} ranges[CORE_DEAD_RANGES] = {
    {CORE_TABLE_counter, 0},
    {CORE_TABLE_hold, CORE_LATE_WINDOW_US - CORE_ID_AHEAD_MAX_US},
    {CORE_TABLE_refused, CORE_HOT_HORIZON_US},
    {CORE_TABLE_command, 0},
    {CORE_TABLE_idempotency, 0},
    {CORE_TABLE_rate, 0},
    {CORE_TABLE_steps, 0},
    {CORE_TABLE_name, 0},
    {CORE_TABLE_alert, 0},
    {CORE_TABLE_login, 0},
    {CORE_TABLE_closed, CORE_LATE_WINDOW_US - CORE_ID_AHEAD_MAX_US},
};

void core_dead_range(unsigned i, int64_t clock_us, uint8_t from[CORE_DEAD_KEY], size_t *from_n,
                     uint8_t to[CORE_DEAD_KEY], size_t *to_n)
{
    int64_t ms = (clock_us - ranges[i].life_us) / 1000 + 1; /* ids from here on are needed */
    from[0] = to[0] = (uint8_t)ranges[i].table;
    *from_n = *to_n = 1;
    if (ranges[i].life_us == 0) {
        to[0]++;
        return;
    }
    if (ms <= 0)
        return; /* an empty range */
    base_put_be(to + 1, (uint64_t)ms, 6);
    *to_n = CORE_DEAD_KEY;
}
