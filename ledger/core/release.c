/* SPDX-License-Identifier: Apache-2.0
 * release: the call was not made, and the whole hold goes back (F1). The hold's token authorises
 * it, as for a settle.
 */
#include "ledger/core/charge.h"
#include "ledger/core/dedup.h"
#include "ledger/core/invariants.h"
#include "ledger/core/rate.h"
#include "proto/message/release_reason.h"

static enum proto_code release_check(const struct proto_command *c)
{
    return core_valid_if(!proto_uuid_none(&c->body.release.hold));
}

/* ---- a release that comes before its reserve ---- */
/* Only those may who could have sent the reserve: its key, which may be revoked by now. And even
 * they make a limited number of records. */
static bool may_cancel(struct core_machine *m, const struct core_command *x)
{
    const struct core_org *org = x->org;
    struct core_authority who = core_authority_of(m, &x->c->head.cred);
    return who.role == PROTO_ROLE_key && proto_uuid_eq(&who.org, &x->org_id) &&
           (org->cancelled < CORE_CANCELLED_MAX || m->at.clock_us >= org->cancelled_until_us);
}

static void count_cancelled(struct core_machine *m, struct core_org *org)
{
    if (m->at.clock_us >= org->cancelled_until_us) {
        org->cancelled_until_us = m->at.clock_us + CORE_HOT_HORIZON_US;
        org->cancelled = 0;
    }
    org->cancelled++;
    core_touch(m, org);
}

/* If the reserve still comes, it is refused with HOLD_CLOSED. Only for ids that a reserve can have
 * now, so that the record need not be kept for long. Where nothing is recorded, a hold that is made
 * after all expires. */
static void cancel_reserve(struct core_machine *m, struct core_command *x,
                           const struct core_short_hash *token)
{
    const struct proto_uuid *id = &x->c->body.release.hold;
    int64_t time_us = proto_uuid_time_ms(id) * 1000;
    core_answer(x, PROTO_HOLD_UNKNOWN);
    if (time_us > core_now_us(m) + CORE_ID_AHEAD_MAX_US ||
        core_dedup_forgotten(m, time_us, CORE_HOT_HORIZON_US) || !may_cancel(m, x) || x->idle ||
        core_trial_ends(x))
        return;
    count_cancelled(m, x->org);
    struct core_closed *c = core_closed_put(m, &x->org_id, id, CORE_CLOSED_CANCELLED);
    c->token = *token;
    c->index = m->at.index;
    c->ordinal = x->ordinal;
    c->keep_until_us = core_on_clock(m, time_us) + CORE_HOT_HORIZON_US;
}

/* ---- a hold that exists ---- */
static void answer_closed(struct core_command *x, const struct core_closed *c,
                          const struct core_short_hash *token)
{
    if (!core_short_hash_eq(&c->token, token)) {
        core_answer(x, PROTO_UNAUTHORISED_HOLD);
    } else if (c->state == CORE_CLOSED_RELEASED) {
        core_answer_settled(x, c);
        x->r->flags |= PROTO_FLAG_DUPLICATE;
    } else if (c->state == CORE_CLOSED_CANCELLED) {
        core_answer(x, PROTO_HOLD_UNKNOWN);
        x->r->flags = PROTO_FLAG_DUPLICATE;
    } else {
        core_answer(x, PROTO_HOLD_CLOSED);
    }
}

static void release_hold(struct core_machine *m, struct core_command *x, struct core_hold *h)
{
    const struct proto_uuid *id = &x->c->body.release.hold;
    struct core_charge nothing = {.command = x->c,
                                  .flags = h->state == CORE_HOLD_OPEN ? 0 : PROTO_FLAG_LATE};
    const bool is_unsent = (x->c->body.release.reason & PROTO_RELEASE_UNSENT) != 0 &&
                           m->group.level >= PROTO_LEVEL_RATE_PLACES && h->state == CORE_HOLD_OPEN;
    if (is_unsent)
        core_rate_return_places(m, &x->org_id, x->org, h);
    else if (h->state == CORE_HOLD_OPEN && h->rates > 0)
        core_rate_note_try(m, &x->org_id, id, h);
    core_charge_pay(m, &x->org_id, x->org, h, id, &nothing);
    /* Only an assumed charge can stay, where a rebate has already given it back. */
    CORE_INVARIANT(m, h->state == CORE_HOLD_ASSUMED || nothing.cost + nothing.paid_fee == 0);
    CORE_INVARIANT(m, h->state > CORE_HOLD_UNCONFIRMED || nothing.released == core_hold_amount(h));
    CORE_INVARIANT(m, nothing.retaken == 0 && !(nothing.flags & PROTO_FLAG_OVERRUN));
    struct core_closed *c =
        core_hold_close(m, &x->org_id, h, id, CORE_CLOSED_RELEASED, core_str("", 0));
    c->cost = nothing.cost; /* 0, unless a rebate has taken what was assumed */
    c->fee = nothing.paid_fee;
    c->released = nothing.released;
    c->flags = nothing.flags;
    c->replaced = is_unsent; /* The call's next reserve must count as a new call. */
    core_answer_settled(x, c);
}

static void release_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_release *v = &x->c->body.release;
    struct core_short_hash token = core_short_hash_of(&v->token);
    struct core_hold *h;
    if (!core_hold_authorise(m, x, &v->hold, &token, &h))
        return;
    if (h) {
        if (!core_trial_ends(x))
            release_hold(m, x, h);
        return;
    }
    const struct core_closed *c = core_closed_get(m, &x->org_id, &v->hold);
    if (c)
        answer_closed(x, c, &token);
    else
        cancel_reserve(m, x, &token);
}

const struct core_handler core_handle_release = {
    .check = release_check, .run = release_run, .by_token = true};
