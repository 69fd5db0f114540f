/* SPDX-License-Identifier: Apache-2.0
 * A turn note: what an edge has learnt about one prefix of a request, in a form for other edges.
 *
 * Its name is a MAC of the prefix's tag, because a tag must stay secret (edge/dialect/prefix.c). The
 * tag covers the API key, the target and the model. The content has a fixed length, and is sealed
 * together with the name by XChaCha20-Poly1305. So only a holder of providers.key can read a note,
 * write one, or move it to another prefix.
 */
#ifndef HOLDFAST_EDGE_COST_TURN_NOTE_H
#define HOLDFAST_EDGE_COST_TURN_NOTE_H

#include "proto/message/turns.h"
#include "proto/secret/vault.h"

struct edge_turn_keys {
    struct vault tags, names, contents;
};

/* billed: the prefix has at most so many tokens; 0: that is not known.
 * mix, text_bytes: as in edge_billed_call, if the prefix was a whole request.
 * has_prompt: the prefix is a whole request that was served, or is known to begin with one.
 * has_cache: the remaining fields are those of an edge_cached_entry. life_ms counts from the note's
 * arrival at the leader. */
#define PROTO_FIELDS_turn_note(F)                                                                  \
    F(U32, billed, 0)                                                                              \
    F(HASH, mix, 0)                                                                                \
    F(U32, text_bytes, 0)                                                                          \
    F(BOOL, has_prompt, 0)                                                                         \
    F(BOOL, has_cache, 0)                                                                          \
    F(U64, steering, 0)                                                                            \
    F(U64, marked, 0)                                                                              \
    F(I64, cached, 0)                                                                              \
    F(I64, life_ms, 0)                                                                             \
    F(BOOL, was_broken, 0)                                                                         \
    F(BOOL, is_complete, 0)
PROTO_DECLARE(turn_note)

void edge_turn_keys_derive(struct edge_turn_keys *keys, const struct vault *secret);
struct proto_uuid edge_turn_name(const struct edge_turn_keys *keys, uint64_t tag);
void edge_turn_seal(const struct edge_turn_keys *keys, const struct proto_uuid *name,
                    const struct proto_turn_note *note, uint8_t sealed[PROTO_TURN_SEALED]);
/* Returns false unless an edge with these keys has sealed the bytes under this name. */
__attribute__((warn_unused_result)) bool edge_turn_open(const struct edge_turn_keys *keys,
                                                        const struct proto_uuid *name,
                                                        struct proto_str sealed,
                                                        struct proto_turn_note *note);

#endif
