/* SPDX-License-Identifier: Apache-2.0
 * Keeps the sums of money that is set aside.
 */
#include "ledger/core/child/aside.h"

#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/calendar.h"

static void key_of(struct core_key *k, const struct proto_uuid *org_id, uint8_t scope,
                   uint32_t subject)
{
    uint8_t tail[1 + sizeof subject] = {scope};
    base_put_be(tail + 1, subject, sizeof subject);
    core_key_org_bytes(k, CORE_TABLE_aside, org_id, tail, sizeof tail);
}

struct core_aside core_aside_of(struct core_machine *m, const struct proto_uuid *org_id,
                                uint8_t scope, uint32_t subject)
{
    struct core_key k;
    key_of(&k, org_id, scope, subject);
    const struct core_aside *sums = core_get(m, &k);
    return sums ? *sums : (struct core_aside){0};
}

static void add_to_subject(struct core_machine *m, const struct proto_uuid *org_id, uint8_t scope,
                           uint32_t subject, struct core_aside more)
{
    struct core_key k;
    if (subject == 0)
        return;
    key_of(&k, org_id, scope, subject);
    struct core_aside *sums = core_get_to_change(m, &k, sizeof *sums);
    sums->free += more.free;
    sums->running += more.running;
    if (sums->free == 0 && sums->running == 0)
        core_drop(m, sums);
}

void core_aside_add(struct core_machine *m, const struct proto_uuid *org_id, uint32_t root,
                    uint32_t team, uint32_t user, struct core_aside more)
{
    struct core_org *org = core_org_get(m, org_id);
    if (!org || (more.free == 0 && more.running == 0))
        return;
    org->aside.free += more.free;
    org->aside.running += more.running;
    core_touch(m, org);
    add_to_subject(m, org_id, PROTO_SCOPE_key, root, more);
    add_to_subject(m, org_id, PROTO_SCOPE_team, team, more);
    add_to_subject(m, org_id, PROTO_SCOPE_member, user, more);
}

void core_aside_tell_parent(struct core_machine *m, const struct proto_uuid *org_id,
                            const struct core_child *c, int64_t more)
{
    if (c->parent != 0) {
        struct core_child *parent = core_child_get(m, org_id, c->parent);
        if (parent) {
            parent->free += more;
            core_touch(m, parent);
        }
        return;
    }
    const struct core_cuts *cuts = core_cuts_get(m, org_id, c->key);
    if (c->number <= cuts->released)
        return; /* The money has returned when the root was stopped. */
    if (core_child_overlaps(c, cuts) && cuts->overlap_us != 0)
        core_cuts_change(m, org_id, c->key)->overlap_free += more;
    else if (c->epoch != cuts->epoch)
        return; /* The money has returned with the end of the epoch. */
    core_aside_add(m, org_id, c->key, c->team, c->user, (struct core_aside){.free = more});
}

/* ---- budgets ---- */
static bool keeps(const struct core_budget *b)
{
    return b && b->models_bytes == 0 &&
           (b->scope == PROTO_SCOPE_org || proto_scope_is_numbered(b->scope));
}

int64_t core_aside_kept(struct core_machine *m, const struct proto_uuid *org_id,
                        const struct core_org *org, const struct core_budget_match *match)
{
    const struct core_budget *b = match->budget;
    if (!keeps(b))
        return 0;
    const int64_t covered = match->counter ? match->counter->covered : 0;
    /* A job can use a window that is over only by extending a hold that it has there. */
    if (covered == 0 && core_budget_window(m, org, b).start_us != match->ref.start_us)
        return 0;
    struct core_aside sums = org->aside;
    if (b->scope != PROTO_SCOPE_org)
        sums = core_aside_of(m, org_id, b->scope, core_budget_subject(b, &match->ref));
    return core_add_capped(sums.free, sums.running) - covered;
}

void core_aside_mark(struct core_machine *m, const struct proto_uuid *org_id,
                     const struct core_org *org, bool inside, struct core_budget_matches *matches)
{
    for (uint32_t i = 0; i < matches->n; i++) {
        struct core_budget_match *match = &matches->e[i];
        if (inside)
            match->inside = keeps(match->budget);
        else
            match->aside = core_aside_kept(m, org_id, org, match);
    }
}
