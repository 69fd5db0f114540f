/* SPDX-License-Identifier: Apache-2.0
 * Random commands about child keys, paid tools and budgets of providers. Many amounts are the
 * largest that fits, or one more, because that is where a wrong rule shows.
 */
#include "tests/sim/shadow_children.h"
#include "tests/sim/shadow_world.h"

#include <stdio.h>

enum { IDEMPOTENCY = 8000, FIRST_SECRET = 20000 };

#define KEY_SET_GIVES(field) (1u << offsetof(struct proto_key_set_nth, field))

bool of_children(void)
{
    return w.seed % 7 < 2;
}

/* ---- senders ---- */
static bool works(const struct shadow_cred *key)
{
    return shadow_key_state(&w.shadow, key->org, key->key, key) == PROTO_OK;
}

/* Returns one of the latest children, most often one that works, or NULL. */
static const struct shadow_child *any_child(unsigned org)
{
    const bool any_state = one_in(10);
    const uint64_t skip = any_state ? 12 : 3;
    const struct shadow_child *found = NULL;
    for (unsigned i = w.shadow.children; i-- > 0;) {
        const struct shadow_child *k = &w.shadow.child[i];
        if (k->cred.org != org)
            continue;
        if (!any_state && (k->end_us <= w.shadow.clock_us || !works(&k->cred)))
            continue;
        found = k;
        if (one_in(skip))
            break;
    }
    return found;
}

/* Returns one of the latest secrets of a root, which may have been replaced. */
static const struct shadow_cred *any_root(unsigned org)
{
    const struct shadow_cred *found = &w.shadow.cred[rnd(w.shadow.creds)];
    if (one_in(10))
        return found;
    for (unsigned i = w.shadow.creds; i-- > 0;) {
        if (w.shadow.cred[i].org != org || !works(&w.shadow.cred[i]))
            continue;
        found = &w.shadow.cred[i];
        if (one_in(2))
            break;
    }
    return found;
}

static const struct shadow_cred *any_sender(unsigned org)
{
    const struct shadow_child *child = rnd(5) < 3 ? any_child(org) : NULL;
    return child ? &child->cred : any_root(org);
}

static struct proto_hash secret_in(const struct shadow_cred *key)
{
    return secret_of(secret_number(&key->hash));
}

static struct proto_command command_by(unsigned kind, const struct shadow_cred *key)
{
    struct proto_command c = make_command(kind, key->org);
    if (one_in(50))
        return c;
    c.head.cred = secret_in(key);
    if (one_in(2))
        c.head.org = (struct proto_uuid){{0}};
    return c;
}

void send_by_child(struct proto_command *c, unsigned org)
{
    const struct shadow_child *child = any_child(org);
    if (child)
        c->head.cred = secret_in(&child->cred);
}

static struct proto_hash new_secret(unsigned org)
{
    if (one_in(30))
        return secret_in(any_sender(org));
    return secret_of(FIRST_SECRET + w.child_secrets++);
}

/* ---- amounts ---- */
/* Returns about how much fits. `h` is the hold that grows, or NULL for a new one. */
static int64_t room_for(const struct shadow_cred *key, const struct shadow_hold *h)
{
    struct shadow *s = &w.shadow;
    const bool inside = shadow_is_inside(key->child);
    struct shadow_line line[SHADOW_LINES];
    unsigned n;
    if (h) {
        n = h->lines;
        shadow_lines_of(s, h, line);
    } else {
        (void)shadow_aside_budgets(s, key->org, key->key, line, &n);
    }
    shadow_aside_mark(s, key->org, inside, line, n);
    int64_t means = shadow_means(&s->org[key->org]);
    if (!inside)
        means -= shadow_least(means, shadow_free_in_org(s, key->org));
    struct proto_reserved least = {.budget = 1, .left = shadow_least(means, shadow_room(line, n))};
    shadow_child_tell_left(s, key->child, &least);
    return least.left;
}

static int64_t amount_near(int64_t room)
{
    if (room == 0 || one_in(8))
        return 1 + (int64_t)rnd((uint64_t)w.scale * 3);
    if (one_in(4))
        return shadow_capped((__int128)room + one_in(2));
    return 1 + room / (2 + (int64_t)rnd(6));
}

static int64_t without_fee(unsigned org, int64_t amount)
{
    return (int64_t)((__int128)amount * 1000000 / (1000000 + w.shadow.org[org].fee_ppm));
}

static int64_t any_span(void)
{
    static const int64_t spans[] = {MINUTE, 10 * MINUTE, 2 * HOUR, DAY};
    return spans[rnd(4)];
}

/* ---- children ---- */
static struct proto_str rare_name(const char *one, const char *other)
{
    if (!one_in(6))
        return proto_str_of("");
    return with_blanks(proto_str_of(one_in(2) ? one : other));
}

static void make_permission(const struct shadow_cred *key)
{
    static const uint32_t rare[] = {0, 1, 3, 2000001};
    struct proto_command c = make_command(PROTO_CMD_key_set, key->org);
    c.body.key_set = (struct proto_key_set){.key = key->key, .given = KEY_SET_GIVES(children)};
    c.body.key_set.children = one_in(4) ? rare[rnd(4)] : 2000000;
    make_send(&c);
}

static void make_cut(const struct shadow_cred *parent)
{
    struct proto_command c = command_by(PROTO_CMD_child_create, parent);
    struct proto_child_create *v = &c.body.child_create;
    if (!w.shadow.org[parent->org].key[parent->key].daily_cuts && one_in(2))
        make_permission(parent);
    v->secret = new_secret(parent->org);
    v->ttl_us = 7 * any_span() + one_in(20);
    v->budget = one_in(50) ? 0 : amount_near(room_for(parent, NULL));
    v->set_aside = !one_in(3);
    if (one_in(6))
        v->idempotency = secret_of(IDEMPOTENCY);
    v->label = rare_name("review", "tests");
    v->customer = rare_name("ann", "bob");
    v->user = rare_name("u1", "u2");
    v->agent = rare_name("bot", "coder");
    v->session = rare_name("s1", "s2");
    v->env = rare_name("prod", "dev");
    v->models.n = one_in(12);
    v->models.e[0].model = proto_str_of(w.shadow.index % 2 ? "model-a" : "model-*");
    if (w.shadow.children < SHADOW_CHILDREN / 2) /* The rest is for commands that come again. */
        make_send(&c);
}

/* Each child cuts the next one, all in one entry. */
static void make_chain(const struct shadow_cred *parent)
{
    struct proto_hash secret = secret_in(parent);
    while (w.n < BATCH && w.shadow.children < SHADOW_CHILDREN / 2) {
        struct proto_command c = make_command(PROTO_CMD_child_create, parent->org);
        c.head.cred = secret;
        secret = new_secret(parent->org);
        c.body.child_create = (struct proto_child_create){
            .secret = secret, .ttl_us = DAY, .budget = w.scale, .set_aside = one_in(2)};
        make_send(&c);
    }
}

static void make_revoke(unsigned org)
{
    const struct shadow_child *child = any_child(org);
    const uint64_t number = child ? child->number : rnd(3);
    struct proto_command c;
    if (one_in(3)) {
        c = make_command(PROTO_CMD_child_end, org);
        c.body.child_end.child = number;
        if (w.people.secrets > 0 && one_in(2))
            c.head.cred = any_login();
    } else {
        c = command_by(PROTO_CMD_child_revoke, any_sender(org));
        c.body.child_revoke.child = number;
    }
    make_send(&c);
}

/* ---- calls ---- */
static struct proto_str any_provider(void)
{
    return proto_str_of(one_in(2) ? "azure" : "openai");
}

void add_providers(struct proto_reserve *v)
{
    for (uint32_t i = 0; i < v->candidates.n; i++)
        v->candidates.e[i].provider = any_provider();
    v->reroutes = one_in(2);
    v->reroutes_limited = v->reroutes && shadow_level(&w.shadow) >= 18 && !one_in(4);
}

void limit_provider(struct proto_budget_put *v)
{
    v->scope = PROTO_SCOPE_provider;
    v->subject = 0;
    v->selector = one_in(4) ? proto_str_of("*") : any_provider();
}

static void make_call(const struct shadow_cred *key)
{
    struct proto_command c = command_by(PROTO_CMD_reserve, key);
    struct proto_reserve *v = &c.body.reserve;
    struct proto_candidate *model = &v->candidates.e[0];
    v->token = secret_of(TOKEN);
    v->ttl_us = any_span();
    v->candidates.n = 1;
    model->amount = without_fee(key->org, amount_near(room_for(key, NULL)));
    v->waits = one_in(4);
    v->least_amount = one_in(4) ? model->amount / 2 : 0;
    if (one_in(12))
        v->idempotency = secret_of(IDEMPOTENCY);
    if (one_in(5)) {
        model->model = proto_str_of(one_in(20) ? "tool:Search" : "tool:search");
        v->flags = PROTO_RESERVE_TOOL;
        if (one_in(20))
            add_providers(v);
    } else {
        model->model = proto_str_of("model-a");
        v->flags = one_in(2) ? PROTO_RESERVE_GROWS : 0;
        v->price_version = w.shadow.version;
        v->rules_version = w.shadow.org[key->org].rules_version;
        add_providers(v);
    }
    make_send(&c);
}

static void make_extend(const struct shadow_hold *h)
{
    const struct shadow_cred *key = h->child ? &h->child->cred : any_root(h->org);
    struct proto_command c = command_by(PROTO_CMD_extend, one_in(6) ? any_sender(h->org) : key);
    struct proto_extend *v = &c.body.extend;
    v->hold = h->id;
    v->token = token_of(h);
    v->amount = without_fee(h->org, amount_near(room_for(key, h)));
    v->ttl_us = any_span();
    v->whole = one_in(5);
    if (shadow_level(&w.shadow) >= 15 && one_in(5))
        add_shrink(h, v);
    make_send(&c);
}

/* Most calls cost little, so that the budgets last. Some cost more than they hold. */
static void make_settle(const struct shadow_hold *h)
{
    static const uint16_t statuses[] = {200, 402, 429, 500};
    struct proto_command c = make_command(PROTO_CMD_settle, h->org);
    struct proto_settle *v = &c.body.settle;
    v->hold = h->id;
    v->token = token_of(h);
    v->status = statuses[rnd(4)];
    v->source = PROTO_COST_PROVIDER;
    v->cost = shadow_amount(h) / 8 * (int64_t)rnd(3);
    if (one_in(6))
        v->cost = shadow_capped((__int128)shadow_amount(h) + rnd((uint64_t)w.scale));
    make_send(&c);
}

static void make_adjust(unsigned org)
{
    const struct shadow_hold *h = hold_in(org, SETTLED, UINT64_MAX);
    if (!h)
        return;
    struct proto_command c = make_command(PROTO_CMD_adjust, org);
    c.body.adjust = (struct proto_adjust){.hold = h->id,
                                          .amount = h->first_charge / 4 * (int64_t)rnd(3),
                                          .reason = proto_str_of(""),
                                          .free_budget = !one_in(4)};
    make_send(&c);
}

static void make_progress(unsigned org)
{
    static const enum shadow_state states[] = {OPEN, OPEN, OPEN, OPEN, OPEN, UNCONFIRMED, ASSUMED};
    const struct shadow_hold *h = hold_in(org, states[rnd(7)], UINT64_MAX);
    if (h && h->state == OPEN && one_in(2))
        make_extend(h);
    else if (h)
        make_settle(h);
}

/* ---- what admins do meanwhile ---- */
static void make_budget(const struct shadow_cred *key)
{
    const struct shadow_org *o = &w.shadow.org[key->org];
    const struct shadow_owner owners[] = {{key->org, PROTO_SCOPE_org, 0},
                                          {key->org, PROTO_SCOPE_team, o->key[key->key].team},
                                          {key->org, PROTO_SCOPE_member, o->key[key->key].user},
                                          {key->org, PROTO_SCOPE_key, key->key}};
    struct shadow_owner owner = owners[rnd(4)];
    if (owner.scope != PROTO_SCOPE_org && !owner.subject)
        owner = owners[3];
    struct proto_command c = make_command(PROTO_CMD_budget_put, key->org);
    struct proto_budget_put *v = &c.body.budget_put;
    *v = (struct proto_budget_put){.scope = (uint8_t)owner.scope,
                                   .subject = owner.subject,
                                   .label = proto_str_of("cap"),
                                   .mode = PROTO_MODE_hard_block,
                                   .override = true};
    v->window = one_in(3) ? PROTO_WINDOW_daily : PROTO_WINDOW_hourly;
    v->limit = w.scale * (2 + (int64_t)rnd(12));
    if (o->budgets < SHADOW_BUDGETS / 2)
        make_send(&c);
}

static void make_rotation(const struct shadow_cred *key)
{
    struct proto_command c = make_command(PROTO_CMD_key_rotate, key->org);
    struct proto_key_rotate *v = &c.body.key_rotate;
    char public[16];
    v->key = key->key;
    v->secret = new_secret(key->org);
    v->overlap_s = one_in(4) ? 0 : (uint32_t)(any_span() / SECOND);
    (void)snprintf(public, sizeof public, "0000c%u", (unsigned)w.ids);
    v->public = proto_str_of(public);
    if (w.shadow.creds < SHADOW_CREDS / 2)
        make_send(&c);
}

static void make_move(const struct shadow_cred *key)
{
    struct proto_command c = make_command(PROTO_CMD_key_set, key->org);
    c.body.key_set = (struct proto_key_set){
        .key = key->key, .team = (uint32_t)rnd(3), .given = KEY_SET_GIVES(team)};
    make_send(&c);
}

/* Blocks or unblocks a root, or lets it end soon. */
static void make_stop(unsigned org, const struct shadow_cred *key)
{
    struct proto_command c = make_command(PROTO_CMD_key_set, org);
    struct proto_key_set *v = &c.body.key_set;
    *v = (struct proto_key_set){.given = KEY_SET_GIVES(blocked) | KEY_SET_GIVES(expires_us)};
    for (uint32_t i = 1; i <= w.shadow.org[org].keys; i++) {
        const struct shadow_key *k = &w.shadow.org[org].key[i];
        if (!k->revoked && (k->blocked || k->expires_us))
            v->key = i;
    }
    if (v->key == 0) {
        v->key = key->key;
        v->blocked = one_in(2);
        v->expires_us = v->blocked ? 0 : w.clock_us + MINUTE;
    }
    make_send(&c);
}

/* Removes what would refuse all calls for the rest of the run. */
static void make_repair(unsigned org)
{
    const struct shadow_org *o = &w.shadow.org[org];
    struct proto_command c;
    if (o->paused) {
        c = make_command(PROTO_CMD_org_resume, org);
    } else if (shadow_means(o) < 5 * w.scale && !only_credit_binds(org)) {
        c = make_command(PROTO_CMD_deposit, org);
        c.body.deposit.amount = 10 * w.scale;
    } else {
        return;
    }
    make_send(&c);
}

void make_children(void)
{
    if (w.shadow.creds == 0)
        return;
    const unsigned org = one_in(5);
    const struct shadow_cred *key = any_sender(org);
    const uint64_t n = rnd(200);
    if (n < 36)
        make_cut(key);
    else if (n < 37)
        make_chain(key);
    else if (n < 104)
        make_call(key);
    else if (n < 176)
        make_progress(org);
    else if (n < 184)
        make_revoke(org);
    else if (n < 186 && !only_credit_binds(key->org))
        make_budget(key);
    else if (n < 188)
        make_rotation(key);
    else if (n < 189)
        make_move(key);
    else if (n < 190)
        make_permission(key);
    else if (n < 193 && shadow_level(&w.shadow) >= 14)
        make_stop(org, key);
    else if (n < 195 && shadow_level(&w.shadow) >= 15)
        make_adjust(org);
    else
        make_repair(org);
}

int64_t children_boundary(void)
{
    const struct shadow_child *k = any_child(0);
    if (!k)
        return 0;
    const int64_t ends[] = {k->end_us, k->end_us + DAY, k->created_us + DAY,
                            w.shadow.org[0].key[k->cred.key].overlap_ends_us};
    return ends[rnd(4)];
}
