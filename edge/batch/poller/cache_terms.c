/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/poller/cache_terms.h"

const char *batch_cache_suffix(enum batch_cache cache)
{
    switch (cache) {
    case BATCH_CACHE_LONG:
        return "+long";
    case BATCH_CACHE_DOUBLED:
        return "+doubled";
    default:
        return "";
    }
}

static bool has_suffix(struct proto_str file, enum batch_cache cache)
{
    const char *suffix = batch_cache_suffix(cache);
    const size_t n = strlen(suffix);
    return file.n >= n && memcmp(file.p + file.n - n, suffix, n) == 0;
}

enum batch_cache batch_cache_of(struct proto_str file)
{
    if (has_suffix(file, BATCH_CACHE_DOUBLED))
        return BATCH_CACHE_DOUBLED;
    if (has_suffix(file, BATCH_CACHE_LONG))
        return BATCH_CACHE_LONG;
    return BATCH_CACHE_SHORT;
}
