/* SPDX-License-Identifier: Apache-2.0
 * batch_keep: stores the provider's last description of a batch, in pieces that expire.
 */
#include "ledger/core/batch/batch.h"
#include "proto/base/bytes.h"

static void piece_key(struct core_key *k, const struct core_batching *y, uint32_t at)
{
    uint8_t tail[5] = {[4] = (uint8_t)(at / CORE_BATCH_PIECE_BYTES)};
    base_put_be(tail, y->number, 4);
    core_key_org_bytes(k, CORE_TABLE_batch_piece, &y->org_id, tail, sizeof tail);
}

void core_batch_object(struct core_machine *m, const struct core_batching *y,
                       struct proto_writer *to)
{
    for (uint32_t at = 0; at <= PROTO_BATCH_OBJECT_MAX; at += CORE_BATCH_PIECE_BYTES) {
        struct core_key k;
        piece_key(&k, y, at);
        const struct core_batch_piece *piece = core_get(m, &k);
        if (!piece || piece->keep_until_us < m->at.clock_us || piece->n > sizeof piece->bytes)
            return;
        proto_put_raw(to, piece->bytes, piece->n);
        if (piece->n < sizeof piece->bytes)
            return;
    }
}

/* Pieces of a longer object stay behind the last one until they expire. */
static void put_object(struct core_machine *m, const struct core_batching *y,
                       struct proto_str object)
{
    for (uint32_t at = 0; at <= object.n; at += CORE_BATCH_PIECE_BYTES) {
        struct core_key k;
        piece_key(&k, y, at);
        struct core_batch_piece *piece = core_put(m, &k, sizeof *piece);
        piece->keep_until_us = y->b->opened_us + PROTO_BATCH_KEEP_US;
        piece->n = object.n - at < CORE_BATCH_PIECE_BYTES ? object.n - at : CORE_BATCH_PIECE_BYTES;
        if (piece->n > 0)
            memcpy(piece->bytes, object.p + at, piece->n);
    }
}

static void keep_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_batch_keep *v = &x->c->body.batch_keep;
    const struct core_batching y = core_batch_get(m, &x->org_id, v->batch);
    core_answer(x, y.b ? PROTO_OK : PROTO_NOT_FOUND);
    if (!y.b || y.b->gone || core_trial_ends(x))
        return;
    put_object(m, &y, v->object);
    if (v->object.n > 0)
        return;
    y.b->gone = true;
    core_touch(m, y.b);
    core_batch_give_back(m, &x->org_id, v->batch);
}

const struct core_handler core_handle_batch_keep = {.run = keep_run};
