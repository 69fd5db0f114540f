/* SPDX-License-Identifier: Apache-2.0
 * The state machine of money-sim: one org with one key, one price and one ceiling. Commands about
 * an open hold, and their replies, may be lost on the way.
 */
#include "tests/sim/money_sim.h"

#include "ledger/core/state.h"
#include "proto/base/bytes.h"
#include "proto/base/check.h"
#include "proto/rules/budget.h"
#include "tests/sim/secrets.h"

#include <stdio.h>
#include <sys/param.h>

#define START_US INT64_C(1767225600000000) /* 2026-01-01 */
#define TTL_US INT64_C(86400000000)
#define PLENTY_NANOS INT64_C(1000000000000)

enum { BY_OPERATOR = 1, BY_KEY, SEED_SECRET };

static struct core_machine *machine;
static uint64_t ids;
static const struct proto_hash token = {{1}};

static int64_t now_us(void)
{
    return START_US + (int64_t)world.now_ms * 1000;
}

static struct proto_command money_command(unsigned kind)
{
    struct proto_command c;
    memset(&c, 0, sizeof c);
    c.head.kind = (uint8_t)kind;
    c.head.org = (struct proto_uuid){{0xaa, 1, 1}};
    c.head.cred = secret_of(BY_KEY);
    base_put_be(c.head.id.b, (uint64_t)now_us() / 1000, 6);
    c.head.id.b[6] = 0x70;
    base_put_be(c.head.id.b + 8, ++ids, 8);
    return c;
}

/* The result is valid until the next command. */
static const struct proto_result *money_send(const struct proto_command *c)
{
    static uint8_t sealed[PROTO_COMMAND_MAX], payload[PROTO_COMMAND_MAX + 256];
    static struct proto_result r;
    struct proto_writer w = proto_writer_over(sealed, sizeof sealed);
    struct proto_writer entry = proto_writer_over(payload, sizeof payload);
    const struct proto_batch_header h = {
        .format = PROTO_LOG_FORMAT, .machine = PROTO_MACHINE_VERSION, .stamp_us = now_us()};
    struct core_outcome out;
    const char *why;
    CHECK(proto_command_put(&w, c) && proto_command_seal(sealed, w.n, &why));
    proto_batch_begin(&entry, &h, 1);
    proto_batch_add(&entry, sealed, (uint32_t)w.n);
    CHECK(core_machine_apply(machine, machine->at.index + 1, 1, payload, entry.n, &out) == 0);
    CHECK(proto_result_get(out.results + out.items[0].offset, out.items[0].length, &r, NULL));
    return &r;
}

static struct proto_command of_operator(unsigned kind, bool of_org)
{
    struct proto_command c = money_command(kind);
    c.head.cred = secret_of(BY_OPERATOR);
    if (!of_org)
        c.head.org = (struct proto_uuid){{0}};
    return c;
}

static void must(const struct proto_command *c)
{
    const struct proto_result *r = money_send(c);
    if (r->code != PROTO_OK)
        check_fail("%s is refused: %s", proto_command_name(c->head.kind), proto_code_name(r->code));
}

static void open_cluster(void)
{
    struct proto_command c = of_operator(PROTO_CMD_genesis, false);
    c.head.cred = (struct proto_hash){{0}};
    c.body.genesis = (struct proto_genesis){.cluster = {{0xcc, 1, 1}},
                                            .machine = PROTO_MACHINE_VERSION,
                                            .seed = secret_of(SEED_SECRET),
                                            .operator_hash = secret_sealed(BY_OPERATOR)};
    must(&c);
    c = of_operator(PROTO_CMD_feature_level, false);
    c.body.feature_level.level = PROTO_LEVEL_LATEST;
    must(&c);
    uint8_t rows[PROTO_PRICE_MAX];
    struct proto_writer w = proto_writer_over(rows, sizeof rows);
    proto_price_put(&w, &world.row);
    c = of_operator(PROTO_CMD_price_import, false);
    c.body.price_import = (struct proto_price_import){.version = 1,
                                                      .source = proto_str_of("sim"),
                                                      .first = 1,
                                                      .count = 1,
                                                      .last = true,
                                                      .rows = {(const char *)rows, (uint32_t)w.n}};
    must(&c);
}

void money_ledger_open(void)
{
    CHECK(core_machine_new(&machine, &(struct core_config){0}, NULL) == 0);
    ids = 0;
    open_cluster();
    struct proto_command c = of_operator(PROTO_CMD_org_create, true);
    c.body.org_create.name = proto_str_of("org");
    c.body.org_create.fee_ppm = world.fee_ppm;
    c.body.org_create.billing_day = 1;
    must(&c);
    c = of_operator(PROTO_CMD_key_create, true);
    c.body.key_create.public = proto_str_of("0000key1");
    c.body.key_create.secret = secret_of(BY_KEY);
    must(&c);
    c = of_operator(PROTO_CMD_deposit, true);
    c.body.deposit.amount = world.limit == LIMIT_BALANCE ? world.limit_nanos : PLENTY_NANOS;
    c.body.deposit.reference = proto_str_of("first");
    must(&c);
    if (world.limit == LIMIT_BALANCE)
        return;
    c = of_operator(PROTO_CMD_budget_put, true);
    c.body.budget_put = (struct proto_budget_put){.scope = PROTO_SCOPE_org,
                                                  .window = PROTO_WINDOW_absolute,
                                                  .limit = world.limit_nanos,
                                                  .mode = PROTO_MODE_hard_block};
    if (world.limit == LIMIT_KEY) {
        c.body.budget_put.scope = PROTO_SCOPE_key;
        c.body.budget_put.subject = 1;
    }
    must(&c);
}

void money_ledger_close(void)
{
    core_machine_free(machine);
}

void money_revoke_key(void)
{
    struct proto_command c = of_operator(PROTO_CMD_key_revoke, true);
    c.body.key_revoke = (struct proto_key_revoke){.key = 1, .reason = proto_str_of("")};
    must(&c);
    world.key_is_revoked = true;
}

/* ---- a call's hold ---- */

/* No reserve is lost, because the edge would end such a call without asking its machine. */
void money_reserve(struct call *c)
{
    const struct edge_money *m = &c->money;
    struct proto_command command = money_command(PROTO_CMD_reserve);
    command.body.reserve = (struct proto_reserve){
        .token = token,
        .price_version = 1,
        .ttl_us = TTL_US,
        .flags = m->bound.flags,
        .share = (uint8_t)m->bound.optional.share,
        .waits = m->announced.waits,
        .least_amount = m->announced.least_amount,
        .candidates = {1, {{.model = world.row.model, .amount = m->bound.amount_nanos}}}};
    command.body.reserve.candidates.e[0].wanted = m->bound.optional.nanos;
    if (mishap_strikes(c, MISHAP_unknown_model))
        command.body.reserve.candidates.e[0].model = proto_str_of("unknown");
    c->result = *money_send(&command);
    c->is_unanswered = false;
    if (c->result.code != PROTO_OK)
        return;
    c->hold = command.head.id;
    c->has_hold = true;
    c->lacks_extend = false;
    c->held_nanos = MAX(m->bound.amount_nanos, c->result.body.reserved.without_fee);
    c->granted_nanos = c->reserved_nanos = c->result.body.reserved.amount;
}

static void deliver(struct call *c, const struct proto_command *command)
{
    c->result = *money_send(command);
    c->is_unanswered = mishap_strikes(c, MISHAP_lost_reply);
}

/* Returns whether the command has reached the ledger. */
static bool try_to_deliver(struct call *c, const struct proto_command *command)
{
    if (mishap_strikes(c, MISHAP_lost_command)) {
        c->is_unanswered = true;
        return false;
    }
    deliver(c, command);
    return true;
}

void money_extend(struct call *c)
{
    struct proto_command command = money_command(PROTO_CMD_extend);
    struct proto_extend *extend = &command.body.extend;
    *extend = c->money.held.command;
    extend->hold = c->hold;
    extend->token = token;
    world.figures[extend->shrink_from > 0 ? FIGURE_shrunk : FIGURE_extended]++;
    const bool is_granted = try_to_deliver(c, &command) && c->result.code == PROTO_OK;
    if (!is_granted || c->is_unanswered)
        c->lacks_extend = true;
    if (!is_granted)
        return;
    c->held_nanos += extend->amount;
    if (c->result.body.reserved.amount < c->granted_nanos) {
        c->held_nanos = extend->shrink_to;
    } else if (extend->shrink_from > 0) {
        check_fail("harm: a hold does not shrink");
    }
    c->granted_nanos = c->result.body.reserved.amount;
}

void money_settle(struct call *c, const struct proto_settle *settle)
{
    struct proto_command command = money_command(PROTO_CMD_settle);
    command.body.settle = *settle;
    command.body.settle.hold = c->hold;
    command.body.settle.token = token;
    deliver(c, &command);
    CHECK(c->result.code == PROTO_OK);
    c->has_hold = false;
}

void money_release(struct call *c)
{
    struct proto_command command = money_command(PROTO_CMD_release);
    command.body.release = (struct proto_release){.hold = c->hold, .token = token};
    if (!try_to_deliver(c, &command))
        return;
    CHECK(c->result.code == PROTO_OK);
    c->has_hold = false;
}
