/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/long_text.h"

#include <errno.h>

static void key_of(struct core_key *k, struct core_text_owner owner, uint32_t at)
{
    uint8_t tail[6] = {(uint8_t)owner.table, [5] = (uint8_t)(at / CORE_PIECE_BYTES)};
    base_put_be(tail + 1, owner.number, 4);
    core_key_org_bytes(k, CORE_TABLE_piece, owner.org, tail, sizeof tail);
}

static size_t piece_bytes(uint32_t n, uint32_t at)
{
    return n - at < CORE_PIECE_BYTES ? n - at : CORE_PIECE_BYTES;
}

void core_long_text_put(struct core_machine *m, struct core_text_owner owner,
                        struct core_long_text *t, struct proto_str text)
{
    struct proto_hash hash = {{0}};
    for (uint32_t at = 0; at < text.n || at < t->n; at += CORE_PIECE_BYTES) {
        struct core_key k;
        key_of(&k, owner, at);
        void *old = core_get(m, &k);
        if (at < text.n)
            memcpy(core_put(m, &k, CORE_PIECE_BYTES), text.p + at, piece_bytes(text.n, at));
        else if (old)
            core_drop(m, old);
    }
    if (text.n > 0)
        proto_sha256_of(text.p, text.n, &hash);
    t->n = text.n;
    memcpy(t->hash, hash.b, sizeof t->hash);
}

struct proto_str core_long_text_get(struct core_machine *m, struct core_text_owner owner,
                                    const struct core_long_text *t, struct proto_writer *to)
{
    const size_t start = to->n;
    for (uint32_t at = 0; at < t->n && m->failed == 0; at += CORE_PIECE_BYTES) {
        struct core_key k;
        key_of(&k, owner, at);
        const void *piece = core_get(m, &k);
        if (piece)
            proto_put_raw(to, piece, piece_bytes(t->n, at));
        else
            core_fail(m, -EBADMSG, "a piece of a text is missing");
    }
    return core_str((const char *)to->base + start, to->n - start);
}

void core_long_text_print(struct proto_text *to, const struct core_long_text *t)
{
    proto_text_uint(to, t->n);
    proto_text_put(to, "B#");
    proto_text_hex(to, t->hash, sizeof t->hash);
}
