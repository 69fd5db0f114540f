/* SPDX-License-Identifier: Apache-2.0
 * The vault: one key that seals what the ledger keeps for others but must not be able to read, such
 * as addresses for alerts. It is in vault.key, which `holdfastctl init` makes. The operator has that
 * file, and so have the edges that open what is sealed. The ledger's nodes never get it.
 *
 * Sealed bytes are nonce (24), ciphertext, and tag (16): XChaCha20-Poly1305 by libsodium. The nonce
 * is computed from the command's id and the text. So a repeated command has the same bytes, and two
 * texts never share a nonce.
 */
#ifndef HOLDFAST_PROTO_SECRET_VAULT_H
#define HOLDFAST_PROTO_SECRET_VAULT_H

#include "proto/secret/key.h"

enum {
    VAULT_SEALED_MAX = 1024,
    VAULT_OVERHEAD = 24 + 16,
    VAULT_TEXT_MAX = VAULT_SEALED_MAX - VAULT_OVERHEAD,
    VAULT_FILE_TEXT = 66,   /* the content of vault.key: 64 hex digits, line end, NUL */
    VAULT_CODE_TEXT = 12,   /* "abcde-fghjk", with the NUL */
    VAULT_SECRET_TEXT = 51, /* "whsec_...", with the NUL */
    VAULT_ERROR = 320,
};

struct vault {
    uint8_t key[32];
};

/* Makes the content of a new vault.key. */
void vault_make(char text[VAULT_FILE_TEXT]);
/* 0, or a negative errno with the cause in error, which names the file. */
__attribute__((warn_unused_result)) int vault_read(struct vault *out, const char *path,
                                                   char error[VAULT_ERROR]);
void vault_wipe(struct vault *v);

/* Returns the length, text.n + VAULT_OVERHEAD; 0: the text is longer than VAULT_TEXT_MAX. */
size_t vault_seal(const struct vault *v, const struct proto_uuid *command, struct proto_str text,
                  uint8_t out[VAULT_SEALED_MAX]);
/* Gives the text with a NUL behind it. false: it was sealed with another vault, or damaged. */
__attribute__((warn_unused_result)) bool vault_open(const struct vault *v, struct proto_str sealed,
                                                    char out[VAULT_TEXT_MAX + 1]);

/* The code that proves who reads the mail of a sealed address. Whoever has the vault can compute it
 * again, so it is stored nowhere. */
void vault_code(const struct vault *v, struct proto_str sealed, char out[VAULT_CODE_TEXT]);
/* The secret that signs a webhook's messages, in the form of Standard Webhooks. The command that makes
 * the webhook gives the same secret again. */
void vault_secret(const struct vault *v, const struct proto_uuid *command,
                  char out[VAULT_SECRET_TEXT]);

/* ---- people (people.h) ---- */
/* Shows the ledger that the sender has this vault. It tells nothing about the key. */
void vault_proof(const struct vault *v, struct proto_hash *out);
void vault_address_id(const struct vault *v, struct proto_str address, struct proto_hash *out);
void vault_identity_id(const struct vault *v, struct proto_str issuer, struct proto_str subject,
                       struct proto_hash *out);
/* For invite_make: the seed of its link. A repeated command has the same. */
void vault_link_seed(const struct vault *v, const struct proto_uuid *org,
                     const struct proto_uuid *command, const struct proto_hash *person,
                     struct proto_hash *out);
/* The secret of an invitation's link, as "wb-hf-...". */
void vault_link(const struct vault *v, const struct proto_hash *seed,
                char out[PROTO_OPERATOR_TEXT_LEN + 1]);
/* The vault for another use. What one seals, the other cannot open. So a sealed address can never
 * pass as a cookie or a link. */
void vault_for(const struct vault *v, const char *use, struct vault *out);

#endif
