/* SPDX-License-Identifier: Apache-2.0
 * The secrets of simulated senders, by number. The log and the shadow have them sealed. A generator
 * that has found a credential in the shadow gets its number back here.
 */
#ifndef HOLDFAST_TESTS_SIM_SECRETS_H
#define HOLDFAST_TESTS_SIM_SECRETS_H

#include "proto/hash.h"

enum { SECRETS = 1 << 16, SECRET_FIRST_LOGIN = 32000 };

struct proto_hash secret_of(uint32_t number); /* 1 to SECRETS - 1 */
struct proto_hash secret_sealed(uint32_t number);
uint32_t secret_number(const struct proto_hash *sealed); /* 0: secret_of has not given it out */

#endif
