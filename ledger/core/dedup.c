/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/dedup.h"

#include "ledger/core/child/child.h"
#include "ledger/core/hold.h"

bool core_dedup_forgotten(const struct core_machine *m, int64_t id_us, int64_t horizon_us)
{
    return id_us < core_now_us(m) - horizon_us || id_us < m->group.set_us;
}

/* An extend that was accepted is answered with the hold as it is now, while the hold is open. */
static bool answer_extended(struct core_machine *m, struct core_command *x)
{
    if (x->c->head.kind != PROTO_CMD_extend)
        return false;
    const struct core_hold *h = core_hold_get(m, &x->org_id, &x->c->body.extend.hold);
    if (!h || h->state != CORE_HOLD_OPEN)
        return false;
    core_answer_held(m, x, h, core_hold_amount(h));
    x->r->flags = PROTO_FLAG_DUPLICATE;
    return true;
}

static bool answer_cut(struct core_machine *m, struct core_command *x)
{
    if (x->c->head.kind != PROTO_CMD_child_create)
        return false;
    const struct core_child_cred *made = core_child_cred_get(m, &x->c->body.child_create.secret);
    if (!made)
        return false;
    core_answer_cut(x, made->child, &x->c->head.id);
    x->r->flags = PROTO_FLAG_DUPLICATE;
    return true;
}

/* All sessions of a token share its ids. So a retry after a new sign-in does not run again.
 * The org is the one that the command came with: a sign-in finds another while it runs. */
static void command_key(struct core_key *k, const struct core_command *x)
{
    const struct proto_command_head *head = &x->c->head;
    const struct proto_uuid *org = proto_uuid_none(&x->who.org) ? &head->org : &x->who.org;
    core_key_command(k, org, x->who.login ? &x->who.login->root : &head->cred, &head->id);
}

bool core_dedup_find(struct core_machine *m, struct core_command *x)
{
    struct core_key k;
    command_key(&k, x);
    const struct core_done *d = core_get(m, &k);
    if (!d || d->keep_until_us < m->at.clock_us)
        return false;
    if (!core_short_hash_eq(&d->digest, &x->digest)) {
        core_answer(x, PROTO_COMMAND_ID_REUSED);
        return true;
    }
    if (d->code == PROTO_OK && (answer_extended(m, x) || answer_cut(m, x)))
        return true;
    *x->r = (struct proto_result){.code = d->code, .flags = PROTO_FLAG_DUPLICATE | d->flags};
    if (d->shape == PROTO_SHAPE_created) {
        x->r->shape = PROTO_SHAPE_created;
        x->r->body.created.number = d->number;
    } else {
        x->r->shape = PROTO_SHAPE_earlier;
        x->r->body.earlier.index = d->index;
    }
    return true;
}

void core_dedup_record(struct core_machine *m, struct core_command *x)
{
    const struct proto_command_head *head = &x->c->head;
    int64_t horizon = proto_command_hot(head->kind) ? CORE_HOT_HORIZON_US : CORE_ADMIN_HORIZON_US;
    struct core_key k;
    command_key(&k, x);
    struct core_done *d = core_put(m, &k, sizeof *d);
    d->digest = x->digest;
    d->index = m->at.index;
    d->keep_until_us = core_on_clock(m, proto_uuid_time_ms(&head->id) * 1000) + horizon;
    d->code = x->r->code;
    d->shape = x->r->shape;
    d->flags = x->retry_flags;
    if (x->r->shape == PROTO_SHAPE_created)
        d->number = x->r->body.created.number;
}

/* ---- references ---- */
static void reference_key(struct core_key *k, const struct core_command *x, struct proto_str ref)
{
    struct proto_hash h;
    proto_sha256_of(ref.p, ref.n, &h);
    core_key_org_bytes(k, CORE_TABLE_reference, &x->org_id, h.b, sizeof h.b);
}

bool core_reference_used(struct core_machine *m, const struct core_command *x, struct proto_str ref)
{
    struct core_key k;
    if (ref.n == 0)
        return false;
    reference_key(&k, x, ref);
    return core_get(m, &k) != NULL;
}

void core_reference_use(struct core_machine *m, const struct core_command *x, struct proto_str ref)
{
    struct core_key k;
    if (ref.n == 0)
        return;
    reference_key(&k, x, ref);
    struct core_reference *r = core_put(m, &k, sizeof *r);
    r->index = m->at.index;
}
