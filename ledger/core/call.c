/* SPDX-License-Identifier: Apache-2.0
 * Refused calls, and tally: an edge says which calls were refused without an entry in the log.
 */
#include "ledger/core/call.h"

#include "ledger/core/calendar.h"
#include "ledger/core/child/child_hold.h"
#include "ledger/core/fixed_names.h"
#include "ledger/core/name.h"

void core_call_tell(struct core_machine *m, const struct core_org *org, struct core_call *call)
{
    if (!m->observer.on_call)
        return;
    const struct proto_span day = core_org_window_now(m, org, PROTO_WINDOW_daily);
    call->index = m->at.index;
    call->ordinal = m->ordinal;
    call->time_us = core_now_us(m);
    call->zoned = org->zoned;
    call->offset_minutes = (int16_t)core_org_minutes(m, org);
    call->utc_offset = (int8_t)(call->offset_minutes / 60);
    call->day_start_us = day.start_us;
    call->day_end_us = day.end_us;
    m->observer.on_call(m->observer.ctx, call);
}

void core_call_tell_named(struct core_machine *m, const struct core_command *x,
                          const struct core_apikey *key, struct core_call *call)
{
    if (!m->observer.on_call)
        return;
    struct proto_command copy = *x->c;
    struct proto_reserve *r = &copy.body.reserve;
    struct proto_tally *t = &copy.body.tally;
    struct proto_str *const of_kind[][CORE_CHILD_LABEL] = {
        {&r->customer, &r->user, &r->agent, &r->session, &call->env},
        {&t->customer, &t->user, &t->agent, &t->session, &call->env}};
    struct proto_str *const *names = of_kind[copy.head.kind == PROTO_CMD_tally];
    core_names_fix(key, x->who.child, names);
    for (unsigned i = 0; i < CORE_CHILD_LABEL; i++)
        *names[i] = core_name_plain(m, *names[i]);
    call->command = &copy;
    core_call_tell(m, x->org, call);
    call->command = x->c;
}

void core_call_refused(struct core_machine *m, const struct core_command *x, struct core_call *call)
{
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, x->who.key);
    call->event = PROTO_EVENT_REFUSED;
    call->org = &x->org_id;
    call->command = x->c;
    call->key = x->who.key;
    call->team = key ? key->team : 0;
    if (x->who.child)
        core_path_refused(m, x, x->c->head.kind == PROTO_CMD_tally ? x->c->body.tally.calls : 1);
    core_call_tell_named(m, x, key, call);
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
    call.cause = v->cause.n > 0 ? v->cause.e : NULL;
    if (x->who.role != PROTO_ROLE_key)
        code = PROTO_FORBIDDEN;
    else if (x->org->paused == CORE_ORG_DELETED)
        code = PROTO_KEY_REVOKED;
    else if (core_authority_key(m, &x->who, &code) && !core_trial_ends(x))
        core_call_refused(m, x, &call);
    core_answer(x, code);
}

const struct core_handler core_handle_tally = {.check = tally_check, .run = tally_run};
