/* SPDX-License-Identifier: Apache-2.0
 * Computes how many tokens a new call counts against a tokens-per-minute limit. The ledger decides
 * by this rule, and an edge uses it to repeat a refusal without asking the ledger.
 */
#ifndef HOLDFAST_PROTO_TOKENS_H
#define HOLDFAST_PROTO_TOKENS_H

#include <stdbool.h>
#include <stdint.h>

/* If a call's token estimate exceeds the whole tokens-per-minute limit, the uncertain part of the
 * estimate counts as only limit / PROTO_GUESS_PARTS tokens. */
enum { PROTO_GUESS_PARTS = 4 };

/* Holds the token estimates that a reserve gives for its call. Below PROTO_LEVEL_TOKENS, only
 * `likely` and `most` are set. */
struct proto_tokens {
    uint32_t likely, most;
    /* This part of `likely` is certain. 0 means that all of `likely` is certain. */
    uint32_t least;
    uint32_t cached; /* The provider will probably read this part of `likely` from its cache. */
    bool cacheable;  /* The provider may read the whole input from its cache. */
};

/* Returns the tokens to count against the limit `tpm`, where 0 means no limit. A strict limit
 * counts t->most, because any cache read can miss. Other limits count t->likely. If t->likely
 * exceeds `tpm`, they count t->least plus a fraction of `tpm`, so that a mere guess cannot block a
 * call forever. A result above tpm means that the call can never fit. */
static inline uint32_t proto_tokens_counted(const struct proto_tokens *t, uint32_t tpm, bool strict,
                                            bool skip_cache_reads)
{
    if (strict)
        return t->most > t->likely ? t->most : t->likely;
    uint32_t likely = t->likely;
    uint32_t least = t->least != 0 && t->least < likely ? t->least : likely;
    if (skip_cache_reads && t->cacheable) {
        likely -= t->cached < likely ? t->cached : likely;
        least = 0;
    }
    if (tpm == 0 || likely <= tpm)
        return likely;
    if (least > tpm)
        return least;
    const uint64_t part = (uint64_t)least + (tpm - 1) / PROTO_GUESS_PARTS + 1;
    return part < tpm ? (uint32_t)part : tpm;
}

#endif
