/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/digest.h"

#include "proto/hash_many.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

struct digest {
    struct proto_sha256 hash;
    int64_t clock_us;
    state_visit *visit;
    void *ctx;
    /* The records that wait for flush(). Their bytes must stay valid until then. */
    unsigned waiting;
    struct proto_hash_job jobs[PROTO_HASH_LANES];
    uint8_t key_lengths[PROTO_HASH_LANES][2];
    struct proto_hash leaves[PROTO_HASH_LANES];
};

static void add_position(struct digest *d, const struct disk_machine *m)
{
    static const char label[] = "holdfast-digest 1";
    const uint64_t numbers[] = {m->at.index, m->at.term, (uint64_t)m->at.clock_us, m->conf.index,
                                m->conf.len};
    proto_sha256_add(&d->hash, label, sizeof label - 1);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        uint8_t bytes[8];
        base_put_be(bytes, numbers[i], sizeof bytes);
        proto_sha256_add(&d->hash, bytes, sizeof bytes);
    }
    proto_sha256_add(&d->hash, m->conf.data, m->conf.len);
    proto_sha256_add(&d->hash, m->at.chain.b, sizeof m->at.chain.b);
}

static void flush(struct digest *d)
{
    proto_hash_many(d->jobs, d->waiting);
    proto_sha256_add(&d->hash, d->leaves, d->waiting * sizeof *d->leaves);
    d->waiting = 0;
}

static int add_record(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct digest *d = ctx;
    if (!core_record_dead(key, klen, value, vlen, d->clock_us)) {
        const unsigned i = d->waiting++;
        base_put_be(d->key_lengths[i], klen, 2);
        d->jobs[i] = (struct proto_hash_job){
            {{(const char *)d->key_lengths[i], 2}, {key, (uint32_t)klen}, {value, (uint32_t)vlen}},
            &d->leaves[i]};
        if (d->waiting == PROTO_HASH_LANES)
            flush(d);
    }
    return d->visit ? d->visit(d->ctx, key, klen, value, vlen) : 0;
}

/* The list has only the address of each value, which saves a second copy of the state. */
static int list_record(void *list, const void *key, size_t klen, const void *value, size_t vlen)
{
    const struct proto_str address = {value, (uint32_t)vlen};
    return state_changes_add(list, key, klen, &address, sizeof address);
}

static int add_from_memory(struct digest *d, struct core_machine *machine)
{
    struct state_changes list;
    struct state_change_place *sorted = NULL;
    size_t n = 0;
    state_changes_init(&list);
    int rv = core_machine_visit(machine, list_record, &list);
    if (rv == 0 && list.count > 0) {
        sorted = state_changes_sort(&list, &n);
        if (!sorted)
            rv = -ENOMEM;
    }
    for (size_t i = 0; rv == 0 && i < n; i++) {
        const struct state_change record = state_change_at(sorted[i].at);
        struct proto_str value;
        memcpy(&value, record.next - sizeof value, sizeof value);
        rv = add_record(d, record.key, record.klen, value.p, value.n);
    }
    flush(d);
    free(sorted);
    state_changes_close(&list);
    return rv;
}

static int add_from_scratch(struct digest *d, struct replay *r)
{
    struct store_why why;
    int rv = disk_machine_checkpoint(&r->machine, &why);
    if (rv)
        return replay_fail(&r->verdict, REPLAY_UNUSABLE, 0,
                           "the records cannot be written to $TMPDIR: %s", why.text);
    rv = state_reader_scan(&r->machine.view, NULL, 0, NULL, 0, add_record, d);
    flush(d);
    return rv;
}

bool replay_digest(struct replay *r, state_visit *visit, void *ctx, struct proto_hash *out)
{
    struct digest d = {.clock_us = r->machine.at.clock_us, .visit = visit, .ctx = ctx};
    proto_sha256_init(&d.hash);
    add_position(&d, &r->machine);
    const int rv = r->scratch ? add_from_scratch(&d, r) : add_from_memory(&d, r->machine.core);
    if (rv < 0)
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                           "the records of the machine cannot be read: %s", strerror(-rv));
    proto_sha256_out(&d.hash, out);
    return rv == 0;
}

bool replay_check_digest(struct replay *r)
{
    const uint64_t index = r->machine.at.index;
    if (!r->o->has_digest || index != r->o->digest_index)
        return true;
    const bool at_start = index == r->facts.start.index;
    struct proto_hash digest = r->facts.start_digest;
    if (!at_start && !replay_digest(r, NULL, NULL, &digest))
        return false;
    if (memcmp(&digest, &r->o->digest, sizeof digest) == 0) {
        r->facts.digest_met = true;
        return true;
    }
    char expected[PROTO_HASH_TEXT], found[PROTO_HASH_TEXT];
    return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, 0,
                       "digest at entry %" PRIu64 ": --expect-digest says %s, %s gives %s", index,
                       proto_hash_print(&r->o->digest, expected),
                       at_start ? "the backup of --from-backup" : "the log",
                       proto_hash_print(&digest, found));
}
