/* SPDX-License-Identifier: Apache-2.0
 * The hash chain over the log. Each entry has a Merkle tree over its commands and their results: a
 * receipt can be proved without the other commands of its entry.
 *
 *   leaf  = SHA-256(0x00 | le32(length of command) | command | result)
 *   node  = SHA-256(0x01 | left | right); an odd last node goes up unchanged
 *           (RFC 6962, section 2.1)
 *   tail  = SHA-256(0x02 | ...), the last leaf: the entry's time and the holds that expired then
 *   chain[i] = SHA-256(chain[i-1] | be64 index | be64 term | be64 clock_us | root)
 *
 * `command` is as the log holds it (sealed). chain[0] is the genesis seed, and 32 zero bytes before
 * the genesis.
 */
#ifndef HOLDFAST_PROTO_WIRE_CHAIN_H
#define HOLDFAST_PROTO_WIRE_CHAIN_H

#include "proto/wire/hash_many.h"

void proto_chain_leaf(const void *command, size_t command_n, const void *result, size_t result_n,
                      struct proto_hash *out);
/* The same for n <= PROTO_HASH_LANES commands at once. */
void proto_chain_leaves(const struct proto_str *commands, const struct proto_str *results,
                        unsigned n, struct proto_hash *out);
/* The root over leaves[0..n), which it overwrites. n >= 1. */
void proto_chain_root(struct proto_hash *leaves, uint32_t n, struct proto_hash *out);
/* Replaces *chain, the previous entry's, by this entry's. */
void proto_chain_next(struct proto_hash *chain, uint64_t index, uint64_t term, int64_t clock_us,
                      const struct proto_hash *root);

#endif
