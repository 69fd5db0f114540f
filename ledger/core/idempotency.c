/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/idempotency.h"

#include "ledger/core/hold.h"
#include "proto/base/bytes.h"

/* False: the client sent none. */
static bool key_of(struct core_key *k, const struct core_command *x)
{
    const struct proto_hash *value = &x->c->body.reserve.idempotency;
    uint8_t rest[4 + sizeof(struct core_short_hash) + 8];
    size_t n = sizeof rest - 8;
    if (proto_hash_none(value))
        return false;
    base_put_be(rest, x->who.key, 4);
    memcpy(rest + 4, value->b, sizeof(struct core_short_hash));
    if (x->who.child) {
        base_put_be(rest + n, x->who.child->number, 8);
        n += 8;
    }
    core_key_org_bytes(k, CORE_TABLE_idempotency, &x->org_id, rest, n);
    return true;
}

bool core_idempotency_repeat(struct core_machine *m, struct core_command *x)
{
    struct core_key k;
    if (!key_of(&k, x))
        return false;
    const struct core_idempotency *first = core_get(m, &k);
    if (!first || first->keep_until_us < m->at.clock_us)
        return false;
    struct proto_repeated r = {.org = x->org_id, .hold = first->hold};
    const struct core_hold *h = core_hold_get(m, &x->org_id, &r.hold);
    const struct core_closed *c = h ? NULL : core_closed_get(m, &x->org_id, &r.hold);
    if (h) {
        r.index = h->index;
        r.ordinal = h->ordinal;
    } else if (c && c->state == CORE_CLOSED_SETTLED) {
        r.settled = true;
        r.index = c->settle_index;
        r.ordinal = c->settle_ordinal;
        r.cost = c->cost - c->written_off + c->fee;
    } else {
        return false;
    }
    /* This answer needs no record under the command's id: a retry finds it here again. */
    *x->r = (struct proto_result){.code = PROTO_IDEMPOTENT_REPEAT, .shape = PROTO_SHAPE_repeated};
    x->r->body.repeated = r;
    return true;
}

void core_idempotency_note(struct core_machine *m, const struct core_command *x)
{
    struct core_key k;
    if (!key_of(&k, x))
        return;
    struct core_idempotency *i = core_put(m, &k, sizeof *i);
    i->hold = x->c->head.id;
    i->keep_until_us = core_add_capped(m->at.clock_us, CORE_IDEMPOTENCY_US);
}
