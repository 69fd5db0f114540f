/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/key_picks.h"

#include "ledger/core/fixed_names.h"
#include "ledger/core/people/key_maker.h"
#include "ledger/core/people/user.h"
#include "ledger/core/picks.h"
#include "proto/message/hint.h"

static void pick_by_public_part(struct page *p, struct core_picks *picks)
{
    if (picks->label.n == 0 || picks->label.n > PROTO_PUBLIC_MAX)
        return;
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_public, picks->label.text, picks->label.n);
    const struct core_public *public = core_get(p->m, &k);
    if (public != NULL && proto_uuid_eq(&public->org, &p->q->org))
        core_pick(picks, public->key);
}

void core_page_list_keys(struct page *p, core_page_row *row)
{
    if (p->q->label.n == 0) {
        core_page_list(p, p->org->keys, row);
        return;
    }
    struct core_picks picks = {0};
    core_pick_labelled(p, &picks, CORE_TABLE_key);
    pick_by_public_part(p, &picks);
    core_page_list_picks(p, &picks, p->org->keys, row);
}

static bool is_found(struct page *p, const struct core_apikey *key)
{
    const struct proto_str texts[] = {core_str(key->label, key->label_n),
                                      core_str(key->public, key->public_n),
                                      core_str(key->env, key->env_n), core_key_customer(key),
                                      core_page_name(p, PROTO_SCOPE_team, key->team)};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        if (proto_hint_finds(p->q->search, texts[i]))
            return true;
    return false;
}

static bool is_of_subject(struct page *p, const struct core_apikey *key)
{
    if (p->q->scope == PROTO_SCOPE_member)
        return core_key_maker(p->m, key) == p->q->subject;
    if (p->q->scope != PROTO_SCOPE_team || key->team == p->q->subject)
        return true;
    const struct core_user *u = core_user_get(p->m, &p->q->org, key->user);
    return u != NULL && u->team == p->q->subject;
}

bool core_key_fits_hints(struct page *p, const struct core_apikey *key)
{
    return is_of_subject(p, key) && (p->q->search.n == 0 || is_found(p, key));
}
