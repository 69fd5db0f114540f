/* SPDX-License-Identifier: Apache-2.0
 * Each step takes one answer of the ledger. grant_show ends after on_keys.
 *
 *   on_person --> on_new_key --> on_settings --> on_keys --> (on_replaced) --> on_created
 */
#include "edge/people/grant_confirm.h"

#include "edge/people/grant.h"
#include "edge/people/service.h"
#include "proto/base/clock.h"
#include "proto/message/bounds.h"
#include "proto/secret/sign_in_key.h"

#include <stdio.h>
#include <stdlib.h>

#define DAY_US INT64_C(86400000000)

struct confirmation {
    bool confirms; /* false: the call only shows the grant. */
    struct grant grant;
    struct proto_hash session;
    uint32_t member;
    /* The remaining fields describe the new key. */
    unsigned days;
    struct proto_hash secret;
    char public_part[PROTO_KEY_PUBLIC_LEN + 1], label[PROTO_NAME_MAX + 1];
};

/* Returns "" if the body has no such text. */
static const char *field(const struct admin_call *c, const char *name)
{
    const char *text = yyjson_mut_get_str(yyjson_mut_obj_get(c->body, name));
    return text != NULL ? text : "";
}

/* Returns false if the call has failed. */
static bool read_row(struct admin_call *c, const struct ledger_answer *a, union admin_row *row)
{
    if (admin_answer_row(a, c->query.head.kind, row))
        return true;
    admin_call_fail(c, 502, "protocol", "the ledger's answer cannot be read");
    return false;
}

static void fail_used(struct admin_call *c)
{
    admin_call_fail(c, 409, "grant_used",
                    "this sign-in was confirmed already. The terminal shows by whom");
}

/* ---- making the key ---- */

static void on_created(struct admin_call *c, const struct ledger_answer *a)
{
    if (a->result->code == PROTO_KEY_EXISTS)
        fail_used(c);
    else
        admin_call_decided(c, a);
}

static void create_key(struct admin_call *c)
{
    const struct confirmation *f = c->own;
    c->command.head.kind = PROTO_CMD_key_create;
    ledger_new_id(&c->command.head.id);
    c->command.body.key_create =
        (struct proto_key_create){.public = proto_str_of(f->public_part),
                                  .secret = f->secret,
                                  .label = proto_str_of(f->label),
                                  .env = proto_str_of(""),
                                  .expires_us = base_wall_us() + f->days * DAY_US,
                                  .personal = true};
    admin_call_submit(c, on_created);
}

static void on_replaced(struct admin_call *c, const struct ledger_answer *a)
{
    if (a->result->code == PROTO_OK || a->result->code == PROTO_KEY_REVOKED)
        create_key(c);
    else
        admin_call_refused(c, a->result);
}

static void replace_key(struct admin_call *c, uint32_t key)
{
    c->command.head.kind = PROTO_CMD_key_revoke;
    c->command.body.key_revoke =
        (struct proto_key_revoke){key, proto_str_of("replaced by a new sign-in")};
    admin_call_submit(c, on_replaced);
}

/* Returns the key of an earlier sign-in that makes room, or 0. An expired key always does. The
 * oldest one does only at a limit, and the answer then names it. The rows begin with the oldest. */
static uint32_t choose_replaced(struct admin_call *c, const struct ledger_answer *a)
{
    struct proto_key_row oldest = {0};
    unsigned keys = 0, sign_ins = 0;
    for (union admin_row row; admin_answer_row(a, PROTO_QUERY_keys, &row); keys++) {
        if (!proto_is_sign_in_key(row.keys.label, row.keys.public))
            continue;
        if (row.keys.expires_us != 0 && row.keys.expires_us <= base_wall_us())
            return row.keys.key;
        if (sign_ins == 0)
            oldest = row.keys;
        sign_ins++;
    }
    if (sign_ins == 0 || (sign_ins < GRANT_KEYS_MAX && keys < CORE_PERSONAL_KEYS_MAX))
        return 0;
    admin_put_text(c->doc, c->out, "replaces", oldest.label);
    return oldest.key;
}

static void describe(struct admin_call *c)
{
    const struct confirmation *f = c->own;
    char browser_ip[sizeof f->grant.ip];
    struct proto_text t = proto_text_over(browser_ip, sizeof browser_ip);
    proto_text_ip(&t, c->command.head.ip);
    const bool same_ip = strcmp(browser_ip, f->grant.ip) == 0;
    yyjson_mut_obj_add_str(c->doc, c->out, "client", f->grant.client);
    yyjson_mut_obj_add_str(c->doc, c->out, "device", f->grant.device);
    yyjson_mut_obj_add_str(c->doc, c->out, "ip", f->grant.ip);
    yyjson_mut_obj_add_bool(c->doc, c->out, "same_ip", same_ip);
    yyjson_mut_obj_add_str(c->doc, c->out, "label", f->label);
    yyjson_mut_obj_add_uint(c->doc, c->out, "days", f->days);
}

/* Returns false if the call has failed. key_create would refuse too, but cannot name the key. */
static bool check_blocks(struct admin_call *c, const struct ledger_answer *a)
{
    const char *forbidden = proto_code_name(PROTO_FORBIDDEN);
    struct proto_answer rows = *a->answer; /* choose_replaced reads the rows again. */
    const struct ledger_answer copy = {.answer = &rows};
    for (union admin_row row; admin_answer_row(&copy, PROTO_QUERY_keys, &row);) {
        const struct proto_key_row *k = &row.keys;
        if (!k->bars_sign_in)
            continue;
        if (k->blocked_by == PROTO_BLOCKER_lead && k->team != 0)
            return admin_call_fail(
                c, 403, forbidden,
                "a lead has blocked your key '%.*s', so you get no new key: ask a lead of the team "
                "'%.*s', or an admin, to lift the block",
                (int)k->label.n, k->label.p, (int)k->team_name.n, k->team_name.p);
        return admin_call_fail(c, 403, forbidden,
                               "your key '%.*s' is blocked, so you get no new key: ask an admin to "
                               "revoke that key, or to lift the block if the key is safe",
                               (int)k->label.n, k->label.p);
    }
    return true;
}

static void on_keys(struct admin_call *c, const struct ledger_answer *a)
{
    const struct confirmation *f = c->own;
    if (!check_blocks(c, a))
        return;
    describe(c);
    const uint32_t replaced = choose_replaced(c, a);
    if (!f->confirms)
        admin_call_reply(c, 200);
    else if (replaced != 0)
        replace_key(c, replaced);
    else
        create_key(c);
}

static void on_settings(struct admin_call *c, const struct ledger_answer *a)
{
    struct confirmation *f = c->own;
    union admin_row row;
    if (!read_row(c, a, &row))
        return;
    f->days = row.people.key_days < GRANT_KEY_DAYS ? row.people.key_days : GRANT_KEY_DAYS;
    c->query = (struct proto_query){.head = {.kind = PROTO_QUERY_keys, .of = f->member}};
    admin_call_ask(c, on_keys);
}

/* ---- the checks ---- */

/* key_create would refuse a used grant too, but only after another key has made room. */
static void on_new_key(struct admin_call *c, const struct ledger_answer *a)
{
    const struct confirmation *f = c->own;
    if (a->answer->code != PROTO_UNAUTHENTICATED) {
        fail_used(c);
        return;
    }
    c->takes_refusals = false;
    c->command.head.cred = f->session;
    c->query.head.kind = PROTO_QUERY_people;
    admin_call_ask(c, on_settings);
}

static void derive_key(struct confirmation *f, const struct vault *vault)
{
    char key[PROTO_KEY_TEXT_LEN + 1];
    grant_key(&f->grant, vault, key);
    proto_key_hash(proto_str_of(key), &f->secret);
    memcpy(f->public_part, key + strlen("sk-hf-"), PROTO_KEY_PUBLIC_LEN);
    explicit_bzero(key, sizeof key);
    const char *name = f->grant.device[0] != '\0' ? f->grant.device : f->grant.client;
    (void)snprintf(f->label, sizeof f->label, PROTO_SIGN_IN_LABEL "%s-%s",
                   name[0] != '\0' ? name : "terminal",
                   f->public_part + PROTO_KEY_PUBLIC_LEN - PROTO_SIGN_IN_END);
}

/* This check and the next two return false if the call has failed. */
static bool check_person(struct admin_call *c, const struct proto_identity *who)
{
    const char *forbidden = proto_code_name(PROTO_FORBIDDEN);
    const struct proto_stop_words *stop = proto_key_stop_words(who->stop);
    if (!(who->rights & PROTO_RIGHT_account))
        return admin_call_fail(c, 403, forbidden,
                               "only a member can have a personal key: sign in with your own "
                               "account, not with a token or a link of 'holdfastctl web'");
    if (stop != NULL)
        return admin_call_fail(c, 403, forbidden, "a personal key would not work, because %s: %s",
                               stop->cause, stop->way_out);
    if (!(who->rights & PROTO_RIGHT_keys))
        return admin_call_fail(c, 403, forbidden, "your role may not have keys: ask an admin");
    return true;
}

static bool check_ticket(struct admin_call *c, struct grant *out)
{
    if (!c->port->config->people.terminal_sign_in)
        return admin_call_fail(c, 404, "sign_in_off",
                               "this edge signs no terminal in: [people] terminal_sign_in is off");
    const enum grant_state state =
        grant_open(field(c, "ticket"), admin_call_vault(c), GRANT_TICKET, base_wall_us(), out);
    if (state == GRANT_INVALID)
        return admin_call_fail(c, 400, "grant_unknown",
                               "this link is incomplete: copy all of it from the terminal");
    if (state == GRANT_EXPIRED)
        return admin_call_fail(c, 410, "grant_expired",
                               "this sign-in has expired: start a new one in the terminal");
    return true;
}

/* Wrong codes count for the person, because a whole office may share one IP address. */
static bool check_code(struct admin_call *c, const struct grant *g,
                       const struct proto_identity *who)
{
    struct people_throttle *wrong_codes = &c->port->people->wrong_codes;
    struct proto_hash id;
    proto_key_hash(who->address, &id);
    const struct proto_str person = {(const char *)id.b, sizeof id.b};
    if (!people_call_counts(c, wrong_codes, person, "wrong codes"))
        return false;
    if (!grant_user_code_is(g, admin_call_vault(c), field(c, "code")))
        return admin_call_fail(c, 400, "wrong_code",
                               "this is not the code that the terminal shows with this link");
    people_throttle_return(wrong_codes, person, c->began_ms);
    return true;
}

static void on_person(struct admin_call *c, const struct ledger_answer *a)
{
    struct confirmation *f = c->own;
    union admin_row row;
    if (!read_row(c, a, &row) || !check_person(c, &row.whoami) || !check_ticket(c, &f->grant))
        return;
    if (f->confirms && !check_code(c, &f->grant, &row.whoami))
        return;
    admin_cause_row(&c->cause, NULL, PROTO_QUERY_whoami, &row);
    derive_key(f, admin_call_vault(c));
    f->member = row.whoami.member;
    f->session = c->command.head.cred;
    c->command.head.org = row.whoami.org;
    c->command.head.cred = f->secret;
    c->takes_refusals = true;
    admin_call_ask(c, on_new_key);
}

static void release(void *own)
{
    explicit_bzero(own, sizeof(struct confirmation));
    free(own);
}

static void begin(struct admin_call *c, bool confirms)
{
    if (!admin_credential_read(c))
        return;
    struct confirmation *f = calloc(1, sizeof *f);
    if (f == NULL) {
        admin_call_fail(c, 503, "unavailable", "out of memory");
        return;
    }
    f->confirms = confirms;
    c->own = f;
    c->release = release;
    c->query.head.kind = PROTO_QUERY_whoami;
    admin_call_ask(c, on_person);
}

void grant_show(struct admin_call *c)
{
    begin(c, false);
}

void grant_confirm(struct admin_call *c)
{
    begin(c, true);
}
