/* SPDX-License-Identifier: Apache-2.0
 * What is done with providers.key. The edges and the operator have that file; nodes and auditors do
 * not. It has the format of vault.key, so vault_make and vault_read serve for it.
 *
 * The key seals the document of shared providers and the edges' reports, and it signs the edit
 * token. Each of the three uses has a derived key, so that none can pass for another.
 */
#ifndef HOLDFAST_PROTO_SECRET_PROVIDERS_KEY_H
#define HOLDFAST_PROTO_SECRET_PROVIDERS_KEY_H

#include "proto/message/providers.h"
#include "proto/secret/vault.h"

enum { PROVIDERS_ID_SECRET_TEXT = 65 }; /* 64 hex digits and a NUL. */

/* Makes an edit token. It is a service's token whose second half is an HMAC of its first half. So
 * an edge can check it without trusting the ledger. */
void providers_token_make(const struct vault *key, char out[PROTO_OPERATOR_TEXT_LEN + 1]);
/* Returns whether the token was made with this key. Only the ledger knows if it is revoked. */
bool providers_token_is_valid(const struct vault *key, struct proto_str token);

/* Seals a document, which then opens only as that version. Writes text.n + VAULT_OVERHEAD bytes,
 * and returns that number. */
size_t providers_seal(const struct vault *key, uint32_t version, struct proto_str text,
                      uint8_t *out);
/* Returns the text, to be freed with base_typed_free. Returns NULL if the key, the version or a
 * byte differs, or if memory runs out. */
char *providers_open(const struct vault *key, uint32_t version, struct proto_str sealed);

/* Seals an edge's report. Writes report.n + VAULT_OVERHEAD bytes, and returns that number. */
size_t providers_seal_report(const struct vault *key, struct proto_str report, uint8_t *out);
/* Writes sealed.n - VAULT_OVERHEAD bytes. Returns false if the key or a byte differs. */
__attribute__((warn_unused_result)) bool
providers_open_report(const struct vault *key, struct proto_str sealed, uint8_t *out);

/* Makes a random value for a new provider's id_secret. */
void providers_id_secret(char out[PROVIDERS_ID_SECRET_TEXT]);

#endif
