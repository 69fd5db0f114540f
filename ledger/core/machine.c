/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/batch/batch.h"
#include "ledger/core/child/child_end.h"
#include "ledger/core/cluster.h"
#include "ledger/core/execute.h"
#include "ledger/core/expire.h"
#include "ledger/core/head.h"
#include "ledger/core/lease.h"
#include "ledger/core/low_balance.h"
#include "ledger/core/outbox.h"
#include "ledger/core/prefetch.h"
#include "ledger/core/restores.h"
#include "ledger/core/billing/topup.h"

#include "proto/wire/chain.h"

#include <errno.h>
#include <stdlib.h>

/* 9999-12-31. A later stamp is damage. Sums of times below it cannot overflow. */
#define STAMP_MAX_US INT64_C(253402300799999999)

/* ---- start and end ---- */
static int group_load(struct core_machine *m)
{
    struct core_key k;
    core_key_group(&k);
    const struct core_group *g = core_get(m, &k);
    if (g)
        m->group = *g;
    core_migration_load(m);
    core_head_load(m);
    return m->failed;
}

static void group_save(struct core_machine *m)
{
    struct core_key k;
    core_key_group(&k);
    struct core_group *g = core_put(m, &k, sizeof *g);
    *g = m->group;
}

int core_machine_new(struct core_machine **out, const struct core_config *config,
                     const struct core_position *at)
{
    struct core_machine *m = calloc(1, sizeof *m);
    if (!m)
        return -ENOMEM;
    int rv = core_cache_init(&m->cache, &config->backing, config->cache_records);
    m->commands = calloc(PROTO_BATCH_COMMANDS, sizeof *m->commands);
    m->command = calloc(CORE_PREFETCH_COMMANDS, sizeof *m->command);
    m->items = calloc(PROTO_BATCH_COMMANDS, sizeof *m->items);
    m->leaves = calloc(PROTO_BATCH_COMMANDS + 1, sizeof *m->leaves);
    m->results = malloc((size_t)PROTO_BATCH_COMMANDS * PROTO_RESULT_MAX);
    m->rows = malloc(PROTO_ANSWER_MAX);
    m->long_row = malloc(PROTO_ANSWER_MAX);
    m->texts = malloc(PROTO_ANSWER_MAX);
    if (rv == 0 && (!m->commands || !m->command || !m->items || !m->leaves || !m->results ||
                    !m->rows || !m->long_row || !m->texts))
        rv = -ENOMEM;
    m->observer = config->observer;
    m->host_cluster = config->cluster;
    if (rv == 0 && at && at->index > 0) {
        m->at = *at;
        rv = group_load(m);
        core_hold_filter_start(&m->cache.below, core_now_us(m) > m->group.latest_us
                                                    ? core_now_us(m)
                                                    : m->group.latest_us);
        if (rv == 0)
            rv = core_level_check(m, core_machine_level(m));
    }
    m->kept_from = m->at.index;
    m->kept[m->at.index % CORE_CHAIN_KEPT] = m->at.chain;
    if (rv) {
        core_machine_free(m);
        return rv;
    }
    *out = m;
    return 0;
}

void core_machine_free(struct core_machine *m)
{
    if (!m)
        return;
    core_cache_close(&m->cache);
    core_expiry_queue_close(&m->expiry);
    core_expiry_queue_close(&m->outbox);
    core_expiry_queue_close(&m->due);
    core_expiry_queue_close(&m->batches);
    core_expiry_queue_close(&m->children);
    core_expiry_queue_close(&m->fresh_leases);
    core_expiry_queue_close(&m->silent_leases);
    free(m->commands);
    free(m->command);
    free(m->items);
    free(m->leaves);
    free(m->results);
    free(m->rows);
    free(m->long_row);
    free(m->texts);
    free(m->refusals);
    free(m);
}

const void *core_open_prefix(unsigned i, size_t *n)
{
    static const uint8_t prefix[] = {CORE_TABLE_hold, CORE_TABLE_item, CORE_TABLE_due,
                                     CORE_TABLE_batch_ref, CORE_TABLE_child_due};
    *n = 1;
    return i < sizeof prefix ? &prefix[i] : NULL;
}

int core_machine_restore_open(struct core_machine *m, const void *key, size_t klen,
                              const void *value, size_t vlen)
{
    const uint8_t *k = key;
    struct core_hold head;
    if (klen > 0 && k[0] == CORE_TABLE_item)
        return core_outbox_restore(m, k, klen, value, vlen);
    if (klen > 0 && k[0] == CORE_TABLE_due)
        return core_due_restore(m, k, klen, value, vlen);
    if (klen > 0 && k[0] == CORE_TABLE_batch_ref)
        return core_batch_restore(m, value, vlen);
    if (klen > 0 && k[0] == CORE_TABLE_child_due)
        return core_children_restore(m, value, vlen);
    if (!core_key_of_hold(k, klen) || k[0] != CORE_TABLE_hold || vlen < sizeof head) {
        core_fail(m, -EIO, "a stored hold has the wrong size");
        return m->failed;
    }
    memcpy(&head, value, sizeof head); /* the store's bytes need not be aligned */
    if (head.state > CORE_HOLD_UNCONFIRMED)
        return m->failed;
    if (core_expiry_queue_grow(&m->expiry)) {
        core_fail(m, -ENOMEM, "no memory for the open holds");
        return m->failed;
    }
    struct core_open_hold o = {.deadline_us =
                                   head.state == CORE_HOLD_OPEN ? head.deadline_us : head.end_us,
                               .index = head.index,
                               .ordinal = head.ordinal};
    core_key_hold_parts(k, &o.org, &o.id);
    core_expiry_queue_remove(&m->expiry, head.index, head.ordinal); /* if the host gives it twice */
    core_expiry_queue_add(&m->expiry, &o);
    core_lease_restore(m, &o.org, &o.id, &head);
    core_load(m, key, klen, value, vlen);
    return m->failed;
}

/* ---- applying ---- */
static void fail_chains(struct core_machine *m, uint64_t index, const struct proto_hash *ours,
                        const struct proto_hash *theirs)
{
    struct proto_text t = proto_text_over(m->error, sizeof m->error);
    proto_text_put(&t, "the chain at index ");
    proto_text_uint(&t, index);
    proto_text_put(&t, " differs: ours ");
    proto_text_hex(&t, ours->b, sizeof ours->b);
    proto_text_put(&t, ", the leader's ");
    proto_text_hex(&t, theirs->b, sizeof theirs->b);
    m->failed = -EUCLEAN;
}

static int entry_follows(struct core_machine *m, uint64_t index, uint64_t term)
{
    if (m->failed)
        return m->failed;
    if (index != m->at.index + 1)
        core_fail(m, -EPROTO, "a log entry is not the next one");
    else if (term < m->at.term)
        core_fail(m, -EPROTO, "a log entry's term is older than the one before it");
    return m->failed;
}

/* Decodes the batch's frame and all its items. So a damaged entry is found before it changes
 * anything. */
static int open_batch(struct core_machine *m, const void *payload, size_t n, struct proto_batch *b)
{
    if (!proto_batch_open(b, payload, n)) {
        core_fail(m, -EPROTO, b->r.error ? b->r.error : "a log entry is not a batch");
        return m->failed;
    }
    if (b->header.format != PROTO_LOG_FORMAT || b->header.machine != PROTO_MACHINE_VERSION) {
        core_fail_as_too_old(m, "a log entry has a format or machine version this program lacks");
        return m->failed;
    }
    if (b->header.stamp_us < 0 || b->header.stamp_us > STAMP_MAX_US) {
        core_fail(m, -EPROTO, "a log entry's stamp is out of range");
        return m->failed;
    }
    for (uint32_t i = 0; i < b->n; i++) {
        if (!proto_batch_next(b, &m->commands[i])) {
            core_fail(m, -EPROTO, b->r.error ? b->r.error : "a log entry is damaged");
            return m->failed;
        }
    }
    struct proto_hash ours;
    if (b->header.check_index > 0 && core_machine_chain_at(m, b->header.check_index, &ours) &&
        memcmp(ours.b, b->header.check_chain.b, sizeof ours.b) != 0) {
        if (m->observer.on_mismatch)
            m->observer.on_mismatch(m->observer.ctx, b->header.check_index, &ours,
                                    &b->header.check_chain);
        else
            fail_chains(m, b->header.check_index, &ours, &b->header.check_chain);
    }
    return m->failed;
}

static void move_clock(struct core_machine *m, uint64_t term, int64_t stamp_us)
{
    if (stamp_us > core_now_us(m))
        m->at.clock_us = core_on_clock(m, stamp_us);
    if (term != m->group.grace_term) {
        m->group.grace_term = term;
        m->group.grace_until_us = m->at.clock_us + CORE_HOLD_GRACE_US;
        core_restores_end_silence(m);
    }
}

static void run_command(struct core_machine *m, uint32_t i, const struct proto_command *command,
                        bool decoded, const struct proto_hash *hash, struct proto_writer *w)
{
    struct proto_result result = {.code = PROTO_OK};
    struct core_command x = {
        .c = command, .bytes = m->commands[i], .hash = hash, .ordinal = i, .r = &result};
    m->ordinal = i;
    decoded = decoded && core_level_allows(m, command);
    if (decoded)
        core_execute(m, &x);
    else
        core_answer(&x, PROTO_MALFORMED);
    if (x.org) {
        core_low_balance_look(m, &x.org_id, x.org);
        core_topup_look(m, &x.org_id, x.org);
    }
    if (m->failed)
        return;
    size_t from = w->n;
    w->level = core_machine_level(m); /* the chain has a result in the shape of that level */
    if (!proto_result_put(w, &result)) {
        core_fail(m, -EOVERFLOW, "a result does not fit its bound");
        return;
    }
    m->items[i] = (struct core_item){(uint32_t)from, (uint32_t)(w->n - from)};
    if (m->observer.on_result)
        m->observer.on_result(m->observer.ctx, m->at.index, i, core_now_us(m),
                              decoded ? command : NULL, &result);
}

_Static_assert((int)CORE_PREFETCH_COMMANDS <= (int)PROTO_HASH_LANES, "a group is hashed at once");

/* A reserve keeps the hash of its bytes. hash[i]: of the group's command i; NULL: it is no reserve. */
static void hash_reserves(const struct core_machine *m, uint32_t first, uint32_t n,
                          const bool *decoded, struct proto_hash *room,
                          const struct proto_hash **hash)
{
    struct proto_hash_job jobs[CORE_PREFETCH_COMMANDS];
    unsigned k = 0;
    for (uint32_t i = 0; i < n; i++) {
        hash[i] = decoded[i] && m->command[i].head.kind == PROTO_CMD_reserve ? &room[i] : NULL;
        if (hash[i])
            jobs[k++] = (struct proto_hash_job){{m->commands[first + i]}, &room[i]};
    }
    if (k > 0)
        proto_hash_many(jobs, k);
}

static void hash_leaves(struct core_machine *m, uint32_t first, uint32_t n)
{
    struct proto_str results[CORE_PREFETCH_COMMANDS];
    for (uint32_t i = 0; i < n; i++) {
        const struct core_item *item = &m->items[first + i];
        results[i] = core_str((const char *)m->results + item->offset, item->length);
    }
    proto_chain_leaves(&m->commands[first], results, n, &m->leaves[first]);
}

/* Commands first..first + n of the entry; n <= CORE_PREFETCH_COMMANDS. */
static void run_group(struct core_machine *m, uint32_t first, uint32_t n, struct proto_writer *w)
{
    bool decoded[CORE_PREFETCH_COMMANDS];
    struct proto_hash room[CORE_PREFETCH_COMMANDS];
    const struct proto_hash *hash[CORE_PREFETCH_COMMANDS];
    for (uint32_t i = 0; i < n; i++) {
        const struct proto_str *bytes = &m->commands[first + i];
        decoded[i] = proto_command_get(bytes->p, bytes->n, &m->command[i], NULL);
    }
    if (n > 1 && m->cache.part[CORE_LIFE_lasting].all.n >= CORE_PREFETCH_RECORDS)
        core_prefetch(m, m->command, decoded, n);
    hash_reserves(m, first, n, decoded, room, hash);
    for (uint32_t i = 0; i < n && m->failed == 0; i++)
        run_command(m, first + i, &m->command[i], decoded[i], hash[i], w);
    if (m->failed == 0)
        hash_leaves(m, first, n);
}

static void move_chain(struct core_machine *m, const struct proto_hash *root)
{
    if (m->genesis_now)
        m->at.chain = m->seed; /* entries before the genesis are not part of the chain */
    m->genesis_now = false;
    proto_chain_next(&m->at.chain, m->at.index, m->at.term, m->at.clock_us, root);
    if (m->at.index <= m->migration.last)
        m->at.chain = (struct proto_hash){{0}}; /* not known (migration.h) */
    m->kept[m->at.index % CORE_CHAIN_KEPT] = m->at.chain;
    if (m->at.index - m->kept_from >= CORE_CHAIN_KEPT)
        m->kept_from = m->at.index - CORE_CHAIN_KEPT + 1;
}

/* The batch's header is part of the entry's last leaf. Some of it changes no result (a stamp behind
 * the clock, the leader's chain of an earlier index), and must be covered by the chain, too. */
static void hash_header(struct proto_sha256 *tail, const struct proto_batch_header *header)
{
    uint8_t bytes[PROTO_BATCH_HEADER_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    proto_batch_header_put(&w, header);
    proto_sha256_add(tail, bytes, w.n);
}

int core_machine_apply(struct core_machine *m, uint64_t index, uint64_t term, const void *payload,
                       size_t n, struct core_outcome *out)
{
    struct proto_batch b;
    if (entry_follows(m, index, term))
        return m->failed;
    if (core_migration_take(m, index, payload, n)) {
        *out = (struct core_outcome){.items = m->items, .results = m->results};
        return core_machine_skip(m, index, term, 1 /* a batch */, payload, n);
    }
    if (open_batch(m, payload, n, &b))
        return m->failed;
    m->at.index = index;
    m->at.term = term;
    m->transfers = 0;
    move_clock(m, term, b.header.stamp_us);

    struct proto_sha256 tail;
    uint32_t expired = core_expire(m, &tail);
    core_children_expire(m);
    core_leases_expire(m);
    hash_header(&tail, &b.header);
    struct proto_writer w =
        proto_writer_over(m->results, (size_t)PROTO_BATCH_COMMANDS * PROTO_RESULT_MAX);
    for (uint32_t i = 0; i < b.n && m->failed == 0; i += CORE_PREFETCH_COMMANDS)
        run_group(m, i, b.n - i < CORE_PREFETCH_COMMANDS ? b.n - i : CORE_PREFETCH_COMMANDS, &w);
    group_save(m);
    if (m->failed)
        return m->failed;

    struct proto_hash last, root;
    proto_sha256_out(&tail, &last);
    m->leaves[b.n] = last;
    proto_chain_root(m->leaves, b.n + 1, &root);
    move_chain(m, &root);
    core_head_add_entry(m);
    if (m->failed)
        return m->failed;
    core_cache_trim(&m->cache);
    *out = (struct core_outcome){
        .n = b.n, .items = m->items, .results = m->results, .expired = expired, .tail = last};
    return 0;
}

int core_machine_skip(struct core_machine *m, uint64_t index, uint64_t term, uint8_t kind,
                      const void *payload, size_t n)
{
    if (entry_follows(m, index, term))
        return m->failed;
    core_restores_note(m, term, kind);
    if (m->failed)
        return m->failed;
    uint8_t head[2] = {0x03, kind};
    struct proto_sha256 h;
    struct proto_hash root;
    proto_sha256_init(&h);
    proto_sha256_add(&h, head, sizeof head);
    if (n > 0)
        proto_sha256_add(&h, payload, n);
    proto_sha256_out(&h, &root);
    m->at.index = index;
    m->at.term = term;
    move_chain(m, &root);
    return 0;
}

/* ---- getters ---- */
void core_machine_position(const struct core_machine *m, struct core_position *out)
{
    *out = m->at;
}

const char *core_machine_error(const struct core_machine *m)
{
    return m->error;
}

bool core_machine_needs_newer(const struct core_machine *m)
{
    return m->needs_newer;
}

bool core_machine_initialised(const struct core_machine *m)
{
    return m->group.initialised != 0;
}

const struct proto_uuid *core_machine_cluster(const struct core_machine *m)
{
    return &m->group.cluster;
}

bool core_machine_chain_at(const struct core_machine *m, uint64_t index, struct proto_hash *out)
{
    if (index < m->kept_from || index > m->at.index)
        return false;
    *out = m->kept[index % CORE_CHAIN_KEPT];
    return index == 0 || !proto_hash_none(out);
}

uint32_t core_machine_open_holds(const struct core_machine *m)
{
    return m->group.open_holds;
}

struct core_alert_counts core_machine_alerts(const struct core_machine *m)
{
    return (struct core_alert_counts){.written = m->group.alerts,
                                      .waiting =
                                          m->outbox.n - m->outbox_others - m->group.dead_items,
                                      .dead = m->group.dead_items};
}

int64_t core_machine_next_expiry(const struct core_machine *m)
{
    const struct core_open_hold *o = core_expiry_queue_first(&m->expiry);
    const struct core_open_hold *child = core_expiry_queue_first(&m->children);
    int64_t next_us = o ? o->deadline_us : INT64_MAX;
    if (next_us < m->group.grace_until_us)
        next_us = m->group.grace_until_us;
    if (child && child->deadline_us < next_us)
        next_us = child->deadline_us;
    const int64_t lease_us = core_leases_next_us(m);
    if (lease_us < next_us)
        next_us = lease_us;
    return core_time_of_day(m, next_us);
}

int64_t core_machine_time(const struct core_machine *m)
{
    return core_now_us(m);
}

int64_t core_machine_drift(const struct core_machine *m)
{
    return m->group.drift;
}

/* ---- checkpoints ---- */
int core_machine_changes(struct core_machine *m, core_change_visit *visit, void *ctx)
{
    return core_cache_changes(&m->cache, visit, ctx);
}

void core_machine_written(struct core_machine *m)
{
    core_cache_written(&m->cache);
}

size_t core_machine_changed(const struct core_machine *m)
{
    return m->cache.dirty.n;
}

size_t core_machine_records(const struct core_machine *m)
{
    return core_cache_records(&m->cache);
}

int core_machine_visit(struct core_machine *m, core_change_visit *visit, void *ctx)
{
    return core_cache_visit(&m->cache, visit, ctx);
}
