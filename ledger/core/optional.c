/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/optional.h"

#include "ledger/core/billing/debt.h"
#include "ledger/core/budget/budget_check.h"
#include "ledger/core/child/child_hold.h"
#include "ledger/core/credit.h"
#include "proto/message/ceiling.h"

#include <sys/param.h>

/* ---- an open hold ---- */
static void count(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                  struct core_hold *h, int64_t more)
{
    core_hold_optional_of(h)->held += more;
    core_touch(m, h);
    org->optional += more;
    core_touch(m, org);
    core_budget_add_optional(m, org_id, h, more);
}

void core_optional_begin(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org, struct core_hold *h, int64_t amount)
{
    h->candidate |= CORE_HOLD_HAS_OPTIONAL;
    core_hold_optional_of(h)->is_kept = org->ceiling == PROTO_CEILING_strict;
    count(m, org_id, org, h, amount);
}

void core_optional_lower(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org, struct core_hold *h, int64_t amount)
{
    const int64_t less = MIN(amount, core_hold_optional(h));
    if (less > 0)
        count(m, org_id, org, h, -less);
}

/* ---- an unconfirmed hold ---- */
/* Counts a change of the hold's amount, which may be negative. The caller moves the money. */
static void resize(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                   struct core_hold *h, int64_t more)
{
    core_budget_add_unconfirmed(m, org_id, h, more);
    if (core_hold_has_child(h))
        core_path_add_unconfirmed(m, org_id, h, more);
    org->unconfirmed += more;
    h->extended += more;
    core_hold_optional_of(h)->freed -= more;
}

void core_optional_free(struct core_machine *m, const struct proto_uuid *org_id,
                        struct core_org *org, struct core_hold *h, const struct proto_uuid *id)
{
    const int64_t amount = core_hold_optional(h);
    core_optional_lower(m, org_id, org, h, amount);
    if (amount == 0 || core_hold_optional_of(h)->is_kept || core_hold_is_batch(h))
        return;
    resize(m, org_id, org, h, -amount);
    core_hold_lower(m, org_id, org, h, id, amount);
    if (org->debt != 0)
        core_debt_write_off(m, org_id, org, id);
}

int64_t core_optional_room(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_org *org, const struct core_hold *h)
{
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org_id, h->key);
    if (org->paused || !key || key->revoked)
        return 0;
    struct core_budget_matches budgets;
    core_budget_match_hold(m, org_id, org, h, &budgets);
    const int64_t room = core_budget_room_if_doubled(&budgets);
    return MIN(room, core_spendable(org));
}

int64_t core_optional_retake(struct core_machine *m, const struct proto_uuid *org_id,
                             struct core_org *org, struct core_hold *h, const struct proto_uuid *id,
                             int64_t owed)
{
    const int64_t missing = MIN(owed - core_hold_amount(h), core_hold_freed(h));
    if (missing <= 0)
        return 0;
    const int64_t room = core_optional_room(m, org_id, org, h);
    const int64_t amount = MIN(missing, room);
    resize(m, org_id, org, h, amount);
    core_hold_draw(m, org_id, org, h, id, amount);
    return amount;
}
