/* SPDX-License-Identifier: Apache-2.0
 * What the client CA signs for the command operator_reset (ledger/node/token_reset.h).
 */
#ifndef HOLDFAST_PROTO_MESSAGE_TOKEN_RESET_H
#define HOLDFAST_PROTO_MESSAGE_TOKEN_RESET_H

#include "proto/base/types.h"

#define PROTO_RESET_PURPOSE "holdfast token reset"

struct proto_reset_claim {
    struct proto_uuid cluster, challenge;
    struct proto_hash sealed; /* SHA-256 of SHA-256 of the new token */
};
_Static_assert(sizeof(struct proto_reset_claim) == 64, "the signed bytes have no padding");

#endif
