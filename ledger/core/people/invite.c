/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/people/invite.h"

#include "ledger/core/login.h"
#include "ledger/core/outbox.h"
#include "ledger/core/people/invitation.h"
#include "ledger/core/people/scim_entry.h"
#include "ledger/core/people/site.h"
#include "ledger/core/people/user.h"
#include "ledger/core/session.h"

enum { DAY_S = 86400 };
#define SECOND_US INT64_C(1000000)
/* So long after its end a link is still known, and can tell why it does not work. */
#define TOLD_US (SECOND_US * DAY_S * 30)

/* It begins with "invite=NUMBER", by which audit.c finds the address. */
static void print_invite(struct proto_text *t, uint32_t number, const struct core_invite *invite)
{
    proto_text_put(t, "invite=");
    proto_text_uint(t, number);
    proto_text_put(t, " role=");
    proto_text_put(t, proto_role_name(invite->role));
    proto_text_put(t, " team=");
    proto_text_uint(t, invite->team);
    proto_text_put(t, invite->lead ? " lead" : "");
    proto_text_put(t, invite->finance ? " finance" : "");
}

void core_invite_end(struct core_machine *m, struct core_command *x, uint32_t number,
                     unsigned state)
{
    struct core_invite *invite = core_invite_get(m, &x->org_id, number);
    if (!invite || invite->state != PROTO_INVITE_pending)
        return;
    invite->state = (uint8_t)state;
    core_touch(m, invite);
    if (invite->item == 0)
        return;
    core_outbox_cancel(m, &x->org_id, x->org, invite->item);
    core_invite_note_mail(m, invite, PROTO_MAIL_none, core_str("", 0));
}

/* ---- make ---- */
static uint32_t tried_today(const struct core_machine *m, const struct core_people *people)
{
    return people->invites_day == core_clock_day(m) ? people->invites_today : 0;
}

uint32_t core_invites_max(struct core_machine *m, const struct proto_uuid *org_id,
                          const struct core_org *org)
{
    if (core_people_get(m, org_id)->signed_up && org->deposits <= 0)
        return CORE_FIRST_INVITES_MAX;
    return CORE_INVITES_MAX;
}

uint32_t core_invites_left(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_org *org)
{
    const uint32_t tried = tried_today(m, core_people_get(m, org_id));
    const uint32_t most = core_invites_max(m, org_id, org);
    return tried < most ? most - tried : 0;
}

/* HAS_ORG tells who has an account, so tries count, not invitations. False: no try is left. */
static bool count_try(struct core_machine *m, const struct core_command *x)
{
    if (x->who.role == PROTO_ROLE_operator)
        return true;
    if (core_invites_left(m, &x->org_id, x->org) == 0)
        return false;
    struct core_people *people = core_people_change(m, &x->org_id);
    people->invites_today = tried_today(m, people) + 1;
    people->invites_day = core_clock_day(m);
    return true;
}

static enum proto_code make_check(const struct proto_command *c)
{
    const struct proto_invite_make *v = &c->body.invite_make;
    return core_valid_if(!proto_hash_none(&v->vault) && !proto_hash_none(&v->person) &&
                         v->address.n > 0 && proto_role_rank(v->role) > 0 &&
                         v->ttl_s <= PROTO_INVITE_DAYS_MAX * DAY_S &&
                         !proto_hash_none(&v->secret) && !(v->mail && proto_hash_none(&v->seed)));
}

static enum proto_code make_may(struct core_machine *m, const struct core_command *x)
{
    return core_authority_may_give(m, &x->who, x->c->body.invite_make.role);
}

/* latest: the address's last invitation in this org. */
static enum proto_code decide(struct core_machine *m, const struct core_command *x, uint32_t latest)
{
    const struct proto_invite_make *v = &x->c->body.invite_make;
    const struct core_invite *old = core_invite_get(m, &x->org_id, latest);
    const bool pending = old && core_invite_state(m, &x->org_id, latest) == PROTO_INVITE_pending;
    struct core_user_ref ref;
    const bool has_org = core_user_find(m, CORE_TABLE_person, &v->person, &ref) != NULL;
    if (x->org->paused == CORE_ORG_DELETED)
        return PROTO_ORG_DELETED;
    if (core_team_if_live(m, &x->org_id, v->team) != v->team || (v->lead && v->team == 0))
        return PROTO_TEAM_UNKNOWN;
    if (has_org && proto_uuid_eq(&ref.org, &x->org_id))
        return PROTO_ALREADY_MEMBER;
    if (core_scim_bars_address(m, &x->org_id, &v->person))
        return PROTO_DEACTIVATED;
    if (pending && v->keep)
        return PROTO_INVITE_PENDING;
    if (pending && !core_authority_manages(&x->who, old->role))
        return PROTO_FORBIDDEN;
    if (core_secret_taken(m, &v->secret))
        return PROTO_KEY_EXISTS;
    if (!core_user_has_room(m, &x->org_id) ||
        core_people_get(m, &x->org_id)->invites == UINT32_MAX || !count_try(m, x))
        return PROTO_QUOTA_EXCEEDED;
    return has_org ? PROTO_HAS_ORG : PROTO_OK;
}

static struct core_invite *store(struct core_machine *m, struct core_command *x, uint32_t number)
{
    const struct proto_invite_make *v = &x->c->body.invite_make;
    const uint32_t days = core_people_get(m, &x->org_id)->invite_days;
    const uint32_t ttl_s =
        v->ttl_s != 0 ? v->ttl_s : (days != 0 ? days : PROTO_INVITE_DAYS) * DAY_S;
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_invite, &x->org_id, number);
    struct core_invite *invite = core_put(m, &k, sizeof *invite);
    *invite = (struct core_invite){.person = v->person,
                                   .seed = v->seed,
                                   .created_us = m->at.clock_us,
                                   .until_us = m->at.clock_us + ttl_s * SECOND_US,
                                   .team = v->team,
                                   .user = core_authority_person(m, &x->who),
                                   .token = x->who.login ? x->who.login->token : 0,
                                   .role = v->role,
                                   .lead = v->lead,
                                   .finance = v->finance,
                                   .state = PROTO_INVITE_pending,
                                   .mail = PROTO_MAIL_none,
                                   .by_operator = x->who.role == PROTO_ROLE_operator};
    core_login_put(m, &v->secret,
                   &(struct core_login){.kind = CORE_LOGIN_INVITE,
                                        .org = x->org_id,
                                        .root = v->secret,
                                        .until_us = invite->until_us + TOLD_US,
                                        .role = v->role,
                                        .serial = number});
    return invite;
}

static void post(struct core_machine *m, struct core_command *x, uint32_t number,
                 struct core_invite *invite)
{
    invite->item = core_outbox_add_job(m, &x->org_id, x->org, CORE_ITEM_INVITE, number);
    if (invite->item != 0)
        invite->mail = PROTO_MAIL_waiting;
    else
        core_invite_note_mail(m, invite, PROTO_MAIL_failed, proto_str_of("the outbox is full"));
}

static void make_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_invite_make *v = &x->c->body.invite_make;
    const struct core_address *known = core_address_get(m, &x->org_id, &v->person);
    const uint32_t latest = known ? known->invite : 0;
    if (!core_site_accepts(m, x, &v->vault))
        return;
    const enum proto_code code = decide(m, x, latest);
    if (code != PROTO_OK) {
        core_answer(x, code);
        return;
    }
    core_site_note(m, &v->vault);
    core_invite_end(m, x, latest, PROTO_INVITE_replaced);
    const uint32_t number = ++core_people_change(m, &x->org_id)->invites;
    core_address_put(m, &x->org_id, &v->person, v->address)->invite = number;
    struct core_invite *invite = store(m, x, number);
    if (v->mail)
        post(m, x, number, invite);
    print_invite(&x->after, number, invite);
    proto_text_put(&x->after, " expires=");
    proto_text_time(&x->after, core_time_of_day(m, invite->until_us));
    proto_text_put(&x->after, v->shown ? " link_shown" : "");
    core_answer_created(x, number);
}

const struct core_handler core_handle_invite_make = {
    .check = make_check, .may = make_may, .run = make_run};

/* ---- revoke ---- */
static enum proto_code revoke_may(struct core_machine *m, const struct core_command *x)
{
    const struct core_invite *invite =
        core_invite_get(m, &x->org_id, x->c->body.invite_revoke.invite);
    return !invite || core_authority_manages(&x->who, invite->role) ? PROTO_OK : PROTO_FORBIDDEN;
}

static void revoke_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_invite_revoke *v = &x->c->body.invite_revoke;
    const struct core_invite *invite = core_invite_get(m, &x->org_id, v->invite);
    x->reason = v->reason;
    if (!invite || invite->state != PROTO_INVITE_pending) {
        core_answer(x, invite ? PROTO_INVITE_ENDED : PROTO_NOT_FOUND);
        return;
    }
    print_invite(&x->before, v->invite, invite);
    core_invite_end(m, x, v->invite, PROTO_INVITE_revoked);
    proto_text_put(&x->after, "revoked");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_invite_revoke = {.may = revoke_may, .run = revoke_run};

/* ---- accept ---- */
uint32_t core_invite_accept(struct core_machine *m, struct core_command *x, uint32_t number)
{
    const struct core_invite *invite = core_invite_get(m, &x->org_id, number);
    if (!invite)
        return 0; /* the machine has failed */
    print_invite(&x->before, number, invite);
    core_invite_end(m, x, number, PROTO_INVITE_accepted);
    const uint32_t user =
        core_user_join(m, &x->org_id, &invite->person, invite->role, invite->team);
    struct core_user *u = core_user_get(m, &x->org_id, user);
    if (u && invite->finance) {
        u->finance = 1;
        core_touch(m, u);
    }
    if (u && invite->lead && u->team != 0) /* The team may have been deleted since. */
        core_user_set_lead(m, &x->org_id, u, true);
    return user;
}

static enum proto_code accept_check(const struct proto_command *c)
{
    const struct proto_invite_accept *v = &c->body.invite_accept;
    return core_valid_if(!proto_hash_none(&v->secret) &&
                         (v->name.n == 0 || !proto_hash_none(&v->vault)));
}

/* allowance.c has asked core_invite_refusal. */
static void accept_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_invite_accept *v = &x->c->body.invite_accept;
    x->unrecorded = true;
    if (v->name.n > 0 && !core_site_accepts(m, x, &v->vault))
        return;
    if (core_secret_taken(m, &v->secret)) {
        core_answer(x, PROTO_KEY_EXISTS);
        return;
    }
    const uint32_t number = core_invite_accept(m, x, x->who.login->serial);
    struct core_user *u = core_user_get(m, &x->org_id, number);
    if (!u)
        return;
    core_user_set_name(m, u, v->name);
    core_session_of_user(m, x, number, u, PROTO_SIGN_IN_invitation, &v->secret);
}

const struct core_handler core_handle_invite_accept = {.check = accept_check, .run = accept_run};
