/* SPDX-License-Identifier: Apache-2.0
 * What all senders of the command `extend` share: a growing stream, a deadline and a lease.
 */
#include "edge/exchange/exchange_state.h"

struct proto_command exchange_extend_command(const struct edge_exchange *x)
{
    struct proto_command command = {
        .head = {.kind = PROTO_CMD_extend, .org = x->org, .cred = x->request.cred},
        .body.extend = {.hold = x->reserve.id, .token = x->reserve.token, .ttl_us = 1}};
    command.head.ip = (struct proto_str){(const char *)x->request.ip, x->request.ip_len};
    ledger_new_id(&command.head.id);
    return command;
}

/* A refusal for money may pass; any other one stands. */
bool exchange_refusal_may_pass(unsigned code)
{
    return proto_code_http(code) == 402 || proto_code_http(code) == 503 ||
           code == PROTO_COMMAND_TOO_OLD;
}
