/* SPDX-License-Identifier: Apache-2.0
 * The form in which the ledger keeps the answer to a request with an Idempotency-Key (repeat.h).
 *
 * A new key or token is cut out of the answer, and derived again for a repeat. The rest is
 * encrypted, because it can have addresses and parts of the request. Deriving and decrypting need the
 * installation's secret, the caller's credential, the Idempotency-Key and the request itself. The
 * ledger has none of these, so it does not matter if an Idempotency-Key is easy to guess.
 */
#ifndef HOLDFAST_EDGE_ADMIN_STORED_ANSWER_H
#define HOLDFAST_EDGE_ADMIN_STORED_ANSWER_H

#include "proto/admin/admin.h"
#include "proto/secret/vault.h"

struct stored_answer_request {
    const struct proto_hash *cred;
    struct proto_str key; /* The value of the header. */
    const char *path, *query;
    yyjson_mut_val *body; /* The order of its fields does not matter. */
};

/* The first two do not depend on the installation's secret. So an edge with a wrong providers.key
 * still finds the record, and does not make the change again. */
struct stored_answer_keys {
    struct proto_hash record, digest; /* As `key` and `digest` in proto_attempt. */
    struct proto_hash secret;
};

/* Returns false if memory runs out. */
bool stored_answer_derive(const struct vault *installation,
                          const struct stored_answer_request *request,
                          struct stored_answer_keys *out);
/* Gives the bytes of the key or token that the attempt `maker` makes. Each attempt has other ones,
 * so a request that comes again after its record has expired gets a new secret. */
void stored_answer_seed(const struct stored_answer_keys *keys, const struct proto_uuid *maker,
                        uint8_t seed[ADMIN_SEED_BYTES]);
/* Returns the length, or 0 if memory runs out. An answer that is too long is stored without its
 * longest fields, and with a notice that says so. */
size_t stored_answer_seal(const struct stored_answer_keys *keys, const struct proto_uuid *maker,
                          yyjson_mut_doc *doc, yyjson_mut_val *answer,
                          uint8_t out[PROTO_REPEAT_ANSWER_MAX]);
/* Returns NULL if the answer was sealed with other keys. */
yyjson_mut_val *stored_answer_open(const struct stored_answer_keys *keys, struct proto_str sealed,
                                   yyjson_mut_doc *doc, struct proto_uuid *maker);
/* Removes the fields that have a key, a token, a webhook's secret or a link, and adds a notice. */
void stored_answer_withhold_secrets(yyjson_mut_doc *doc, yyjson_mut_val *answer);

#endif
