/* SPDX-License-Identifier: Apache-2.0
 * Virtual keys: create, set, revoke, rotate; the operator token: rotate. The state has a key's public part and SHA-256 of SHA-256 of
 * its text. A revoked key stays as a tombstone, and a secret that a key ever had is never given to
 * another key.
 */
#include "ledger/core/apikey.h"

#include "ledger/core/access.h"
#include "ledger/core/binding.h"
#include "ledger/core/bound_keys.h"
#include "ledger/core/budget/budget_carry.h"
#include "ledger/core/budget/budget_write.h"
#include "ledger/core/child/child_end.h"
#include "ledger/core/fixed_names.h"
#include "ledger/core/key_block.h"
#include "ledger/core/key_picks.h"
#include "ledger/core/label_index.h"
#include "ledger/core/limit.h"
#include "ledger/core/models.h"
#include "ledger/core/name.h"
#include "ledger/core/note.h"
#include "ledger/core/page.h"
#include "ledger/core/people/key_maker.h"
#include "ledger/core/people/standing.h"
#include "ledger/core/people/user.h"
#include "ledger/core/quota.h"
#include "ledger/core/rules.h"

#include <sys/param.h>

static bool public_is_valid(struct proto_str s)
{
    for (uint32_t i = 0; i < s.n; i++)
        if (!((s.p[i] >= '0' && s.p[i] <= '9') || (s.p[i] >= 'a' && s.p[i] <= 'z')))
            return false;
    return s.n > 0;
}

/* ---- the indexes: secret and public part -> key ---- */
static bool is_taken(struct core_machine *m, const struct proto_hash *secret,
                     struct proto_str public)
{
    struct core_key k;
    if (core_secret_taken(m, secret))
        return true;
    core_key_bytes(&k, CORE_TABLE_public, public.p, public.n);
    return core_get(m, &k) != NULL;
}

/* `user` owns the personal key. It is 0 for a shared key. */
static struct core_cred *index_key(struct core_machine *m, const struct core_command *x,
                                   uint32_t number, uint32_t user, const struct proto_hash *secret,
                                   struct proto_str public)
{
    struct core_key k;
    const bool notes_maker = user != 0 && core_machine_level(m) >= PROTO_LEVEL_OWN_BATCHES;
    const uint32_t sender = notes_maker ? core_authority_person(m, &x->who) : 0;
    const uint32_t maker = sender != user ? sender : 0; /* Members may see their own secrets. */
    core_key_bytes(&k, CORE_TABLE_cred, secret->b, sizeof secret->b);
    struct core_cred *c = core_put(m, &k, sizeof *c);
    *c = (struct core_cred){.org = x->org_id, .key = number, .maker = maker};
    core_key_bytes(&k, CORE_TABLE_public, public.p, public.n);
    struct core_public *p = core_put(m, &k, sizeof *p);
    *p = (struct core_public){.org = x->org_id, .key = number};
    if (user == 0)
        core_key_maker_note(m, &x->org_id, public, core_authority_person(m, &x->who));
    return c;
}

/* ---- the record ---- */
static void print_key(struct proto_text *t, uint32_t number, const struct core_apikey *key)
{
    if (key->user != 0) { /* first, so that audit.c finds the address */
        proto_text_put(t, "member=");
        proto_text_uint(t, key->user);
        proto_text_put(t, " ");
    }
    proto_text_put(t, "key=");
    proto_text_uint(t, number);
    proto_text_put(t, " public=");
    proto_text_raw(t, key->public, key->public_n);
    proto_text_put(t, " team=");
    proto_text_uint(t, key->team);
    if (key->limited.blocked)
        proto_text_put(t, " blocked");
    if (core_key_blocker(key) == PROTO_BLOCKER_lead)
        proto_text_put(t, " by_lead");
    proto_text_put(t, " label=");
    proto_text_json(t, core_str(key->label, key->label_n));
    if (key->env_n > 0) {
        proto_text_put(t, " env=");
        proto_text_json(t, core_str(key->env, key->env_n));
    }
    if (core_key_customer(key).n > 0) {
        proto_text_put(t, " customer=");
        proto_text_json(t, core_key_customer(key));
    }
    if (key->expires_us > 0) {
        proto_text_put(t, " expires=");
        proto_text_time(t, key->expires_us);
    }
    struct proto_allowed models[PROTO_MAX_allowed];
    uint32_t n;
    core_authority_models(key, &n, models);
    for (uint32_t i = 0; i < n; i++) {
        proto_text_put(t, i ? "," : " models=");
        proto_text_json(t, models[i].model);
    }
}

static void set_secret(struct core_apikey *key, const struct proto_hash *secret,
                       struct proto_str public)
{
    key->cred = *secret;
    key->public_n = (uint8_t) public.n;
    memset(key->public, 0, sizeof key->public);
    memcpy(key->public, public.p, public.n);
}

/* Writes the whole record, as its size varies. `head` has all but the settings. */
static void store_key(struct core_machine *m, struct core_command *x,
                      const struct core_apikey *head, const struct proto_key_set *c)
{
    uint8_t tail[(PROTO_MAX_allowed + 1) * (1 + PROTO_NAME_MAX)];
    const size_t models_bytes = core_models_pack(c->models.n, c->models.e, tail);
    const struct proto_allowed customer = {core_name_plain(m, c->customer)};
    size_t n = models_bytes;
    if (customer.model.n > 0)
        n += core_models_pack(1, &customer, tail + n);
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_key, &x->org_id, c->key);
    struct core_apikey *key = core_put(m, &k, sizeof *key + n);
    *key = *head;
    key->expires_us = c->expires_us;
    key->label_n = (uint8_t)c->label.n;
    key->env_n = (uint8_t)c->env.n;
    memset(key->label, 0, sizeof key->label);
    memset(key->env, 0, sizeof key->env);
    memcpy(key->label, c->label.p, c->label.n);
    memcpy(key->env, c->env.p, c->env.n);
    key->models = (uint16_t)c->models.n;
    key->models_bytes = (uint16_t)models_bytes;
    key->limited.marks &= (uint8_t)~CORE_MARK_CUSTOMER;
    if (customer.model.n > 0)
        key->limited.marks |= CORE_MARK_CUSTOMER;
    memcpy(key->allowed, tail, n);
    core_bound_keys_add(m, &x->org_id, c->key, key);
    print_key(&x->after, c->key, key);
}

/* ---- create, set ---- */
static void print_children(struct proto_text *t, uint32_t daily_max)
{
    proto_text_put(t, " children=");
    proto_text_uint(t, daily_max);
}

static void set_children(struct core_machine *m, struct core_command *x, uint32_t number,
                         uint32_t daily_max)
{
    if (daily_max != 0)
        core_cuts_change(m, &x->org_id, number)->daily_max = daily_max;
    print_children(&x->after, daily_max);
}

static bool settings_are_valid(int64_t expires_us, uint32_t n, const struct proto_allowed *models)
{
    for (uint32_t i = 0; i < n; i++)
        if (models[i].model.n == 0)
            return false;
    return expires_us >= 0;
}

static enum proto_code create_check(const struct proto_command *c)
{
    const struct proto_key_create *k = &c->body.key_create;
    if (k->budget < 0 || k->budget == PROTO_NO_LIMIT)
        return PROTO_AMOUNT_INVALID;
    if (k->children > PROTO_CHILD_CUTS_MAX || (k->children != 0 && k->no_children))
        return PROTO_MALFORMED;
    return core_valid_if(k->window <= PROTO_WINDOW_LAST && (k->window != 0 || k->budget == 0) &&
                         public_is_valid(k->public) && !proto_hash_none(&k->secret) &&
                         settings_are_valid(k->expires_us, k->models.n, k->models.e));
}

static bool manages_keys(const struct core_command *x)
{
    return (x->who.rights & PROTO_RIGHT_manage) != 0;
}

static enum proto_code create_may(struct core_machine *m, const struct core_command *x)
{
    const struct proto_key_create *c = &x->c->body.key_create;
    (void)m;
    return manages_keys(x) || (c->window == 0 && (c->member == 0 || c->member == x->who.user))
               ? PROTO_OK
               : PROTO_FORBIDDEN;
}

/* Finds the team of the new key, and its user if it is a personal one. */
static enum proto_code find_holder(struct core_machine *m, const struct core_command *x,
                                   struct core_apikey *head)
{
    const struct proto_key_create *c = &x->c->body.key_create;
    head->team = c->team; /* 0: the key has no team */
    if (core_team_if_live(m, &x->org_id, c->team) != c->team)
        return PROTO_TEAM_UNKNOWN;
    if (!c->personal && c->member == 0 && manages_keys(x))
        return PROTO_OK;
    head->user = c->member != 0 ? c->member : x->who.user;
    const struct core_user *u = core_user_live(m, &x->org_id, head->user);
    if (!u)
        return PROTO_MEMBER_UNKNOWN;
    head->team = core_team_if_live(m, &x->org_id, u->team);
    if (u->role == PROTO_ROLE_viewer || (c->team != 0 && c->team != head->team))
        return PROTO_FORBIDDEN;
    if (core_key_block_bars(m, x, u))
        return PROTO_FORBIDDEN;
    return u->keys_n < CORE_PERSONAL_KEYS_MAX ? PROTO_OK : PROTO_QUOTA_EXCEEDED;
}

static void count_in_team(struct core_machine *m, struct core_command *x, uint32_t number, int more)
{
    struct core_team *team =
        number ? core_get_numbered(m, CORE_TABLE_team, &x->org_id, number) : NULL;
    if (team) {
        team->keys += (uint32_t)more;
        core_touch(m, team);
    }
}

static void count_key(struct core_machine *m, struct core_command *x, uint32_t number,
                      const struct core_apikey *key)
{
    struct core_user *u = core_user_get(m, &x->org_id, key->user);
    x->org->live_keys++;
    core_touch(m, x->org);
    count_in_team(m, x, key->team, 1);
    if (u) {
        u->keys[u->keys_n++] = number;
        core_touch(m, u);
    }
}

static void create_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_key_create *c = &x->c->body.key_create;
    struct core_apikey head = {.created_us = core_now_us(m), .limited.blocked = c->blocked};
    const enum proto_code code = find_holder(m, x, &head);
    if (code != PROTO_OK) {
        core_answer(x, code);
        return;
    }
    if (is_taken(m, &c->secret, c->public)) {
        core_answer(x, PROTO_KEY_EXISTS);
        return;
    }
    if (x->org->live_keys >= core_keys_max(m)) {
        core_answer(x, PROTO_QUOTA_EXCEEDED);
        return;
    }
    if (c->window != 0 && !core_budget_of_key_fits(m, x, head.team))
        return;
    uint32_t number = ++x->org->keys;
    count_key(m, x, number, &head);
    struct proto_key_set settings = {.key = number,
                                     .label = c->label,
                                     .env = c->env,
                                     .customer = c->customer,
                                     .expires_us = c->expires_us};
    settings.models.n = c->models.n;
    memcpy(settings.models.e, c->models.e, sizeof c->models.e);
    set_secret(&head, &c->secret, c->public);
    head.limited.may_cut = core_machine_level(m) >= PROTO_LEVEL_CHILDREN && !c->no_children;
    store_key(m, x, &head, &settings);
    if (c->children != 0 || c->no_children)
        set_children(m, x, number, c->children);
    index_key(m, x, number, head.user, &c->secret, c->public);
    if (c->window != 0)
        core_budget_of_key_make(m, x, number);
    core_answer_created(x, number);
}

const struct core_handler core_handle_key_create = {
    .check = create_check, .may = create_may, .run = create_run};

/* The key, if it was not revoked; else NULL, and the command is answered. */
static struct core_apikey *live_key(struct core_machine *m, struct core_command *x, uint32_t number)
{
    struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, number);
    if (key && !key->revoked)
        return key;
    core_answer(x, key ? PROTO_KEY_REVOKED : PROTO_KEY_UNKNOWN);
    return NULL;
}

PROTO_DEFINE_MERGE(key_set)

static enum proto_code set_check(const struct proto_command *c)
{
    const struct proto_key_set *k = &c->body.key_set;
    return core_valid_if(k->children <= PROTO_CHILD_CUTS_MAX &&
                         settings_are_valid(k->expires_us, k->models.n, k->models.e));
}

static enum proto_code set_may(struct core_machine *m, const struct core_command *x)
{
    return manages_keys(x) ? PROTO_OK : core_key_block_lead_may(m, x);
}

static enum proto_code may_move(struct core_machine *m, const struct core_command *x,
                                const struct core_apikey *key, uint32_t team)
{
    if (key->user != 0)
        return PROTO_FORBIDDEN;
    return core_team_if_live(m, &x->org_id, team) == team ? PROTO_OK : PROTO_TEAM_UNKNOWN;
}

/* If a team has a guardrail or prompt, edges must read the rules again. That makes the next call of
 * every key of the org ask the ledger twice, so other moves leave the rules alone. */
static bool changes_rules(struct core_machine *m, const struct core_command *x, uint32_t from,
                          uint32_t to)
{
    return core_machine_level(m) < PROTO_LEVEL_MANY_KEYS ||
           core_binding_of(m, &x->org_id, PROTO_SCOPE_team, from) != 0 ||
           core_binding_of(m, &x->org_id, PROTO_SCOPE_team, to) != 0;
}

void core_apikey_move(struct core_machine *m, struct core_command *x, uint32_t number,
                      uint32_t team)
{
    struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, number);
    if (!key || key->team == team)
        return;
    if (changes_rules(m, x, key->team, team))
        core_rules_raise(m, x);
    core_children_end_all(m, &x->org_id, number);
    core_budget_index_key(m, x, number, false);
    core_budget_carry_to_team(m, x, PROTO_SCOPE_key, number, key->team, team);
    count_in_team(m, x, key->team, -1);
    key->team = team;
    core_touch(m, key);
    count_in_team(m, x, team, 1);
    core_budget_index_key(m, x, number, true);
}

static void set_run(struct core_machine *m, struct core_command *x)
{
    const uint32_t number = x->c->body.key_set.key;
    struct core_apikey *key = live_key(m, x, number);
    if (!key)
        return;
    struct core_apikey head = *key; /* the record is replaced */
    struct proto_key_set now = {.label = core_str(head.label, head.label_n),
                                .env = core_str(head.env, head.env_n),
                                .customer = core_key_customer(key),
                                .expires_us = head.expires_us,
                                .team = head.team,
                                .blocked = head.limited.blocked};
    core_authority_models(key, &now.models.n, now.models.e);
    proto_key_set_merge(&now, &x->c->body.key_set);
    now.key = number;
    core_key_keep_origin(m, &head);
    if (core_machine_level(m) >= PROTO_LEVEL_BATCHES) {
        head.team = now.team;
        if (CORE_GIVES(&x->c->body.key_set, key_set, blocked))
            core_key_block_set(x, &head, now.blocked);
    }
    const enum proto_code code = head.team != key->team ? may_move(m, x, key, head.team) : PROTO_OK;
    core_answer(x, code);
    if (code != PROTO_OK)
        return;
    print_key(&x->before, number, key);
    core_apikey_move(m, x, number, head.team);
    const bool sets_children = core_machine_level(m) >= PROTO_LEVEL_CHILDREN &&
                               CORE_GIVES(&x->c->body.key_set, key_set, children);
    if (sets_children) {
        print_children(&x->before, core_cuts_daily_max(core_cuts_get(m, &x->org_id, number), key));
        head.limited.may_cut = now.children != 0;
    }
    core_bound_keys_remove(m, &x->org_id, number, key);
    store_key(m, x, &head, &now);
    core_label_change(m, &x->org_id, CORE_TABLE_key, number, core_str(head.label, head.label_n));
    if (sets_children)
        set_children(m, x, number, now.children);
    if (!head.limited.blocked && core_key_is_given_up(&head)) {
        core_apikey_revoke(m, x, number);
        proto_text_put(&x->after, " revoked");
    }
}

const struct core_handler core_handle_key_set = {
    .check = set_check, .may = set_may, .run = set_run};

/* ---- revoke, rotate ---- */
static enum proto_code own_key_may(struct core_machine *m, const struct core_command *x)
{
    const struct proto_command *c = x->c;
    if (manages_keys(x))
        return PROTO_OK;
    const struct core_apikey *key = core_get_numbered(
        m, CORE_TABLE_key, &x->org_id,
        c->head.kind == PROTO_CMD_key_revoke ? c->body.key_revoke.key : c->body.key_rotate.key);
    return !key || key->user == x->who.user ? PROTO_OK : PROTO_FORBIDDEN;
}

static void take_from_user(struct core_machine *m, struct core_user *u, uint32_t number,
                           const struct core_apikey *key)
{
    unsigned n = 0;
    for (unsigned i = 0; i < u->keys_n; i++)
        if (u->keys[i] != number)
            u->keys[n++] = u->keys[i];
    memset(u->keys + n, 0, (u->keys_n - n) * sizeof *u->keys);
    u->keys_n = (uint8_t)n;
    u->spent = core_add_capped(u->spent, key->spent);
    core_touch(m, u);
}

void core_apikey_revoke(struct core_machine *m, struct core_command *x, uint32_t number)
{
    struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, number);
    if (!key)
        return;
    struct core_user *u = core_user_get(m, &x->org_id, key->user);
    if (u)
        take_from_user(m, u, number, key);
    core_children_end_all(m, &x->org_id, number);
    core_bound_keys_remove(m, &x->org_id, number, key);
    key->revoked = 1;
    core_touch(m, key);
    x->org->live_keys--;
    core_touch(m, x->org);
    count_in_team(m, x, key->team, -1);
    core_note_drop(m, &x->org_id, PROTO_NOTE_key, number);
    core_binding_delete(m, x, PROTO_SCOPE_key, number);
    if (core_machine_level(m) >= PROTO_LEVEL_REVOKED_KEYS) {
        core_budget_free_key(m, x, number);
        core_limit_free_key(m, x, number, key);
    }
}

/* A personal key that expires can sign out: it sends key_revoke with the number 0, which revokes
 * the key itself. Its children and its former secrets cannot. A revoked key is refused here, so
 * that it leaves no record for each further try. */
static enum proto_code revoke_may(struct core_machine *m, const struct core_command *x)
{
    if (x->who.role != PROTO_ROLE_key)
        return own_key_may(m, x);
    if (x->c->body.key_revoke.key != 0 || x->who.child || x->who.stale != 0)
        return PROTO_FORBIDDEN;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, x->who.key);
    if (!key || key->user == 0 || key->expires_us == 0)
        return PROTO_FORBIDDEN;
    return core_key_is_given_up(key) ? PROTO_KEY_REVOKED : PROTO_OK;
}

static void revoke_run(struct core_machine *m, struct core_command *x)
{
    const uint32_t number = x->who.role == PROTO_ROLE_key ? x->who.key : x->c->body.key_revoke.key;
    struct core_apikey *key = live_key(m, x, number);
    x->reason = x->c->body.key_revoke.reason;
    if (!key)
        return;
    print_key(&x->before, number, key);
    if (!manages_keys(x) && core_key_block_binds(m, key)) {
        key->limited.marks |= CORE_MARK_GIVEN_UP;
        core_touch(m, key);
        proto_text_put(&x->after, "revoked, block stays");
    } else {
        core_apikey_revoke(m, x, number);
        proto_text_put(&x->after, "revoked");
    }
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_key_revoke = {.may = revoke_may, .run = revoke_run};

static enum proto_code rotate_check(const struct proto_command *c)
{
    const struct proto_key_rotate *k = &c->body.key_rotate;
    return core_valid_if(public_is_valid(k->public) && !proto_hash_none(&k->secret) &&
                         k->overlap_s <= PROTO_OVERLAP_MAX_S);
}

static uint32_t minute_after(int64_t time_us)
{
    return (uint32_t)(time_us / CORE_CRED_MINUTE_US + 1);
}

/* The secrets of one overlap have the same `stale`, so they share its deadline. Each also gets a
 * last minute, or rotations on a schedule could keep the first secret alive for ever.
 *
 * A secret that was replaced below PROTO_LEVEL_OVERLAPS has no last minute, and its record cannot be
 * found from the key. So the current secret's record keeps the last minute of the oldest secret
 * that overlaps. This function returns that minute, or 0. */
static uint32_t replace_secret(struct core_machine *m, struct core_apikey *key, uint32_t overlap_s)
{
    const int64_t now_us = core_now_us(m);
    const bool may_join = overlap_s > 0 && core_machine_level(m) >= PROTO_LEVEL_OVERLAPS;
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_cred, key->cred.b, sizeof key->cred.b);
    struct core_cred *old = core_get(m, &k);
    uint32_t last_minute = 0;
    if (may_join)
        last_minute = minute_after(now_us) + PROTO_OVERLAP_MAX_S / 60;
    uint32_t of_oldest = last_minute;
    if (!may_join || now_us >= key->overlap_us)
        key->rotations++;
    else if (old && old->last_minute != 0)
        of_oldest = old->last_minute;
    else
        of_oldest = minute_after(key->overlap_us);
    key->overlap_us = overlap_s > 0 ? now_us + overlap_s * INT64_C(1000000) : 0;
    if (old) {
        old->stale = key->rotations;
        old->last_minute = last_minute;
        core_touch(m, old);
    }
    return of_oldest;
}

static void rotate_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_key_rotate *c = &x->c->body.key_rotate;
    struct core_apikey *key = live_key(m, x, c->key);
    if (!key)
        return;
    if (core_key_is_given_up(key)) {
        core_answer(x, PROTO_KEY_REVOKED);
        return;
    }
    if (is_taken(m, &c->secret, c->public)) {
        core_answer(x, PROTO_KEY_EXISTS);
        return;
    }
    print_key(&x->before, c->key, key);
    core_children_rotate(m, x, c->key, c->overlap_s);
    const uint32_t of_oldest = replace_secret(m, key, c->overlap_s);
    core_key_keep_origin(m, key);
    set_secret(key, &c->secret, c->public);
    core_touch(m, key);
    index_key(m, x, c->key, key->user, &c->secret, c->public)->last_minute = of_oldest;
    print_key(&x->after, c->key, key);
    if (key->overlap_us > 0) {
        proto_text_put(&x->after, " overlap_ends=");
        proto_text_time(&x->after, key->overlap_us);
    }
    core_answer_created(x, c->key);
}

const struct core_handler core_handle_key_rotate = {
    .check = rotate_check, .may = own_key_may, .run = rotate_run};

/* ---- the operator ---- */
static enum proto_code operator_check(const struct proto_command *c)
{
    return core_valid_if(!proto_hash_none(&c->body.operator_rotate.secret));
}

static void operator_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_hash *secret = &x->c->body.operator_rotate.secret;
    if (core_secret_taken(m, secret)) {
        core_answer(x, PROTO_KEY_EXISTS);
        return;
    }
    m->group.operator_hash = *secret;
    proto_text_put(&x->after, "a new operator token");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_operator_rotate = {
    .check = operator_check, .run = operator_run, .org = CORE_ORG_NONE};

/* ---- queries ---- */
struct proto_key_row core_apikey_row(struct page *p, uint32_t number, const struct core_apikey *key)
{
    struct proto_key_row v = {.key = number,
                              .team = key->team,
                              .public = core_str(key->public, key->public_n),
                              .label = core_str(key->label, key->label_n),
                              .env = core_str(key->env, key->env_n),
                              .customer = core_key_customer(key),
                              .revoked = key->revoked,
                              .blocked = key->limited.blocked,
                              .blocked_by = core_key_blocker(key),
                              .expires_us = key->expires_us,
                              .created_us = key->created_us,
                              .spent = key->spent,
                              .team_name = core_page_name(p, PROTO_SCOPE_team, key->team)};
    core_authority_models(key, &v.models.n, v.models.e);
    const struct core_cuts *cuts = core_cuts_get(p->m, &p->q->org, number);
    v.children = core_cuts_daily_max(cuts, key);
    v.has_children = core_cuts_oldest(p->m, cuts) != 0;
    if (!key->revoked && core_now_us(p->m) < key->overlap_us)
        v.overlap_us = key->overlap_us;
    const struct core_user *u = core_user_get(p->m, &p->q->org, key->user);
    if (u) {
        v.member = key->user;
        v.address = core_address_of(p->m, &p->q->org, &u->person);
    }
    if (u && !key->revoked) {
        const struct core_standing s = core_key_standing(p->m, &p->q->org, u, key);
        v.bars_sign_in = core_key_block_binds(p->m, key);
        v.stop = s.stop;
        v.stops_us = core_standing_date(p->m, s);
        struct core_key k;
        core_key_bytes(&k, CORE_TABLE_cred, key->cred.b, sizeof key->cred.b);
        const struct core_cred *cred = core_get(p->m, &k);
        v.maker_left = cred && core_maker_left(p->m, &p->q->org, cred->maker);
    }
    if (!u && !key->revoked) {
        v.maker = core_key_maker(p->m, key);
        v.maker_left = core_maker_left(p->m, &p->q->org, v.maker);
    }
    const struct core_team *team =
        key->team != 0 ? core_get_numbered(p->m, CORE_TABLE_team, &p->q->org, key->team) : NULL;
    if (team && team->limited.blocked && !key->revoked)
        v.stop = PROTO_KEY_STOP_team_blocked;
    return v;
}

static bool key_row(struct page *p, uint32_t number)
{
    const struct core_apikey *key = core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, number);
    if (!key)
        return true;
    const struct proto_key_row v = core_apikey_row(p, number, key);
    RETURN_ROW(p, key_row, &v)
}

static bool hinted_key_row(struct page *p, uint32_t number)
{
    const struct core_apikey *key = core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, number);
    if (key && !core_key_fits_hints(p, key))
        return core_page_skip(p);
    return key_row(p, number);
}

static void list_personal(struct page *p, const struct core_user *u)
{
    for (unsigned i = 0; u && i < u->keys_n; i++)
        (void)key_row(p, u->keys[i]);
}

static void read_keys(struct page *p)
{
    if (p->who.role == PROTO_ROLE_key)
        (void)key_row(p, p->who.key);
    else if (p->q->of != 0)
        list_personal(p, core_user_get(p->m, &p->q->org, p->q->of));
    else
        core_page_list_keys(p, hinted_key_row);
}

const struct core_reader core_read_keys = {.rows = read_keys};
