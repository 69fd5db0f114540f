/* SPDX-License-Identifier: Apache-2.0
 * The messages for the providers that all edges share. The ledger stores them as one document with
 * numbered versions. Each version is sealed with a key that no node has (proto/secret/providers_key.h).
 */
#ifndef HOLDFAST_PROTO_MESSAGE_PROVIDERS_H
#define HOLDFAST_PROTO_MESSAGE_PROVIDERS_H

#include "proto/wire/fields.h"

enum {
    PROTO_PROVIDERS_TEXT_MAX = 48 * 1024,                       /* Bytes of a document. */
    PROTO_PROVIDERS_SEALED_MAX = PROTO_PROVIDERS_TEXT_MAX + 40, /* The same with nonce and tag. */
    PROTO_PROVIDERS_KEPT = 16, /* The state has this many of the latest versions. */
};

/* providers_put stores the next version; the first one is 1. It names no org. `summary` goes into
 * the cluster's audit trail, so it must have no secret and no URL. The result has the version as
 * its number. Refusals: MALFORMED if `sealed` is empty, VERSION_CONFLICT for any other version. */
#define PROTO_FIELDS_providers_put(F)                                                              \
    F(U32, version, 0)                                                                             \
    F(BIN, sealed, PROTO_PROVIDERS_SEALED_MAX)                                                     \
    F(STR, summary, PROTO_REASON_MAX)
PROTO_DECLARE(providers_put)

/* The query `providers` gives one row: the version `of`, or the newest one if `of` is 0. A version
 * that is not kept gets NOT_FOUND. Version 0 means that there is no document. `after` is the
 * version that the asker already has: for that one, `sealed` is empty. */
#define PROTO_FIELDS_providers_row(F)                                                              \
    F(U32, version, 0)                                                                             \
    F(U32, newest, 0)                                                                              \
    F(BIN, sealed, PROTO_PROVIDERS_SEALED_MAX)
PROTO_DECLARE(providers_row)

/* Returns the oldest version that is kept, or 0 if there is none. */
uint32_t proto_providers_oldest(uint32_t newest);

#endif
