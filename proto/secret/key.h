/* SPDX-License-Identifier: Apache-2.0
 * The text of an API key: `sk-hf-<public>-<secret>`.
 *   public   12 characters [0-9a-z], which may be logged. The first four say which group holds the
 *            org: "0000" for group 0
 *   secret   32 random bytes as 43 characters of base64url; never logged
 * An admin token has the same form, with `ad-hf-`, and a SCIM token with `sc-hf-`.
 * Links and sessions are `wb-hf-<secret>`.
 * An operator token is `op-hf-<secret>`, a service's `sv-hf-<secret>`. The ledger gets SHA-256 of the
 * whole text, never the text.
 */
#ifndef HOLDFAST_PROTO_SECRET_KEY_H
#define HOLDFAST_PROTO_SECRET_KEY_H

#include "proto/base/types.h"

enum {
    PROTO_KEY_PUBLIC_LEN = 12,
    PROTO_KEY_TEXT_LEN = 6 + PROTO_KEY_PUBLIC_LEN + 1 + 43,
    PROTO_OPERATOR_TEXT_LEN = 6 + 43, /* a service's is as long */
};

/* All make the text from random bytes of the caller. */
void proto_key_make(const uint8_t random_public[8], const uint8_t random_secret[32],
                    char out[PROTO_KEY_TEXT_LEN + 1]);
void proto_operator_make(const uint8_t random_secret[32], char out[PROTO_OPERATOR_TEXT_LEN + 1]);
void proto_service_make(const uint8_t random_secret[32], char out[PROTO_OPERATOR_TEXT_LEN + 1]);
void proto_admin_make(const uint8_t random_public[8], const uint8_t random_secret[32],
                      char out[PROTO_KEY_TEXT_LEN + 1]);
void proto_scim_make(const uint8_t random_public[8], const uint8_t random_secret[32],
                     char out[PROTO_KEY_TEXT_LEN + 1]);
void proto_web_make(const uint8_t random_secret[32], char out[PROTO_OPERATOR_TEXT_LEN + 1]);
/* The part that may be logged. false: the text is not a key. */
bool proto_key_public(struct proto_str key, struct proto_str *public_part);
/* SHA-256 of the text, for head.cred of commands and queries. */
void proto_key_hash(struct proto_str text, struct proto_hash *out);

#endif
