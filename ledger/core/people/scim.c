/* SPDX-License-Identifier: Apache-2.0
 * The commands of a SCIM token. docs/guides/scim.md has the rules for users.
 *
 *   new entry --> provisioned --sign-in by SSO, or an invitation--> member
 *   provisioned or member <--turn--> deactivated
 *
 * The token vouches for no address, so a new entry makes no member. Its answers are the same whether
 * or not another org has the address. A member who is reactivated gets role, team and identity back,
 * but never the role owner.
 */
#include "ledger/core/people/scim.h"

#include "ledger/core/people/member.h"
#include "ledger/core/people/scim_address.h"
#include "ledger/core/people/scim_entry.h"
#include "ledger/core/people/site.h"
#include "ledger/core/people/standing.h"
#include "ledger/core/people/user.h"

#define HOUR_US INT64_C(3600000000)

/* ---- for both commands ---- */
/* Counts the command. false: it is refused. A membership can end only once, so that always passes. */
static bool count_change(struct core_machine *m, struct core_command *x, bool ends_member)
{
    struct core_scim *s = core_scim_get(m, &x->org_id);
    const uint32_t hour = (uint32_t)(m->at.clock_us / HOUR_US);
    const uint32_t changes = s && s->changes_hour == hour ? s->changes : 0;
    if (!s || (changes >= CORE_SCIM_CHANGES_MAX && !ends_member)) {
        x->unrecorded = true;
        core_answer(x, PROTO_LIMIT_REQUESTS);
        return false;
    }
    s->changes = changes + 1;
    s->changes_hour = hour;
    core_touch(m, s);
    return true;
}

static bool can_end(struct core_machine *m, const struct core_command *x, const struct core_user *u,
                    const struct core_scim_entry *e)
{
    return (u && u->role != 0 && !core_member_is_last_owner(m, x, u)) ||
           (e && core_scim_can_remove_duplicate(m, x, e));
}

/* The audit trail shows the attempt, and key_days do not spare this owner any more. */
static void refuse_last_owner(struct core_machine *m, struct core_command *x, uint32_t number,
                              struct core_user *u)
{
    if (u->scim_until_us > m->at.clock_us)
        u->scim_until_us = m->at.clock_us;
    core_touch(m, u);
    x->audited = true;
    core_user_print(&x->before, number, u);
    proto_text_put(&x->after, "not deactivated: the last owner");
    core_answer(x, PROTO_LAST_OWNER);
}

/* An entry from below PROTO_LEVEL_USER_NAMES lacks its alias. */
static void learn_alias(struct core_machine *m, const struct core_command *x,
                        struct core_scim_entry *e, const struct proto_hash *old_alias)
{
    if (e && proto_hash_none(&e->alias))
        core_scim_set_alias(m, x, e, old_alias);
}

/* Whether a member without an entry has an address of e. This may be the leaver, who keeps access. */
static bool has_unmanaged(struct core_machine *m, const struct core_command *x,
                          const struct core_scim_entry *e)
{
    return core_scim_unmanaged(m, x, &e->id[CORE_SCIM_EMAIL]) != 0 ||
           core_scim_has_duplicate(m, x, e);
}

/* The deactivation stands, but the identity provider must not take it for complete. */
static void answer_unmanaged(struct core_command *x)
{
    x->audited = true;
    proto_text_put(&x->after, "; another member has the address");
    core_answer(x, PROTO_ALREADY_MEMBER);
}

/* ---- put ---- */
static enum proto_code put_check(const struct proto_command *c)
{
    const struct proto_scim_put *v = &c->body.scim_put;
    const bool is_new = v->member == 0;
    return core_valid_if(!proto_hash_none(&v->vault) && v->turn <= PROTO_SCIM_DEACTIVATE &&
                         is_new == !proto_hash_none(&v->person) && is_new == (v->address.n > 0) &&
                         (v->profile.n > 0) == !proto_hash_none(&v->user_name));
}

/* The user whom the command is about; 0: a new one. */
static uint32_t subject_of(struct core_machine *m, const struct core_command *x)
{
    const struct proto_scim_put *v = &x->c->body.scim_put;
    if (v->member != 0)
        return v->member;
    const struct core_address *alias = core_address_get(m, &x->org_id, &v->alias);
    const uint32_t number = core_scim_holder(m, x, &v->person);
    if (core_user_live(m, &x->org_id, number) || !alias)
        return number;
    return core_user_live(m, &x->org_id, alias->user) ? alias->user : number;
}

static bool is_name_taken(struct core_machine *m, const struct core_command *x, uint32_t number)
{
    const uint32_t holder = core_scim_find(m, &x->org_id, &x->c->body.scim_put.user_name);
    return holder != 0 && holder != number;
}

/* Whether a member or an entry other than this user has the address. */
static bool is_anothers(struct core_machine *m, const struct core_command *x, uint32_t number,
                        const struct proto_hash *person)
{
    const uint32_t holder = core_scim_holder(m, x, person);
    return holder != number &&
           (core_user_live(m, &x->org_id, holder) || core_scim_entry(m, &x->org_id, holder));
}

/* Only a new email or userName counts, so that other changes stay possible. */
static bool is_address_taken(struct core_machine *m, const struct core_command *x, uint32_t number)
{
    const struct proto_scim_put *v = &x->c->body.scim_put;
    const struct core_scim_entry *e = core_scim_entry(m, &x->org_id, number);
    const bool keeps_name =
        e && memcmp(&e->id[CORE_SCIM_USER_NAME], &v->user_name, sizeof v->user_name) == 0;
    const bool keeps_email = e && memcmp(&e->id[CORE_SCIM_EMAIL], &v->email, sizeof v->email) == 0;
    return (!keeps_name && is_anothers(m, x, number, &v->alias)) ||
           (!keeps_email && is_anothers(m, x, number, &v->email));
}

/* A userName or an address that is taken does not stop a deactivation. */
static enum proto_code decide(struct core_machine *m, const struct core_command *x, uint32_t number)
{
    const struct proto_scim_put *v = &x->c->body.scim_put;
    const struct core_scim *s = core_scim_get(m, &x->org_id);
    const bool has_entry = core_scim_entry(m, &x->org_id, number) != NULL;
    const bool is_member = core_user_live(m, &x->org_id, number) != NULL;
    if (v->member == 0 && has_entry)
        return PROTO_ALREADY_MEMBER;
    if (v->member != 0 && !has_entry && !is_member)
        return PROTO_MEMBER_UNKNOWN;
    const bool can_refuse = v->member == 0 || v->turn != PROTO_SCIM_DEACTIVATE;
    if (can_refuse && is_name_taken(m, x, number))
        return PROTO_IDENTITY_TAKEN;
    if (can_refuse && is_address_taken(m, x, number))
        return PROTO_ALREADY_MEMBER;
    const bool is_full = !s || s->entries >= CORE_USERS_MAX ||
                         core_people_get(m, &x->org_id)->users >= CORE_USER_NUMBER_MAX;
    return is_full && !has_entry && !is_member ? PROTO_QUOTA_EXCEEDED : PROTO_OK;
}

static uint32_t add_user(struct core_machine *m, const struct core_command *x)
{
    const struct proto_scim_put *v = &x->c->body.scim_put;
    const uint32_t number = ++core_people_change(m, &x->org_id)->users;
    struct core_key k;
    core_address_put(m, &x->org_id, &v->person, v->address)->user = number;
    core_key_org_number(&k, CORE_TABLE_user, &x->org_id, number);
    struct core_user *u = core_put(m, &k, sizeof *u);
    u->person = v->person;
    return number;
}

static struct core_scim_entry *put_entry(struct core_machine *m, const struct core_command *x,
                                         uint32_t number)
{
    const struct proto_scim_put *v = &x->c->body.scim_put;
    struct core_scim *s = core_scim_get(m, &x->org_id);
    const bool is_new = !core_scim_entry(m, &x->org_id, number);
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_scim_entry, &x->org_id, number);
    struct core_scim_entry *e = core_get_to_change(m, &k, sizeof *e);
    e->changed_us = core_now_us(m);
    if (is_new && s) {
        e->created_us = e->changed_us;
        e->active = 1;
        s->entries++;
        core_touch(m, s);
    }
    if (v->profile.n == 0 || is_name_taken(m, x, number) || is_address_taken(m, x, number))
        return e;
    core_scim_set_ids(m, &x->org_id, number, e,
                      (struct proto_hash[CORE_SCIM_IDS]){v->user_name, v->external_id, v->email});
    core_scim_set_alias(m, x, e, &v->alias);
    memset(e->profile, 0, sizeof e->profile);
    memcpy(e->profile, v->profile.p, v->profile.n);
    e->profile_n = (uint16_t)v->profile.n;
    return e;
}

static void deactivate(struct core_machine *m, struct core_command *x, uint32_t number,
                       struct core_user *u, struct core_scim_entry *e)
{
    e->active = e->removed = 0;
    u->scim_us = u->scim_until_us = 0;
    proto_text_put(&x->after, "deactivated");
    if (u->role == 0)
        return;
    e->role = u->role == PROTO_ROLE_owner ? PROTO_ROLE_admin : u->role;
    e->identity = u->identity;
    e->no_rule = u->sso && u->no_rule;
    core_member_end_access(m, x, number, u);
}

/* Who cannot be restored is provisioned, and comes back by SSO or an invitation. */
static void reactivate(struct core_machine *m, struct core_command *x, uint32_t number,
                       struct core_user *u, struct core_scim_entry *e)
{
    struct core_user_ref ref;
    const bool sso = !proto_hash_none(&e->identity);
    const bool can_rejoin = e->role != 0 && !core_scim_is_freed(number, u) &&
                            core_user_has_room(m, &x->org_id) &&
                            !core_user_find(m, CORE_TABLE_person, &u->person, &ref) &&
                            !(sso && core_user_find(m, CORE_TABLE_identity, &e->identity, &ref));
    if (can_rejoin) {
        const int64_t joined_us = u->joined_us;
        (void)core_user_join(m, &x->org_id, &u->person, e->role, u->team);
        core_user_set_identity(m, &x->org_id, number, u, sso ? &e->identity : NULL);
        u->no_rule = e->no_rule;
        u->joined_us = joined_us;
    }
    e->active = 1;
    e->removed = e->role = e->no_rule = 0;
    e->identity = (struct proto_hash){{0}};
}

static void store(struct core_machine *m, struct core_command *x, uint32_t number,
                  struct core_user *u)
{
    const struct proto_scim_put *v = &x->c->body.scim_put;
    struct core_scim_entry *e = put_entry(m, x, number);
    const bool reactivates = v->turn == PROTO_SCIM_ACTIVATE && !e->active;
    core_user_print(&x->before, number, u);
    if (v->name.n > 0)
        core_user_set_name(m, u, v->name);
    if (reactivates)
        reactivate(m, x, number, u, e);
    if (v->turn == PROTO_SCIM_DEACTIVATE) {
        deactivate(m, x, number, u, e);
    } else {
        core_user_print(&x->after, number, u);
        proto_text_put(&x->after, reactivates      ? " reactivated"
                                  : v->member == 0 ? " provisioned"
                                                   : " updated");
    }
    /* A change of attributes does not withdraw a deactivation that was refused. */
    if (e->active && (v->turn == PROTO_SCIM_ACTIVATE || u->scim_until_us == 0))
        u->scim_until_us = INT64_MAX;
    u->scim_us = e->active ? m->at.clock_us : 0;
    core_touch(m, u);
    if (core_scim_bars(e))
        core_scim_revoke_invitations(m, x, number, u, e);
    if (v->turn == PROTO_SCIM_DEACTIVATE && core_scim_unmanaged(m, x, &e->former) == 0)
        e->former = (struct proto_hash){{0}}; /* Another person may get that address. */
}

static void put_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_scim_put *v = &x->c->body.scim_put;
    const bool ends = v->turn == PROTO_SCIM_DEACTIVATE;
    uint32_t number = subject_of(m, x);
    struct core_user *u = core_user_get(m, &x->org_id, number);
    struct core_scim_entry *e = core_scim_entry(m, &x->org_id, number);
    const enum proto_code code = decide(m, x, number);
    if (!count_change(m, x, code == PROTO_OK && ends && can_end(m, x, u, e)) ||
        !core_site_accepts(m, x, &v->vault))
        return;
    if (code != PROTO_OK) {
        core_answer(x, code);
        return;
    }
    learn_alias(m, x, e, &v->old_alias);
    if (e && ends)
        core_scim_remove_duplicates(m, x, e);
    if (u && ends && core_member_is_last_owner(m, x, u)) {
        refuse_last_owner(m, x, number, u);
        return;
    }
    core_scim_free_addresses(m, x);
    number = u ? number : add_user(m, x);
    u = core_user_get(m, &x->org_id, number);
    if (u)
        store(m, x, number, u);
    e = core_scim_entry(m, &x->org_id, number);
    const bool keeps_access = ends && e &&
                              (core_scim_unmanaged(m, x, &v->alias) != 0 ||
                               core_scim_unmanaged(m, x, &v->email) != 0 || has_unmanaged(m, x, e));
    if (keeps_access)
        answer_unmanaged(x);
    else
        core_answer_created(x, number);
}

const struct core_handler core_handle_scim_put = {.check = put_check, .run = put_run};

/* ---- delete ---- */
static void delete_run(struct core_machine *m, struct core_command *x)
{
    const uint32_t number = x->c->body.scim_delete.member;
    struct core_user *u = core_user_get(m, &x->org_id, number);
    struct core_scim_entry *e = core_scim_entry(m, &x->org_id, number);
    if (!count_change(m, x, can_end(m, x, u, e)))
        return;
    if (!u || (u->role == 0 && !e)) {
        core_answer(x, PROTO_MEMBER_UNKNOWN);
        return;
    }
    learn_alias(m, x, e, &x->c->body.scim_delete.old_alias);
    if (e)
        core_scim_remove_duplicates(m, x, e);
    if (core_member_is_last_owner(m, x, u)) {
        refuse_last_owner(m, x, number, u);
        return;
    }
    core_user_print(&x->before, number, u);
    const bool stays = e && has_unmanaged(m, x, e);
    if (stays) {
        deactivate(m, x, number, u, e);
        core_touch(m, u);
        core_touch(m, e);
    } else {
        proto_text_put(&x->after, "removed");
        core_member_take_all(m, x, number, u);
        u->scim_deleted = core_machine_level(m) >= PROTO_LEVEL_USER_NAMES;
    }
    core_scim_revoke_invitations(m, x, number, u, e);
    if (stays) {
        answer_unmanaged(x);
        return;
    }
    core_scim_remove(m, &x->org_id, number, true);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_scim_delete = {.run = delete_run};

/* ---- tokens ---- */
void core_scim_revoke_stopped(struct core_machine *m, struct core_command *x)
{
    const struct core_scim *s = core_scim_get(m, &x->org_id);
    for (unsigned i = 0; s && i < CORE_SCIM_TOKENS_MAX; i++) {
        if (s->until_us[i] <= m->at.clock_us)
            continue;
        struct core_token *t = core_get_numbered(m, CORE_TABLE_token, &x->org_id, s->token[i]);
        if (!t || core_token_standing(m, &x->org_id, s->token[i], t).stop == 0)
            continue;
        t->revoked = 1;
        core_touch(m, t);
        core_scim_token_end(m, &x->org_id, s->token[i]);
        x->org->live_tokens--;
        core_touch(m, x->org);
        proto_text_put(&x->after, " scim_token_revoked=");
        proto_text_uint(&x->after, s->token[i]);
    }
}

/* ---- signing in ---- */
bool core_scim_bars_sign_in(struct core_machine *m, const struct core_command *x)
{
    const struct proto_sso_use *v = &x->c->body.sso_use;
    const struct core_user_ref *ref = core_user_ref_get(m, CORE_TABLE_identity, &v->identity);
    const struct core_scim_entry *e = ref && proto_uuid_eq(&ref->org, &x->org_id)
                                          ? core_scim_entry(m, &x->org_id, ref->user)
                                          : NULL;
    return (e && memcmp(&e->identity, &v->identity, sizeof v->identity) == 0) ||
           core_scim_bars_address(m, &x->org_id, &v->person);
}

/* Without a token, nobody would end the access. Then only a rule of the section admits the person. */
uint32_t core_scim_awaits(struct core_machine *m, const struct core_command *x)
{
    const struct proto_sso_use *v = &x->c->body.sso_use;
    const uint32_t number = core_scim_user_of(m, &x->org_id, &v->person);
    const struct core_address *a = core_address_get(m, &x->org_id, &v->person);
    const struct core_user *u = core_user_get(m, &x->org_id, number);
    if (!u || core_scim_state(m, &x->org_id, number) != PROTO_SCIM_provisioned ||
        (!v->role_rules && core_people_get(m, &x->org_id)->scim_until_us <= m->at.clock_us))
        return 0;
    const bool address_fits = a && a->user != 0 ? a->user == number : u->joined_us == 0;
    return address_fits ? number : 0;
}

void core_scim_arrive(struct core_machine *m, const struct core_command *x)
{
    const struct proto_sso_use *v = &x->c->body.sso_use;
    const uint32_t number = core_scim_awaits(m, x);
    const struct core_user *u = core_user_get(m, &x->org_id, number);
    if (!u)
        return;
    struct core_address *old = core_address_put(m, &x->org_id, &u->person, core_str("", 0));
    old->user = 0;
    if (old->invite == 0 && memcmp(&u->person, &v->person, sizeof v->person) != 0)
        core_drop(m, old);
    core_address_put(m, &x->org_id, &v->person, v->address)->user = number;
}
