/* SPDX-License-Identifier: Apache-2.0
 * Decides whether the leader proposes the command operator_reset, which needs no credential.
 *
 * The client CA must have signed the new token's hash, the cluster's UUID and a *challenge*. That is
 * a random value in the leader's memory, which is good for one reset. No disk has it, so a recorded
 * request is of no use later, also not at a copy or a restore of the cluster.
 */
#ifndef HOLDFAST_LEDGER_NODE_TOKEN_RESET_H
#define HOLDFAST_LEDGER_NODE_TOKEN_RESET_H

#include "ledger/node/request.h"
#include "proto/message/codes.h"

enum {
    TOKEN_RESET_CHALLENGE_MS = 60000, /* A challenge is good for at most this long. */
    TOKEN_RESET_PAUSE_MS = 100, /* After a wrong signature, no other is checked for this long. */
};

/* It begins all zero. */
struct token_reset {
    struct proto_uuid challenge;
    uint64_t until_ms, paused_until_ms;
};

struct node;

/* As node_admit. Without the present challenge, the code is VERSION_CONFLICT, and the node's
 * `reason` is that challenge. */
enum proto_code token_reset_admit(struct node *n, const struct request_command *c);

#endif
