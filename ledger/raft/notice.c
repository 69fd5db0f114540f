/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/raft/notice.h"

enum { FIELDS = 9, FIELDS_MIGRATED = 11, FIELDS_MEMORY = 18 };
#define NUMBER_MAX (UINT64_MAX >> 2)

static void put_memory(struct proto_writer *w, const struct notice_memory *m)
{
    proto_put_uint(w, m->tip.index);
    proto_put_uint(w, m->tip.term);
    proto_put_uint(w, m->incarnation);
    proto_put_uint(w, m->sequence);
    proto_put_uint(w, m->acknowledged);
    proto_put_uint(w, m->held_term);
    proto_put_array(w, 3 * m->witness.n);
    for (unsigned i = 0; i < m->witness.n; i++) {
        proto_put_uint(w, m->witness.row[i].id);
        proto_put_uint(w, m->witness.row[i].term);
        proto_put_uint(w, m->witness.row[i].held);
    }
}

static bool get_number(struct proto_reader *r, uint64_t *out)
{
    return proto_get_uint(r, out, NUMBER_MAX);
}

static bool get_memory(struct proto_reader *r, struct notice_memory *m)
{
    uint32_t numbers = 0;
    m->given = get_number(r, &m->tip.index) && get_number(r, &m->tip.term) &&
               get_number(r, &m->incarnation) && get_number(r, &m->sequence) &&
               get_number(r, &m->acknowledged) && get_number(r, &m->held_term) &&
               proto_get_array(r, &numbers, 3 * WITNESS_ROWS) && numbers % 3 == 0;
    for (; m->given && m->witness.n < numbers / 3; m->witness.n++) {
        struct witness_row *row = &m->witness.row[m->witness.n];
        m->given =
            get_number(r, &row->id) && get_number(r, &row->term) && get_number(r, &row->held);
    }
    return m->given;
}

void notice_put(struct proto_writer *w, const struct notice *n)
{
    uint8_t bytes[NOTICE_MAX];
    struct proto_writer in = proto_writer_over(bytes, sizeof bytes);
    proto_put_array(&in, n->memory.given   ? FIELDS_MEMORY
                         : n->migrated > 0 ? FIELDS_MIGRATED
                                           : FIELDS);
    proto_put_uint(&in, n->level);
    proto_put_uint(&in, n->flags);
    proto_put_uint(&in, n->applied);
    proto_put_uint(&in, n->index);
    proto_put_bin(&in, n->chain.b, n->index > 0 ? sizeof n->chain.b : 0);
    proto_put_str(&in, n->client);
    proto_put_uint(&in, n->term);
    proto_put_uint(&in, n->asks);
    proto_put_uint(&in, n->answers);
    if (n->migrated > 0 || n->memory.given) {
        proto_put_uint(&in, n->migrated);
        proto_put_uint(&in, n->migration);
    }
    if (n->memory.given)
        put_memory(&in, &n->memory);
    proto_put_bin(w, bytes, in.n);
}

bool notice_get(struct proto_reader *r, struct notice *n)
{
    struct proto_str bytes;
    uint32_t fields;
    uint64_t level, flags;
    *n = (struct notice){0};
    if (!proto_get_bin(r, &bytes, NOTICE_TAKE_MAX))
        return false;
    struct proto_reader in = proto_reader_over(bytes.p, bytes.n);
    if (!proto_get_array(&in, &fields, UINT8_MAX) || fields < FIELDS ||
        !proto_get_uint(&in, &level, UINT32_MAX) || !proto_get_uint(&in, &flags, UINT32_MAX) ||
        !proto_get_uint(&in, &n->applied, NUMBER_MAX) ||
        !proto_get_uint(&in, &n->index, n->applied) ||
        !proto_get_fixed(&in, n->chain.b, sizeof n->chain.b, n->index == 0) ||
        (n->index == 0 && !proto_hash_none(&n->chain)) ||
        !proto_get_str(&in, &n->client, PROTO_NAME_MAX) ||
        !proto_get_uint(&in, &n->term, NUMBER_MAX) || !proto_get_uint(&in, &n->asks, NUMBER_MAX) ||
        !proto_get_uint(&in, &n->answers, NUMBER_MAX) ||
        (fields >= FIELDS_MIGRATED && (!proto_get_uint(&in, &n->migrated, NUMBER_MAX) ||
                                       !proto_get_uint(&in, &n->migration, NUMBER_MAX))) ||
        (fields >= FIELDS_MEMORY && !get_memory(&in, &n->memory))) {
        r->error = in.error ? in.error : "notice: fields";
        return false;
    }
    n->level = (uint32_t)level;
    n->flags = (uint32_t)flags;
    return true; /* any further fields are of newer programs */
}
