/* SPDX-License-Identifier: Apache-2.0
 * Signing in by a mailed link or by password. A service sends these commands for strangers, so a
 * refusal leaves no record of its command.
 */
#include "ledger/core/people/attempt.h"
#include "ledger/core/people/site.h"
#include "ledger/core/people/user.h"
#include "ledger/core/session.h"

static bool may_begin(struct core_machine *m, struct core_command *x,
                      const struct proto_hash *vault, const struct proto_hash *secret)
{
    x->unrecorded = true;
    if (!core_site_accepts(m, x, vault))
        return false;
    if (!core_secret_taken(m, secret))
        return true;
    core_answer(x, PROTO_KEY_EXISTS);
    return false;
}

/* ---- link ---- */
static enum proto_code ask_check(const struct proto_command *c)
{
    const struct proto_link_ask *v = &c->body.link_ask;
    return core_valid_if(!proto_hash_none(&v->vault) && !proto_hash_none(&v->person) &&
                         !proto_hash_none(&v->secret));
}

static enum proto_letter note_mail(struct core_machine *m, const struct proto_link_ask *v,
                                   const struct core_user_ref *ref, struct core_user *u)
{
    if (!u) {
        core_attempt_mail(m, &v->person);
        return PROTO_LETTER_SIGN_UP;
    }
    u->mailed_us = m->at.clock_us;
    core_touch(m, u);
    if (core_user_needs_sso(m, &ref->org, u))
        return PROTO_LETTER_USE_SSO;
    core_link_of_user(m, ref, u, PROTO_SIGN_IN_mail, &v->secret, PROTO_MAILED_LINK_S);
    return PROTO_LETTER_LINK;
}

static void ask_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_link_ask *v = &x->c->body.link_ask;
    struct core_user_ref ref;
    if (!may_begin(m, x, &v->vault, &v->secret))
        return;
    struct core_user *u = core_user_find(m, CORE_TABLE_person, &v->person, &ref);
    const int64_t mailed_us = u ? u->mailed_us : core_attempt_mailed_us(m, &v->person);
    if (!u && !v->sign_up) {
        core_answer(x, PROTO_NOT_FOUND);
    } else if (mailed_us != 0 && m->at.clock_us < mailed_us + CORE_MAIL_PAUSE_US) {
        core_answer(x, PROTO_LIMIT_REQUESTS);
    } else if (!core_trial_ends(x)) {
        x->unrecorded = false;
        core_answer_created(x, note_mail(m, v, &ref, u));
    }
}

const struct core_handler core_handle_link_ask = {
    .check = ask_check, .run = ask_run, .org = CORE_ORG_NONE};

/* ---- password ---- */
static enum proto_code password_check(const struct proto_command *c)
{
    const struct proto_password_use *v = &c->body.password_use;
    return core_valid_if(!proto_hash_none(&v->vault) && !proto_hash_none(&v->person) &&
                         !proto_hash_none(&v->proof) && !proto_hash_none(&v->secret));
}

static void answer_blocked(struct core_command *x, int64_t wait_us)
{
    *x->r = (struct proto_result){.code = PROTO_SIGN_IN_BLOCKED, .shape = PROTO_SHAPE_limited};
    x->r->body.limited = (struct proto_limited){
        .instance = core_str("", 0), .limit = CORE_PASSWORD_TRIES, .needed = 1, .wait_us = wait_us};
}

/* Both proofs are hashes that the sender cannot choose. So the time of memcmp tells nothing. */
static void password_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_password_use *v = &x->c->body.password_use;
    struct core_user_ref ref;
    if (!may_begin(m, x, &v->vault, &v->secret))
        return;
    const int64_t wait_us = core_attempt_wait_us(m, &v->person);
    struct core_user *u = core_user_find(m, CORE_TABLE_person, &v->person, &ref);
    if (wait_us > 0) {
        answer_blocked(x, wait_us);
    } else if (!u || memcmp(&u->password, &v->proof, sizeof v->proof) != 0) {
        core_attempt_fail(m, &v->person);
        core_answer(x, PROTO_SIGN_IN_FAILED);
    } else if (core_user_needs_sso(m, &ref.org, u)) {
        core_answer(x, PROTO_SSO_REQUIRED);
    } else {
        core_attempt_forgive(m, &v->person);
        x->org_id = ref.org;
        x->org = core_org_get(m, &ref.org);
        core_session_of_user(m, x, ref.user, u, PROTO_SIGN_IN_password, &v->secret);
    }
}

const struct core_handler core_handle_password_use = {
    .check = password_check, .run = password_run, .org = CORE_ORG_NONE};
