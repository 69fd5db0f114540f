/* SPDX-License-Identifier: Apache-2.0
 * The keys that the ledger has accepted lately, by their hashes. It decides nothing about money:
 * the edge reads a long body only for such a key. On the worker's loop thread.
 *
 * Bound: EDGE_KEYS_MAX keys. When there is no room, the key that was accepted longest ago is
 * forgotten, which costs a question to the ledger when it comes again.
 */
#ifndef HOLDFAST_EDGE_MIRROR_KEYS_H
#define HOLDFAST_EDGE_MIRROR_KEYS_H

#include "proto/base/bytes.h"
#include "proto/wire/hash.h"

#include <stdbool.h>

enum { EDGE_KEYS_MAX = 262144, EDGE_KEYS_LIFE_MS = 10 * 60 * 1000 };

struct edge_keys;

struct edge_keys *edge_keys_new(void); /* NULL: no memory */
void edge_keys_free(struct edge_keys *k);
void edge_keys_accepted(struct edge_keys *k, const struct proto_hash *cred,
                        const struct proto_uuid *org, uint64_t now_ms);
void edge_keys_forget(struct edge_keys *k, const struct proto_hash *cred);
bool edge_keys_knows(const struct edge_keys *k, const struct proto_hash *cred, uint64_t now_ms);
/* All zero: it is not known. */
struct proto_uuid edge_keys_org(const struct edge_keys *k, const struct proto_hash *cred);

#endif
