/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/migration.h"

#include "ledger/core/cluster.h"
#include "ledger/core/state.h"
#include "proto/base/bytes.h"
#include "proto/wire/hash.h"

#include <errno.h>

const struct core_migration *core_machine_migration(const struct core_machine *m)
{
    return &m->migration;
}

bool core_machine_expect_migration(struct core_machine *m, uint64_t last, uint64_t id)
{
    if (m->group.initialised || m->migration.last != 0 || m->at.index > last)
        return false;
    m->migration = (struct core_migration){.last = last, .id = id};
    return true;
}

bool core_migration_read(const void *payload, size_t n, struct core_migration *out)
{
    struct proto_batch b;
    struct proto_str item;
    struct proto_hash hash;
    if (!proto_batch_open(&b, payload, n) || b.header.machine != CORE_MIGRATION_MACHINE ||
        b.n != 1 || !proto_batch_next(&b, &item) || item.n != sizeof out->head)
        return false;
    proto_sha256_of(payload, n, &hash);
    *out = (struct core_migration){.last = b.header.check_index, .id = base_get_le(hash.b, 7)};
    memcpy(&out->head, item.p, item.n);
    out->left = out->head.records;
    return out->head.layout == CORE_MIGRATION_LAYOUT && out->last > 0;
}

void core_migration_digest(struct proto_hash *digest, struct proto_str item)
{
    struct proto_sha256 h;
    proto_sha256_init(&h);
    proto_sha256_add(&h, digest->b, sizeof digest->b);
    proto_sha256_add(&h, item.p, item.n);
    proto_sha256_out(&h, digest);
}

/* ---- the record ---- */
void core_migration_load(struct core_machine *m)
{
    const struct core_key k = {1, {CORE_TABLE_migration}};
    const struct core_migration *found = core_get(m, &k);
    if (found)
        m->migration = *found;
}

static void save(struct core_machine *m)
{
    const struct core_key k = {1, {CORE_TABLE_migration}};
    *(struct core_migration *)core_put(m, &k, sizeof m->migration) = m->migration;
    core_cache_trim(&m->cache);
}

/* ---- entries ---- */
static void take_head(struct core_machine *m, uint64_t index, const struct proto_batch_header *h,
                      const void *payload, size_t n)
{
    if (m->group.initialised || !core_migration_read(payload, n, &m->migration) ||
        m->migration.last != index - 1 || h->stamp_us < 0) {
        core_fail(m, -EPROTO, "the head of a migration is damaged, misplaced or of a newer layout");
        return;
    }
    m->at.chain = h->check_chain;
    m->at.clock_us = h->stamp_us;
}

/* The holds of a migration are open or waived. */
static void queue_hold(struct core_machine *m, const struct core_key *k, const struct core_hold *h)
{
    struct core_open_hold o = {
        .deadline_us = h->deadline_us, .index = h->index, .ordinal = h->ordinal};
    if (h->state != CORE_HOLD_OPEN)
        return;
    core_key_hold_parts(k->b, &o.org, &o.id);
    if (core_expiry_queue_grow(&m->expiry))
        core_fail(m, -ENOMEM, "no memory for the open holds");
    else
        core_expiry_queue_add(&m->expiry, &o);
}

/* An item: the length of the key in one byte, the key, the value. */
static void take_record(struct core_machine *m, struct proto_str item)
{
    struct core_key k = {.n = item.n > 0 ? (uint8_t)item.p[0] : 0};
    if (k.n == 0 || item.n <= 1 + k.n || item.n - 1 - k.n > CORE_VALUE_MAX ||
        m->migration.left == 0) {
        core_fail(m, -EPROTO, "a record of a migration is damaged");
        return;
    }
    const char *value = item.p + 1 + k.n;
    const size_t vlen = item.n - 1 - k.n;
    memcpy(k.b, item.p + 1, k.n);
    memcpy(core_put(m, &k, core_record_whole(k.b[0], vlen)), value, vlen);
    const void *stored = core_get(m, &k); /* checks the size */
    if (stored && k.b[0] == CORE_TABLE_hold)
        queue_hold(m, &k, stored);
    core_migration_digest(&m->migration.digest, item);
    if (--m->migration.left > 0 || !stored)
        return;
    if (k.b[0] != CORE_TABLE_group ||
        memcmp(&m->migration.digest, &m->migration.head.digest, sizeof(struct proto_hash)) != 0) {
        core_fail(m, -EPROTO, "the records of a migration do not have the digest in its head");
        return;
    }
    m->group = *(const struct core_group *)stored;
    (void)core_level_check(m, core_machine_level(m));
}

static void take_records(struct core_machine *m, struct proto_batch *b)
{
    struct proto_str item;
    while (b->left > 0 && m->failed == 0) {
        if (proto_batch_next(b, &item))
            take_record(m, item);
        else
            core_fail(m, -EPROTO, "a record of a migration is damaged");
    }
}

bool core_migration_take(struct core_machine *m, uint64_t index, const void *payload, size_t n)
{
    struct proto_batch b;
    if (m->group.initialised)
        return false;
    if (index <= m->migration.last)
        return true;
    if (!proto_batch_open(&b, payload, n) || b.header.machine != CORE_MIGRATION_MACHINE) {
        if (m->migration.last == 0)
            return false;
        core_fail(m, -EPROTO, "the log lacks entries of its migration: seed this node");
        return true;
    }
    if (m->migration.left == 0)
        take_head(m, index, &b.header, payload, n);
    else
        take_records(m, &b);
    save(m);
    return true;
}
