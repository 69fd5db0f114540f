/* SPDX-License-Identifier: Apache-2.0
 * Org and team are found by name at each sign-in. So they may be made after the edge has started.
 */
#include "edge/people/sso_use.h"

#include "proto/secret/address.h"

/* ---- refusals ---- */

void sso_refuse_attaching(struct admin_call *c, enum sso_purpose purpose)
{
    if (purpose == SSO_ACCEPT)
        admin_call_fail(c, 410, proto_code_name(PROTO_INVITE_ENDED),
                        "the invitation was used, revoked or replaced, or it has expired: ask for "
                        "a new one");
    else
        admin_call_fail(c, 403, proto_code_name(PROTO_NOT_FRESH),
                        "attaching SSO needs your own sign-in of the last 15 minutes: sign in "
                        "again, then connect it under Account");
}

static void refuse_without_groups(struct admin_call *c)
{
    admin_call_fail(c, 403, "sso_groups_omitted",
                    "you are in too many groups, so the provider sent none (Entra ID does that "
                    "above 200). Ask its administrator to send only the groups that are assigned "
                    "to this application, or to use app roles");
}

static void refuse_without_address(struct sso_visit *v)
{
    static const char advice[] =
        "Ask an admin for an invitation, open its link, and choose SSO there";
    struct admin_call *c = v->call;
    const char *code = proto_code_name(PROTO_NOT_INVITED);
    if (v->address_open)
        sso_visit_fail(v, 502, "sso_provider",
                       "the provider's UserInfo has failed, and your address depends on it");
    else if (v->person.unverified)
        admin_call_fail(c, 403, code,
                        "%s. %s. If nobody can choose their own address at the provider, the "
                        "operator can set trust_unverified_email = true in [sso %s]",
                        v->person.no_address, advice, v->section->name);
    else
        admin_call_fail(c, 403, code, "%s. %s", v->person.no_address, advice);
}

static void refuse_foreign(struct admin_call *c)
{
    c->attempt.why = "the claim hd is missing, or is not in hosted_domains";
    admin_call_fail(c, 403, "sso_domain",
                    "this Google account is private, or belongs to another company (hd). Sign out "
                    "at Google, and choose the account that your organisation manages");
}

/* NULL: the ledger's own text fits. */
static const char *advice_for(const struct sso_visit *v, unsigned code)
{
    switch (code) {
    case PROTO_ALREADY_MEMBER:
        return "your address has an account that this SSO identity is not attached to. Sign in "
               "the old way, then connect SSO under Account. If you cannot, ask an admin to detach "
               "your old SSO identity, or the operator for a link";
    case PROTO_HAS_ORG:
        return "you are a member of another organisation. Sign in there and leave it under "
               "Account, then sign in here again";
    case PROTO_NOT_INVITED:
        return "you need an invitation. Ask an admin of your organisation for one";
    case PROTO_DEACTIVATED:
        return "your company's identity provider has deactivated your account here. Ask its "
               "administrator to assign this application to you again";
    case PROTO_SSO_NO_RULE:
        return "your account at the provider has no role here, so you cannot sign in or use "
               "personal keys. Ask the provider's administrator for the group or role that gives "
               "access, then sign in again";
    case PROTO_IDENTITY_TAKEN:
        return "this account at the provider belongs to a member already. Sign in with it, or "
               "sign out at the provider and choose another account";
    case PROTO_QUOTA_EXCEEDED:
        return "the organisation has no room for another member. Ask an admin to remove one";
    case PROTO_FORBIDDEN:
        return v->flow.purpose == SSO_SIGN_IN
                   ? NULL
                   : "this provider signs people in to another organisation. Choose that of yours";
    default:
        return NULL;
    }
}

static void on_used(struct admin_call *c, const struct ledger_answer *a)
{
    const struct sso_visit *v = c->own;
    const unsigned code = a->result->code;
    const char *advice = advice_for(v, code);
    c->attempt.why = v->person.unverified
                         ? "the provider calls the address unverified: see trust_unverified_email"
                         : v->person.no_address;
    if (code == PROTO_NOT_FRESH || code == PROTO_INVITE_ENDED)
        sso_refuse_attaching(c, v->flow.purpose);
    else if (code == PROTO_SSO_NO_RULE && v->person.groups_omitted)
        refuse_without_groups(c);
    else if (code == PROTO_SSO_NO_RULE && v->person.unverified)
        admin_call_fail(c, 403, proto_code_name(code),
                        "%s. Rules do not count your address, because %s (trust_unverified_email)",
                        advice, v->person.no_address);
    else if (code == PROTO_NOT_INVITED && v->person.no_address != NULL)
        refuse_without_address(c->own);
    else if (advice != NULL)
        admin_call_fail(c, (int)proto_code_http(code), proto_code_name(code), "%s", advice);
    else
        people_call_signed_in(c, a);
}

/* ---- the command ---- */

static void submit(struct sso_visit *v, uint32_t team)
{
    struct admin_call *c = v->call;
    const struct sso_person *who = &v->person;
    const struct vault *vault = admin_call_vault(c);
    struct proto_sso_use *use = &c->command.body.sso_use;
    struct address_sealed address = {0};
    c->command.head.kind = PROTO_CMD_sso_use;
    ledger_new_id(&c->command.head.id);
    if (who->no_address == NULL)
        address_seal(vault, &c->command.head.id, who->address, &address);
    *use = (struct proto_sso_use){
        .person = address.person,
        .address = admin_copy(c->doc, (struct proto_str){(char *)address.bytes, address.n}),
        .name = admin_call_seal_name(c, proto_str_of(who->name)),
        .identity = v->identity,
        .role_rules = who->role_rules,
        .role = who->role,
        .team_rules = who->team_rules,
        .team = team,
        .attach = v->flow.attach};
    vault_proof(vault, &use->vault);
    admin_session_make(c, &use->secret);
    admin_call_submit(c, on_used);
}

/* ---- names ---- */

/* Reads a page of c->lookup. true: the result is there. Else the call goes on, or has failed. */
static bool is_found(struct admin_call *c, const struct ledger_answer *a, admin_step *again)
{
    struct sso_visit *v = c->own;
    struct admin_lookup *l = &c->lookup;
    struct proto_str row;
    char why[ADMIN_WHY_MAX];
    for (uint32_t i = 0; i < a->answer->n; i++)
        if (!proto_answer_row(a->answer, &row) || !admin_lookup_row(l, row))
            return admin_call_fail(c, 502, "unavailable", "the ledger's answer cannot be read");
    if (a->answer->next > c->query.head.after) {
        c->query.head.after = a->answer->next;
        admin_call_ask(c, again);
        return false;
    }
    const bool found = admin_lookup_end(l, why) == NULL && (l->hits == 1 || l->has_mark);
    if (l->is_ambiguous && l->hits <= 1)
        sso_visit_fail(v, 503, "sso_config", "[sso %s]: %s", v->section->name, why);
    else if (!found && l->hits == 0 && l->alike[0] != '\0')
        sso_visit_fail(v, 503, "sso_config", "[sso %s] names the %s '%.*s', but it is spelled '%s'",
                       v->section->name, l->what, (int)l->want.n, l->want.p, l->alike);
    else if (!found)
        sso_visit_fail(v, 503, "sso_config", "[sso %s] names the %s '%.*s', but %s",
                       v->section->name, l->what, (int)l->want.n, l->want.p,
                       l->hits > 1 ? "several have that name" : "none has that name");
    return found;
}

/* true: the name is an id. Else `then` gets the pages. */
static bool is_id(struct admin_call *c, enum admin_kind kind, const char *name, admin_step *then)
{
    if (admin_lookup_begin(&c->lookup, kind, proto_str_of(name)))
        return true;
    c->query = (struct proto_query){.head.kind = c->lookup.query};
    admin_call_ask(c, then);
    return false;
}

static void on_teams(struct admin_call *c, const struct ledger_answer *a)
{
    if (is_found(c, a, on_teams))
        submit(c->own, c->lookup.number);
}

/* Somebody who has lost the role must lose the keys, even if the team is gone. */
static void find_team(struct admin_call *c)
{
    struct sso_visit *v = c->own;
    c->command.head.org = c->lookup.org;
    const bool has_lost_role = v->person.role_rules && v->person.role == 0;
    if (v->person.team == NULL || has_lost_role)
        submit(v, 0);
    else if (is_id(c, ADMIN_TEAM, v->person.team, on_teams))
        submit(v, c->lookup.number);
}

static void on_orgs(struct admin_call *c, const struct ledger_answer *a)
{
    if (is_found(c, a, on_orgs))
        find_team(c);
}

void sso_use(struct sso_visit *v)
{
    const struct sso_person *who = &v->person;
    if (who->foreign)
        refuse_foreign(v->call);
    /* Without the groups, another rule would give a wrong role, or a team with another budget. */
    else if (who->groups_omitted && (!who->role_rules || who->role != 0))
        refuse_without_groups(v->call);
    else if (is_id(v->call, ADMIN_UUID, v->section->org, on_orgs))
        find_team(v->call);
}
