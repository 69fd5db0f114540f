/* SPDX-License-Identifier: Apache-2.0
 * Simulated edges, each with one call at a time, and an administrator. They repeat commands with
 * the same bytes, sometimes late and twice. They follow the leader or insist on an old one. They
 * may die between reserve and settle.
 */
#include "tests/sim/world.h"

#include "proto/base/check.h"
#include "proto/message/envelope.h"
#include "proto/rules/alert.h"
#include "proto/rules/budget.h"

#include <stdio.h>
#include <stdlib.h>

#define USD INT64_C(1000000000)

enum {
    OPERATOR = 1,
    TOKEN = 5000,
    FIRST_KEY = 10000,
    TIMEOUT_MS = 700,
    ADMIN = 0,
    KEYS = 2, /* that make calls. Later ones only get budgets, and are revoked */
    SPARE_KEYS = 10,
    SETUP = 12, /* commands of the administrator before the callers begin */
    CALM_MS = 6000
};

static struct proto_str S(const char *s) {
    return proto_str_of(s);
}

/* The id of a command contains its number. */
static struct proto_command
begin(struct sim_world *w, unsigned kind, uint32_t *number)
{
    struct proto_command c;
    memset(&c, 0, sizeof c);
    int64_t ms = sim_true_us(w) / 1000;
    if (w->commands + 1 >= SIM_COMMANDS) {
        *number = 0;
        return c;
    }
    *number = ++w->commands;
    for (int i = 5; i >= 0; i--, ms >>= 8)
        c.head.id.b[i] = (uint8_t)ms;
    c.head.id.b[6] = 0x70;
    c.head.id.b[8] = 0x80;
    c.head.id.b[9] = 0x51;
    memcpy(c.head.id.b + 12, number, sizeof *number);
    c.head.kind = (uint8_t)kind;
    c.head.ip = S("");
    return c;
}

static void finish(struct sim_world *w, const struct proto_command *c, uint32_t number)
{
    uint8_t bytes[4096];
    struct proto_writer out = proto_writer_over(bytes, sizeof bytes);
    CHECK(proto_command_put(&out, c) && !out.full);
    w->command[number] = (struct sim_command){
        .kind = c->head.kind, .bytes = sim_copy(w, bytes, out.n), .n = (uint32_t)out.n};
}

/* ---- the administrator ---- */

/* Each session has a counter of its own. */
static void admin_sessions(struct sim_world *w, struct proto_command *c)
{
    c->body.budget_put =
        (struct proto_budget_put){.scope = PROTO_SCOPE_session,
                                  .selector = S("*"),
                                  .window = PROTO_WINDOW_daily,
                                  .limit = (int64_t)(5 + sim_below(&w->random, 20)) * USD,
                                  .mode = PROTO_MODE_hard_block,
                                  .override = true,
                                  .label = S("cap"),
                                  .alerts = S("\x32\x50\x64")};
}

static void admin_mode(struct sim_world *w, struct proto_budget_put *b, bool first)
{
    b->downgrade_to = S("");
    if (first || sim_permille(&w->random, 200)) {
        b->mode = PROTO_MODE_auto_downgrade;
        b->soft_limit = b->limit / 8;
        b->downgrade_to = S("model-b");
    } else if (sim_permille(&w->random, 250)) {
        b->mode = PROTO_MODE_throttle;
        b->soft_limit = b->limit / 8;
        b->rpm = 1 + sim_below(&w->random, 20);
    }
}

static void admin_budget(struct sim_world *w, struct proto_command *c, unsigned scope,
                         unsigned window, int64_t limit)
{
    c->body.budget_put = (struct proto_budget_put){
        .scope = (uint8_t)scope,
        .subject = scope == PROTO_SCOPE_key ? 1 + sim_below(&w->random, KEYS) : 0,
        .selector = S(""),
        .window = (uint8_t)window,
        .limit = limit,
        .mode = PROTO_MODE_hard_block,
        .status = 402,
        .override = true,
        .label = S("cap"),
        .alerts = S("\x32\x50\x64")};
}

/* The next step of the newest key that makes no calls: it is made, gets a budget that names a cheaper
 * model of its own, and is revoked. Then comes the next key. */
static unsigned spare_key_step(void)
{
    const struct shadow_org *o = &truth_shadow()->org[0];
    if (o->keys <= KEYS || o->key[o->keys].revoked)
        return o->keys < SPARE_KEYS ? PROTO_CMD_key_create : PROTO_CMD_deposit;
    for (uint32_t i = 1; i <= o->budgets; i++)
        if (o->budget[i].scope == PROTO_SCOPE_key && o->budget[i].subject == o->keys)
            return PROTO_CMD_key_revoke;
    return PROTO_CMD_budget_put;
}

static void spare_key_budget(struct sim_world *w, struct proto_command *c, int64_t limit)
{
    static const char *const cheaper[] = {"model-b", "model-c", "model-d", "model-e"};
    admin_budget(w, c, PROTO_SCOPE_key, PROTO_WINDOW_hourly, limit);
    c->body.budget_put.subject = truth_shadow()->org[0].keys;
    c->body.budget_put.mode = PROTO_MODE_auto_downgrade;
    c->body.budget_put.downgrade_to = S(cheaper[sim_below(&w->random, 4)]);
}

/* Two rows, one in each command. A token of input costs a cent, or more with the option. */
static void admin_price(struct proto_command *c, bool option)
{
    static uint8_t row[PROTO_PRICE_MAX];
    struct proto_writer out = proto_writer_over(row, sizeof row);
    struct proto_price p = {.model = S(option ? "model-a+us" : "model-a"),
                            .max_input = 1000,
                            .max_output = 1000,
                            .points.n = 2};
    p.points.e[0] = (struct proto_point){.unit = PROTO_UNIT_input,
                                         .price = USD / 1000 * USD * (option ? 11 : 10)};
    p.points.e[1] = (struct proto_point){.unit = PROTO_UNIT_output, .price = USD};
    proto_price_put(&out, &p);
    c->head.org = (struct proto_uuid){{0}};
    c->body.price_import =
        (struct proto_price_import){.version = 1,
                                    .source = S("sim"),
                                    .first = option ? 2 : 1,
                                    .count = 1,
                                    .last = option,
                                    .rows = {(const char *)row, (uint32_t)out.n}};
}

/* What couriers send. One of them has the outbox, and reports. */
static void courier_command(struct sim_world *w, struct proto_command *c)
{
    c->head.org = (struct proto_uuid){{0}};
    if (c->head.kind == PROTO_CMD_outbox_lease)
        c->body.outbox_lease =
            (struct proto_outbox_lease){.cluster = w->cluster.uuid,
                                        .holder = 1 + sim_below(&w->random, 2),
                                        .ttl_us = 1000 * (int64_t)sim_below(&w->random, 3000)};
    else
        truth_report(w, &c->body.outbox_report);
}

static unsigned later_kind(struct sim_world *w)
{
    static const unsigned kinds[] = {
        PROTO_CMD_deposit,      PROTO_CMD_deposit,       PROTO_CMD_grant,
        PROTO_CMD_refund,       PROTO_CMD_budget_put,    PROTO_CMD_org_pause,
        PROTO_CMD_org_resume,   PROTO_CMD_org_resume,    PROTO_CMD_limit_put,
        PROTO_CMD_limit_put,    PROTO_CMD_org_set,       PROTO_CMD_outbox_lease,
        PROTO_CMD_outbox_lease, PROTO_CMD_outbox_report, PROTO_CMD_outbox_report,
        PROTO_CMD_budget_raise};
    if (sim_permille(&w->random, 250))
        return w->faulty && sim_permille(&w->random, 400) ? PROTO_CMD_cluster_transfer
                                                          : PROTO_CMD_feature_level;
    return kinds[sim_below(&w->random, sizeof kinds / sizeof kinds[0])];
}

static uint32_t admin_command(struct sim_world *w, unsigned setup)
{
    static const unsigned script[SETUP] = {
        PROTO_CMD_org_create,  PROTO_CMD_team_create,  PROTO_CMD_key_create,
        PROTO_CMD_key_create,  PROTO_CMD_deposit,      PROTO_CMD_budget_put,
        PROTO_CMD_budget_put,  PROTO_CMD_budget_put,   PROTO_CMD_budget_put,
        PROTO_CMD_channel_put, PROTO_CMD_price_import, PROTO_CMD_price_import};
    char public[16];
    uint32_t number;
    bool early = setup < SETUP;
    const bool spare = !early && sim_permille(&w->random, 250);
    unsigned kind = early ? script[setup] : spare ? spare_key_step() : later_kind(w);
    struct proto_command c = begin(w, kind, &number);
    if (number == 0)
        return 0;
    if (!proto_command_cluster(kind))
        c.head.org = shadow_org_id(0);
    c.head.cred = secret_of(OPERATOR);
    int64_t amount = (int64_t)(1 + sim_below(&w->random, 40)) * USD;
    switch (kind) {
    case PROTO_CMD_org_create:
        c.body.org_create = (struct proto_org_create){.name = S("acme"),
                                                      .billing_day = 1,
                                                      .fee_ppm = 40000,
                                                      .allow_unpriced = true,
                                                      .unconfirmed_s = 2,
                                                      .overrun_limit = USD / 100,
                                                      .allow_provider_cost = true,
                                                      .new_names = 2,
                                                      .max_rpm = sim_below(&w->random, 200),
                                                      .low_balance = 10 * USD};
        break;
    case PROTO_CMD_org_set:
        c.body.org_set =
            (struct proto_org_set){.name = S(""),
                                   .fee_ppm = sim_below(&w->random, 50000),
                                   .given = 1u << offsetof(struct proto_org_set_nth, fee_ppm)};
        if (shadow_level(truth_shadow()) >= PROTO_LEVEL_CREDIT) {
            c.body.org_set.credit_line = amount - USD;
            c.body.org_set.given |= 1u << offsetof(struct proto_org_set_nth, credit_line);
        }
        break;
    case PROTO_CMD_team_create:
        c.body.team_create.name = S("a");
        break;
    case PROTO_CMD_key_revoke:
        c.body.key_revoke =
            (struct proto_key_revoke){.key = truth_shadow()->org[0].keys, .reason = S("")};
        break;
    case PROTO_CMD_price_import:
        admin_price(&c, setup == SETUP - 1);
        break;
    case PROTO_CMD_key_create: {
        const uint32_t key = early ? setup - 2 : KEYS + number;
        (void)snprintf(public, sizeof public, "0000k%u", (unsigned)key);
        c.body.key_create = (struct proto_key_create){.team = 1,
                                                      .public = S(public),
                                                      .secret = secret_of(FIRST_KEY + key),
                                                      .label = S("ci"),
                                                      .env = S("")};
        break;
    }
    case PROTO_CMD_budget_put:
        if (spare) {
            spare_key_budget(w, &c, amount * 2);
            break;
        }
        if (setup == 8) {
            admin_sessions(w, &c);
            break;
        }
        admin_budget(w, &c, setup == 5 || !early ? PROTO_SCOPE_org : PROTO_SCOPE_key,
                     setup == 7 || sim_permille(&w->random, 500) ? PROTO_WINDOW_hourly
                                                                 : PROTO_WINDOW_absolute,
                     amount * 2);
        admin_mode(w, &c.body.budget_put, setup == 5);
        c.body.budget_put.forecast_alert = shadow_level(truth_shadow()) >= PROTO_LEVEL_BILLING;
        break;
    case PROTO_CMD_budget_raise:
        c.body.budget_raise = (struct proto_budget_raise){
            .budget = 1 + sim_below(&w->random, 3), .name = S(""), .amount = amount};
        break;
    case PROTO_CMD_limit_put:
        c.body.limit_put = (struct proto_limit_put){.scope = PROTO_SCOPE_key,
                                                    .subject = 1 + sim_below(&w->random, KEYS),
                                                    .selector = S(""),
                                                    .rpm = 1 + sim_below(&w->random, 40),
                                                    .tpm = 1000 + sim_below(&w->random, 40000),
                                                    .parallel = 1 + sim_below(&w->random, 20),
                                                    .strict = sim_permille(&w->random, 300)};
        break;
    case PROTO_CMD_channel_put:
        c.body.channel_put = (struct proto_channel_put){
            .kind = PROTO_CHANNEL_webhook, .label = S("ops"), .hint = S("h"), .sealed = S("to")};
        break;
    case PROTO_CMD_outbox_lease:
    case PROTO_CMD_outbox_report:
        courier_command(w, &c);
        break;
    case PROTO_CMD_feature_level:
        c.body.feature_level.level = 1 + sim_below(&w->random, SIM_LEVELS);
        break;
    case PROTO_CMD_cluster_transfer:
        c.body.cluster_transfer.node = sim_below(&w->random, (unsigned)w->n + 1);
        w->counters.transfers_commanded++;
        break;
    case PROTO_CMD_org_pause:
    case PROTO_CMD_org_resume:
        c.body.org_pause.reason = S("drill");
        break;
    default:
        c.body.deposit = (struct proto_deposit){
            .amount = early ? 40 * USD : amount / 4, .reference = S(""), .reason = S("money")};
    }
    finish(w, &c, number);
    return number;
}

/* The operator who adds and removes nodes. */
static uint32_t change_command(struct sim_world *w)
{
    uint32_t number;
    int node;
    unsigned kind = members_wish(w, &node);
    if (kind == 0)
        return 0;
    struct proto_command c = begin(w, kind, &number);
    if (number == 0)
        return 0;
    c.head.cred = secret_of(OPERATOR);
    if (kind == PROTO_CMD_cluster_add)
        c.body.cluster_add =
            (struct proto_cluster_add){(uint32_t)node, S(w->cluster.nodes[node - 1].peer)};
    else if (kind == PROTO_CMD_cluster_remove)
        c.body.cluster_remove = (struct proto_cluster_remove){(uint32_t)node, S("drill")};
    else
        c.body.cluster_transfer.node = (uint32_t)node;
    finish(w, &c, number);
    return number;
}

/* ---- people and billing ---- */

static struct sim_random *dice;

static uint64_t below(uint64_t n)
{
    return sim_below(dice, (unsigned)n);
}

static bool of_billing(const struct sim_world *w)
{
    return w->seed % 4 == 1;
}

/* Every fourth seed has people, and another fourth has billing. Below their level their commands are
 * refused, so they are rare. */
static bool people_act(struct sim_world *w)
{
    const bool in_force =
        shadow_level(truth_shadow()) >= (of_billing(w) ? PROTO_LEVEL_BILLING : PROTO_LEVEL_PEOPLE);
    return w->seed % 2 == 1 && w->caller[ADMIN].setup == SETUP &&
           sim_permille(&w->random, in_force ? 900 : 20);
}

static uint32_t people_command(struct sim_world *w)
{
    uint32_t number;
    struct proto_command c = begin(w, PROTO_CMD_tally, &number); /* for its id */
    if (number == 0)
        return 0;
    if (!(of_billing(w) ? billing_draw : people_draw)(&w->people, &c)) {
        w->commands--;
        return 0;
    }
    finish(w, &c, number);
    return number;
}

/* A personal key, in most calls of an org that has one. */
static uint32_t key_secret(struct sim_world *w)
{
    const struct shadow *s = truth_shadow();
    const uint32_t key = people_key(&w->people, 0);
    for (unsigned i = key && sim_permille(&w->random, 750) ? s->creds : 0; i-- > 0;)
        if (s->cred[i].org == 0 && s->cred[i].key == key)
            return secret_number(&s->cred[i].hash);
    return FIRST_KEY + sim_below(&w->random, KEYS);
}

/* ---- calls ---- */

/* Whether a field of level 2 is sent. Below that level it is refused, so it is rare. */
static bool later_field(struct sim_world *w)
{
    return sim_permille(&w->random, shadow_level(truth_shadow()) >= 2 ? 400 : 20);
}

static uint32_t reserve(struct sim_world *w, struct sim_caller *k)
{
    static const char *const sessions[] = {"", "", "s1", "s2", "s3", "s4"};
    uint32_t number;
    struct proto_command c = begin(w, PROTO_CMD_reserve, &number);
    if (number == 0)
        return 0;
    k->amount = (int64_t)(1 + sim_below(&w->random, 900)) * USD / 100;
    k->hold = c.head.id;
    c.head.cred = secret_of(key_secret(w));
    if (sim_permille(&w->random, 300))
        c.head.deadline_us = sim_true_us(w) + 1000 * (int64_t)sim_below(&w->random, 3000);
    c.body.reserve =
        (struct proto_reserve){.token = secret_of(TOKEN),
                               .ttl_us = 1000 * (int64_t)(500 + sim_below(&w->random, 8000)),
                               .flags = PROTO_RESERVE_UNPRICED,
                               .tokens = sim_below(&w->random, 2000),
                               .most_tokens = 2000 + sim_below(&w->random, 2000),
                               .replaces = k->released,
                               .customer = S(""),
                               .user = S(""),
                               .agent = S(""),
                               .env = S(""),
                               .session = S(sessions[sim_below(&w->random, 6)])};
    c.body.reserve.rules_version =
        sim_permille(&w->random, 20) ? 0 : truth_shadow()->org[0].rules_version;
    c.body.reserve.price_version = sim_permille(&w->random, 300) ? 0 : truth_shadow()->version;
    c.body.reserve.candidates.n = 1 + (uint32_t)sim_permille(&w->random, 300);
    c.body.reserve.candidates.e[0] =
        (struct proto_candidate){.model = S("model-a"), .amount = k->amount};
    c.body.reserve.candidates.e[1] =
        (struct proto_candidate){.model = S("model-b"), .amount = k->amount / 4};
    if (later_field(w))
        c.body.reserve.candidates.e[c.body.reserve.candidates.n - 1].price = S("model-a");
    k->released = (struct proto_uuid){{0}};
    finish(w, &c, number);
    return number;
}

static uint32_t resolve(struct sim_world *w, const struct sim_caller *k, unsigned kind)
{
    uint32_t number;
    struct proto_command c = begin(w, kind, &number);
    if (number == 0)
        return 0;
    c.head.org = shadow_org_id(0);
    if (kind == PROTO_CMD_settle) {
        int64_t cost = k->amount / 1000 * (int64_t)sim_below(&w->random, 1150);
        c.body.settle = (struct proto_settle){.hold = k->hold,
                                              .token = secret_of(TOKEN),
                                              .source = PROTO_COST_PROVIDER,
                                              .cost = cost};
        if (sim_permille(&w->random, 400)) {
            c.body.settle.source = PROTO_COST_USAGE;
            c.body.settle.units.n = 1;
            c.body.settle.units.e[0] = (struct proto_usage){PROTO_UNIT_input, cost / (USD / 100)};
        }
        c.body.settle.factor_ppm = later_field(w) ? 500000 + sim_below(&w->random, 600000) : 0;
        c.body.settle.option = S(later_field(w) ? "+us" : "");
    } else if (kind == PROTO_CMD_release) {
        c.head.cred = secret_of(FIRST_KEY);
        c.body.release = (struct proto_release){.hold = k->hold, .token = secret_of(TOKEN)};
    } else {
        c.head.cred = secret_of(FIRST_KEY);
        c.body.extend = (struct proto_extend){.hold = k->hold,
                                              .token = secret_of(TOKEN),
                                              .amount = USD / 10,
                                              .ttl_us = 5000000,
                                              .tokens = 2000 + sim_below(&w->random, 2000)};
    }
    finish(w, &c, number);
    return number;
}

/* ---- requests ---- */

static void send_rpc(struct sim_world *w, struct sim_rpc *rpc)
{
    if (rpc->n > 0)
        sim_say(w, "caller %d asks n%d: command %u (%s)%s", rpc->caller, rpc->node, rpc->command[0],
                proto_command_name(w->command[rpc->command[0]].kind),
                rpc->n > 1 ? " and late retries" : "");
    unsigned copies = 1 + sim_often(w, w->rate.dup_request);
    w->counters.requests++;
    while (copies-- > 0) {
        for (unsigned i = 0; i < rpc->n; i++)
            w->command[rpc->command[i]].attempts++;
        if (sim_often(w, w->rate.lose))
            continue;
        uint64_t delay = 1 + sim_below(&w->random, 4);
        if (sim_often(w, w->rate.delay))
            delay += sim_below(&w->random, 3000);
        sim_put(&w->events, w->now_ms + delay, SIM_REQUEST, rpc->node, 0, rpc);
    }
}

/* Returns the version of a direct client, of the previous release or of this one. */
static uint16_t any_version(struct sim_world *w)
{
    static const uint16_t versions[] = {PROTO_ENVELOPE_VERSION, PROTO_LEVEL_FLOOR,
                                        PROTO_LEVEL_LATEST};
    return versions[sim_below(&w->random, sizeof versions / sizeof *versions)];
}

static struct sim_rpc *make_rpc(struct sim_world *w, const struct sim_caller *k, bool stale,
                                unsigned n)
{
    struct sim_rpc *rpc = sim_alloc(w, sizeof *rpc);
    *rpc = (struct sim_rpc){.caller = k->id,
                            .node = k->leader,
                            .attempt = k->attempt,
                            .n = n,
                            .stale = stale,
                            .version = any_version(w),
                            .acked = w->acked};
    return rpc;
}

static void frame(struct sim_world *w, struct sim_rpc *rpc)
{
    static uint8_t bytes[16384];
    struct proto_writer out = proto_writer_over(bytes, sizeof bytes);
    const struct proto_request_head head = {.version = rpc->version,
                                            .cluster = w->cluster.uuid,
                                            .kind = rpc->n > 0 ? PROTO_REQUEST_COMMANDS
                                                               : PROTO_REQUEST_QUERY,
                                            .stale = rpc->stale};
    proto_request_begin(&out, &head, rpc->n > 0 ? rpc->n : 1);
    for (unsigned i = 0; i < rpc->n; i++)
        proto_put_bin(&out, w->command[rpc->command[i]].bytes, w->command[rpc->command[i]].n);
    if (rpc->n == 0) {
        uint8_t query[PROTO_QUERY_MAX];
        struct proto_writer q = proto_writer_over(query, sizeof query);
        struct proto_query v = {.head = {.kind = PROTO_QUERY_orgs, .cred = secret_of(OPERATOR)}};
        if (rpc->budgets) {
            v.head.kind = PROTO_QUERY_budgets;
            v.head.org = shadow_org_id(0);
        }
        CHECK(proto_query_put(&q, &v));
        proto_put_bin(&out, query, q.n);
    }
    CHECK(!out.full);
    rpc->bytes = sim_copy(w, bytes, out.n);
    rpc->len = out.n;
}

static void wake(struct sim_world *w, const struct sim_caller *k, uint64_t ms)
{
    sim_put(&w->events, w->now_ms + ms, SIM_CALLER, k->id, k->attempt, NULL);
}

static void attempt(struct sim_world *w, struct sim_caller *k)
{
    k->attempt++;
    k->waiting = true;
    struct sim_rpc *rpc = make_rpc(w, k, false, 1);
    rpc->command[0] = k->command;
    /* With it go old commands of any caller: late retries. */
    while (rpc->n < SIM_RPC_COMMANDS && sim_permille(&w->random, w->faulty ? 150 : 20))
        rpc->command[rpc->n++] = 1 + sim_below(&w->random, w->commands);
    frame(w, rpc);
    send_rpc(w, rpc);
    wake(w, k, TIMEOUT_MS);
}

static void query(struct sim_world *w, struct sim_caller *k)
{
    struct sim_rpc *rpc = make_rpc(w, k, sim_permille(&w->random, 200), 0);
    rpc->attempt = 0; /* nobody waits for the reply */
    rpc->budgets = sim_permille(&w->random, 150);
    if (sim_permille(&w->random, 300))
        rpc->node = members_any(w);
    frame(w, rpc);
    send_rpc(w, rpc);
}

/* A query and an old command to this node, whoever leads. */
void callers_ask(struct sim_world *w, int node)
{
    for (unsigned n = 0; n <= (w->commands > 0); n++) {
        struct sim_rpc *rpc = make_rpc(w, &w->caller[ADMIN], false, n);
        rpc->attempt = 0;
        rpc->node = node;
        if (n > 0)
            rpc->command[0] = 1 + sim_below(&w->random, w->commands);
        frame(w, rpc);
        send_rpc(w, rpc);
    }
}

void callers_deposit(struct sim_world *w)
{
    enum { DEPOSIT = 4 }; /* Its place in the administrator's script */
    const uint32_t number = admin_command(w, DEPOSIT);
    CHECK(w->command[number].kind == PROTO_CMD_deposit);
    for (int node = 1; node <= w->n; node++) {
        struct sim_rpc *rpc = make_rpc(w, &w->caller[ADMIN], false, 1);
        rpc->attempt = 0;
        rpc->node = node;
        rpc->command[0] = number;
        frame(w, rpc);
        send_rpc(w, rpc);
    }
}

/* ---- what a caller does ---- */

static void idle(struct sim_world *w, struct sim_caller *k, uint64_t ms)
{
    k->attempt++;
    k->step = SIM_IDLE;
    k->waiting = false;
    wake(w, k, ms);
}

static void start_command(struct sim_world *w, struct sim_caller *k, enum sim_step step,
                          uint32_t number)
{
    if (number == 0) {
        idle(w, k, step == SIM_CHANGING ? 100 : 1000);
        return;
    }
    k->step = step;
    k->command = number;
    k->tries = 0;
    attempt(w, k);
}

static void end_hold(struct sim_world *w, struct sim_caller *k)
{
    bool settle = sim_permille(&w->random, 750);
    if (!settle)
        k->released = k->hold;
    start_command(w, k, SIM_ENDING, resolve(w, k, settle ? PROTO_CMD_settle : PROTO_CMD_release));
}

static void act_idle(struct sim_world *w, struct sim_caller *k)
{
    if (w->consensus.committed > SIM_LOG - 500) {
        idle(w, k, 1000);
        return;
    }
    if (k->id == (int)w->callers) {
        start_command(w, k, SIM_CHANGING, change_command(w));
        return;
    }
    if (sim_permille(&w->random, 300))
        query(w, k);
    if (k->id == ADMIN)
        start_command(w, k, SIM_SETUP, admin_command(w, k->setup));
    else if (people_act(w))
        start_command(w, k, SIM_PEOPLE, people_command(w));
    else if (w->caller[ADMIN].setup >= 5)
        start_command(w, k, SIM_RESERVING, reserve(w, k));
    else
        idle(w, k, 100);
}

static int another(struct sim_world *w, const struct sim_caller *k)
{
    return w->members.on ? members_any(w)
                         : 1 + (k->leader + (int)sim_below(&w->random, (unsigned)w->n - 1)) % w->n;
}

/* The attempt has timed out, or it is time for the next step. */
void callers_act(struct sim_world *w, int caller)
{
    struct sim_caller *k = &w->caller[caller];
    if (k->waiting) {
        if (!k->hinted && (!k->stubborn || !w->faulty || sim_permille(&w->random, 100)))
            k->leader = another(w, k);
        k->hinted = false;
        if (++k->tries > 6 && k->step == SIM_RESERVING && w->faulty)
            idle(w, k, 50); /* it gives up, although the hold may exist */
        else
            attempt(w, k);
        return;
    }
    switch (k->step) {
    case SIM_IDLE:
        act_idle(w, k);
        break;
    case SIM_HOLDING:
        if (sim_often(w, 60))
            idle(w, k, 200); /* it died */
        else if (sim_permille(&w->random, 150))
            start_command(w, k, SIM_EXTENDING, resolve(w, k, PROTO_CMD_extend));
        else
            end_hold(w, k);
        break;
    default:
        idle(w, k, 100);
    }
}

static void hold_on(struct sim_world *w, struct sim_caller *k)
{
    k->attempt++;
    k->step = SIM_HOLDING;
    k->waiting = false;
    wake(w, k, 1 + sim_below(&w->random, sim_permille(&w->random, 100) ? 12000 : 400));
}

static void on_done(struct sim_world *w, struct sim_caller *k, unsigned code)
{
    unsigned pause = sim_below(&w->random, w->faulty ? 60 : 300);
    if (!w->faulty && w->now_ms > w->heal_ms + CALM_MS)
        pause = 8 * pause + 400; /* holds still have to expire: that takes time, but no calls */
    switch (k->step) {
    case SIM_SETUP:
        if (code == PROTO_OK && k->setup < SETUP)
            k->setup++;
        idle(w, k, k->setup < SETUP ? 1 : 100 + 4 * pause);
        break;
    case SIM_RESERVING:
        if (code == PROTO_OK)
            hold_on(w, k);
        else
            idle(w, k, 20 + pause);
        break;
    case SIM_PEOPLE:
        idle(w, k, w->now_ms > w->heal_ms + CALM_MS ? pause : 1);
        break;
    case SIM_EXTENDING:
        end_hold(w, k);
        break;
    case SIM_CHANGING:
        members_answer(w, w->command[k->command].kind, code);
        idle(w, k, 100 + sim_below(&w->random, 900));
        break;
    default:
        idle(w, k, pause);
    }
}

void callers_reply(struct sim_world *w, struct sim_rpc *rpc)
{
    struct sim_caller *k = &w->caller[rpc->caller];
    if (!k->waiting || rpc->attempt != k->attempt)
        return; /* too late */
    if (rpc->status == PROTO_REPLY_done) {
        on_done(w, k, rpc->code[0]);
        return;
    }
    if (rpc->status == PROTO_REPLY_expired) {
        idle(w, k, 10);
        return;
    }
    if (rpc->status == PROTO_REPLY_not_leader && w->faulty && k->step == SIM_RESERVING &&
        sim_permille(&w->random, 100)) {
        idle(w, k, 10); /* it was refused, so it must have no effect */
        return;
    }
    k->hinted = rpc->leader > 0 && !(k->stubborn && w->faulty);
    if (k->hinted)
        k->leader = (int)rpc->leader;
    k->attempt++;
    wake(w, k, 20 + sim_below(&w->random, 50));
}

void callers_open(struct sim_world *w)
{
    w->callers = 3 + sim_below(&w->random, SIM_CALLERS - 3);
    w->org_count = SIM_ORGS;
    dice = &w->random;
    w->people =
        (struct people_dice){.s = truth_shadow(), .below = below, .scale = USD, .longest = 8};
    w->command = sim_alloc(w, SIM_COMMANDS * sizeof *w->command);
    for (int i = 0; i < (int)w->callers + w->members.on; i++) {
        w->caller[i] = (struct sim_caller){
            .id = i, .leader = members_any(w), .stubborn = sim_permille(&w->random, 200)};
        wake(w, &w->caller[i], 100 + sim_below(&w->random, 300));
    }
}
