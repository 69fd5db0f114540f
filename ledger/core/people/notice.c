/* SPDX-License-Identifier: Apache-2.0
 * A user has at most one notice that counts: the item with the user's last serial.
 */
#include "ledger/core/people/notice.h"

#include "ledger/core/alert_share.h"
#include "ledger/core/people/site.h"
#include "ledger/core/people/user.h"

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

/* A pass over all users of all orgs. */
struct search {
    uint32_t next_org, next_user; /* These count the orgs and users that it has passed. */
    unsigned steps;
    /* The user whom it has found, and the date to announce: */
    const struct proto_uuid *org_id;
    struct core_org *org;
    struct core_user *user;
    int64_t stops_us;
};

/* Returns false if the org that the search has reached has no further user. */
static bool read_next(struct core_machine *m, struct search *s)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_org_number, s->next_org + 1);
    s->org_id = core_get(m, &k);
    s->user = s->org_id ? core_user_get(m, s->org_id, s->next_user + 1) : NULL;
    s->org = s->user ? core_org_get(m, s->org_id) : NULL;
    return s->org && s->org->paused != CORE_ORG_DELETED;
}

static bool has_room(struct core_machine *m, const struct search *s)
{
    return s->org->items < CORE_NOTICE_ITEMS_MAX ||
           core_share_has_reserve(m, s->org_id, PROTO_SHARE_LETTERS);
}

static bool needs_notice(struct core_machine *m, struct search *s)
{
    const struct core_notice notice = next_stop(m, s->org_id, s->user);
    s->stops_us = notice.standing.stops_us;
    const bool not_told_yet = notice.standing.soon && s->stops_us != s->user->told_us;
    return not_told_yet && has_room(m, s) &&
           (notice.keys || has_token(m, s->org_id, s->next_user + 1, s->user, &s->steps));
}

/* Stops before the next user who needs a notice. Returns false if the steps or the users run out. */
static bool find_next(struct core_machine *m, struct search *s)
{
    while (s->steps < CORE_NOTICE_STEPS && s->next_org < m->group.orgs) {
        s->steps++;
        if (!read_next(m, s)) {
            s->next_org++;
            s->next_user = 0;
        } else if (needs_notice(m, s)) {
            return true;
        } else {
            s->next_user++;
        }
    }
    if (s->next_org == m->group.orgs)
        s->next_org = 0;
    return false;
}

void core_notice_search(struct core_machine *m, core_notice_add *add)
{
    struct core_site *site = core_site_get(m);
    if (!site)
        return;
    struct search s = {.next_org = site->next_org, .next_user = site->next_user};
    for (; find_next(m, &s); s.next_user++) {
        if (add(m, s.org_id, s.org, s.next_user + 1, s.user->notices + 1)) {
            s.user->notices++;
            s.user->told_us = s.stops_us;
            core_touch(m, s.user);
        }
    }
    if (s.next_org != site->next_org || s.next_user != site->next_user) {
        site->next_org = s.next_org;
        site->next_user = s.next_user;
        core_touch(m, site);
    }
}

bool core_notice_is_due(struct core_machine *m)
{
    struct search s = {.next_org = m->duty.next_org, .next_user = m->duty.next_user};
    const bool found = core_site_get(m) && find_next(m, &s);
    m->duty.next_org = s.next_org;
    m->duty.next_user = s.next_user;
    return found;
}
