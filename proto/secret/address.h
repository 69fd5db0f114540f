/* SPDX-License-Identifier: Apache-2.0
 * Normalises users' e-mail addresses, and encrypts them before they are sent to the ledger
 * (message/people.h). The encryption uses the *vault key* (vault.h), a secret that the ledger does
 * not have.
 */
#ifndef HOLDFAST_PROTO_SECRET_ADDRESS_H
#define HOLDFAST_PROTO_SECRET_ADDRESS_H

#include "proto/message/people.h"
#include "proto/secret/vault.h"

/* Normalises an address that a user has entered, and writes it to `out` in lower case and without
 * surrounding spaces. The forms "Ann <ann@example.com>" and "mailto:ann@example.com" give the bare
 * address. Returns NULL on success, or a static error message if the address is invalid. */
const char *address_read(struct proto_str typed, char out[PROTO_ADDRESS_MAX + 1]);

/* This is the size of the text that address_log_id writes, including its NUL. */
enum { ADDRESS_LOG_ID_TEXT = 17 };
/* Writes to `out` the pseudonym that a gateway logs in place of the address. The pseudonym reveals
 * nothing without the vault key. */
void address_log_id(const struct vault *v, const char *address, char out[ADDRESS_LOG_ID_TEXT]);

/* Holds an address in the form that ledger commands carry (PROTO_PERSON in message/people.h).
 * `vault` is a hash that proves which vault key was used. `person` is a keyed hash of the address,
 * and serves as its id. `bytes` holds the encrypted address, which is `n` bytes long. */
struct address_sealed {
    struct proto_hash vault, person;
    uint32_t n;
    uint8_t bytes[VAULT_SEALED_MAX];
};
/* Encrypts an address. `command` is the id of the ledger command that will carry the result. The
 * address must have been normalised by address_read. */
void address_seal(const struct vault *v, const struct proto_uuid *command, const char *address,
                  struct address_sealed *out);

#endif
