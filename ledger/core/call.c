/* SPDX-License-Identifier: Apache-2.0
 * Refused calls, and tally: an edge says which calls were refused without an entry in the log.
 */
#include "ledger/core/call.h"

void core_call_refused(struct core_machine *m, const struct core_command *x, struct core_call *call)
{
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, x->who.key);
    call->event = PROTO_EVENT_REFUSED;
    call->org = &x->org_id;
    call->command = x->c;
    call->key = x->who.key;
    call->team = key ? key->team : 0;
    if (key && key->env_n > 0)
        call->env = core_str(key->env, key->env_n);
    core_call_tell(m, x->org, call);
}

static enum proto_code tally_check(const struct proto_command *c)
{
    const struct proto_tally *v = &c->body.tally;
    return core_valid_if(v->calls > 0 && v->status >= 400 && v->status < 600);
}

static void tally_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_tally *v = &x->c->body.tally;
    struct core_call call = {
        .code = v->code, .status = v->status, .model = v->model, .env = v->env};
    enum proto_code code = PROTO_OK;
    if (x->who.role != PROTO_ROLE_key)
        code = PROTO_FORBIDDEN;
    else if (core_authority_key(m, &x->who, &code) && !core_trial_ends(x))
        core_call_refused(m, x, &call);
    core_answer(x, code);
}

const struct core_handler core_handle_tally = {.check = tally_check, .run = tally_run};
