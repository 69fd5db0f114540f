/* SPDX-License-Identifier: Apache-2.0
 * The state of the machine, and the only functions that read and change its records. This is the
 * floor of the folder: it calls no command.
 *
 * After a failure core_get returns NULL and core_put a spare value, so a handler may go on to its
 * end. Its result is not used.
 */
#ifndef HOLDFAST_LEDGER_CORE_STATE_H
#define HOLDFAST_LEDGER_CORE_STATE_H

#include "ledger/core/cache.h"
#include "ledger/core/expiry_queue.h"
#include "ledger/core/migration.h"
#include "proto/rules/window.h"

struct core_machine {
    struct core_cache cache;
    struct core_expiry_queue expiry;
    struct core_expiry_queue outbox; /* see outbox.h */
    struct core_expiry_queue due;    /* see billing.h */
    struct core_expiry_queue batches; /* see batch.h */
    struct core_expiry_queue children; /* see child_end.h */
    struct core_expiry_queue fresh_leases, silent_leases; /* see lease.h */
    uint32_t outbox_others;          /* its items that are no alerts */
    struct proto_uuid host_cluster;  /* core_config.cluster */
    struct {
        bool counted; /* false: nobody has needed the numbers yet */
        uint32_t all, mail;
    } channels; /* of all orgs; in memory only (courier.c) */
    struct {
        int64_t heard_us;   /* on the clock: the last heartbeat since the last lease; 0: none */
        int64_t awaited_us; /* on the clock: when the node started */
        uint32_t next_org, next_user; /* the position of core_notice_is_due */
    } duty;                           /* of the courier; in memory only (duty.h) */
    struct core_refusals *refusals;   /* in memory only; NULL: there was none yet (refusals.h) */
    struct core_observer observer;
    struct core_group group; /* saved as a record after every entry */
    struct core_position at;
    struct core_migration migration;
    struct proto_hash kept[CORE_CHAIN_KEPT];
    uint64_t kept_from;     /* the first index whose chain is kept */
    int64_t head_due_us;    /* as core_heads.due_us */
    uint32_t transfers;     /* of this entry: the next one's ordinal */
    uint32_t ordinal;       /* of the command that is being applied */
    bool genesis_now;       /* this entry brought the genesis */
    struct proto_hash seed; /* of the chain, from the genesis */
    /* The last answers, by UTC offset and billing day. */
    struct proto_span windows[CORE_UTC_OFFSETS][PROTO_WINDOW_LAST + 1][29];
    int failed; /* 0, or the final negative code */
    char error[256];
    bool needs_newer; /* The failure is no damage: a newer version could go on. */
    /* Working memory for the largest entry and the largest answer. */
    struct proto_str *commands;
    struct proto_command *command; /* CORE_PREFETCH_COMMANDS of them */
    struct core_item *items;
    struct proto_hash *leaves;
    uint8_t *results;
    uint8_t *rows;
    uint8_t *long_row, *texts; /* one row of it, and the texts of that row (page_rules.c) */
};

/* Notes a final failure. Only the first one counts. */
void core_fail(struct core_machine *m, int code, const char *why);
/* Notes the final failure -EPROTO, for an entry that only a newer version can apply. */
void core_fail_as_too_old(struct core_machine *m, const char *why);

/* The value, which has the right size for its table, or NULL. It stays valid until the entry
 * ends. */
void *core_get(struct core_machine *m, const struct core_key *k);
/* A zeroed value that replaces the old one, if any. Never NULL. */
void *core_put(struct core_machine *m, const struct core_key *k, size_t vlen);
/* The value, or a zeroed new one. The caller changes it. Never NULL. */
void *core_get_to_change(struct core_machine *m, const struct core_key *k, size_t vlen);
/* Must be called for every value that is changed. */
static inline void core_touch(struct core_machine *m, void *value)
{
    core_cache_touch(&m->cache, value);
}
static inline void core_drop(struct core_machine *m, void *value)
{
    core_cache_drop(&m->cache, value);
}
/* Adds a record that the host read from the store below at a restart. */
void core_load(struct core_machine *m, const void *key, size_t klen, const void *value,
               size_t vlen);
/* The org's record of this number: a team, key, budget or audit record. */
static inline void *core_get_numbered(struct core_machine *m, enum core_table table,
                                      const struct proto_uuid *org, uint32_t number)
{
    struct core_key k;
    core_key_org_number(&k, table, org, number);
    return core_get(m, &k);
}

/* ---- time ----
 * The machine has one clock, core_position.clock_us, which never goes back. Deadlines, and how long
 * records are kept, follow it: so no node has deleted a record that another one still uses.
 *
 * The time of day is that clock, less what operators took off it with cluster_set_time after wrong
 * clocks had moved it ahead. Stamps, ids, budget windows, expiry dates of keys and all times in
 * answers are times of day. INT64_MAX: never. */
static inline int64_t core_now_us(const struct core_machine *m)
{
    return m->at.clock_us - m->group.behind_us;
}
static inline int64_t core_on_clock(const struct core_machine *m, int64_t time_us)
{
    return core_add_capped(time_us, m->group.behind_us);
}
/* Returns the clock that an entry with this stamp would have. */
static inline int64_t core_clock_at(const struct core_machine *m, int64_t now_us)
{
    return now_us > core_now_us(m) ? core_on_clock(m, now_us) : m->at.clock_us;
}
static inline int64_t core_time_of_day(const struct core_machine *m, int64_t clock_us)
{
    return clock_us == INT64_MAX ? clock_us : clock_us - m->group.behind_us;
}
/* Counted from 1970, for limits of a day. */
static inline uint32_t core_clock_day(const struct core_machine *m)
{
    return (uint32_t)(m->at.clock_us / INT64_C(86400000000));
}

struct core_org *core_org_get(struct core_machine *m, const struct proto_uuid *org);

#endif
