/* SPDX-License-Identifier: Apache-2.0
 * The shadow's senders: whose credential it is, which commands it may send, and how often.
 */
#include "shadow.h"
#include "shadow_children.h"

#include <stdlib.h>

static const struct shadow_service *find_service(const struct shadow *s,
                                                 const struct proto_hash *hash)
{
    for (uint32_t i = 1; i <= s->site.services; i++)
        if (shadow_hash_eq(&s->site.service[i].hash, hash))
            return &s->site.service[i];
    return NULL;
}

const struct shadow_service *shadow_service_with(const struct shadow *s, uint32_t right)
{
    for (uint32_t i = s->site.services; i > 0; i--)
        if ((s->site.service[i].rights & right) && !proto_hash_none(&s->site.service[i].hash))
            return &s->site.service[i];
    return NULL;
}

struct shadow_sender shadow_sender_of(struct shadow *s, const struct proto_hash *cred)
{
    struct shadow_sender by = {.org = SHADOW_ORGS};
    if (proto_hash_none(cred))
        return by;
    const struct shadow_service *service = find_service(s, cred);
    by.key = shadow_cred_find(s, cred);
    if (shadow_hash_eq(cred, &s->operator_hash)) {
        by.role = PROTO_ROLE_operator;
    } else if (by.key) {
        by.role = PROTO_ROLE_key;
        by.org = by.key->org;
    } else if (service) {
        by.role = PROTO_ROLE_service;
        by.service_rights = service->rights;
    } else {
        by.login = shadow_login_find(s, cred);
    }
    if (by.login) {
        by.org = by.login->org;
        by.user = by.login->user;
        by.role = by.user ? shadow_role(&s->org[by.org], by.user) : by.login->role;
        if (by.user && s->org[by.org].access.member[by.user].blocked)
            by.role = PROTO_ROLE_viewer;
    }
    return by;
}

bool shadow_secret_taken(struct shadow *s, const struct proto_hash *secret)
{
    return shadow_hash_eq(secret, &s->operator_hash) || shadow_cred_find(s, secret) ||
           find_service(s, secret) || shadow_login_unexpired(s, secret) ||
           shadow_child_of_secret(s, secret);
}

void shadow_service(struct shadow *s, const struct proto_command *c, struct proto_result *r)
{
    struct shadow_site *site = &s->site;
    const struct proto_service_make *v = &c->body.service_make;
    if (c->head.kind == PROTO_CMD_service_revoke) {
        const uint32_t n = c->body.service_revoke.service;
        const bool there = n <= site->services && !proto_hash_none(&site->service[n].hash);
        shadow_code(r, there ? PROTO_OK : PROTO_NOT_FOUND);
        if (there)
            site->service[n].hash = (struct proto_hash){{0}};
    } else if (shadow_secret_taken(s, &v->secret)) {
        shadow_code(r, PROTO_KEY_EXISTS);
    } else {
        if (++site->services == SHADOW_SERVICES)
            abort();
        site->service[site->services] = (struct shadow_service){v->secret, v->rights};
        shadow_created(r, site->services);
    }
}

/* ---- rights ---- */
unsigned shadow_rank(unsigned role)
{
    return role == PROTO_ROLE_owner    ? 4
           : role == PROTO_ROLE_admin  ? 3
           : role == PROTO_ROLE_member ? 2
                                       : role == PROTO_ROLE_viewer;
}

bool shadow_manages(const struct shadow_sender *by, unsigned role)
{
    return by->role == PROTO_ROLE_operator ||
           shadow_rank(role) <= shadow_rank(by->user ? by->role : PROTO_ROLE_member);
}

static bool sets_only_alerts(const struct shadow *s, uint32_t given)
{
    const uint32_t low_balance = 1u << offsetof(struct proto_org_set_nth, low_balance);
    const uint32_t refusal_mail = 1u << offsetof(struct proto_org_set_nth, refusal_mail);
    return given == low_balance ||
           (shadow_level(s) >= 18 && (given & ~low_balance) == refusal_mail);
}

unsigned shadow_fresh(const struct shadow *s, const struct shadow_sender *by)
{
    if (!by->login)
        return PROTO_OK;
    if (by->login->token)
        return PROTO_FORBIDDEN;
    return s->clock_us - by->login->made_us < 15 * MINUTE ? PROTO_OK : PROTO_NOT_FRESH;
}

/* From level 18 on, an owner of the operator's org may set that org's time zone, and from
 * level 21 on its ceiling. */
static bool sets_own_org(const struct shadow *s, const struct shadow_sender *by,
                         const struct proto_org_set *v)
{
    const uint32_t ceiling = 1u << offsetof(struct proto_org_set_nth, ceiling);
    uint32_t given = v->given;
    if (shadow_level(s) < 18 || by->role != PROTO_ROLE_owner || given == 0)
        return false;
    if (shadow_level(s) >= 21 && (given & ceiling)) {
        given &= ~ceiling;
        given &= ~(1u << offsetof(struct proto_org_set_nth, provisional_prices));
        if (!v->allow_unpriced)
            given &= ~(1u << offsetof(struct proto_org_set_nth, allow_unpriced));
        if (!v->allow_unbounded)
            given &= ~(1u << offsetof(struct proto_org_set_nth, allow_unbounded));
        if (!v->waive_unconfirmed)
            given &= ~(1u << offsetof(struct proto_org_set_nth, waive_unconfirmed));
    }
    given &= ~(1u << offsetof(struct proto_org_set_nth, utc_offset));
    given &= ~(1u << offsetof(struct proto_org_set_nth, zone));
    given &= ~(1u << offsetof(struct proto_org_set_nth, offsets));
    const struct proto_uuid org = shadow_org_id(by->org);
    return given == 0 && proto_uuid_eq(&org, &s->operator_org);
}

/* For the operator token, admin tokens and sessions, which have the role of their user. */
static bool role_may(const struct shadow *s, const struct shadow_sender *by,
                     const struct proto_command *c)
{
    const struct shadow_login *l = by->login;
    const bool runs = by->role == PROTO_ROLE_operator;
    const unsigned rank = runs ? 4 : shadow_rank(by->role);
    switch (c->head.kind) {
    case PROTO_CMD_session_start:
        return l && l->made_by == PROTO_CMD_token_create;
    case PROTO_CMD_session_end:
        return l && l->made_by == PROTO_CMD_session_start;
    case PROTO_CMD_member_leave:
    case PROTO_CMD_account_set:
    case PROTO_CMD_password_set:
    case PROTO_CMD_sessions_end:
        return by->user != 0;
    case PROTO_CMD_key_create:
    case PROTO_CMD_key_revoke:
    case PROTO_CMD_key_rotate:
    case PROTO_CMD_child_end:
        return rank >= 2;
    case PROTO_CMD_key_set:
        return rank >= 3 ||
               (shadow_level(s) >= 18 && by->user && shadow_leads(&s->org[by->org], by->user));
    case PROTO_CMD_budget_raise:
        return rank >= 3 || (by->user && shadow_leads(&s->org[by->org], by->user));
    case PROTO_CMD_token_create:
        return rank >= 3 && (by->user || shadow_fresh(s, by) == PROTO_OK);
    case PROTO_CMD_org_set:
        if (sets_own_org(s, by, &c->body.org_set))
            return true;
        return runs || (rank >= 3 && sets_only_alerts(s, c->body.org_set.given));
    case PROTO_CMD_org_delete:
    case PROTO_CMD_payment_start:
    case PROTO_CMD_topup_set:
    case PROTO_CMD_topup_off:
    case PROTO_CMD_plan_cancel:
        return rank == 4;
    case PROTO_CMD_org_open:
        return runs && l;
    case PROTO_CMD_org_create:
    case PROTO_CMD_deposit:
    case PROTO_CMD_grant:
    case PROTO_CMD_refund:
    case PROTO_CMD_chargeback:
    case PROTO_CMD_adjust:
    case PROTO_CMD_rebate:
    case PROTO_CMD_payment_abandon:
    case PROTO_CMD_plan_put:
    case PROTO_CMD_plan_retire:
    case PROTO_CMD_plan_assign:
    case PROTO_CMD_hold_end:
    case PROTO_CMD_service_revoke:
        return runs;
    case PROTO_CMD_extend:
    case PROTO_CMD_tally:
    case PROTO_CMD_batch_use:
    case PROTO_CMD_child_create:
    case PROTO_CMD_child_revoke:
    case PROTO_CMD_link_make:
    case PROTO_CMD_member_link:
    case PROTO_CMD_price_import:
    case PROTO_CMD_operator_rotate:
    case PROTO_CMD_setting_note:
    case PROTO_CMD_outbox_lease:
    case PROTO_CMD_outbox_report:
    case PROTO_CMD_outbox_resume:
    case PROTO_CMD_service_make:
    case PROTO_CMD_vault_replace:
    case PROTO_CMD_head_close:
        return !l;
    case PROTO_CMD_repeat_end:
        return rank >= 3 || by->user != 0;
    case PROTO_CMD_reserve:
    case PROTO_CMD_invite_accept:
        return false;
    default:
        return proto_command_cluster(c->head.kind) ? !l : rank >= 3;
    }
}

static bool is_only_for_keys(unsigned kind)
{
    return kind == PROTO_CMD_batch_use || kind == PROTO_CMD_child_create ||
           kind == PROTO_CMD_child_revoke;
}

static bool may_send(const struct shadow *s, const struct shadow_sender *by,
                     const struct proto_command *c)
{
    const unsigned kind = c->head.kind;
    const bool provisions = kind == PROTO_CMD_scim_put || kind == PROTO_CMD_scim_delete;
    if (provisions || by->role == PROTO_ROLE_scim)
        return provisions && by->role == PROTO_ROLE_scim;
    if (shadow_for_strangers(kind) || kind == PROTO_CMD_vault_check)
        return (by->service_rights & PROTO_SERVICE_PEOPLE) != 0;
    if (kind == PROTO_CMD_providers_put ||
        ((kind == PROTO_CMD_price_import || kind == PROTO_CMD_repeat_end) &&
         by->role == PROTO_ROLE_service))
        return (by->service_rights & PROTO_SERVICE_PROVIDERS) != 0;
    if (kind >= PROTO_CMD_payment_try && kind <= PROTO_CMD_payment_wake)
        return (by->service_rights & PROTO_SERVICE_BILLING) != 0;
    if (kind >= PROTO_CMD_batch_take && kind <= PROTO_CMD_batch_store)
        return (by->service_rights & PROTO_SERVICE_BATCHES) != 0;
    if (kind == PROTO_CMD_key_revoke && by->key)
        return shadow_level(s) >= 17;
    if (is_only_for_keys(kind) && by->key)
        return true;
    if (by->role == PROTO_ROLE_service)
        return (by->service_rights & PROTO_SERVICE_MAIL) &&
               (kind == PROTO_CMD_outbox_lease || kind == PROTO_CMD_outbox_report);
    if (by->key)
        return kind == PROTO_CMD_reserve || kind == PROTO_CMD_extend || kind == PROTO_CMD_tally;
    if (by->login && by->login->made_by == PROTO_CMD_link_make)
        return kind == PROTO_CMD_session_start;
    if (by->login && by->login->invite)
        return kind == PROTO_CMD_invite_accept;
    return role_may(s, by, c);
}

static bool needs_org(const struct proto_command *c)
{
    switch (c->head.kind) {
    case PROTO_CMD_session_start:
    case PROTO_CMD_session_end:
    case PROTO_CMD_link_make:
    case PROTO_CMD_repeat_end:
        return !proto_uuid_none(&c->head.org);
    case PROTO_CMD_org_create:
    case PROTO_CMD_org_found:
    case PROTO_CMD_price_import:
    case PROTO_CMD_providers_put:
    case PROTO_CMD_operator_rotate:
    case PROTO_CMD_setting_note:
    case PROTO_CMD_outbox_lease:
    case PROTO_CMD_outbox_report:
    case PROTO_CMD_outbox_resume:
    case PROTO_CMD_service_make:
    case PROTO_CMD_service_revoke:
    case PROTO_CMD_link_ask:
    case PROTO_CMD_password_use:
    case PROTO_CMD_vault_check:
    case PROTO_CMD_vault_replace:
    case PROTO_CMD_head_close:
    case PROTO_CMD_payment_wake:
    case PROTO_CMD_plan_put:
    case PROTO_CMD_plan_retire:
        return false;
    default:
        return !proto_command_cluster(c->head.kind);
    }
}

unsigned shadow_org_found(const struct shadow *s, const struct shadow_sender *by,
                          const struct proto_command *c)
{
    const unsigned kind = c->head.kind, named = shadow_org_of(&c->head.org);
    const bool of_login = kind == PROTO_CMD_session_start || kind == PROTO_CMD_session_end ||
                          kind == PROTO_CMD_link_make || kind == PROTO_CMD_repeat_end;
    if (by->role == PROTO_ROLE_none || !may_send(s, by, c) || (!needs_org(c) && !of_login))
        return SHADOW_ORGS;
    if (by->org == SHADOW_ORGS)
        return named;
    return proto_uuid_none(&c->head.org) || named == by->org ? by->org : SHADOW_ORGS;
}

unsigned shadow_admit(const struct shadow *s, const struct shadow_sender *by,
                      const struct proto_command *c, unsigned *org)
{
    *org = shadow_org_of(&c->head.org);
    if (by->role == PROTO_ROLE_none)
        return PROTO_UNAUTHENTICATED;
    if (!may_send(s, by, c))
        return PROTO_FORBIDDEN;
    if (by->org < SHADOW_ORGS) {
        if (!proto_uuid_none(&c->head.org) && *org != by->org)
            return PROTO_FORBIDDEN;
        *org = by->org;
    }
    if (!needs_org(c))
        return PROTO_OK;
    if (*org == SHADOW_ORGS || !s->org[*org].there)
        return PROTO_ORG_UNKNOWN;
    if (c->head.kind == PROTO_CMD_child_end && by->role == PROTO_ROLE_member) {
        const struct shadow_child *child = shadow_child_find(s, *org, c->body.child_end.child);
        if (child && s->org[*org].key[child->cred.key].user != by->user)
            return PROTO_FORBIDDEN;
    }
    if (c->head.kind == PROTO_CMD_batch_use && by->key && by->key->child)
        return PROTO_FORBIDDEN;
    if ((is_only_for_keys(c->head.kind) && !by->key) ||
        (c->head.kind == PROTO_CMD_batch_set && by->role != PROTO_ROLE_operator &&
         c->body.batch_set.given != 1)) /* shared_list */
        return PROTO_FORBIDDEN;
    const unsigned code = shadow_access_may(s, &s->org[*org], by, c);
    return code != PROTO_OK ? code : shadow_people_may(s, *org, by, c);
}

/* ---- allowances ---- */
/* The changes of this hour that the sender's count with; NULL: they are not counted. */
static int64_t *changes(struct shadow *s, const struct shadow_sender *by)
{
    const bool admin = shadow_rank(by->role) >= 3;
    if (!admin && !by->user)
        return NULL;
    struct shadow_people *p = &s->org[by->org].people;
    int64_t *n = admin ? &p->changes : &p->user[by->user].changes;
    int64_t *hour = admin ? &p->changes_hour : &p->user[by->user].changes_hour;
    *n = *hour == s->clock_us / HOUR ? *n : 0;
    *hour = s->clock_us / HOUR;
    return n;
}

/* What a member can always stop. These streams never use up the 10,000 changes of admins. */
static bool stops(struct shadow *s, const struct shadow_sender *by, const struct proto_command *c)
{
    const struct shadow_org *o = &s->org[by->org];
    const uint32_t key = c->body.key_revoke.key;
    if (c->head.kind == PROTO_CMD_key_revoke)
        return key > 0 && key <= o->keys && !o->key[key].revoked && !o->key[key].given_up;
    if (c->head.kind == PROTO_CMD_child_end)
        return shadow_child_can_end(s, shadow_child_find(s, by->org, c->body.child_end.child));
    if (c->head.kind == PROTO_CMD_sessions_end)
        return !c->body.sessions_end.session &&
               shadow_session_find(s, by->org, by->user, 0, by->login);
    return c->head.kind == PROTO_CMD_session_end || c->head.kind == PROTO_CMD_member_leave;
}

unsigned shadow_allowance(struct shadow *s, const struct shadow_sender *by,
                          const struct proto_command *c)
{
    if (by->login->invite)
        return shadow_invite_refusal(s, by->org, by->login->invite, false);
    if (c->head.kind == PROTO_CMD_session_start)
        return by->login->used ? PROTO_UNAUTHENTICATED : PROTO_OK;
    const int64_t *n = changes(s, by), most = shadow_rank(by->role) >= 3 ? 10000 : 100;
    return n && *n >= most && !stops(s, by, c) ? PROTO_LIMIT_REQUESTS : PROTO_OK;
}

void shadow_allowance_use(struct shadow *s, const struct shadow_sender *by,
                          const struct proto_command *c)
{
    int64_t *n = changes(s, by);
    if (c->head.kind == PROTO_CMD_session_start)
        by->login->used = by->login->made_by == PROTO_CMD_link_make;
    else if (n && !by->login->invite)
        ++*n;
}
