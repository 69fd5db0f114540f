/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/wire/chain.h"

#include "proto/base/bytes.h"
#include "proto/base/check.h"

void proto_chain_leaves(const struct proto_str *commands, const struct proto_str *results,
                        unsigned n, struct proto_hash *out)
{
    struct proto_hash_job jobs[PROTO_HASH_LANES];
    char head[PROTO_HASH_LANES][5];
    CHECK(n >= 1 && n <= PROTO_HASH_LANES);
    for (unsigned i = 0; i < n; i++) {
        head[i][0] = 0x00;
        base_put_le(head[i] + 1, commands[i].n, 4);
        jobs[i] =
            (struct proto_hash_job){{{head[i], sizeof *head}, commands[i], results[i]}, &out[i]};
    }
    proto_hash_many(jobs, n);
}

void proto_chain_leaf(const void *command, size_t command_n, const void *result, size_t result_n,
                      struct proto_hash *out)
{
    proto_chain_leaves(&(struct proto_str){command, (uint32_t)command_n},
                       &(struct proto_str){result, (uint32_t)result_n}, 1, out);
}

/* Makes n <= PROTO_HASH_LANES nodes from twice as many children. */
static void join_pairs(const struct proto_hash *children, unsigned n, struct proto_hash *nodes)
{
    struct proto_hash_job jobs[PROTO_HASH_LANES];
    for (size_t i = 0; i < n; i++)
        jobs[i] = (struct proto_hash_job){
            {{"\x01", 1}, {(const char *)&children[2 * i], 2 * sizeof *children}}, &nodes[i]};
    proto_hash_many(jobs, n);
}

void proto_chain_root(struct proto_hash *leaves, uint32_t n, struct proto_hash *out)
{
    CHECK(n >= 1);
    /* Pairing neighbours, level by level, gives the same tree as RFC 6962's split at a power of
     * two. */
    while (n > 1) {
        uint32_t k = n / 2;
        for (size_t i = 0; i < k; i += PROTO_HASH_LANES)
            join_pairs(&leaves[2 * i],
                       k - i < PROTO_HASH_LANES ? (unsigned)(k - i) : PROTO_HASH_LANES, &leaves[i]);
        if (n & 1)
            leaves[k++] = leaves[n - 1];
        n = k;
    }
    *out = leaves[0];
}

void proto_chain_next(struct proto_hash *chain, uint64_t index, uint64_t term, int64_t clock_us,
                      const struct proto_hash *root)
{
    uint8_t head[24];
    struct proto_sha256 h;
    base_put_be(head, index, 8);
    base_put_be(head + 8, term, 8);
    base_put_be(head + 16, (uint64_t)clock_us, 8);
    proto_sha256_init(&h);
    proto_sha256_add(&h, chain->b, sizeof chain->b);
    proto_sha256_add(&h, head, sizeof head);
    proto_sha256_add(&h, root->b, sizeof root->b);
    proto_sha256_out(&h, chain);
}
