/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/hold.h"

#include "ledger/core/account.h"
#include "ledger/core/child/child.h"
#include "ledger/core/invariants.h"

#include <errno.h>
#include <sys/param.h>

struct core_hold *core_hold_get(struct core_machine *m, const struct proto_uuid *org,
                                const struct proto_uuid *id)
{
    struct core_key k;
    core_key_hold(&k, CORE_TABLE_hold, org, id);
    struct core_hold *h = core_get(m, &k);
    return h && core_hold_dead(h, m->at.clock_us) ? NULL : h;
}

bool core_hold_undecided(struct core_machine *m, const struct proto_uuid *org,
                         const struct core_hold *h)
{
    struct core_path path;
    if (h->state != CORE_HOLD_OPEN || core_child_check_hold(m, org, h, &path) != PROTO_OK)
        return true;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org, h->key);
    return key && key->revoked;
}

bool core_hold_authorise(struct core_machine *m, struct core_command *x,
                         const struct proto_uuid *id, const struct core_short_hash *token,
                         struct core_hold **h)
{
    x->org_id = x->c->head.org;
    x->org = core_org_get(m, &x->org_id);
    if (!x->org) {
        core_answer(x, PROTO_ORG_UNKNOWN);
        return false;
    }
    *h = core_hold_get(m, &x->org_id, id);
    if (!*h || core_short_hash_eq(&(*h)->token, token))
        return true;
    core_answer(x, PROTO_UNAUTHORISED_HOLD);
    return false;
}

struct core_closed *core_closed_get(struct core_machine *m, const struct proto_uuid *org,
                                    const struct proto_uuid *id)
{
    struct core_key k;
    core_key_hold(&k, CORE_TABLE_closed, org, id);
    struct core_closed *c = core_get(m, &k);
    if (!c) {
        k.b[0] = CORE_TABLE_refused;
        c = core_get(m, &k);
    }
    return c && c->keep_until_us >= m->at.clock_us ? c : NULL;
}

struct core_closed *core_closed_put(struct core_machine *m, const struct proto_uuid *org,
                                    const struct proto_uuid *id, enum core_closed_state state)
{
    struct core_key k;
    core_key_hold(&k, CORE_TABLE_refused, org, id);
    struct core_closed *c = core_put(m, &k, sizeof *c);
    c->state = (uint8_t)state;
    return c;
}

void core_hold_draw(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                    struct core_hold *h, const struct proto_uuid *id, int64_t amount)
{
    int64_t promo = org->account[CORE_PROMO];
    if (promo > amount)
        promo = amount;
    core_transfer(m, org_id, org, CORE_PROMO, CORE_HELD, promo, CORE_TRANSFER_HOLD, id);
    core_provide(m, org_id, org, amount - promo, id);
    core_transfer(m, org_id, org, CORE_AVAILABLE, CORE_HELD, amount - promo, CORE_TRANSFER_HOLD,
                  id);
    h->from_promo += promo;
    if (promo > 0 && core_machine_level(m) >= PROTO_LEVEL_DEBT)
        org->held_promo += promo;
    h->from_available += amount - promo;
}

void core_hold_lower(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                     struct core_hold *h, const struct proto_uuid *id, int64_t amount)
{
    CORE_INVARIANT(m, amount > 0 && amount <= core_hold_amount(h));
    const int64_t own = MIN(amount, h->from_available), promo = amount - own;
    h->from_available -= own;
    h->from_promo -= promo;
    org->held_promo -= MIN(promo, org->held_promo);
    core_transfer(m, org_id, org, CORE_HELD, CORE_PROMO, promo, CORE_TRANSFER_RETURN, id);
    core_transfer(m, org_id, org, CORE_HELD, CORE_AVAILABLE, own, CORE_TRANSFER_RETURN, id);
}

int64_t core_hold_return(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org, struct core_hold *h, const struct proto_uuid *id,
                         int64_t used)
{
    CORE_INVARIANT(m, used >= 0 && used <= core_hold_amount(h));
    /* Promo was drawn first, so it is used first. */
    int64_t promo = h->from_promo > used ? h->from_promo - used : 0;
    int64_t rest = core_hold_amount(h) - used - promo;
    /* A hold from below PROTO_LEVEL_DEBT was not counted. */
    org->held_promo -= h->from_promo < org->held_promo ? h->from_promo : org->held_promo;
    core_transfer(m, org_id, org, CORE_HELD, CORE_PROMO, promo, CORE_TRANSFER_RETURN, id);
    core_transfer(m, org_id, org, CORE_HELD, CORE_AVAILABLE, rest, CORE_TRANSFER_RETURN, id);
    return promo + rest;
}

static void leave_scarce(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_hold *h)
{
    struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org_id, h->key);
    if (!key || key->scarce_holds == 0) {
        core_fail(m, -EIO, "a key's count of open holds is wrong: the state is damaged");
        return;
    }
    key->scarce_holds--;
    core_touch(m, key);
}

void core_hold_end(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                   const struct core_hold *h)
{
    core_expiry_queue_remove(&m->expiry, h->index, h->ordinal);
    if (h->state == CORE_HOLD_OPEN) {
        org->open_holds--;
        m->group.open_holds--;
        if (h->scarce)
            leave_scarce(m, org_id, h);
    } else if (h->state == CORE_HOLD_UNCONFIRMED) {
        org->unconfirmed -= core_hold_amount(h);
    }
    core_touch(m, org);
}

struct core_closed *core_hold_close(struct core_machine *m, const struct proto_uuid *org_id,
                                    struct core_hold *h, const struct proto_uuid *id,
                                    enum core_closed_state state, struct proto_str counted)
{
    CORE_INVARIANT(m, state == CORE_CLOSED_SETTLED || state == CORE_CLOSED_RELEASED);
    CORE_INVARIANT(m, !core_hold_is_queued(m, h->index, h->ordinal));
    struct core_key k;
    core_key_hold(&k, CORE_TABLE_closed, org_id, id);
    struct core_closed *c = core_put(m, &k, sizeof *c + counted.n);
    c->state = (uint8_t)state;
    c->counted_bytes = (uint16_t)counted.n;
    memcpy(c + 1, counted.p, counted.n);
    int64_t from = h->deadline_us > m->at.clock_us ? h->deadline_us : m->at.clock_us;
    c->digest = h->digest;
    c->token = h->token;
    c->index = h->index;
    c->ordinal = h->ordinal;
    c->keep_until_us = from + CORE_LATE_WINDOW_US;
    c->deadline_us = h->deadline_us;
    c->amount = core_hold_amount(h) - h->extended;
    c->team = h->team;
    c->key = h->key;
    c->price_version = h->price_version;
    c->candidate = core_hold_candidate(h);
    core_drop(m, h);
    return c;
}

/* ---- results ---- */
static void answer_reserved(struct core_command *x, struct proto_reserved r)
{
    r.org = x->org_id;
    r.available = x->org->account[CORE_AVAILABLE];
    r.promo = x->org->account[CORE_PROMO];
    r.held = x->org->account[CORE_HELD];
    *x->r = (struct proto_result){.code = PROTO_OK, .shape = PROTO_SHAPE_reserved};
    x->r->body.reserved = r;
}

void core_answer_held(const struct core_machine *m, struct core_command *x,
                      const struct core_hold *h, int64_t amount)
{
    answer_reserved(x, (struct proto_reserved){.team = h->team,
                                               .key = h->key,
                                               .candidate = core_hold_candidate(h),
                                               .amount = amount,
                                               .deadline_us = core_time_of_day(m, h->deadline_us),
                                               .price_version = h->price_version,
                                               .leased = core_hold_lease(h) != CORE_LEASE_NONE});
}

void core_answer_reserved(const struct core_machine *m, struct core_command *x,
                          const struct core_closed *c)
{
    answer_reserved(x, (struct proto_reserved){.team = c->team,
                                               .key = c->key,
                                               .candidate = c->candidate,
                                               .amount = c->amount,
                                               .deadline_us = core_time_of_day(m, c->deadline_us),
                                               .price_version = c->price_version});
}

void core_answer_settled(struct core_command *x, const struct core_closed *c)
{
    const int64_t *a = x->org->account;
    *x->r =
        (struct proto_result){.code = PROTO_OK, .flags = c->flags, .shape = PROTO_SHAPE_settled};
    x->r->body.settled = (struct proto_settled){.cost = c->cost,
                                                .fee = c->fee,
                                                .released = c->released,
                                                .written_off = c->written_off,
                                                .available = a[CORE_AVAILABLE],
                                                .promo = a[CORE_PROMO],
                                                .held = a[CORE_HELD],
                                                .by_option = c->by_option};
}
