/* SPDX-License-Identifier: Apache-2.0
 * Random commands and random time, with retries, reused ids, forged tokens, ids that are too old or
 * in the future, and amounts near the ends of int64.
 */
#include "shadow_world.h"
#include "shadow_restores.h"

#include "proto/message/release_reason.h"

#include <stdio.h>

uint64_t rnd(uint64_t below)
{
    return rig_random(&w.rig, below);
}

bool one_in(uint64_t n)
{
    return rnd(n) == 0;
}

/* ---- making commands ---- */
enum { FIRST_OPERATOR = 1, FORGED = 5999, FIRST_KEY = 10000 };

static struct proto_uuid fresh_id(int64_t time_us)
{
    struct proto_uuid u = {{0}};
    int64_t ms = time_us / 1000;
    for (int i = 5; i >= 0; i--, ms >>= 8)
        u.b[i] = (uint8_t)ms;
    u.b[6] = 0x70;
    uint64_t n = ++w.ids;
    memcpy(u.b + 8, &n, sizeof n);
    return u;
}

static struct proto_uuid any_id(void)
{
    int64_t t = w.clock_us;
    switch (rnd(60)) {
    case 0:
        t -= (int64_t)rnd((uint64_t)(12 * MINUTE));
        break;
    case 1:
        t += (int64_t)rnd((uint64_t)(6 * MINUTE));
        break;
    case 2:
        t -= (int64_t)rnd((uint64_t)(31 * DAY));
        break;
    default:
        break;
    }
    return fresh_id(t);
}

static struct proto_command command(unsigned kind, unsigned org, uint32_t secret_n)
{
    struct proto_command c;
    memset(&c, 0, sizeof c);
    c.head.kind = (uint8_t)kind;
    c.head.id = any_id();
    c.head.org = shadow_org_id(org);
    if (secret_n)
        c.head.cred = secret_of(secret_n);
    if (secret_n == w.operator&& w.people.secrets> 0 && kind != PROTO_CMD_cluster_set_time &&
                    one_in(6))
        c.head.cred = any_login();
    const bool by_key = secret_n >= FIRST_KEY;
    if (secret_n && kind != PROTO_CMD_cluster_set_time && one_in(by_key ? 4 : 100))
        send_by_child(&c, org);
    return c;
}

static void send_sealed(const struct sent *s)
{
    if (w.n == BATCH) /* one draw can make several commands */
        return;
    w.now[w.n++] = *s;
    w.old[w.olds++ % OLD] = *s;
}

static void send(const struct proto_command *c)
{
    struct sent s;
    struct proto_writer writer = proto_writer_over(s.bytes, sizeof s.bytes);
    const char *why;
    if (!proto_command_put(&writer, c) || !proto_command_seal(s.bytes, writer.n, &why))
        shadow_fail("a command cannot be encoded");
    s.n = (uint32_t)writer.n;
    send_sealed(&s);
}

struct proto_command make_command(unsigned kind, unsigned org)
{
    return command(kind, org, w.operator);
}

void make_send(const struct proto_command *c)
{
    send(c);
}

/* Amounts near the end of int64. */
static bool extreme(void)
{
    return w.scale > INT64_C(1000000000000);
}

static int64_t amount(void)
{
    switch (rnd(24)) {
    case 0:
        return 0;
    case 1:
        return (int64_t)rnd((uint64_t)w.scale * 40);
    case 2:
        return extreme() ? INT64_MAX - (int64_t)rnd(3) : w.scale * 60;
    case 3:
        return one_in(4) ? -1 : 1;
    default:
        return (int64_t)rnd((uint64_t)w.scale * 3);
    }
}

static struct proto_str pick(const char *const *names, unsigned n)
{
    return proto_str_of(names[rnd(n)]);
}

static struct proto_str pick_name(const char *const *names, unsigned n)
{
    return with_blanks(pick(names, n));
}

static const char *const models[] = {"model-a", "model-a",      "model-b",
                                     "model-c", "model-a@fast", "model-x"};
static const char *const rows_of_prices[] = {"model-a", "model-a+us",      "model-a@fast",
                                             "model-b", "model-a@fast+us", "model-c"};
static const char *const customers[] = {"", "ann", "bob", "cy", "*"};
static const char *const envs[] = {"", "", "prod", "dev"};
static const char *const aliases[] = {"", "", "fast", "fast", "model-a", "*", "us/fast"};
static const char *const agents[] = {"", "", "bot"};

/* These seeds have models of OpenRouter. Seeds of batches reach level 18 early. */
static bool of_openrouter(void)
{
    return of_batches();
}

/* Some of these names only resemble a row of OpenRouter. */
static struct proto_str or_openrouter_row(struct proto_str model)
{
    static const char *const rows[] = {"openrouter/lab/model-a", "openrouter/lab/model-a",
                                       "openrouter/lab/model-a@fast", "openrouter/model-a",
                                       "other/lab/model-a"};
    return of_openrouter() && one_in(2) ? pick(rows, 5) : model;
}

/* Each pair is a model and its price. The last two only resemble a name with a routing suffix. */
static void add_routing_suffix(struct proto_candidate *v)
{
    static const char *const pairs[][2] = {
        {"openrouter/lab/model-a:nitro", "openrouter/lab/model-a"},
        {"openrouter/lab/model-a:floor@fast", "openrouter/lab/model-a@fast"},
        {"openrouter/lab/model-a:nitro", "lab/model-a:nitro"},
        {"openrouter/lab/model-a:exacto", ""},
        {"lab/model-a:exacto", "model-a"},
        {"lab/model-a:nitro", "model-b"},
        {"lab/model-a-20260101:floor", "model-a"},
        {"lab/model-a:online", "model-a"},
        {"model-a:nitro", "model-b"}};
    if (!of_openrouter() || shadow_level(&w.shadow) < 18 || !one_in(4))
        return;
    const char *const *pair = pairs[rnd(sizeof pairs / sizeof *pairs)];
    v->model = proto_str_of(pair[0]);
    v->price = proto_str_of(pair[1]);
}

static struct proto_str or_called_name(struct proto_str model)
{
    return of_openrouter() && one_in(2) ? proto_str_of("lab/model-a") : model;
}

/* Fallback and tool models. Some have only an alias. */
static struct proto_str other_models(uint64_t n)
{
    static char bytes[512];
    struct proto_writer list = proto_writer_over(bytes, sizeof bytes);
    while (n-- > 0) {
        struct proto_candidate other = {.model = with_date(pick(models, 6)), .price = proto_str_of("")};
        other.alias = pick(aliases, 7);
        other.amount = amount() / 2;
        if (other.amount < 0)
            other.amount = 0;
        if (one_in(6))
            other.model = proto_str_of("");
        proto_candidate_put(&list, &other);
    }
    return (struct proto_str){bytes, (uint32_t)list.n};
}
static const char *const alerts[] = {"", "\x32\x50\x64", "\x50\x5f", "\x01\x02\x1e\x64"};
static const char *const sessions[] = {"", "", "s1", "s2"};
static const char *const users[] = {"", "", "u1", "u2"};

static uint32_t any_key(unsigned org)
{
    uint32_t keys = w.shadow.org[org].keys, personal = people_key(&w.people, org);
    if (personal && one_in(2))
        return personal;
    return keys ? 1 + (uint32_t)rnd(keys) : 0;
}

/* An earlier hold, most often a recent one, and most often with its right token. */
const struct shadow_hold *any_hold(void)
{
    unsigned n = w.shadow.holds;
    if (n == 0)
        return NULL;
    unsigned back = (unsigned)rnd(one_in(4) ? n : n < 60 ? n : 60);
    return &w.shadow.hold[n - 1 - back];
}

/* The id of a hold that has ended so; none: none was found. CANCELLED: it was released before its
 * reserve came. */
static struct proto_uuid ended_id(enum shadow_state state)
{
    for (int i = 0; i < 30; i++) {
        const struct shadow_hold *h = any_hold();
        if (h && h->state == state)
            return h->id;
    }
    return (struct proto_uuid){{0}};
}

static void make_reserve(unsigned org)
{
    uint32_t key = any_key(org);
    struct proto_command c = command(PROTO_CMD_reserve, org, w.live_secret[org][key]);
    struct proto_reserve *v = &c.body.reserve;
    if (one_in(20)) /* perhaps one that was replaced */
        c.head.cred = secret_of(FIRST_KEY + (uint32_t)rnd(w.secrets + 1));
    if (one_in(2))
        memset(&c.head.org, 0, sizeof c.head.org);
    const struct proto_uuid cancelled = ended_id(CANCELLED);
    if (one_in(20) && !proto_uuid_none(&cancelled))
        c.head.id = cancelled;
    if (one_in(60))
        c.head.cred = secret_of((uint32_t)(FIRST_KEY + rnd(w.secrets + 2)));
    if (one_in(100))
        c.head.cred = secret_of(w.operator);
    v->token = secret_of(TOKEN + (uint32_t)rnd(3));
    v->price_version = w.shadow.version;
    if (one_in(8))
        v->price_version -= (uint32_t)rnd(3);
    v->ttl_us = one_in(40) ? (int64_t)rnd(2) * (DAY + 1) : SECOND + (int64_t)rnd(15 * MINUTE);
    if (one_in(3)) /* the same deadline as others */
        v->ttl_us = MINUTE;
    v->flags = one_in(40) ? PROTO_RESERVE_UNBOUNDED : 0;
    v->flags |= one_in(2) ? PROTO_RESERVE_GROWS : 0;
    v->tokens = (uint32_t)rnd(one_in(20) ? UINT32_MAX : 1500000);
    if (shadow_level(&w.shadow) >= 14 && v->tokens % 4 != 0)
        v->flags |= PROTO_RESERVE_LEASED;
    v->most_tokens = v->tokens / 2 * (uint32_t)rnd(4);
    if (later_field(8)) {
        v->least_tokens = v->tokens / 4 * (uint32_t)rnd(6);
        v->cached_tokens = v->tokens / 4 * (uint32_t)rnd(6);
        v->cacheable = !one_in(4);
    }
    if (one_in(8))
        v->replaces = ended_id(RELEASED);
    if (one_in(12))
        v->idempotency = secret_of(8000 + (uint32_t)rnd(6));
    v->customer = pick_name(customers, 5);
    v->user = pick_name(users, 4);
    v->agent = pick(agents, 3);
    v->env = pick_name(envs, 4);
    v->session = pick(sessions, 4);
    v->rules_version = w.shadow.org[org].rules_version - one_in(30);
    v->candidates.n = 1 + (uint32_t)(one_in(2) ? rnd(4) : 0);
    for (uint32_t i = 0; i < v->candidates.n; i++) {
        v->candidates.e[i] = (struct proto_candidate){.model = pick(models, 6), .amount = amount()};
        v->candidates.e[i].model = or_openrouter_row(with_date(v->candidates.e[i].model));
        v->candidates.e[i].amount = near_credit(org, v->candidates.e[i].amount);
        if (i > 0 && v->candidates.e[i].amount < 0)
            v->candidates.e[i].amount = 0;
        v->candidates.e[i].alias = pick(aliases, 7);
        if (later_field(2))
            v->candidates.e[i].price = one_in(8) ? pick(aliases, 6) : pick(models, 6);
        add_routing_suffix(&v->candidates.e[i]);
        if (shadow_level(&w.shadow) >= 18 && later_field(19))
            v->candidates.e[i].wanted = amount();
    }
    if (later_field(8) && one_in(3))
        v->like = pick(models, 6);
    if (later_field(10) && one_in(2)) {
        v->others = other_models(1 + rnd(3));
        if (shadow_level(&w.shadow) >= 14 && one_in(3))
            v->others = many_models();
        v->others_amount = one_in(2) ? INT64_MAX : w.scale;
        v->alone = (uint8_t)(rnd(8) * 2);
        v->waits = v->alone % 4 == 0;
        v->least_amount = v->alone < 6 ? v->candidates.e[0].amount / 4 : 0;
    }
    if (later_field(11))
        add_providers(v);
    if (of_optional_parts() && (shadow_level(&w.shadow) >= 21 ? !one_in(4) : one_in(40)))
        add_share(v);
    if (one_in(8)) { /* a direct client */
        v->candidates.n = 1;
        v->candidates.e[0].model = proto_str_of("");
        if (!one_in(10))
            v->candidates.e[0].price = proto_str_of("");
    }
    v->flags |= one_in(2) ? PROTO_RESERVE_OPTION : 0;
    if (v->candidates.n == 1 && one_in(20)) {
        v->flags |= PROTO_RESERVE_FREE;
        v->candidates.e[0].amount = one_in(10);
    }
    send(&c);
}

struct proto_hash token_of(const struct shadow_hold *h)
{
    for (uint32_t i = 0; i < 3 && !one_in(40); i++) {
        struct proto_hash t = secret_sealed(TOKEN + i);
        if (memcmp(&t, &h->token, sizeof t) == 0)
            return secret_of(TOKEN + i);
    }
    return secret_of(FORGED);
}

/* Returns the newest hold that is wanted, or else any. */
static const struct shadow_hold *recent_hold(bool (*is_wanted)(const struct shadow_hold *))
{
    const unsigned n = w.shadow.holds;
    for (unsigned back = 0; back < n && back < 60; back++)
        if (is_wanted(&w.shadow.hold[n - 1 - back]))
            return &w.shadow.hold[n - 1 - back];
    return any_hold();
}

static bool is_open_in_a_pool(const struct shadow_hold *h)
{
    for (unsigned i = 0; i < h->lines && h->state == OPEN; i++)
        if (h->line[i]->instance.s[0] == *SHADOW_POOL)
            return true;
    return false;
}

static bool counts_a_write_off(const struct shadow_hold *h)
{
    return h->counted_off > 0;
}

static bool has_freed_part(const struct shadow_hold *h)
{
    return h->freed > 0 && h->state <= WAIVED;
}

static bool has_optional_part(const struct shadow_hold *h)
{
    return h->optional > 0;
}

static void make_settle(unsigned org)
{
    static const char *const options[] = {"+us", "+us", "+us", "@fast", "@fast", "@us", "us"};
    static const uint32_t factors[] = {1, 1000000, 100000000, 100000001};
    const struct shadow_hold *h = recent_hold(is_open_in_a_pool);
    if (of_optional_parts() && one_in(4))
        h = recent_hold(has_freed_part);
    if (!h)
        return;
    struct proto_command c = command(PROTO_CMD_settle, one_in(50) ? org : h->org, 0);
    struct proto_settle *v = &c.body.settle;
    v->hold = one_in(50) ? fresh_id(w.clock_us) : h->id;
    v->token = token_of(h);
    v->source = (uint8_t)rnd(3);
    if (v->source == PROTO_COST_ESTIMATE && later_field(18))
        v->source = PROTO_COST_HOLD;
    v->cost = amount();
    v->units.n = 2;
    v->units.e[0] = (struct proto_usage){PROTO_UNIT_input, (int64_t)rnd(2000000)};
    v->units.e[1] = (struct proto_usage){PROTO_UNIT_output, (int64_t)rnd(100000)};
    if (one_in(2))
        v->units.e[0].unit = one_in(4) ? PROTO_UNIT_audio_cache_read : PROTO_UNIT_cache_read;
    if (one_in(50))
        v->units.e[0].n = INT64_MAX - (int64_t)rnd(2);
    else if (one_in(20)) /* so many that the rounding of a price shows */
        v->units.e[0].n = INT64_C(3000000000);
    if (later_field(2))
        v->factor_ppm = one_in(8) ? factors[rnd(4)] : (uint32_t)rnd(2000000);
    if (later_field(2))
        v->option = pick(options, 7);
    if (later_field(8) && one_in(4))
        v->other_output = (int64_t)rnd(100);
    v->others_known = later_field(10);
    if (v->others_known)
        v->others = other_models(rnd(4));
    if (is_open_in_a_pool(h) && !one_in(4)) { /* Pools are rare, and only one model can leave one. */
        v->others_known = true;
        v->others = other_models(1);
    }
    send(&c);
}

static void make_release(unsigned org)
{
    const struct shadow_hold *h = any_hold();
    if (!h)
        return;
    struct proto_command c = command(PROTO_CMD_release, one_in(50) ? org : h->org, 0);
    c.body.release.hold = h->id;
    c.body.release.token = token_of(h);
    if (h->index % 2 == 0)
        c.body.release.reason = PROTO_RELEASE_UNSENT;
    if (one_in(12)) { /* comes before its reserve, which may never come */
        c.body.release.hold = any_id();
        if (!one_in(4))
            c.head.cred = secret_of((uint32_t)(FIRST_KEY + rnd(w.secrets + 2)));
    }
    send(&c);
}

static void make_extend(void)
{
    const struct shadow_hold *h = any_hold();
    if (of_optional_parts() && one_in(2))
        h = recent_hold(has_optional_part);
    if (!h)
        return;
    uint32_t by = one_in(4) ? any_key(h->org) : h->key;
    struct proto_command c = command(PROTO_CMD_extend, h->org, w.live_secret[h->org][by]);
    if (one_in(8))
        c.head.cred = secret_of(w.operator);
    c.body.extend = (struct proto_extend){.hold = h->id,
                                          .token = token_of(h),
                                          .amount = amount(),
                                          .ttl_us = SECOND,
                                          .whole = one_in(3),
                                          .tokens = (uint32_t)rnd(3000000)};
    c.body.extend.amount = near_credit(h->org, c.body.extend.amount);
    c.body.extend.ttl_us += (int64_t)rnd(one_in(10) ? DAY - SECOND : 10 * MINUTE);
    if (shadow_has_lease(h) && c.body.extend.tokens % 3 == 0) /* only a renewal */
        c.body.extend = (struct proto_extend){.hold = h->id, .token = c.body.extend.token};
    if (shadow_level(&w.shadow) >= 14 && one_in(3))
        add_shrink(h, &c.body.extend);
    send(&c);
}

static void make_tally(unsigned org)
{
    struct proto_command c = command(PROTO_CMD_tally, org, w.live_secret[org][any_key(org)]);
    c.body.tally = (struct proto_tally){.calls = 3, .status = 429};
    c.body.tally.cause.n = later_field(6);
    send(&c);
}

static void make_end(void)
{
    const struct shadow_hold *h = any_hold();
    if (!h)
        return;
    struct proto_command c = command(PROTO_CMD_hold_end, h->org, w.operator);
    int64_t held = h->promo + h->available;
    c.body.hold_end = (struct proto_hold_end){.hold = h->id,
                                              .amount = one_in(2) ? amount() : held - one_in(2),
                                              .reason = proto_str_of("")};
    send(&c);
}

static void make_money(unsigned org)
{
    static const unsigned kinds[] = {PROTO_CMD_deposit, PROTO_CMD_deposit, PROTO_CMD_deposit,
                                     PROTO_CMD_grant,   PROTO_CMD_refund,  PROTO_CMD_chargeback};
    static char text[16][8];
    struct proto_command c = command(kinds[rnd(6)], org, w.operator);
    c.body.deposit.amount = extreme() || one_in(20) ? amount() : amount() * 8;
    c.body.deposit.reference = c.body.deposit.reason = proto_str_of("");
    if (one_in(6)) {
        unsigned n = (unsigned)rnd(16);
        snprintf(text[n], sizeof text[n], "ev%u", n);
        c.body.deposit.reference = proto_str_of(text[n]);
    }
    send(&c);
}

/* For the call of h and another one, which may be the same, or out of order. */
static void make_surplus(const struct shadow_hold *h)
{
    const struct shadow_hold *holds[] = {h, one_in(2) ? any_hold() : NULL};
    struct proto_command c = command(PROTO_CMD_rebate, h->org, w.operator);
    struct proto_rebate *v = &c.body.rebate;
    uint8_t bytes[128];
    struct proto_writer calls = proto_writer_over(bytes, sizeof bytes);
    *v = (struct proto_rebate){.day_us = shadow_now(&w.shadow) / DAY * DAY,
                               .key = h->key,
                               .first = 1 + rnd(3),
                               .last = 2 + rnd(9),
                               .revision = w.shadow.org[h->org].revision - one_in(8)};
    for (unsigned i = 0; i < 2 && holds[i]; i++) {
        const struct proto_surplus call = {holds[i]->id, holds[i]->cost / (2 + (int64_t)rnd(2)),
                                           holds[i]->fee / 2};
        proto_surplus_put(&calls, &call);
        v->cost += call.cost;
        v->fee += call.fee;
    }
    v->cost -= one_in(20);
    v->calls = (struct proto_str){(const char *)bytes, (uint32_t)calls.n};
    send(&c);
}

static void make_adjust(void)
{
    const struct shadow_hold *h = recent_hold(counts_a_write_off);
    if (!h)
        return;
    if (later_field(8))
        make_surplus(h);
    struct proto_command c = command(PROTO_CMD_adjust, h->org, w.operator);
    int64_t left = h->cost > 0 ? h->cost : 2;
    c.body.adjust = (struct proto_adjust){.hold = h->id,
                                          .amount = 1 + (int64_t)rnd((uint64_t)left),
                                          .from_fees = one_in(3),
                                          .reason = proto_str_of("")};
    if (one_in(8))
        c.body.adjust.amount = INT64_MAX;
    c.body.adjust.free_budget = shadow_level(&w.shadow) >= 14 && !one_in(3);
    if (c.body.adjust.free_budget && (h->counted_off > 0 || one_in(3)))
        c.body.adjust.amount = 0;
    send(&c);
}

/* In these seeds the time is set back, and budgets keep their windows. (The shadow moves counters at
 * a change of the window, and then cannot tell what was spent ahead.) */
static bool time_goes_back(void)
{
    return w.seed % 3 == 0;
}

/* From level 19 on, the owners of personal keys are mailed about their budgets. */
static uint32_t or_personal_key(const struct shadow_org *o, uint32_t key)
{
    if (shadow_level(&w.shadow) < 19 || !o->people.budget_mails)
        return key;
    for (uint32_t k = o->keys; k > 0; k--)
        if (o->key[k].user && !o->key[k].revoked)
            return k;
    return key;
}

static bool has_default_for_customers(const struct shadow_org *o)
{
    for (uint32_t i = 1; i <= o->budgets; i++)
        if (o->budget[i].live && o->budget[i].replaceable &&
            o->budget[i].scope == PROTO_SCOPE_customer)
            return true;
    return false;
}

/* Makes v a default, a team's budget or a name's own one, mostly for customers so that they meet.
 * Level 19 must refuse the team and the mark. */
static void make_tier(const struct shadow_org *o, struct proto_budget_put *v)
{
    if (v->given == 0 && !v->invited && !one_in(8)) {
        v->scope = one_in(4) ? (uint8_t)(PROTO_SCOPE_env + rnd(5)) : PROTO_SCOPE_customer;
        v->subject = 0;
        v->selector = proto_str_of("*");
        if (has_default_for_customers(o) && !one_in(3))
            v->selector = pick_name(customers + 1, 3);
        if (o->budgets + BATCH < SHADOW_BUDGETS - 1 && !one_in(4))
            v->budget = 0;
        if (!one_in(6))
            v->models.n = 0;
    }
    const bool is_own = v->given == 0 && !proto_str_eq(v->selector, proto_str_of("*"));
    if (is_own && !one_in(10))
        return;
    const bool may_replace = v->given != 0 || has_default_for_customers(o);
    v->team = one_in(may_replace ? 2 : 6) ? 1 + (uint32_t)rnd(o->teams + 1) : 0;
    v->replaceable = shadow_level(&w.shadow) >= 20 ? !one_in(6) : one_in(4);
    if (v->given != 0 && one_in(2))
        v->given |= 1u << offsetof(struct proto_budget_put_nth, team);
    if (v->given != 0 && one_in(2))
        v->given |= 1u << offsetof(struct proto_budget_put_nth, replaceable);
}

/* Makes v a default for the keys of the org or of a team. Level 20 must refuse it. */
static void make_key_default(const struct shadow_org *o, struct proto_budget_put *v)
{
    v->scope = PROTO_SCOPE_key;
    v->subject = 0;
    v->selector = proto_str_of("*");
    v->replaceable = one_in(30);
    v->team = one_in(3) ? 0 : o->key[1 + rnd(5)].team;
    if (!v->budget && !one_in(3)) { /* Spending carries over only between alike budgets. */
        v->window = PROTO_WINDOW_monthly;
        v->models.n = 0;
    }
    if (v->given != 0)
        v->given |= 7; /* scope, subject and selector */
}

static void make_budget(unsigned org)
{
    const struct shadow_org *o = &w.shadow.org[org];
    struct proto_command c;
    if (one_in(3) && o->budgets) {
        c = command(PROTO_CMD_budget_delete, org, w.operator);
        c.body.budget_delete.budget = 1 + (uint32_t)rnd(o->budgets + 1);
        c.body.budget_delete.reason = proto_str_of("");
        send(&c);
        return;
    }
    c = command(PROTO_CMD_budget_put, org, w.operator);
    struct proto_budget_put *v = &c.body.budget_put;
    v->label = proto_str_of("cap");
    v->selector = proto_str_of("");
    v->alerts = pick(alerts, 4);
    v->scope = (uint8_t)(1 + rnd(PROTO_SCOPE_session));
    v->window = (uint8_t)(1 + rnd(PROTO_WINDOW_LAST));
    v->mode = (uint8_t)(one_in(2) ? 1 : 1 + rnd(PROTO_MODE_LAST));
    v->status = one_in(2) ? 429 : 0;
    v->override = one_in(2);
    v->limit = w.scale * (int64_t)(1 + rnd(one_in(5) && !extreme() ? 400 : 30));
    v->soft_limit = one_in(2) ? v->limit / 2 : 0;
    if (only_credit_binds(org)) {
        v->limit = INT64_MAX / 2;
        v->mode = one_in(2) ? PROTO_MODE_auto_downgrade : v->mode;
        if (v->mode == PROTO_MODE_auto_downgrade) { /* it offers its model to every call */
            v->scope = PROTO_SCOPE_org;
            v->soft_limit = 1;
        }
    }
    v->downgrade_to = proto_str_of("");
    if (v->mode == PROTO_MODE_auto_downgrade && !one_in(20))
        v->downgrade_to = or_called_name(proto_str_of(one_in(3) ? "fast" : models[1 + rnd(4)]));
    if (v->mode == PROTO_MODE_throttle) {
        v->rpm = 1 + (uint32_t)rnd(3);
        v->soft_limit = v->limit / 4;
        v->limit = one_in(2) ? PROTO_NO_LIMIT : v->limit;
    }
    if (one_in(4)) /* of a key, which may be revoked */
        v->scope = PROTO_SCOPE_key;
    if (o->budgets + BATCH >= SHADOW_BUDGETS - 1 || (one_in(2) && o->budgets))
        v->budget = 1 + (uint32_t)rnd(o->budgets);
    if (v->budget && one_in(2)) { /* the same budget with another limit or mode */
        const struct shadow_budget *b = &o->budget[v->budget];
        v->scope = (uint8_t)b->scope;
        v->window = (uint8_t)b->window;
        v->subject = b->subject;
        v->selector = proto_str_of(b->selector.s);
    } else if (v->scope == PROTO_SCOPE_team) {
        v->subject = 1 + (uint32_t)rnd(3);
    } else if (v->scope == PROTO_SCOPE_key) {
        v->subject = or_personal_key(o, 1 + (uint32_t)rnd(5));
    } else if (v->scope != PROTO_SCOPE_org) {
        static const char *const selectors[] = {"*",   "*",    "ann",     "bob",    "u1",
                                                "bot", "prod", "model-a", "model-b"};
        v->selector = pick_name(selectors, 9);
    }
    if (time_goes_back() && v->budget)
        v->window = (uint8_t)o->budget[v->budget].window;
    if (v->scope == PROTO_SCOPE_model && one_in(2))
        v->selector = or_called_name(with_date(proto_str_of(one_in(2) ? "model-a" : "fast")));
    if (v->budget && one_in(3)) /* window, limit, status */
        v->given = (uint32_t)rnd(1 << 9) & (1 << 4 | 1 << 5 | 1 << 8);
    if (later_field(11) && one_in(4))
        limit_provider(v);
    if (later_field(5) && one_in(2))
        people_budget(&w.people, org, v);
    if (shadow_level(&w.shadow) >= 14 && !v->budget && one_in(8)) {
        v->scope = PROTO_SCOPE_model;
        v->subject = v->team = v->models.n = 0;
        v->selector = proto_str_of("*");
    }
    if (shadow_level(&w.shadow) >= 19 && !only_credit_binds(org) &&
        one_in(shadow_level(&w.shadow) >= 20 ? 2 : 8))
        make_tier(o, v);
    else if (shadow_level(&w.shadow) >= 20 && !only_credit_binds(org) && !v->invited &&
             one_in(shadow_level(&w.shadow) >= 21 ? 3 : 30))
        make_key_default(o, v);
    v->forecast_alert = later_field(6);
    if (v->given && later_field(6))
        v->given |= 1u << offsetof(struct proto_budget_put_nth, forecast_alert);
    if (later_field(3))
        add_counted(v, v->given ? o->budget[v->budget].selector.s[0] == '*'
                                : v->selector.n > 0 && *v->selector.p == '*');
    send(&c);
}

static void make_raise(unsigned org)
{
    const struct shadow_org *o = &w.shadow.org[org];
    struct proto_command c = command(PROTO_CMD_budget_raise, org, w.operator);
    uint32_t budget = 1 + (uint32_t)rnd(o->budgets + 1);
    bool names = budget <= o->budgets && strcmp(o->budget[budget].selector.s, "*") == 0;
    c.body.budget_raise = (struct proto_budget_raise){
        .budget = budget,
        .name = names != one_in(12) ? pick_name(customers + 1, 3) : proto_str_of(""),
        .amount = one_in(4) ? 0 : amount(),
        .reason = proto_str_of("")};
    if (names && o->budget[budget].scope == PROTO_SCOPE_key && !one_in(8)) {
        static const char *const keys[] = {"1", "2", "3", "4", "5"};
        c.body.budget_raise.name = pick(keys, 5);
    }
    send(&c);
}

static void add_target(struct proto_limit_put *v)
{
    static const char *const patterns[] = {"model-a*", "model-b", "fast"};
    static const char *const subjects[] = {"model-a", "fast", "*", "azure", "openai"};
    v->models.n = (uint32_t)rnd(3);
    for (uint32_t i = 0; i < v->models.n; i++)
        v->models.e[i].model = pick(patterns, 3);
    if (v->models.n > 0 && !one_in(3))
        return;
    v->scope = one_in(2) ? PROTO_SCOPE_model : PROTO_SCOPE_provider;
    v->subject = 0;
    v->selector =
        or_called_name(pick_name(v->scope == PROTO_SCOPE_model ? subjects : subjects + 2, 3));
}

/* Small ones: a minute sees about ten reserves. */
static void make_limit(unsigned org)
{
    struct proto_command c =
        command(one_in(3) ? PROTO_CMD_limit_delete : PROTO_CMD_limit_put, org, w.operator);
    struct proto_limit_put v = {.selector = proto_str_of("")};
    static const uint8_t scopes[] = {PROTO_SCOPE_org, PROTO_SCOPE_team, PROTO_SCOPE_key,
                                     PROTO_SCOPE_customer};
    v.scope = scopes[rnd(4)];
    if (v.scope == PROTO_SCOPE_team || v.scope == PROTO_SCOPE_key)
        v.subject = 1 + (uint32_t)rnd(4);
    else if (v.scope == PROTO_SCOPE_customer)
        v.selector = pick_name(customers + 1, 4);
    v.rpm = one_in(2) ? 1 + (uint32_t)rnd(6) : 0;
    v.tpm = one_in(2) ? 1 + (uint32_t)rnd(5000000) : 0;
    v.parallel = one_in(3) ? 1 + (uint32_t)rnd(12) : 0;
    v.given = one_in(2) ? (uint32_t)rnd(128) : 0;
    v.strict = one_in(3);
    v.skip_cache_reads = later_field(8);
    if (!one_in(4))
        v.given = 256 | (v.given ? v.given : 127);
    if (shadow_level(&w.shadow) >= 17 && later_field(18))
        add_target(&v);
    if (v.selector.n > 0 && *v.selector.p != '*' && one_in(2) && later_field(21))
        v.inherits = 2 * (uint32_t)rnd(32);
    if (c.head.kind == PROTO_CMD_limit_put) {
        c.body.limit_put = v;
    } else {
        c.body.limit_delete = (struct proto_limit_delete){
            .scope = v.scope, .subject = v.subject, .selector = v.selector, .reason = v.selector};
        memcpy(&c.body.limit_delete.models, &v.models, sizeof v.models);
    }
    if (w.shadow.org[org].limits + BATCH < SHADOW_LIMITS && !only_credit_binds(org))
        send(&c);
}

static void name_key(uint32_t n, char public[16])
{
    snprintf(public, 16, "0000k%u", n);
}

/* Sometimes to a secret that a key has, which is refused. */
static void make_operator(unsigned org)
{
    uint32_t taken = w.live_secret[org][any_key(org)];
    struct proto_command c = command(PROTO_CMD_operator_rotate, 0, w.operator);
    memset(&c.head.org, 0, sizeof c.head.org);
    c.body.operator_rotate.secret =
        secret_of(taken && one_in(4) ? taken : FIRST_OPERATOR + (uint32_t)rnd(4));
    send(&c);
}

void make_reset_and_note(void)
{
    static const char signature[PROTO_SIGNATURE_BYTES];
    static const char *const names[] = {"a", "b", "added_edge/0"};
    struct proto_command c = command(PROTO_CMD_setting_note, 0, w.operator);
    memset(&c.head.org, 0, sizeof c.head.org);
    c.body.setting_note =
        (struct proto_setting_note){.name = proto_str_of(names[rnd(3)]), .machine = rnd(2)};
    send(&c);
    c.head.kind = PROTO_CMD_operator_reset;
    c.body.operator_reset =
        (struct proto_operator_reset){.secret = secret_of(FIRST_OPERATOR + (uint32_t)rnd(4)),
                                      .signature = {signature, sizeof signature}};
    if (!one_in(8))
        c.head.cred = (struct proto_hash){{0}};
    send(&c);
}

void make_attempt(void)
{
    static const uint8_t kinds[] = {PROTO_CMD_org_resume, PROTO_CMD_org_resume,
                                    PROTO_CMD_team_delete, PROTO_CMD_repeat_end, PROTO_CMD_tally};
    struct proto_command c = command(kinds[rnd(sizeof kinds)], 0, w.operator);
    c.head.id = fresh_id(w.clock_us);
    c.head.attempt.n = 1;
    c.head.attempt.e[0] = (struct proto_attempt){.key = secret_of(1 + (uint32_t)rnd(SHADOW_REQUESTS)),
                                                 .digest = secret_of(1 + one_in(6)),
                                                 .id = {{(uint8_t)(1 + rnd(2))}},
                                                 .steps = (uint32_t)rnd(3),
                                                 .answer = proto_str_of(one_in(5) ? "" : "sealed")};
    if (c.head.kind == PROTO_CMD_repeat_end)
        c.body.repeat_end.status = 200;
    if (c.head.kind == PROTO_CMD_team_delete)
        c.body.team_delete.team = 99;
    if (c.head.kind == PROTO_CMD_tally) {
        c.head.cred = secret_of(w.live_secret[0][any_key(0)]);
        c.body.tally = (struct proto_tally){.calls = 3, .status = 429};
    }
    send(&c);
    if (one_in(4))
        send(&c);
}

void make_key(unsigned org)
{
    struct shadow_org *o = &w.shadow.org[org];
    static char public[BATCH][16];
    uint32_t n = w.secrets + FIRST_KEY;
    struct proto_command c;
    name_key(n, public[w.n]);
    if (o->keys + 2 * BATCH < SHADOW_KEYS && (o->keys < 3 || one_in(3))) {
        c = command(PROTO_CMD_key_create, org, w.operator);
        c.head.id = fresh_id(w.clock_us);
        c.body.key_create = (struct proto_key_create){
            .team = (uint32_t)rnd(3), .public = proto_str_of(public[w.n]), .secret = secret_of(n)};
        c.body.key_create.label = proto_str_of("");
        if (one_in(3) && o->budgets + 2 * BATCH < SHADOW_BUDGETS) {
            c.body.key_create.label = proto_str_of("cap");
            c.body.key_create.window = (uint8_t)(1 + rnd(PROTO_WINDOW_LAST));
            c.body.key_create.budget = (int64_t)rnd((uint64_t)w.scale * 40);
        }
        c.body.key_create.blocked = w.shadow.index > 8 && later_field(7) && one_in(4);
        if (w.shadow.index > 8 && later_field(11)) {
            c.body.key_create.children = 5 * (uint32_t)rnd(2);
            c.body.key_create.no_children = one_in(4);
        }
        c.body.key_create.env = pick_name(envs, 4);
        if (w.shadow.index > 8 && later_field(21))
            c.body.key_create.customer = pick_name(customers, 5);
        c.body.key_create.expires_us = one_in(6) ? w.clock_us + 20 * DAY : 0;
        c.body.key_create.models.n = one_in(4);
        c.body.key_create.models.e[0].model = or_called_name(proto_str_of("model-a"));
    } else if (one_in(3)) {
        c = command(PROTO_CMD_key_set, org, w.operator);
        c.body.key_set = (struct proto_key_set){.key = any_key(org) + one_in(10),
                                                .label = proto_str_of(""),
                                                .env = pick_name(envs, 4),
                                                .expires_us = one_in(6) ? w.clock_us + 20 * DAY : 0,
                                                .given = one_in(2) ? (uint32_t)rnd(32) : 0};
        if (later_field(21)) {
            c.body.key_set.customer = pick_name(customers, 5);
            c.body.key_set.given |= (uint32_t)rnd(2) << offsetof(struct proto_key_set_nth, customer);
        }
        c.body.key_set.models.n = one_in(4);
        c.body.key_set.models.e[0].model = proto_str_of(w.shadow.index % 2 ? "model-a" : "*-a");
    } else if (one_in(3)) {
        c = command(PROTO_CMD_key_revoke, org, w.operator);
        c.body.key_revoke.key = any_key(org) + one_in(10);
        c.body.key_revoke.reason = proto_str_of("");
    } else {
        c = command(PROTO_CMD_key_rotate, org, w.operator);
        c.body.key_rotate =
            (struct proto_key_rotate){.key = any_key(org),
                                      .public = proto_str_of(public[w.n]),
                                      .secret = secret_of(n),
                                      .overlap_s = one_in(2) ? (uint32_t)rnd(86400) : 0};
    }
    if (w.shadow.creds + BATCH < SHADOW_CREDS) {
        w.secrets++;
        send(&c);
    }
}

static void make_prices(void)
{
    uint8_t rows[PROTO_PRICE_MAX];
    const uint64_t row = one_in(4) ? rnd(SHADOW_MODELS) : w.shadow.pending % SHADOW_MODELS;
    struct proto_price p = {
        .model = proto_str_of(rows_of_prices[row]), .max_input = 1000, .max_output = 1000};
    struct proto_writer writer = proto_writer_over(rows, sizeof rows);
    p.points.n = 2;
    p.points.e[0] = (struct proto_point){.unit = PROTO_UNIT_input,
                                         .price = (int64_t)rnd(INT64_C(1000000000000))};
    p.points.e[1] = (struct proto_point){.unit = PROTO_UNIT_output,
                                         .price = (int64_t)rnd(INT64_C(20000000000000))};
    for (uint32_t i = 0; of_batches() && i < 2; i++)
        p.points.e[p.points.n++] =
            (struct proto_point){PROTO_CLASS_batch, PROTO_UNIT_input, i * SHADOW_TIER,
                                 (int64_t)rnd(INT64_C(1000000000000))};
    proto_price_put(&writer, &p);
    struct proto_command c = command(PROTO_CMD_price_import, 0, w.operator);
    memset(&c.head.org, 0, sizeof c.head.org);
    if (of_providers() && one_in(3))
        send_as_editor(&c);
    c.body.price_import =
        (struct proto_price_import){.version = w.shadow.version + (one_in(20) ? 0 : 1),
                                    .source = proto_str_of(one_in(10) ? "other" : "sim"),
                                    .first = one_in(10) ? 1 : w.shadow.pending + 1,
                                    .count = 1,
                                    .last = one_in(3),
                                    .rows = {(const char *)rows, (uint32_t)writer.n}};
    if (w.shadow.version + BATCH + 1 < SHADOW_VERSIONS)
        send(&c);
}

static void make_org(unsigned org)
{
    struct proto_command c;
    if (one_in(2)) {
        c = command(one_in(3) ? PROTO_CMD_org_pause : PROTO_CMD_org_resume, org, w.operator);
        c.body.org_pause.reason = proto_str_of("");
    } else {
        c = command(PROTO_CMD_org_set, org, w.operator);
        c.body.org_set = (struct proto_org_set){
            .name = proto_str_of("sim"),
            .billing_day =
                (uint8_t)(time_goes_back() ? w.shadow.org[org].billing_day : 1 + rnd(28)),
            .fee_ppm = one_in(2) ? (uint32_t)rnd(100000) : 0,
            .allow_unpriced = !one_in(3),
            .unconfirmed_s = one_in(4) ? 0 : 1 + (uint32_t)rnd(1800),
            .waive_unconfirmed = one_in(4),
            .overrun_limit = one_in(4) ? 0 : amount(),
            .allow_provider_cost = !one_in(4),
            .new_names = (uint32_t)rnd(4),
            .low_balance = one_in(2) ? (int64_t)rnd((uint64_t)w.scale * 10) : 0,
            .utc_offset = time_goes_back() ? w.shadow.org[org].utc_offset : (int64_t)rnd(27) - 12,
            .given = one_in(2) ? (uint32_t)rnd(1 << 15) : 0};
        if (one_in(2)) {
            c.body.org_set.max_rpm = one_in(2) ? 3 + (uint32_t)rnd(8) : 0;
            c.body.org_set.max_tpm = one_in(2) ? 1 + (uint32_t)rnd(5000000) : 0;
            c.body.org_set.max_parallel = one_in(3) ? 1 + (uint32_t)rnd(12) : 0;
        }
        if (!time_goes_back() && later_field(3))
            add_zone(&c.body.org_set);
        if (later_field(4))
            add_credit_line(&c.body.org_set);
        if (later_field(8)) {
            c.body.org_set.provisional_prices = !one_in(4);
            c.body.org_set.given |= 1u << offsetof(struct proto_org_set_nth, provisional_prices);
        }
        if (later_field(18))
            add_ceiling(&c.body.org_set);
    }
    send(&c);
}

void make_level(void)
{
    struct proto_command c = command(PROTO_CMD_feature_level, 0, w.operator);
    memset(&c.head.org, 0, sizeof c.head.org);
    c.body.feature_level.level = shadow_level(&w.shadow) + 1;
    send(&c);
}

/* The clocks were ahead, by minutes or by months. */
static void make_time(void)
{
    static const int64_t spans[] = {HOUR, 5 * HOUR, DAY, 3 * DAY, 40 * DAY, 200 * DAY};
    struct proto_command c = command(PROTO_CMD_cluster_set_time, 0, w.operator);
    memset(&c.head.org, 0, sizeof c.head.org);
    int64_t time_us = w.clock_us - (int64_t)rnd((uint64_t)spans[rnd(6)]);
    c.head.id = fresh_id(time_us);
    c.body.cluster_set_time =
        (struct proto_cluster_set_time){time_us, proto_str_of("the clocks were ahead")};
    send(&c);
    w.clock_us = time_us;
}

/* A retry, or another command with the same id. */
static void make_again(void)
{
    struct sent s;
    struct proto_command c;
    if (w.olds == 0)
        return;
    unsigned kept = w.olds < OLD ? w.olds : OLD;
    s = w.old[(w.olds - 1 - rnd(one_in(2) ? kept : kept < 20 ? kept : 20)) % OLD];
    if (one_in(10) && proto_command_get(s.bytes, s.n, &c, NULL)) {
        struct sent other;
        struct proto_writer writer = proto_writer_over(other.bytes, sizeof other.bytes);
        c.head.deadline_us++;
        if (!proto_command_put(&writer, &c))
            shadow_fail("a command cannot be encoded again");
        other.n = (uint32_t)writer.n;
        send_sealed(&other);
        return;
    }
    send_sealed(&s);
}

void make_one(void)
{
    unsigned org = (unsigned)rnd(SHADOW_FIRST_ORGS);
    uint64_t n = rnd(100);
    if (!w.people.again && one_in(of_children() && shadow_level(&w.shadow) >= 11 ? 2 : 50))
        make_children();
    else if (w.people.again || one_in(shadow_level(&w.shadow) < 5 ? 50 : of_people() ? 2 : 10))
        make_people();
    else if (of_providers() && one_in(5))
        make_providers();
    else if (one_in(shadow_level(&w.shadow) < 6 ? 100 : of_billing() ? 2 : 10))
        make_billing();
    else if (one_in(of_batches() && shadow_level(&w.shadow) >= 7 ? 3 : 100))
        make_batches(org);
    else if (only_credit_binds(org) && shadow_level(&w.shadow) >= 9 && !one_in(3))
        make_credit(org);
    else if (one_in(20))
        make_login(org);
    else if (n < 36)
        make_reserve(org);
    else if (n < 56)
        make_settle(org);
    else if (n < 64)
        make_release(org);
    else if (n < 65 && one_in(2))
        make_tally(org);
    else if (n < 70)
        make_extend();
    else if (n < 71)
        make_end();
    else if (n < 78)
        make_money(org);
    else if (n < 81)
        make_adjust();
    else if (n < 84)
        make_budget(org);
    else if (n < 86)
        make_key(org);
    else if (n < 88)
        make_prices();
    else if (n < 89 && time_goes_back() && one_in(8))
        make_time();
    else if (n < 89)
        make_org(only_credit_binds(org) ? 1 : org);
    else if (n < 90 && one_in(4))
        make_operator(org);
    else if (n < 91)
        make_limit(org);
    else if (n < 92)
        make_raise(org);
    else if (n < 95)
        make_outbox(org);
    else if (n < 97)
        make_guardrail(org);
    else
        make_again();
}

/* ---- time ---- */
/* Moves to a time at which something ends, or a microsecond before or after it. */
static void to_a_boundary(void)
{
    if (w.shadow.holds == 0)
        return;
    const struct shadow_hold *h = &w.shadow.hold[rnd(w.shadow.holds)];
    const int64_t ends[] = {h->deadline_us,
                            h->deadline_us,
                            h->deadline_us + LATE,
                            h->keep_us,
                            h->created_us + DAY,
                            h->lines ? h->line[0]->end_us : 0,
                            h->lines ? h->line[h->lines - 1]->end_us : 0,
                            w.shadow.grace_until_us};
    const int64_t end = of_people() && one_in(2)    ? people_boundary()
                        : of_billing() && one_in(2) ? billing_boundary()
                        : of_children() && one_in(3) ? children_boundary()
                        : of_batches() && one_in(2) ? batch_boundary()
                                                    : ends[rnd(8)],
                  step = (int64_t)rnd(3) - 1;
    if (end == INT64_MAX) /* never */
        return;
    int64_t t = end + step - w.shadow.behind_us;
    if (t > w.clock_us && t < w.clock_us + 9 * DAY && (t < w.clock_us + HOUR || one_in(6)))
        w.clock_us = t;
}

void pass_time(void)
{
    if (one_in(4)) {
        to_a_boundary();
        return;
    }
    const int64_t month_us = new_month_at_stake();
    if (month_us && one_in(60))
        w.clock_us = month_us;
    static const int64_t jumps[] = {HOUR, HOUR, HOUR, 9 * HOUR, DAY, 8 * DAY, 33 * DAY};
    if (one_in(60))
        w.clock_us += (int64_t)rnd((uint64_t)jumps[rnd(7)]);
    else if (!one_in(4))
        w.clock_us += (int64_t)rnd((uint64_t)(20 * SECOND));
    if (one_in(150)) {
        w.term += 1 + rnd(2);
        if (one_in(2)) { /* a new leader's barrier, or a restore's configuration */
            const uint64_t terms = w.term - w.rig.log[w.rig.entries - 1].term;
            const bool restores = w.shadow.index % 4 != 0;
            rig_skip(&w.rig, w.term, restores ? ENTRY_CHANGE : ENTRY_BARRIER);
            w.shadow.index++;
            if (restores)
                shadow_restore(&w.shadow, terms);
        }
    }
}

/* ---- the beginning ---- */
void learn_secrets(void)
{
    w.operator= secret_number(&w.shadow.operator_hash);
    for (const struct shadow_cred *c = w.shadow.cred; c < w.shadow.cred + w.shadow.creds; c++)
        if (!c->stale)
            w.live_secret[c->org][c->key] = secret_number(&c->hash);
}

void make_begin(void)
{
    w.operator= FIRST_OPERATOR;
    struct proto_command c = command(PROTO_CMD_genesis, 0, 0);
    memset(&c.head.org, 0, sizeof c.head.org);
    c.body.genesis = (struct proto_genesis){.cluster = shadow_org_id(99),
                                            .machine = PROTO_MACHINE_VERSION,
                                            .seed = secret_of(77),
                                            .operator_hash = secret_sealed(w.operator)};
    send(&c);
    for (unsigned org = 0; org < SHADOW_FIRST_ORGS; org++) {
        c = command(PROTO_CMD_org_create, org, w.operator);
        c.head.id = fresh_id(w.clock_us);
        c.body.org_create = (struct proto_org_create){.name = proto_str_of("sim"),
                                                      .billing_day = (uint8_t)(1 + rnd(28)),
                                                      .fee_ppm = org ? 40000 : 0,
                                                      .allow_unpriced = true,
                                                      .unconfirmed_s = 600,
                                                      .overrun_limit = w.scale,
                                                      .allow_provider_cost = true,
                                                      .new_names = 2,
                                                      .low_balance = w.scale * 3,
                                                      .utc_offset = (int64_t)rnd(27) - 12};
        send(&c);
        for (int i = 0; i < 2; i++) {
            c = command(PROTO_CMD_team_create, org, w.operator);
            c.head.id = fresh_id(w.clock_us);
            c.body.team_create.name = proto_str_of("team");
            send(&c);
        }
    }
}
