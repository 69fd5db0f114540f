/* SPDX-License-Identifier: Apache-2.0
 * The ids that clients are told. All organisations share the provider's account, and edges keep no
 * state. So the provider's id of a file or a batch gets a tail:
 *
 *   "_hf"  base64url( a tag of the provider's name | a MAC | the facts, encrypted )
 *
 * The MAC covers the organisation, the provider's id and the facts. It is also the nonce of the
 * cipher (as in SIV), so the same facts always give the same id. Both keys are made from the
 * provider's secret for ids, which all edges have. For what a personal key has made, they are made
 * from its member's number, too. So no other key can read such an id. Pure; any thread.
 */
#ifndef HOLDFAST_EDGE_BATCH_TAIL_H
#define HOLDFAST_EDGE_BATCH_TAIL_H

#include "edge/batch/poller/api.h"

enum {
    BATCH_ID_MAX = 128,   /* the provider's own id: letters, digits, '-' and '_' */
    BATCH_TAIL_MAX = 448, /* OpenAI's metadata can hold it */
    BATCH_SHOWN_BYTES = BATCH_ID_MAX + BATCH_TAIL_MAX + 1,
};

/* What the lines of a batch ask for. */
struct batch_terms {
    uint8_t endpoint; /* place in batch_endpoints */
    uint32_t lines;
    uint32_t unbounded_line; /* the first whose cost has no bound; 0: none */
    uint64_t marks;          /* of its custom_ids: proto/batches.h */
    int64_t amount_nanos;
    uint64_t rules_mark, price_mark; /* stand for the guardrails and prices that were applied */
    char model[PROTO_NAME_MAX + 1], customer[PROTO_NAME_MAX + 1];
};

struct batch_id {
    const struct edge_provider *provider;
    char own[BATCH_ID_MAX + 1]; /* the provider's */
    enum batch_kind kind;
    struct batch_terms terms; /* of BATCH_INPUT */
    uint64_t upload;          /* of BATCH_INPUT: its name in batch_store; 0: it has none */
    uint32_t batch;           /* of the other kinds: its number at the ledger */
    uint32_t member;          /* for whom it is signed; 0: for the whole organisation */
};

/* Sets id->own. False: that is no id which can stand in a path. */
bool batch_id_take(struct batch_id *id, struct proto_str own);
/* The provider must have a secret for ids. */
void batch_id_show(const struct batch_id *id, const struct proto_uuid *org,
                   char out[BATCH_SHOWN_BYTES]);
/* False: no edge has told that id to this organisation, or to this member of it (0: none). */
bool batch_id_read(struct batch_id *id, struct proto_str shown, const struct proto_uuid *org,
                   uint32_t member, const struct edge_targets *targets);

#endif
