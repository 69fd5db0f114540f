/* SPDX-License-Identifier: Apache-2.0
 * What a node that is being seeded asks the other nodes, on their peer port, and what they answer.
 *
 *   hello     who are you, who leads, how far is the log; index_term is the term of `commit`
 *   open      make a copy of your state; answers its index, size and hash
 *   chunk     bytes of that copy, from offset `at`
 *   close     the copy is no longer needed
 *   entries   committed entries of your log, from index `at`, as entry_sequence_put writes them
 *   digest    the position of your state and one hash over its records (seed_digest.h)
 *   usage     as open, for a usage store that reaches entry `at` and has at most `max` gaps
 *
 * Only holders of a certificate of the peers' CA get this far. Still, every field of a message is
 * checked before it is used.
 */
#ifndef HOLDFAST_LEDGER_COPY_SEED_MESSAGES_H
#define HOLDFAST_LEDGER_COPY_SEED_MESSAGES_H

#include "proto/wire/fields.h"

enum {
    SEED_FORMAT = 1,
    SEED_CHUNK_MAX = 1 << 20, /* bytes of one answer, of the copy or of entries ... */
    SEED_BYTES_MAX = 2 * SEED_CHUNK_MAX + 64, /* ... but the last entry may exceed that */
    SEED_FRAME_MAX = SEED_BYTES_MAX + 1024,
    SEED_ENTRIES_MAX = 65536, /* entries of one answer */
    SEED_TEXT_MAX = 300,
};

enum seed_kind {
    SEED_HELLO = 1,
    SEED_OPEN,
    SEED_CHUNK,
    SEED_CLOSE,
    SEED_ENTRIES,
    SEED_DIGEST,
    SEED_USAGE,
};
#define SEED_USAGE_COPY UINT64_MAX /* names the copy of the usage store, in chunk and close */

enum seed_code {
    SEED_OK = 0,
    SEED_REFUSED = 1, /* of another cluster, or an unknown question; `text` has the reason */
    SEED_GONE = 2,    /* the node no longer has that copy, or those entries */
    SEED_FAILED = 3,  /* the node could not do it; `text` has the reason */
};

/* Messages of proto/wire/fields.h, which wants names that begin with proto_. */
#define PROTO_FIELDS_seed_ask(F)                                                                   \
    F(U8, format, 0)                                                                               \
    F(UUID, cluster, 0)                                                                            \
    F(U16, group, 0)                                                                               \
    F(U64, node, 0) /* the node that asks */                                                       \
    F(U8, kind, 0)                                                                                 \
    F(U64, copy, 0) /* chunk, close: the index that open answered */                               \
    F(U64, at, 0)                                                                                  \
    F(U32, max, 0) /* bytes to answer at most */

#define PROTO_FIELDS_seed_answer(F)                                                                \
    F(U8, format, 0)                                                                               \
    F(U8, code, 0)                                                                                 \
    F(STR, text, SEED_TEXT_MAX)                                                                    \
    F(U64, node, 0)   /* the node that answers */                                                  \
    F(U64, term, 0)   /* its current term */                                                       \
    F(U64, leader, 0) /* of that term, as far as it knows; 0: none */                              \
    F(BOOL, firm, 0)  /* it leads, and knows all that is committed */                              \
    F(U64, commit, 0)                                                                              \
    F(U64, last, 0)  /* last entry of its log, committed or not */                                 \
    F(U64, index, 0) /* open, digest: position of the state ... */                                 \
    F(U64, index_term, 0)                                                                          \
    F(I64, clock_us, 0)                                                                            \
    F(HASH, chain, 0) /* ... up to here */                                                         \
    F(U64, size, 0)   /* open: bytes of the copy */                                                \
    F(HASH, sum, 0)   /* open: SHA-256 of the copy; digest: over the records */                    \
    F(U32, count, 0)  /* entries: their number */                                                  \
    F(BIN, bytes, SEED_BYTES_MAX)

PROTO_DECLARE(seed_ask)
PROTO_DECLARE(seed_answer)

#endif
