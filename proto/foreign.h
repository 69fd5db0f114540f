/* SPDX-License-Identifier: Apache-2.0
 * A *foreign key* is an API key that LiteLLM has made, and that its clients keep using.
 *
 * LiteLLM stores SHA-256 of a key and shows it as `token`. That hash is no secret, so it must not
 * be the ledger's credential. Instead, the key's credential and its public id are HMACs of that
 * hash. The importer and the edges share the HMAC secret. The secret's file has the same format as
 * vault.key, but is a separate file, so that foreign keys still work after `vault replace`.
 */
#ifndef HOLDFAST_PROTO_FOREIGN_H
#define HOLDFAST_PROTO_FOREIGN_H

#include "proto/vault.h"

enum { FOREIGN_TEXT_MAX = 256 }; /* A foreign key has at most this many bytes. */

/* The ledger knows a foreign key only by these two derived values. */
struct foreign_key {
    /* This credential is sent as head.cred of a command, and as the `secret` of key_create. */
    struct proto_hash cred;
    /* The public id is "ll" and ten more characters. It is safe to log. */
    char public_part[PROTO_KEY_PUBLIC_LEN + 1];
};

/* Returns whether the text has the form of LiteLLM's keys: "sk-...", but not "sk-hf-...". */
bool foreign_is_key(struct proto_str text);
/* Returns whether `public_part` is the public id of a foreign key. */
bool foreign_is_public(struct proto_str public_part);
/* Derives *out from LiteLLM's hash of a key. Get that hash from the key's text with proto_key_hash,
 * or from LiteLLM's `token` with proto_hex_parse. Returns false, without writing *out, for a
 * well-known example key such as sk-1234. */
__attribute__((warn_unused_result)) bool
foreign_key_of(const struct vault *secret, const struct proto_hash *token, struct foreign_key *out);

#endif
