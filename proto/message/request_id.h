/* SPDX-License-Identifier: Apache-2.0
 * A *request ID* is the header by which a client's SDK names a call. It is the provider's ID, or
 * the hold's if the provider sends none. The log and the usage store keep only its hash, which is
 * enough to find the call, and is much shorter. Stored data depends on this function.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_REQUEST_ID_H
#define HOLDFAST_PROTO_MESSAGE_REQUEST_ID_H

#include "proto/base/types.h"

/* Returns 0 for an empty ID. The hash is FNV-1a, and is not case-sensitive. A collision only adds a
 * call of the same org to a search, so it needs no secret. */
static inline uint64_t proto_request_hash(struct proto_str id)
{
    if (id.n == 0)
        return 0;
    uint64_t hash = UINT64_C(0xcbf29ce484222325);
    for (uint32_t i = 0; i < id.n; i++)
        hash = (hash ^ ((uint8_t)id.p[i] | 0x20u)) * UINT64_C(0x100000001b3);
    return hash;
}

#endif
