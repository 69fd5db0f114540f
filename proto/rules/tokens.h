/* SPDX-License-Identifier: Apache-2.0
 * Computes how many tokens a new call counts against a tokens-per-minute limit. The real count is
 * not known before the call, so the computation uses estimates. The ledger uses the result to
 * accept or refuse the call. After a refusal, the gateway uses the same computation to refuse
 * further calls without asking the ledger.
 */
#ifndef HOLDFAST_PROTO_RULES_TOKENS_H
#define HOLDFAST_PROTO_RULES_TOKENS_H

#include <stdbool.h>
#include <stdint.h>

/* If a call's token estimate exceeds the whole tokens-per-minute limit, the uncertain part of the
 * estimate counts as only limit / PROTO_GUESS_PARTS tokens. */
enum { PROTO_GUESS_PARTS = 4 };

/* Holds the token estimates for one call, from the `reserve` command that holds money for the call.
 * `likely` is the expected count, and `most` is the upper bound. `least`, `cached` and `cacheable`
 * are set only from the feature level PROTO_LEVEL_TOKENS on. */
struct proto_tokens {
    uint32_t likely, most;
    /* `least` is the part of `likely` that the call is certain to use. As a special case, 0 means
     * that all of `likely` is certain. */
    uint32_t least;
    uint32_t cached; /* The provider will probably read this part of `likely` from its cache. */
    bool cacheable;  /* The provider may read the whole input from its cache. */
};

/* Returns how many tokens the call counts against a limit of `tpm` tokens per minute. A `tpm` of 0
 * means no limit. A result above the limit means that the call can never be accepted.
 *  - If `strict` is true, the call counts t->most. Cached tokens are not deducted, because any
 *    cache read can miss.
 *  - Otherwise the call counts t->likely. If skip_cache_reads and t->cacheable are both true,
 *    t->cached is deducted. If the estimate exceeds `tpm`, the call counts only its certain tokens
 *    plus a fraction of `tpm`, so that a mere guess cannot block the call forever. */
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
