/* SPDX-License-Identifier: Apache-2.0
 * Normalises e-mail addresses, and encrypts them for the ledger (people.h).
 */
#ifndef HOLDFAST_PROTO_ADDRESS_H
#define HOLDFAST_PROTO_ADDRESS_H

#include "proto/people.h"
#include "proto/vault.h"

/* Normalises a typed address into `out`: in lower case, and without surrounding spaces. "Ann
 * <ann@example.com>" and "mailto:ann@example.com" give the bare address. Returns NULL, or a static
 * error message if the address is invalid. */
const char *address_read(struct proto_str typed, char out[PROTO_ADDRESS_MAX + 1]);

enum { ADDRESS_LOG_ID_TEXT = 17 }; /* This is the size of a log id, including its NUL. */
/* Writes the pseudonym that replaces the address in an edge's log. It reveals nothing without the
 * vault key. */
void address_log_id(const struct vault *v, const char *address, char out[ADDRESS_LOG_ID_TEXT]);

/* Holds an address as commands carry it (PROTO_PERSON in people.h): the proof of the vault key, the
 * address's id, and the encrypted address. */
struct address_sealed {
    struct proto_hash vault, person;
    uint32_t n;
    uint8_t bytes[VAULT_SEALED_MAX];
};
/* Encrypts an address for the command with this id. The address must have been normalised by
 * address_read. */
void address_seal(const struct vault *v, const struct proto_uuid *command, const char *address,
                  struct address_sealed *out);

#endif
