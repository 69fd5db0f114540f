/* SPDX-License-Identifier: Apache-2.0
 * Computes the SHA-256 of many short messages at once, one in each SIMD lane. This suits the
 * ledger: every node hashes every command, and the commands of one log entry do not depend on each
 * other.
 *
 * The results equal those of the functions in hash.h. This module falls back to those functions
 * where SIMD is slower: for few messages, for long messages, and on processors whose SHA
 * instructions are faster. Any thread may call the functions in this header.
 */
#ifndef HOLDFAST_PROTO_WIRE_HASH_MANY_H
#define HOLDFAST_PROTO_WIRE_HASH_MANY_H

#include "proto/wire/hash.h"

enum { PROTO_HASH_LANES = 16, PROTO_HASH_PARTS = 3 };

/* Describes one message to hash, which is the concatenation of its parts. Parts may be empty. */
struct proto_hash_job {
    struct proto_str part[PROTO_HASH_PARTS];
    /* The hash is written to *out. That memory may overlap this job's message or an earlier job's,
     * but not a later job's. */
    struct proto_hash *out;
};

/* Hashes the messages of n jobs. n must be at most PROTO_HASH_LANES. */
void proto_hash_many(const struct proto_hash_job *jobs, unsigned n);

/* ---- for tests ---- */
enum proto_hash_way { PROTO_HASH_SINGLY, PROTO_HASH_PLAIN, PROTO_HASH_AVX2, PROTO_HASH_AVX512 };
/* Returns the widest SIMD implementation that this processor supports. All earlier values of the
 * enum are supported, too. */
enum proto_hash_way proto_hash_widest(void);
void proto_hash_many_by(enum proto_hash_way way, const struct proto_hash_job *jobs, unsigned n);

#endif
