/* SPDX-License-Identifier: Apache-2.0
 * Signs and verifies the ids that clients see. All organisations share the provider's account, and
 * edges keep no state. So the provider's id of a file or a batch gets a suffix, called its tail.
 * The tail carries facts about the object, which are fields of struct batch_id:
 *
 *   "_hf"  base64url( a tag of the provider's name | a MAC | the facts, encrypted )
 *
 * The MAC covers the organisation, the provider's id and the facts. It is also the nonce of the
 * cipher (as in SIV), so the same facts always give the same id. The MAC key and the cipher key are
 * derived from a secret that is configured for the provider on all edges. If a personal API key
 * created the object, both also depend on the member who owns that API key, so nobody else can use
 * the id. Any thread may call this code.
 */
#ifndef HOLDFAST_EDGE_BATCH_TAIL_H
#define HOLDFAST_EDGE_BATCH_TAIL_H

#include "edge/batch/poller/api.h"

enum {
    BATCH_ID_MAX = 128,   /* A provider's id has at most this many letters, digits, '-' and '_'. */
    BATCH_TAIL_MAX = 448, /* A tail of this length fits a value of OpenAI's metadata. */
    BATCH_SHOWN_BYTES = BATCH_ID_MAX + BATCH_TAIL_MAX + 1,
};

/* The terms sum up the requests of a batch, so that its file need not be read again. */
struct batch_terms {
    uint8_t endpoint; /* This is an index into batch_endpoints. */
    uint32_t lines;
    uint32_t unbounded_line; /* This is the first line whose cost has no bound, or 0. */
    /* `marks` is a fingerprint of the batch: the sum of the hashes (proto_batch_mark) of all
     * custom_ids. */
    uint64_t marks;
    int64_t amount_nanos;
    /* These are hashes of the guardrails and prices that applied at the upload. */
    uint64_t rules_mark, price_mark;
    char model[PROTO_NAME_MAX + 1], customer[PROTO_NAME_MAX + 1];
};

struct batch_id {
    const struct edge_provider *provider;
    char own[BATCH_ID_MAX + 1]; /* This is the provider's id, without the tail. */
    enum batch_kind kind;
    struct batch_terms terms; /* Only an input file has terms. */
    /* `upload` identifies an input file in the ledger's storage quota. It is 0 if the file is not
     * counted there. */
    uint64_t upload;
    uint32_t batch;  /* For a batch or its results, this is the batch's number in the ledger. */
    uint32_t member; /* Only this member may use the id. 0 means the whole organisation. */
};

/* Sets id->own. Returns false if `own` is empty, too long, or not safe in a URL path. */
bool batch_id_take(struct batch_id *id, struct proto_str own);
/* Writes the id with its tail. The provider must have a secret for signing ids. */
void batch_id_show(const struct batch_id *id, const struct proto_uuid *org,
                   char out[BATCH_SHOWN_BYTES]);
/* Verifies and decodes an id from a client. Returns true only if the id was signed for everyone in
 * `org`, or for the person `member` in `org`. For a shared API key, pass 0 as `member`. */
bool batch_id_read(struct batch_id *id, struct proto_str shown, const struct proto_uuid *org,
                   uint32_t member, const struct edge_targets *targets);

#endif
