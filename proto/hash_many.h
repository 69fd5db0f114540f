/* SPDX-License-Identifier: Apache-2.0
 * SHA-256 of many short messages at once, one in each lane of the processor's vectors. Every node
 * hashes every command, and the commands of one entry do not depend on each other.
 *
 * The results are those of hash.h. That does the work where lanes do not pay: for few messages, for
 * long ones, and where the processor's SHA instructions are faster. Any thread.
 */
#ifndef HOLDFAST_PROTO_HASH_MANY_H
#define HOLDFAST_PROTO_HASH_MANY_H

#include "proto/hash.h"

enum { PROTO_HASH_LANES = 16, PROTO_HASH_PARTS = 3 };

/* A message is its parts, one after the other. Parts may be empty. */
struct proto_hash_job {
    struct proto_str part[PROTO_HASH_PARTS];
    struct proto_hash *out; /* may lie in its own message or an earlier one, but in no later one */
};

/* n <= PROTO_HASH_LANES. */
void proto_hash_many(const struct proto_hash_job *jobs, unsigned n);

/* ---- for tests ---- */
enum proto_hash_way { PROTO_HASH_SINGLY, PROTO_HASH_PLAIN, PROTO_HASH_AVX2, PROTO_HASH_AVX512 };
/* The widest lanes of this processor. It can also go every way before that one. */
enum proto_hash_way proto_hash_widest(void);
void proto_hash_many_by(enum proto_hash_way way, const struct proto_hash_job *jobs, unsigned n);

#endif
