/* SPDX-License-Identifier: Apache-2.0
 * An org in the hands of its people: signing up, its settings, deleting it.
 */
#include "ledger/core/access.h"
#include "ledger/core/account.h"
#include "ledger/core/audit.h"
#include "ledger/core/billing/plan.h"
#include "ledger/core/billing/topup.h"
#include "ledger/core/org.h"
#include "ledger/core/page.h"
#include "ledger/core/people/invite.h"
#include "ledger/core/people/site.h"
#include "ledger/core/people/standing.h"
#include "ledger/core/people/user.h"
#include "ledger/core/session.h"

/* ---- settings ---- */
PROTO_DEFINE_MERGE(people_set)

static uint8_t members_see(const struct core_people *people)
{
    return people->see_own ? PROTO_SIGHT_own : PROTO_SIGHT_all;
}

static struct proto_people_set wanted(const struct core_command *x,
                                      const struct core_people *people)
{
    struct proto_people_set now = {.title = core_str(people->title, people->title_n),
                                   .invite_days = people->invite_days,
                                   .key_days = people->key_days,
                                   .sso_only = people->sso_only,
                                   .budget_mails = people->budget_mails,
                                   .members_see = members_see(people)};
    proto_people_set_merge(&now, &x->c->body.people_set);
    return now;
}

static void set_title(struct core_people *people, struct proto_str title)
{
    memset(people->title, 0, sizeof people->title);
    memcpy(people->title, title.p, title.n);
    people->title_n = (uint8_t)title.n;
}

static struct proto_people_row settings(struct core_machine *m, const struct proto_uuid *org)
{
    const struct core_people *people = core_people_get(m, org);
    return (struct proto_people_row){
        .title = core_people_title(m, org),
        .invite_days = people->invite_days != 0 ? people->invite_days : PROTO_INVITE_DAYS,
        .key_days = people->key_days != 0 ? people->key_days : PROTO_KEY_DAYS,
        .sso_only = people->sso_only,
        .budget_mails = people->budget_mails,
        .members_see = members_see(people),
        .members = people->live_users,
        .owners = people->owners,
        .without_sso = people->live_users - people->sso_users};
}

static void print_settings(struct core_machine *m, const struct core_command *x,
                           struct proto_text *t)
{
    const struct proto_people_row v = settings(m, &x->org_id);
    proto_text_put(t, "title=");
    proto_text_json(t, v.title);
    proto_text_put(t, " invite_days=");
    proto_text_uint(t, v.invite_days);
    proto_text_put(t, " key_days=");
    proto_text_uint(t, v.key_days);
    proto_text_put(t, v.sso_only ? " sso_only" : "");
    proto_text_put(t, v.budget_mails ? " budget_mails" : "");
    proto_text_put(t, v.members_see == PROTO_SIGHT_own ? " members_see=own" : "");
}

static enum proto_code set_check(const struct proto_command *c)
{
    const struct proto_people_set *v = &c->body.people_set;
    if (v->members_see == PROTO_SIGHT_team || v->members_see > PROTO_SIGHT_own)
        return PROTO_MALFORMED;
    return core_valid_if(v->invite_days <= PROTO_INVITE_DAYS_MAX &&
                         v->key_days <= PROTO_KEY_DAYS_MAX && proto_list_valid(v->models));
}

static bool prolongs(struct core_machine *m, const struct core_command *x, uint32_t key_days)
{
    return (key_days != 0 ? key_days : PROTO_KEY_DAYS) > settings(m, &x->org_id).key_days;
}

/* An admin token that stops without its maker's sign-in must not put its own stop off. */
static bool prolongs_itself(struct core_machine *m, const struct core_command *x, uint32_t key_days)
{
    const struct core_user *maker = core_user_get(m, &x->org_id, core_authority_person(m, &x->who));
    return maker && x->who.user == 0 && core_maker_standing(m, &x->org_id, maker).coming != 0 &&
           prolongs(m, x, key_days);
}

/* Whoever turns sso_only on has shown that SSO works. */
static enum proto_code set_may(struct core_machine *m, const struct core_command *x)
{
    const struct core_people *people = core_people_get(m, &x->org_id);
    const bool sso_only = wanted(x, people).sso_only;
    if (prolongs_itself(m, x, wanted(x, people).key_days))
        return PROTO_FORBIDDEN;
    if (sso_only == (people->sso_only != 0))
        return PROTO_OK;
    if (sso_only && (x->who.user == 0 || x->who.login->method != PROTO_SIGN_IN_sso))
        return PROTO_SSO_REQUIRED;
    return core_authority_fresh(m, &x->who);
}

static void set_run(struct core_machine *m, struct core_command *x)
{
    print_settings(m, x, &x->before);
    struct core_people *people = core_people_change(m, &x->org_id);
    const struct core_people old = *people; /* the title that stays is a view of this one */
    const struct proto_people_set now = wanted(x, &old);
    if (prolongs(m, x, now.key_days))
        core_standing_prolong(m, people);
    if (now.sso_only != (old.sso_only != 0))
        core_standing_switch(m, people, now.sso_only);
    set_title(people, now.title);
    people->invite_days = now.invite_days;
    people->key_days = now.key_days;
    people->sso_only = now.sso_only;
    people->budget_mails = now.budget_mails;
    people->see_own = now.members_see == PROTO_SIGHT_own;
    print_settings(m, x, &x->after);
    if (CORE_GIVES(&x->c->body.people_set, people_set, models))
        core_list_set(m, x, PROTO_LIST_org, 0, now.models);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_people_set = {
    .check = set_check, .may = set_may, .run = set_run};

static bool people_row(struct page *p)
{
    struct proto_people_row v = settings(p->m, &p->q->org);
    v.invites_left = core_invites_left(p->m, &p->q->org, p->org);
    v.models = core_list_get(p->m, &p->q->org, PROTO_LIST_org, 0);
    v.operator_models = core_list_get(p->m, &p->q->org, PROTO_LIST_operator, 0);
    RETURN_LONG_ROW(p, people_row, &v)
}

static void read_people(struct page *p)
{
    (void)people_row(p);
}

const struct core_reader core_read_people = {.rows = read_people};

/* ---- signing up ---- */
static enum proto_code found_check(const struct proto_command *c)
{
    const struct proto_org_found *v = &c->body.org_found;
    return core_valid_if(!proto_uuid_none(&c->head.org) && !proto_hash_none(&v->vault) &&
                         !proto_hash_none(&v->person) && v->address.n > 0 &&
                         !proto_hash_none(&v->secret));
}

static enum proto_code may_found(struct core_machine *m, const struct core_command *x)
{
    const struct proto_org_found *v = &x->c->body.org_found;
    struct core_user_ref ref;
    if (core_org_get(m, &x->org_id))
        return PROTO_ORG_EXISTS;
    if (core_user_find(m, CORE_TABLE_person, &v->person, &ref))
        return PROTO_HAS_ORG;
    if (core_secret_taken(m, &v->secret))
        return PROTO_KEY_EXISTS;
    return core_site_sign_ups(m) < v->most_a_day ? PROTO_OK : PROTO_QUOTA_EXCEEDED;
}

static void grant_sign_up_credit(struct core_machine *m, struct core_command *x)
{
    const struct core_plan *plan = core_plan_get(m, core_billing_get(m, &x->org_id)->plan);
    if (!plan || plan->sign_up_credit == 0 || !core_person_credit(m, &x->c->body.org_found.person))
        return;
    core_transfer(m, &x->org_id, x->org, CORE_FUNDING, CORE_PROMO, plan->sign_up_credit,
                  CORE_TRANSFER_GRANT, &x->c->head.id);
    core_audit_money(&x->after, " sign_up_credit=", plan->sign_up_credit);
}

static void found_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_org_found *v = &x->c->body.org_found;
    char text[sizeof "org-4294967295"];
    struct proto_text name = proto_text_over(text, sizeof text);
    x->unrecorded = true;
    if (!core_site_accepts(m, x, &v->vault))
        return;
    const enum proto_code code = may_found(m, x);
    if (code != PROTO_OK) {
        core_answer(x, code);
        return;
    }
    core_site_note(m, &v->vault);
    core_site_count_sign_up(m);
    proto_text_put(&name, "org-");
    proto_text_uint(&name, m->group.orgs + 1);
    core_org_make(m, x, core_str(text, name.n));
    struct core_people *people = core_people_change(m, &x->org_id);
    people->signed_up = 1;
    set_title(people, v->title);
    (void)core_address_put(m, &x->org_id, &v->person, v->address);
    const uint32_t number = core_user_join(m, &x->org_id, &v->person, PROTO_ROLE_owner, 0);
    struct core_user *u = core_user_get(m, &x->org_id, number);
    if (!u)
        return;
    core_user_set_name(m, u, v->name);
    core_session_of_user(m, x, number, u, PROTO_SIGN_IN_sign_up, &v->secret);
    grant_sign_up_credit(m, x);
}

const struct core_handler core_handle_org_found = {
    .check = found_check, .run = found_run, .org = CORE_ORG_MADE};

/* ---- deleting ---- */
static void delete_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_org_delete *v = &x->c->body.org_delete;
    x->reason = v->reason;
    if (x->org->paused == CORE_ORG_DELETED) {
        core_answer(x, PROTO_ORG_DELETED);
    } else if (!proto_str_eq(v->name, core_str(x->org->name, x->org->name_n)) &&
               !proto_str_eq(v->name, core_people_title(m, &x->org_id))) {
        core_answer(x, PROTO_NAME_DIFFERS);
    } else {
        proto_text_put(&x->before, x->org->paused ? "paused" : "running");
        x->org->paused = CORE_ORG_DELETED;
        core_topup_set_state(m, &x->org_id, x->org, PROTO_TOPUP_off);
        core_touch(m, x->org);
        proto_text_put(&x->after, "deleted");
        core_answer(x, PROTO_OK);
    }
}

const struct core_handler core_handle_org_delete = {.may = core_may_if_fresh, .run = delete_run};
