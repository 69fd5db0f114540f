/* SPDX-License-Identifier: Apache-2.0
 * A user has at most one notice that counts: the item with the user's last serial.
 */
#include "ledger/core/notice.h"

#include "ledger/core/site.h"
#include "ledger/core/user.h"

static bool is_live(const struct core_machine *m, const struct core_token *t)
{
    return !t->revoked && (t->expires_us == 0 || core_now_us(m) < t->expires_us);
}

/* Only the org's last CORE_TOKENS_MAX tokens are read. If there are older ones, they may be the
 * user's. */
static bool has_token(struct core_machine *m, const struct proto_uuid *org_id, uint32_t user,
                      const struct core_user *u, unsigned *steps)
{
    const struct core_org *org = core_org_get(m, org_id);
    if (!org || org->live_tokens == 0 || core_maker_standing(m, org_id, u).stop != 0)
        return false;
    for (uint32_t i = org->tokens; i > u->tokens_before; i--, ++*steps) {
        const struct core_token *t = core_get_numbered(m, CORE_TABLE_token, org_id, i);
        if (org->tokens - i == CORE_TOKENS_MAX || (t && t->user == user && is_live(m, t)))
            return true;
    }
    return false;
}

/* The tokens' date is the keys' date, except in the week after the level was raised. Then it can be
 * later, and the earlier one is told. */
static struct core_notice next_stop(struct core_machine *m, const struct proto_uuid *org,
                                    const struct core_user *u)
{
    const struct core_standing of_keys = core_user_standing(m, org, u);
    if (u->keys_n > 0 && of_keys.stop == 0)
        return (struct core_notice){.standing = of_keys, .keys = true};
    return (struct core_notice){.standing = core_maker_standing(m, org, u)};
}

struct core_notice core_notice_of_item(struct core_machine *m, const struct proto_uuid *org,
                                       const struct core_outbox_item *item)
{
    const struct core_user *u = core_user_get(m, org, item->channel);
    unsigned steps = 0;
    if (!u || u->notices != item->alert || core_org_is_deleted(m, org))
        return (struct core_notice){0};
    struct core_notice notice = next_stop(m, org, u);
    if (notice.standing.stops_us != u->told_us)
        return (struct core_notice){0};
    notice.tokens = has_token(m, org, item->channel, u, &steps);
    return notice;
}

/* The user's number in the org that the search has reached; 0: that org has no further user. */
static uint32_t look_at_next(struct core_machine *m, const struct core_site *at,
                             core_notice_add *add, unsigned *steps)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_org_number, at->next_org + 1);
    const struct proto_uuid *id = core_get(m, &k);
    const uint32_t user = at->next_user + 1;
    struct core_user *u = id ? core_user_get(m, id, user) : NULL;
    struct core_org *org = u ? core_org_get(m, id) : NULL;
    if (!org || org->paused == CORE_ORG_DELETED)
        return 0;
    const struct core_notice notice = next_stop(m, id, u);
    const bool not_told_yet = notice.standing.soon && notice.standing.stops_us != u->told_us;
    if (not_told_yet && org->items < CORE_NOTICE_ITEMS_MAX &&
        (notice.keys || has_token(m, id, user, u, steps)) &&
        add(m, id, org, user, u->notices + 1)) {
        u->notices++;
        u->told_us = notice.standing.stops_us;
        core_touch(m, u);
    }
    return user;
}

void core_notice_search(struct core_machine *m, core_notice_add *add)
{
    struct core_site *site = core_site_get(m);
    if (!site)
        return;
    struct core_site at = *site;
    for (unsigned steps = 0; steps < CORE_NOTICE_STEPS && at.next_org < m->group.orgs; steps++) {
        at.next_user = look_at_next(m, &at, add, &steps);
        at.next_org += at.next_user == 0;
    }
    if (at.next_org == m->group.orgs)
        at.next_org = 0;
    if (at.next_org != site->next_org || at.next_user != site->next_user) {
        *site = at;
        core_touch(m, site);
    }
}
