/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/write_off.h"

#include "ledger/core/batch/batch.h"
#include "ledger/core/budget/counter.h"
#include "ledger/core/catalogue.h"
#include "ledger/core/child/child_hold.h"
#include "ledger/core/hold.h"

#include <sys/param.h>

/* ---- budgets and children ---- */
static struct core_path path_of(struct core_machine *m, const struct proto_uuid *org_id,
                                const struct core_hold *h)
{
    struct core_path path = {0};
    if (core_hold_has_child(h))
        (void)core_child_path(m, org_id, core_child_get(m, org_id, *core_hold_child(h)), &path);
    return path;
}

int64_t core_write_off_counted(struct core_machine *m, const struct proto_uuid *org_id,
                               const struct core_org *org, const struct core_hold *h, int64_t spent,
                               int64_t written_off)
{
    struct core_budget_matches budgets;
    core_budget_match_hold(m, org_id, org, h, &budgets);
    int64_t room = core_budget_room(&budgets);
    const struct core_path path = path_of(m, org_id, h);
    for (uint32_t i = 0; i < path.n; i++)
        room = MIN(room, core_child_left(path.e[i]));
    room -= spent - core_hold_amount(h); /* The paid part of the overrun comes first. */
    return MAX(MIN(written_off, room), 0);
}

void core_write_off_mark(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_hold *h, int64_t spent, int64_t counted,
                         const int64_t *others)
{
    for (unsigned i = 0; i < h->counters; i++) {
        int64_t amount = counted;
        if (core_hold_is_part(h, i))
            amount = others[i] - spent;
        struct core_counter *c = core_counter_get(m, org_id, &h->counter[i]);
        if (!c || amount <= 0)
            continue;
        c->written_off = core_add_capped(c->written_off, amount);
        core_touch(m, c);
    }
}

void core_write_off_mark_children(struct core_machine *m, const struct proto_uuid *org_id,
                                  const struct core_hold *h, int64_t counted)
{
    const struct core_path path = path_of(m, org_id, h);
    core_path_mark_write_off(m, org_id, &path, counted);
}

/* ---- routes ---- */
static void key_of(struct core_key *k, const struct proto_uuid *org_id)
{
    core_key_bytes(k, CORE_TABLE_write_offs, org_id->b, sizeof org_id->b);
}

const struct core_write_offs *core_write_offs_get(struct core_machine *m,
                                                  const struct proto_uuid *org_id)
{
    struct core_key k;
    key_of(&k, org_id);
    return core_get(m, &k);
}

/* A new route takes the place of the one whose last write-off is the oldest. */
static struct core_route_write_off *route_for(struct core_write_offs *all, struct proto_str model,
                                              struct proto_str provider)
{
    struct core_route_write_off *oldest = all->route;
    for (unsigned i = 0; i < CORE_WRITE_OFF_ROUTES; i++) {
        struct core_route_write_off *r = &all->route[i];
        if (proto_str_eq(model, core_str(r->model, r->model_n)) &&
            proto_str_eq(provider, core_str(r->provider, r->provider_n)))
            return r;
        if (r->last_us < oldest->last_us)
            oldest = r;
    }
    *oldest = (struct core_route_write_off){.model_n = (uint8_t)model.n,
                                            .provider_n = (uint8_t)provider.n};
    memcpy(oldest->model, model.p, model.n);
    memcpy(oldest->provider, provider.p, provider.n);
    return oldest;
}

static struct proto_str model_of(struct core_machine *m, const struct core_hold *h)
{
    const struct core_price *price = NULL;
    if (h->price_row != 0 && h->price_row != CORE_ROW_TOLD)
        price = core_price_get(m, h->price_version, h->price_row);
    if (!price)
        return core_str("", 0);
    return core_str(price->model, MIN(price->model_n, PROTO_NAME_MAX));
}

static struct proto_str provider_of(struct core_machine *m, const struct proto_uuid *org_id,
                                    const struct proto_uuid *id, const struct proto_command *ending)
{
    if (ending->head.kind == PROTO_CMD_settle && ending->body.settle.provider.n > 0)
        return ending->body.settle.provider;
    const struct core_batch *batch = core_batch_of_hold(m, org_id, id).b;
    return batch ? core_text_str(&batch->provider) : core_str("", 0);
}

void core_write_off_note(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_hold *h, const struct proto_uuid *id,
                         const struct proto_command *ending, int64_t written_off, int64_t counted)
{
    struct core_key k;
    key_of(&k, org_id);
    struct core_write_offs *all = core_get_to_change(m, &k, sizeof *all);
    struct core_route_write_off *r =
        route_for(all, model_of(m, h), provider_of(m, org_id, id, ending));
    const int64_t now_us = core_now_us(m);
    if (r->calls == 0 || now_us >= r->last_us + CORE_WRITE_OFF_SHOWN_US) {
        r->since_us = now_us;
        r->amount = 0;
        r->calls = 0;
    }
    r->last_us = now_us;
    r->amount = core_add_capped(r->amount, written_off);
    if (r->calls == 0 || counted > 0)
        r->hold = *id;
    r->calls++;
}
