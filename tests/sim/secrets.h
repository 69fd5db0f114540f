/* SPDX-License-Identifier: Apache-2.0
 * Derives the secrets (credentials) of simulated clients from serial numbers. The ledger's log and
 * its reference model (shadow.h) hold only *sealed* (hashed) secrets, but a command needs the
 * original secret. So a command generator picks a sealed secret from the reference model, looks up
 * its serial number here, and derives the original again.
 */
#ifndef HOLDFAST_TESTS_SIM_SECRETS_H
#define HOLDFAST_TESTS_SIM_SECRETS_H

#include "proto/wire/hash.h"

enum { SECRETS = 1 << 16, SECRET_FIRST_LOGIN = 32000 };

/* Returns the secret with this number, which must be from 1 to SECRETS - 1. */
struct proto_hash secret_of(uint32_t number);
struct proto_hash secret_sealed(uint32_t number);
/* Returns the serial number of the secret whose hash is *sealed. Returns 0 if secret_of has never
 * produced that secret. */
uint32_t secret_number(const struct proto_hash *sealed);

#endif
