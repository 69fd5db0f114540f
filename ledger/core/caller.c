/* SPDX-License-Identifier: Apache-2.0
 * Also answers the query `caller`.
 */
#include "ledger/core/caller.h"

#include "ledger/core/apikey.h"
#include "ledger/core/bound_keys.h"
#include "ledger/core/credit.h"
#include "ledger/core/customer.h"
#include "ledger/core/fixed_names.h"
#include "ledger/core/name.h"
#include "ledger/core/people/user.h"

#include <sys/param.h>

static enum proto_code find_key(struct page *p, uint32_t number, struct core_subject *s)
{
    s->apikey = core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, number);
    if (!s->apikey || !core_sight_covers(p->sight, s->apikey->user, s->apikey->team))
        return PROTO_KEY_UNKNOWN;
    s->key = number;
    s->team = s->apikey->team;
    core_subject_fix(s, p->who.child);
    return PROTO_OK;
}

static enum proto_code find(struct page *p, struct core_subject *s)
{
    if (p->who.role == PROTO_ROLE_key)
        return find_key(p, p->who.key, s);
    s->customer = core_name_plain(p->m, p->q->name);
    if (s->customer.n > 0 && core_sight_is_narrow(p->sight))
        return PROTO_FORBIDDEN;
    uint32_t key = p->q->of;
    if (key == 0 && p->after == 0)
        key = core_bound_key_of(p->m, &s->org_id, s->customer);
    if (key != 0)
        return find_key(p, key, s);
    if (s->customer.n == 0)
        return PROTO_KEY_UNKNOWN;
    s->team = p->after;
    if (core_team_if_live(p->m, &p->q->org, s->team) != s->team)
        return PROTO_TEAM_UNKNOWN;
    return PROTO_OK;
}

bool core_caller_find(struct page *p, struct core_caller *caller)
{
    *caller = (struct core_caller){
        .subject = {.org_id = p->q->org, .org = p->org, .apikey = &caller->no_key}};
    p->code = find(p, &caller->subject);
    return p->code == PROTO_OK;
}

/* ---- the query ---- */
static bool is_blocked(struct page *p, const struct core_subject *s)
{
    return s->customer.n > 0 && core_blocked_number(p->m, &s->org_id, s->customer) != NULL;
}

static enum proto_code refusal_of_key(struct page *p, const struct core_subject *s)
{
    const struct core_authority who = {.org = s->org_id, .key = s->key};
    enum proto_code code = PROTO_OK;
    if (s->key != 0) {
        (void)core_authority_key(p->m, &who, &code);
        return code;
    }
    const struct core_team *team = core_get_numbered(p->m, CORE_TABLE_team, &s->org_id, s->team);
    if (team && team->limited.blocked)
        return PROTO_KEY_BLOCKED;
    return PROTO_OK;
}

/* Money that calls hold may come back, so the balance does not yet refuse every call. */
static bool has_no_money(const struct core_org *org)
{
    return org->credit_line != PROTO_NO_LIMIT && core_spendable(org) <= 0 &&
           org->account[CORE_HELD] == 0;
}

/* These are the checks of reserve.c that depend on no model and no amount, in the same order. */
static enum proto_code refusal_of(struct page *p, const struct core_subject *s)
{
    if (p->org->paused == CORE_ORG_DELETED)
        return PROTO_KEY_REVOKED;
    if (p->org->paused)
        return PROTO_PAUSED;
    const enum proto_code code = refusal_of_key(p, s);
    if (code != PROTO_OK)
        return code;
    if (is_blocked(p, s))
        return PROTO_CUSTOMER_BLOCKED;
    struct core_budget_matches matches;
    core_budget_match(p->m, s, &matches);
    if (matches.overflow)
        return PROTO_QUOTA_EXCEEDED;
    if (has_no_money(p->org))
        return PROTO_INSUFFICIENT_CREDIT;
    return PROTO_OK;
}

static int64_t balance_of(const struct page *p)
{
    if (p->org->credit_line == PROTO_NO_LIMIT || core_sight_is_narrow(p->sight))
        return PROTO_NO_LIMIT;
    return MAX(core_spendable(p->org) - p->org->aside.free, 0);
}

static bool caller_row(struct page *p, const struct core_subject *s)
{
    struct proto_caller_row v = {.team_name = core_page_name(p, PROTO_SCOPE_team, s->team),
                                 .customer = s->customer,
                                 .blocked = is_blocked(p, s),
                                 .refusal = (uint16_t)refusal_of(p, s),
                                 .balance = balance_of(p)};
    if (s->key != 0)
        v.key.e[v.key.n++] = core_apikey_row(p, s->key, s->apikey);
    RETURN_ROW(p, caller_row, &v)
}

static void read_caller(struct page *p)
{
    struct core_caller caller;
    if (core_caller_find(p, &caller))
        (void)caller_row(p, &caller.subject);
}

const struct core_reader core_read_caller = {.rows = read_caller};
