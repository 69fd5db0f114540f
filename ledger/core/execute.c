/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/execute.h"

#include "ledger/core/account.h"
#include "ledger/core/allowance.h"
#include "ledger/core/audit.h"
#include "ledger/core/child/child_end.h"
#include "ledger/core/cluster.h"
#include "ledger/core/dedup.h"
#include "ledger/core/billing/plan.h"
#include "ledger/core/label_index.h"
#include "ledger/core/people/key_maker.h"
#include "ledger/core/refusals.h"
#include "ledger/core/repeat.h"
#include "ledger/core/run_keys.h"
#include "ledger/core/people/scim.h"
#include "ledger/core/upgrade.h"

#include <errno.h>

static const struct core_handler *const handlers[PROTO_CMD_MAX] = {
#define X(number, name, ...) [number] = &core_handle_##name,
    PROTO_COMMANDS(X)
#undef X
};

/* ---- the checks ---- */
static enum proto_code check_values(const struct proto_command *c)
{
    const struct proto_command_head *h = &c->head;
    const struct core_handler *handler = handlers[h->kind];
    if (proto_uuid_none(&h->id) || (h->ip.n != 0 && h->ip.n != 4 && h->ip.n != 16) ||
        h->deadline_us < 0)
        return PROTO_MALFORMED;
    return handler->check ? handler->check(c) : PROTO_OK;
}

/* The id of a command begins with its time. After the horizon its record is gone, and a retry could
 * not be told from a new command. */
static enum proto_code check_id(const struct core_machine *m, const struct proto_command_head *h)
{
    int64_t horizon = proto_command_hot(h->kind) ? CORE_HOT_HORIZON_US : CORE_ADMIN_HORIZON_US;
    int64_t time_us = proto_uuid_time_ms(&h->id) * 1000;
    if (time_us > core_now_us(m) + CORE_ID_AHEAD_MAX_US)
        return PROTO_MALFORMED;
    /* Replicated time may be further ahead than any horizon: cluster_set_time is the remedy. */
    if (h->kind != PROTO_CMD_cluster_set_time && core_dedup_forgotten(m, time_us, horizon))
        return PROTO_COMMAND_TOO_OLD;
    return PROTO_OK;
}

static enum proto_code find_org(struct core_machine *m, struct core_command *x)
{
    const struct proto_uuid *named = &x->c->head.org;
    x->org_id = *named;
    if (!proto_uuid_none(&x->who.org)) {
        if (!proto_uuid_none(named) && !proto_uuid_eq(named, &x->who.org))
            return PROTO_FORBIDDEN;
        x->org_id = x->who.org;
    }
    switch (handlers[x->c->head.kind]->org) {
    case CORE_ORG_NONE:
        return proto_uuid_none(named) ? PROTO_OK : PROTO_MALFORMED;
    case CORE_ORG_MADE:
        return PROTO_OK;
    case CORE_ORG_MAYBE:
        if (proto_uuid_none(&x->org_id))
            return PROTO_OK;
        break;
    case CORE_ORG_NAMED:
        break;
    }
    x->org = core_org_get(m, &x->org_id);
    return x->org ? PROTO_OK : PROTO_ORG_UNKNOWN;
}

static enum proto_code find_sender(struct core_machine *m, struct core_command *x)
{
    x->who = core_authority_of(m, &x->c->head.cred);
    if (x->who.role == PROTO_ROLE_none)
        return PROTO_UNAUTHENTICATED;
    if (!core_authority_may(m, &x->who, x->c))
        return PROTO_FORBIDDEN;
    const struct core_handler *handler = handlers[x->c->head.kind];
    const enum proto_code code = find_org(m, x);
    return code == PROTO_OK && handler->may ? handler->may(m, x) : code;
}

/* ---- carrying it out ---- */
static bool is_too_often(struct core_machine *m, struct core_command *x)
{
    const enum proto_code code = x->who.login ? core_allowance_check(m, x) : PROTO_OK;
    if (code != PROTO_OK)
        core_answer(x, code);
    return code != PROTO_OK;
}

static void advance_indexes(struct core_machine *m, const struct core_command *x)
{
    const uint32_t covered = core_labels_covered(m, &x->org_id, CORE_TABLE_key);
    core_labels_advance(m, &x->org_id, x->org);
    core_key_makers_index(m, &x->org_id, covered);
}

static void run_once(struct core_machine *m, struct core_command *x)
{
    unsigned kind = x->c->head.kind;
    if (core_repeat_refuses(m, x))
        return;
    if (core_dedup_find(m, x)) {
        core_repeat_note_unchanged(m, x);
        return;
    }
    if (is_too_often(m, x) || (!proto_command_hot(kind) && core_trial_ends(x)))
        return;
    x->before = proto_text_over(x->before_text, sizeof x->before_text);
    x->after = proto_text_over(x->after_text, sizeof x->after_text);
    const bool changes_org = x->org && !proto_command_hot(kind);
    if (changes_org) {
        core_upgrade_org(m, x);
        core_run_keys_make_room(m, x);
    }
    handlers[kind]->run(m, x);
    if (changes_org && (x->r->code == PROTO_OK || x->r->code == PROTO_SSO_NO_RULE))
        core_scim_revoke_stopped(m, x);
    if (changes_org) {
        core_children_review(m, &x->org_id);
        advance_indexes(m, x);
    }
    if (x->who.login)
        core_allowance_use(m, x);
    if (!x->unrecorded && !x->trial)
        core_dedup_record(m, x);
    const bool is_audited = (x->r->code == PROTO_OK || x->audited) && !proto_command_hot(kind);
    if (is_audited)
        core_audit_write(m, x);
    core_repeat_note(m, x, is_audited ? 1 : 0);
}

static void execute(struct core_machine *m, struct core_command *x)
{
    const struct core_handler *handler = handlers[x->c->head.kind];
    if (x->c->head.kind == PROTO_CMD_genesis) {
        handler->run(m, x);
        return;
    }
    if (!m->group.initialised) {
        core_answer(x, PROTO_NOT_INITIALISED);
        return;
    }
    enum proto_code code = check_values(x->c);
    if (code == PROTO_OK && handler->by_token) {
        handler->run(m, x);
        return;
    }
    if (code == PROTO_OK)
        code = check_id(m, &x->c->head);
    if (code == PROTO_OK)
        code = find_sender(m, x);
    if (code == PROTO_FORBIDDEN && !x->trial)
        core_refusals_note(m, &x->who, core_is_other_org(&x->who, &x->c->head.org));
    if (code != PROTO_OK) {
        core_answer(x, code);
        return;
    }
    if (x->org && core_plan_is_over(m, x->org)) {
        if (core_trial_ends(x))
            return;
        core_plan_lapse(m, x);
    }
    struct proto_hash digest;
    if (!x->hash)
        proto_sha256_of(x->bytes.p, x->bytes.n, &digest);
    x->digest = core_short_hash_of(x->hash ? x->hash : &digest);
    if (x->c->head.attempt.n > 0)
        x->digest = core_repeat_digest(x);
    if (handler->own_record)
        handler->run(m, x);
    else
        run_once(m, x);
}

void core_execute(struct core_machine *m, struct core_command *x)
{
    execute(m, x);
    if (!core_code_may_be_stop(x->r->code) || x->r->shape != PROTO_SHAPE_empty)
        return;
    const unsigned stop = core_authority_stop(m, &x->c->head.cred, x->r->code);
    if (stop != 0) {
        x->r->shape = PROTO_SHAPE_stopped;
        x->r->body.stopped.stop = (uint8_t)stop;
    }
}

/* ---- trials ---- */
int core_machine_trial(struct core_machine *m, const void *command, size_t n, int64_t now_us,
                       bool idle, struct proto_writer *refusal)
{
    struct proto_command c;
    struct proto_result result = {.code = PROTO_OK};
    struct core_command x = {
        .c = &c, .bytes = {command, (uint32_t)n}, .r = &result, .trial = true, .idle = idle};
    const int64_t clock_us = m->at.clock_us;
    if (m->failed || !m->group.initialised)
        return m->failed;
    if (now_us > core_now_us(m))
        m->at.clock_us = core_on_clock(m, now_us);
    if (!proto_command_get(command, n, &c, NULL) || !core_level_allows(m, &c))
        core_answer(&x, PROTO_MALFORMED);
    else
        core_execute(m, &x);
    m->at.clock_us = clock_us;
    if (m->failed == 0 && !x.changes && result.code != PROTO_OK &&
        !proto_result_put(refusal, &result))
        core_fail(m, -EOVERFLOW, "a result does not fit its bound");
    if (m->failed == 0)
        core_cache_trim(&m->cache);
    return m->failed;
}
