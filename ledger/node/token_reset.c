/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/token_reset.h"

#include "ledger/node/node_state.h"

static enum proto_code offer_challenge(struct node *n)
{
    struct proto_text text = proto_text_over(n->reason, sizeof n->reason);
    proto_text_uuid(&text, &n->token_reset.challenge);
    return PROTO_VERSION_CONFLICT;
}

enum proto_code token_reset_admit(struct node *n, const struct request_command *c)
{
    struct token_reset *t = &n->token_reset;
    const uint64_t now_ms = n->view.now.mono_ms;
    struct proto_command command;
    if (!proto_command_get(c->p, c->n, &command, NULL))
        return PROTO_MALFORMED;
    if (now_ms >= t->until_ms) {
        n->io.random(n->io.ctx, t->challenge.b, sizeof t->challenge.b);
        t->until_ms = now_ms + TOKEN_RESET_CHALLENGE_MS;
    }
    const struct proto_operator_reset *reset = &command.body.operator_reset;
    /* A check takes the loop about a millisecond, and one request can have many commands. */
    if (!proto_uuid_eq(&reset->challenge, &t->challenge) || now_ms < t->paused_until_ms)
        return offer_challenge(n);
    if (n->io.is_signed == NULL || !n->io.is_signed(n->io.ctx, reset)) {
        t->paused_until_ms = now_ms + TOKEN_RESET_PAUSE_MS;
        return PROTO_UNAUTHENTICATED;
    }
    t->until_ms = 0;
    return PROTO_OK;
}
