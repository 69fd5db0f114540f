/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/digest.h"

#include "proto/wire/hash_many.h"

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
