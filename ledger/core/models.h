/* SPDX-License-Identifier: Apache-2.0
 * An API key, budget or rate limit can be restricted to a list of models. This file encodes and
 * decodes that list for storage. Each model is stored as a length byte followed by its name.
 */
#ifndef HOLDFAST_LEDGER_CORE_MODELS_H
#define HOLDFAST_LEDGER_CORE_MODELS_H

#include "ledger/core/record.h"

/* Returns whether a budget or rate limit can store these patterns. */
static inline bool core_patterns_are_valid(uint32_t n, const struct proto_allowed *e)
{
    size_t bytes = 0;
    for (uint32_t i = 0; i < n; i++) {
        if (e[i].model.n == 0)
            return false;
        bytes += 1 + e[i].model.n;
    }
    return bytes <= PROTO_PATTERNS_BYTES;
}

/* Adds the patterns to a text of the audit trail. */
static inline void core_patterns_print(struct proto_text *t, uint32_t n,
                                       const struct proto_allowed *e)
{
    for (uint32_t i = 0; i < n; i++) {
        proto_text_put(t, i ? "," : " models=");
        proto_text_json(t, e[i].model);
    }
}

/* Encodes the n models of `e` into `out`, and returns the number of bytes written. */
static inline size_t core_models_pack(uint32_t n, const struct proto_allowed *e, uint8_t *out)
{
    size_t bytes = 0;
    for (uint32_t i = 0; i < n; i++) {
        out[bytes++] = (uint8_t)e[i].model.n;
        memcpy(out + bytes, e[i].model.p, e[i].model.n);
        bytes += e[i].model.n;
    }
    return bytes;
}

/* Decodes the list at p into `e`, and returns the number of models. The names point into p. */
static inline uint32_t core_models_unpack(const uint8_t *p, size_t bytes,
                                          struct proto_allowed e[PROTO_MAX_allowed])
{
    const uint8_t *end = p + bytes;
    uint32_t n = 0;
    for (; n < PROTO_MAX_allowed && p < end && end - p > p[0]; p += 1 + p[0])
        e[n++].model = core_str((const char *)p + 1, p[0]);
    return n;
}

static inline uint32_t core_models_of_budget(const struct core_budget *b,
                                             struct proto_allowed e[PROTO_MAX_allowed])
{
    return core_models_unpack(b->models, b->models_bytes <= sizeof b->models ? b->models_bytes : 0,
                              e);
}

#endif
