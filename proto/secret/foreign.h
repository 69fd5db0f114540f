/* SPDX-License-Identifier: Apache-2.0
 * Lets clients keep their API keys after a migration from LiteLLM, another LLM gateway. A *foreign
 * key* is an API key that LiteLLM has issued.
 *
 * LiteLLM stores the SHA-256 of each API key, and shows that hash in its field `token`. So the hash
 * is not secret, and the ledger must not accept it as a credential. Instead, the key's credential
 * and its public id are HMACs of that hash. The import tool and the edges (the gateway processes)
 * share the HMAC secret.
 *
 * The file with the HMAC secret has the same format as vault.key, the cluster's encryption key. The
 * two files are separate, so that foreign keys still work after `holdfastctl vault replace` has
 * replaced the encryption key.
 */
#ifndef HOLDFAST_PROTO_SECRET_FOREIGN_H
#define HOLDFAST_PROTO_SECRET_FOREIGN_H

#include "proto/secret/vault.h"
#include "proto/text/str.h"

enum { FOREIGN_TEXT_MAX = 256 }; /* A foreign key has at most this many bytes. */

/* The ledger knows a foreign key only by these two derived values. */
struct foreign_key {
    /* The command key_create registers this credential, in its field `secret`. Later commands
     * authenticate with the credential in their header (head.cred). */
    struct proto_hash cred;
    /* The public id is "ll" and ten more characters. It is safe to log. */
    char public_part[PROTO_KEY_PUBLIC_LEN + 1];
};

/* Returns whether the text looks like a LiteLLM API key: it begins with "sk-", but not with
 * Holdfast's own prefix "sk-hf-". */
bool foreign_is_key(struct proto_str text);
/* Returns whether `public_part` is the public id of a foreign key. */
static inline bool foreign_is_public(struct proto_str public_part)
{
    return public_part.n == PROTO_KEY_PUBLIC_LEN && proto_str_starts_with(public_part, "ll");
}
/* Derives a foreign key's credential and public id, and writes them to *out. `secret` is the HMAC
 * secret, and `token` is the SHA-256 of the API key. To get `token`, hash the API key with
 * proto_key_hash, or parse LiteLLM's hex value with proto_hex_parse. Returns false, without writing
 * *out, for a well-known example key such as sk-1234. */
__attribute__((warn_unused_result)) bool
foreign_key_of(const struct vault *secret, const struct proto_hash *token, struct foreign_key *out);

#endif
