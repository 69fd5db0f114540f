/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/digest.h"

#include "proto/hash_many.h"
#include "tools/replay/execute.h"

#include <inttypes.h>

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
    const int rv = d->visit ? d->visit(d->ctx, key, klen, value, vlen) : 0;
    if (rv || core_record_dead(key, klen, value, vlen, d->clock_us))
        return rv;
    const unsigned i = d->waiting++;
    base_put_be(d->key_lengths[i], klen, 2);
    d->jobs[i] = (struct proto_hash_job){
        {{(const char *)d->key_lengths[i], 2}, {key, (uint32_t)klen}, {value, (uint32_t)vlen}},
        &d->leaves[i]};
    if (d->waiting == PROTO_HASH_LANES)
        flush(d);
    return 0;
}

int replay_digest_scan(const struct disk_machine *m, struct state_reader *view, state_visit *visit,
                       void *ctx, struct proto_hash *out)
{
    struct digest d = {.clock_us = m->at.clock_us, .visit = visit, .ctx = ctx};
    proto_sha256_init(&d.hash);
    add_position(&d, m);
    const int rv = state_reader_scan(view, NULL, 0, NULL, 0, add_record, &d);
    if (rv)
        return rv;
    flush(&d);
    proto_sha256_out(&d.hash, out);
    return 0;
}

bool replay_digest(struct replay *r, struct proto_hash *out)
{
    if (!replay_spill(r)) /* Only the scratch store has the records in the order of their keys. */
        return false;
    const int rv = replay_digest_scan(&r->machine, &r->machine.view, NULL, NULL, out);
    if (rv)
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                           "the records of the machine cannot be read: %s", strerror(-rv));
    return true;
}

bool replay_check_digest(struct replay *r)
{
    const uint64_t index = r->machine.at.index;
    if (!r->o->has_digest || index != r->o->digest_index)
        return true;
    const bool at_start = index == r->facts.start.index;
    struct proto_hash digest = r->facts.start_digest;
    if (!at_start && !replay_digest(r, &digest))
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
