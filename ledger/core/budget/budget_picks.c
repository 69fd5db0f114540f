/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_picks.h"

#include "ledger/core/name.h"
#include "ledger/core/picks.h"

static void pick_indexed(struct page *p, struct core_picks *picks, uint8_t scope, bool wildcard,
                         uint32_t subject, struct proto_str name)
{
    struct core_key k;
    core_key_budget_index(&k, &p->q->org, scope, wildcard, subject, name);
    const struct core_budget_index *index = core_get(p->m, &k);
    for (uint32_t i = 0; index != NULL && i < index->n; i++)
        core_pick(picks, index->budget[i]);
}

/* The team 0 stands for the whole org. */
static void pick_defaults(struct page *p, struct core_picks *picks, uint8_t scope, uint32_t team)
{
    pick_indexed(p, picks, scope, true, team, core_str("", 0));
}

/* A budget that was stored with spaces around its name keeps them (name.h). */
static void pick_own(struct page *p, struct core_picks *picks)
{
    const struct proto_query_head *q = p->q;
    const struct proto_str names[] = {q->selector, core_name_plain(p->m, q->selector)};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (names[i].n <= PROTO_NAME_MAX)
            pick_indexed(p, picks, q->scope, false, q->subject, names[i]);
}

static void pick_wider(struct page *p, struct core_picks *picks, uint32_t team)
{
    pick_indexed(p, picks, PROTO_SCOPE_org, false, 0, core_str("", 0));
    pick_indexed(p, picks, PROTO_SCOPE_team, false, team, core_str("", 0));
    for (uint8_t scope = 1; scope <= (uint8_t)PROTO_SCOPE_LAST; scope++) {
        pick_defaults(p, picks, scope, 0);
        pick_defaults(p, picks, scope, team);
    }
    /* A name can come with the calls of any team, and a member's team may be about to change. */
    if (proto_scope_is_named(p->q->scope) || p->q->scope == PROTO_SCOPE_member)
        for (uint32_t i = 0; i < p->org->teams; i++)
            pick_defaults(p, picks, p->q->scope, i + 1);
}

/* An API key sees only the budgets of itself and of its member, so it needs no hint. */
static void pick_for_asking_key(struct page *p, struct core_picks *picks)
{
    const struct core_apikey *key = core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, p->who.key);
    if (key == NULL)
        return;
    pick_indexed(p, picks, PROTO_SCOPE_key, false, p->who.key, core_str("", 0));
    pick_indexed(p, picks, PROTO_SCOPE_member, false, key->user, core_str("", 0));
    pick_wider(p, picks, key->team);
}

void core_page_list_budgets(struct page *p, core_page_row *row)
{
    const bool is_key = p->who.role == PROTO_ROLE_key;
    if (!is_key && p->q->label.n == 0 && p->q->scope == 0) {
        core_page_list(p, p->org->budgets, row);
        return;
    }
    struct core_picks picks = {0};
    if (is_key)
        pick_for_asking_key(p, &picks);
    if (!is_key && p->q->label.n > 0)
        core_pick_labelled(p, &picks, CORE_TABLE_budget);
    if (!is_key && p->q->scope != 0) {
        pick_own(p, &picks);
        pick_wider(p, &picks, core_hinted_team(p));
    }
    core_page_list_picks(p, &picks, p->org->budgets, row);
}
