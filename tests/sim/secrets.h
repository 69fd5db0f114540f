/* SPDX-License-Identifier: Apache-2.0
 * Derives the secrets of simulated clients from numbers. The log and the reference model (shadow.h)
 * hold only *sealed* (hashed) secrets. A command generator that picks a sealed secret from the
 * model can look up its number here.
 */
#ifndef HOLDFAST_TESTS_SIM_SECRETS_H
#define HOLDFAST_TESTS_SIM_SECRETS_H

#include "proto/hash.h"

enum { SECRETS = 1 << 16, SECRET_FIRST_LOGIN = 32000 };

/* Returns the secret with this number, which must be from 1 to SECRETS - 1. */
struct proto_hash secret_of(uint32_t number);
struct proto_hash secret_sealed(uint32_t number);
/* Returns the number of a sealed secret, or 0 if secret_of has never produced it. */
uint32_t secret_number(const struct proto_hash *sealed);

#endif
