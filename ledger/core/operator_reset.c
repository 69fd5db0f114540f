/* SPDX-License-Identifier: Apache-2.0
 * operator_reset: replaces the operator token for whoever has the client CA's key. The leader has
 * checked the signature, and proposes each reset only once (ledger/node/token_reset.h).
 */
#include "ledger/core/audit.h"
#include "ledger/core/outage.h"
#include "proto/message/attention.h"

static enum proto_code reset_check(const struct proto_command *c)
{
    const struct proto_operator_reset *v = &c->body.operator_reset;
    return core_valid_if(!proto_hash_none(&v->secret) && v->signature.n == PROTO_SIGNATURE_BYTES &&
                         proto_uuid_none(&c->head.org) && proto_hash_none(&c->head.cred));
}

static void alert(struct core_machine *m)
{
    const struct proto_trouble event = {
        .kind = proto_str_of("token_reset"),
        .subject = proto_str_of(""),
        .severity = ATTENTION_critical,
        .since_us = core_now_us(m),
        .text = proto_str_of("The operator token was reset: somebody has used client-ca.key."),
        .advice = proto_str_of("If that was none of your operators, replace the CAs, and run "
                               "'holdfastctl token reset'.")};
    core_outage_tell_event(m, &event);
}

static void reset_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_hash *secret = &x->c->body.operator_reset.secret;
    if (core_secret_taken(m, secret)) {
        core_answer(x, PROTO_KEY_EXISTS);
        return;
    }
    if (core_trial_ends(x))
        return;
    m->group.operator_hash = *secret;
    x->who.role = PROTO_ROLE_operator;
    x->after = proto_text_over(x->after_text, sizeof x->after_text);
    x->before = proto_text_over(x->before_text, sizeof x->before_text);
    proto_text_put(&x->after, "a new operator token, signed by the client CA");
    core_audit_write(m, x);
    alert(m);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_operator_reset = {
    .check = reset_check, .run = reset_run, .org = CORE_ORG_NONE, .by_token = true};
