/* SPDX-License-Identifier: Apache-2.0
 * What the ledger must guarantee. When the first node applies an entry, a state machine of our own
 * applies it, too (for chain and records), and so does the shadow, an independent implementation of
 * the rules. Every result must be the same to the byte. All other nodes and all replies are
 * compared with that.
 */
#include "tests/sim/world.h"

#include "tests/sim/books.h"

#include "ledger/core/restores.h"
#include "proto/base/check.h"
#include "proto/message/batch.h"
#include "proto/message/private_budget.h"
#include "proto/rules/budget.h"
#include "proto/wire/hash.h"
#include "proto/wire/level.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static struct shadow shadow; /* large */

static void shadow_clear(void)
{
    for (unsigned i = 0; i < shadow.counters; i++)
        shadow.counter[i] = (struct shadow_counter){0};
    for (unsigned i = 0; i < shadow.holds; i++)
        shadow.hold[i] = (struct shadow_hold){0};
    for (unsigned i = 0; i < shadow.dones; i++)
        shadow.done[i] = (struct shadow_done){0};
    memset(shadow.org, 0, sizeof shadow.org);
    memset(shadow.cred, 0, sizeof shadow.cred);
    memset(shadow.prices, 0, sizeof shadow.prices);
    shadow.clock_us = shadow.grace_until_us = 0;
    shadow.behind_us = shadow.set_us = shadow.set_clock_us = shadow.latest_us = 0;
    shadow.before_us = 0;
    shadow.times_set = 0;
    shadow.index = shadow.term = shadow.settled = shadow.refused = 0;
    shadow.ordinal = shadow.version = shadow.pending = shadow.level = 0;
    shadow.creds = shadow.counters = shadow.holds = shadow.dones = shadow.alerts = 0;
    shadow.streaks = shadow.mail_counts = shadow.items = shadow.logins = 0;
    shadow.site = (struct shadow_site){0};
    shadow.references = shadow.till.payments = shadow.till.plans = shadow.till.crediteds = 0;
    shadow.till.webhook_us = 0;
    memset(&shadow.heads, 0, offsetof(struct shadow_heads, leaf));
    shadow.outbox_cluster = (struct proto_uuid){{0}};
    shadow.holder = 0;
    shadow.holder_until_us = 0;
    shadow.operator_hash = (struct proto_hash){{0}};
}

/* The leader of an entry had another chain: its state must be wrong. */
static void on_mismatch(void *ctx, uint64_t index, const struct proto_hash *ours,
                        const struct proto_hash *theirs)
{
    struct sim_world *w = ctx;
    (void)ours;
    (void)theirs;
    w->counters.contradictions++;
    if (!w->lied)
        sim_fail(w, "CHAIN: a leader had another one at entry %" PRIu64, index);
}

static void on_transfer(void *ctx, const struct core_transfer *t)
{
    (void)ctx;
    books_transfer(t);
}

void truth_open(struct sim_world *w)
{
    const struct core_config config = {
        .observer = {.ctx = w, .on_transfer = on_transfer, .on_mismatch = on_mismatch}};
    CHECK(core_machine_new(&w->oracle, &config, NULL) == 0);
    shadow_clear();
    books_open(w->oracle);
}

const struct shadow *truth_shadow(void)
{
    return &shadow;
}

void truth_close(struct sim_world *w)
{
    core_machine_free(w->oracle);
    w->oracle = NULL;
}

/* ---- the first application ---- */

static uint32_t number_of(const struct sim_world *w, const struct proto_uuid *id)
{
    uint32_t n;
    if (id->b[8] != 0x80 || id->b[9] != 0x51)
        return 0;
    memcpy(&n, id->b + 12, sizeof n);
    return n <= w->commands ? n : 0;
}

static void note_result(struct sim_world *w, uint64_t index, uint32_t number,
                        const struct proto_result *r)
{
    struct sim_command *c = &w->command[number];
    c->results++;
    if (r->code != PROTO_OK || (r->flags & PROTO_FLAG_DUPLICATE))
        return;
    c->effects++;
    w->counters.effects++;
    if (c->effects > 1)
        sim_fail(
            w, "DOUBLED: command %u (%s) has an effect at entry %" PRIu64 " and again at %" PRIu64,
            number, proto_command_name(c->kind), c->effect_index, index);
    c->effect_index = index;
}

static void differ(struct sim_world *w, uint64_t index, uint32_t i, const struct proto_command *c,
                   const struct proto_result *wanted, const struct proto_result *got)
{
    char text[3][2048];
    struct proto_text t[3];
    for (int k = 0; k < 3; k++)
        t[k] = proto_text_over(text[k], sizeof text[k]);
    proto_command_print(&t[0], c);
    proto_result_print(&t[1], wanted);
    proto_result_print(&t[2], got);
    sim_fail(w,
             "SHADOW at entry %" PRIu64 ", command %u: %.100s | the shadow: %.100s | the machine: "
             "%.100s",
             index, i, text[0], text[1], text[2]);
}

static bool same_rate(const struct shadow_rate *a, const struct shadow_rate *b)
{
    return a->limit == b->limit && a->budget == b->budget && a->apart == b->apart &&
           a->member == b->member && strcmp(a->name.s, b->name.s) == 0;
}

/* A plain count over the stamps of what was admitted: no 60 seconds may hold more calls than the
 * limit, or than a budget that throttles (F24, F16). A call that goes to another provider counts
 * once. */
static void check_rate(struct sim_world *w, uint64_t index, const struct shadow_hold *h, unsigned k)
{
    const struct shadow_org *org = &shadow.org[h->org];
    const struct shadow_rate *rate = &h->rate[k];
    const int64_t rpm = rate->budget > 0  ? org->budget[rate->budget].rpm
                        : rate->limit > 0 ? org->limit[rate->limit].rpm
                                          : org->max_rpm;
    int64_t calls = 0;
    for (unsigned i = 0; i < shadow.holds; i++) {
        const struct shadow_hold *o = &shadow.hold[i];
        for (unsigned j = 0; j < o->rates; j++)
            calls += o->org == h->org && same_rate(&o->rate[j], rate) && !o->replaces &&
                     !o->returned && o->created_us > h->created_us - MINUTE;
    }
    if (rpm > 0 && !h->replaces && calls > rpm)
        sim_fail(w,
                 "RATE at entry %" PRIu64 ": limit %u, budget %u admits %" PRId64
                 " calls of %" PRId64,
                 index, rate->limit, rate->budget, calls, rpm);
}

/* A hold was accepted just now: none of its hard limits may be exceeded. */
static void check_admission(struct sim_world *w, uint64_t index, const struct proto_uuid *id)
{
    const struct shadow_hold *h = NULL;
    for (unsigned i = shadow.holds; i-- > 0 && !h;)
        if (proto_uuid_eq(&shadow.hold[i].id, id))
            h = &shadow.hold[i];
    for (unsigned i = 0; h && i < h->lines; i++) {
        const struct shadow_counter *c = h->line[i];
        const struct shadow_org *o = &shadow.org[h->org];
        const struct shadow_budget *b = &o->budget[c->budget];
        if (shadow_is_replaced(&shadow, o, b, shadow_spender(o, b, h->key)))
            continue; /* The default only counts, and a narrower budget binds. */
        if (b->live && b->generation == c->generation && b->mode == PROTO_MODE_hard_block &&
            c->spent + c->held > b->limit + c->raised)
            sim_fail(w, "LIMIT at entry %" PRIu64 ": budget %u admits %" PRId64 " of %" PRId64,
                     index, c->budget, c->spent + c->held, b->limit + c->raised);
    }
    for (unsigned k = 0; h && k < h->rates; k++)
        check_rate(w, index, h, k);
}

static void compare_command(struct sim_world *w, uint64_t index, uint32_t i, struct proto_str bytes,
                            const struct core_outcome *out, uint32_t *number)
{
    struct proto_command c;
    struct proto_hash digest;
    struct proto_result wanted, got;
    uint8_t encoded[PROTO_RESULT_MAX];
    struct proto_writer writer = proto_writer_over(encoded, sizeof encoded);
    const uint8_t *result = out->results + out->items[i].offset;
    if (!proto_command_get(bytes.p, bytes.n, &c, NULL) ||
        !proto_result_get(result, out->items[i].length, &got, NULL)) {
        sim_fail(w, "entry %" PRIu64 ", command %u cannot be decoded", index, i);
        return;
    }
    if (proto_command_level(&c) > shadow_level(&shadow))
        sim_fail(w, "LEVEL: entry %" PRIu64 " has a %s, and level %u is in force", index,
                 proto_command_name(c.head.kind), (unsigned)shadow_level(&shadow));
    proto_sha256_of(bytes.p, bytes.n, &digest);
    shadow.ordinal = i;
    const struct shadow_cases before = shadow_seen;
    shadow_command(&shadow, &c, &digest, &wanted);
    books_command(&c, &got);
    w->counters.paid_by_hand += shadow_seen.paid_by_hand - before.paid_by_hand;
    w->counters.topups += shadow_seen.paid_automatically - before.paid_automatically;
    if (!proto_result_put(&writer, &wanted) || writer.n != out->items[i].length ||
        memcmp(encoded, result, writer.n) != 0)
        differ(w, index, i, &c, &wanted, &got);
    if (c.head.kind == PROTO_CMD_reserve && wanted.code == PROTO_OK &&
        !(wanted.flags & PROTO_FLAG_DUPLICATE))
        check_admission(w, index, &c.head.id);
    *number = number_of(w, &c.head.id);
    if (*number > 0 && wanted.code == PROTO_OK && !(wanted.flags & PROTO_FLAG_DUPLICATE)) {
        w->counters.levels_raised += c.head.kind == PROTO_CMD_feature_level;
        w->counters.keys_revoked += c.head.kind == PROTO_CMD_key_revoke;
        w->counters.people_changes += shadow_of_people(c.head.kind);
        w->counters.personal_calls +=
            c.head.kind == PROTO_CMD_reserve && shadow.org[0].key[wanted.body.reserved.key].user;
        w->counters.settled_by_option +=
            c.head.kind == PROTO_CMD_settle && wanted.body.settled.by_option;
    }
    if (*number > 0)
        note_result(w, index, *number, &got);
}

/* The invariants, from the machine's own records. */
static void check_money(struct sim_world *w, uint64_t index)
{
    struct proto_uuid wrong;
    uint32_t open = 0;
    for (unsigned o = 0; o < w->org_count; o++) {
        struct core_balances *b = &w->balance[index][o];
        const struct proto_uuid id = shadow_org_id(o);
        int64_t sum = 0, held = 0;
        int rv = core_machine_balances(w->oracle, &id, b);
        if (rv == -ENOENT)
            continue;
        for (unsigned a = 0; a < CORE_ACCOUNTS; a++) {
            sum += b->account[a];
            if (b->account[a] != shadow.org[o].account[a])
                sim_fail(w,
                         "SHADOW at entry %" PRIu64 ": %s is %" PRId64 ", the shadow says %" PRId64,
                         index, core_account_name(a), b->account[a], shadow.org[o].account[a]);
        }
        if (sum != 0 || b->account[CORE_AVAILABLE] < 0 || b->account[CORE_PROMO] < 0)
            sim_fail(w, "MONEY at entry %" PRIu64 ": sum %" PRId64 ", available %" PRId64, index,
                     sum, b->account[CORE_AVAILABLE]);
        for (unsigned i = 0; i < shadow.holds; i++)
            if (shadow.hold[i].org == o && shadow.hold[i].state <= UNCONFIRMED) {
                held += shadow.hold[i].promo + shadow.hold[i].available;
                open += shadow.hold[i].state == OPEN;
            }
        if (held != b->account[CORE_HELD])
            sim_fail(w, "HELD at entry %" PRIu64 ": %" PRId64 ", the open holds are %" PRId64,
                     index, b->account[CORE_HELD], held);
    }
    if (!w->failed && open != core_machine_open_holds(w->oracle))
        sim_fail(w, "HELD at entry %" PRIu64 ": %u open holds, the shadow has %u", index,
                 core_machine_open_holds(w->oracle), open);
    if (index % 16 == 0 && !core_machine_balanced(w->oracle, &wrong))
        sim_fail(w, "MONEY at entry %" PRIu64 ": accounts and transactions differ", index);
}

/* No hold may leave a budget twice. */
static void check_limits(struct sim_world *w, uint64_t index)
{
    for (unsigned i = 0; i < shadow.counters; i++) {
        const struct shadow_counter *c = &shadow.counter[i];
        if (c->held < 0 || c->spent < 0)
            sim_fail(w, "BUDGET at entry %" PRIu64 ": budget %u has held %" PRId64, index,
                     c->budget, c->held);
    }
}

void truth_report(struct sim_world *w, struct proto_outbox_report *v)
{
    v->holder = shadow.holder ? shadow.holder : 1;
    for (unsigned i = 0; i < shadow.items && v->reports.n < 4; i++)
        if (sim_permille(&w->random, 500))
            v->reports.e[v->reports.n++] = (struct proto_report){
                shadow.item[i].number, (uint8_t)(1 + sim_below(&w->random, 3)), proto_str_of("")};
    if (v->reports.n == 0) /* of an item that is not there */
        v->reports.e[v->reports.n++] = (struct proto_report){UINT32_MAX, 1, proto_str_of("")};
}

static void check_alerts(struct sim_world *w, uint64_t index)
{
    const char *why = shadow_alerts_differ(&shadow, w->oracle);
    if (!why)
        why = shadow_items_differ(&shadow, w->oracle);
    if (why)
        sim_fail(w, "ALERTS at entry %" PRIu64 ": %s", index, why);
}

static void check_people(struct sim_world *w, uint64_t index)
{
    const char *why = shadow_people_differ(&shadow, w->oracle);
    if (why)
        sim_fail(w, "PEOPLE at entry %" PRIu64 ": %s", index, why);
}

static void check_billing(struct sim_world *w, uint64_t index)
{
    const char *why = books_wrong();
    if (!why)
        why = shadow_billing_differs(&shadow, w->oracle);
    if (!why)
        why = shadow_heads_differ(&shadow, w->oracle);
    if (!why && index % 128 == 0)
        why = books_months_wrong(&shadow.operator_hash);
    if (why)
        sim_fail(w, "BILLING at entry %" PRIu64 ": %s", index, why);
}

static void compare_batch(struct sim_world *w, uint64_t index, const struct sim_entry *e,
                          const struct core_outcome *out)
{
    struct proto_batch b;
    struct proto_str bytes;
    if (!proto_batch_open(&b, e->data, e->len)) {
        sim_fail(w, "entry %" PRIu64 " cannot be decoded", index);
        return;
    }
    uint32_t *numbers = sim_alloc(w, (b.n + 1) * sizeof *numbers);
    uint32_t expired = shadow_entry(&shadow, e->term, b.header.stamp_us);
    if (out->expired != expired)
        sim_fail(w, "EXPIRY at entry %" PRIu64 ": %u holds, the shadow says %u", index,
                 out->expired, expired);
    w->counters.expired_holds += expired;
    for (uint32_t i = 0; i < out->n && proto_batch_next(&b, &bytes) && !w->failed; i++)
        compare_command(w, index, i, bytes, out, &numbers[i]);
    size_t size = out->n > 0 ? out->items[out->n - 1].offset + out->items[out->n - 1].length : 0;
    w->results[index].bytes = sim_copy(w, out->results, size);
    w->results[index].items = sim_copy(w, out->items, out->n * sizeof *out->items);
    w->results[index].n = out->n;
    w->results[index].command = numbers;
}

static void make_truth(struct sim_world *w, uint64_t index, const struct sim_entry *e)
{
    struct core_outcome out = {0};
    struct core_position at;
    struct core_restore restore;
    bool command = e->kind == ENTRY_COMMAND;
    if (core_restore_is_next(w->oracle, e->term, e->kind, &restore))
        sim_fail(w, "entry %" PRIu64 " is a leader's, but looks like a restore", index);
    int rv = command ? core_machine_apply(w->oracle, index, e->term, e->data, e->len, &out)
                     : core_machine_skip(w->oracle, index, e->term, e->kind, e->data, e->len);
    if (rv != 0) {
        sim_fail(w, "entry %" PRIu64 " stops the machine: %s", index,
                 core_machine_error(w->oracle));
        return;
    }
    core_machine_position(w->oracle, &at);
    w->applied = index;
    w->truth[index] = *e;
    w->chain[index] = at.chain;
    w->clock_us[index] = at.clock_us;
    if (at.clock_us < w->clock_us[index - 1])
        sim_fail(w, "TIME WENT BACK at entry %" PRIu64, index);
    if (command) {
        compare_batch(w, index, e, &out);
        if (w->failed)
            return;
    } else {
        shadow.index++;
    }
    check_money(w, index);
    check_limits(w, index);
    check_alerts(w, index);
    check_people(w, index);
    if (command)
        check_billing(w, index);
}

void truth_applied(struct sim_node *n, uint64_t index)
{
    struct sim_world *w = n->w;
    struct proto_hash chain;
    const struct sim_entry *e = &n->log[index];
    if (index > n->last || e->term != pump_term_of(n->node->pump, index)) {
        sim_fail(w, "APPLIED BEFORE STORED: n%d, entry %" PRIu64, n->id, index);
        return;
    }
    if (index > w->applied) {
        sim_wall_us = replica_now(n).wall_us;
        make_truth(w, index, e);
        sim_wall_us = INT64_MIN;
    }
    if (w->failed)
        return;
    const struct sim_entry *t = &w->truth[index];
    if (t->term != e->term || t->kind != e->kind || t->len != e->len ||
        (e->len > 0 && memcmp(t->data, e->data, e->len) != 0))
        sim_fail(w, "APPLIED DIFFERS: n%d at entry %" PRIu64, n->id, index);
    else if (!core_machine_chain_at(n->node->machine, index, &chain) ||
             memcmp(&chain, &w->chain[index], sizeof chain) != 0) {
        if (n->lies)
            lies_parted(n, index);
        else
            sim_fail(w, "CHAIN: n%d at entry %" PRIu64, n->id, index);
    }
}

/* ---- replies ---- */

/* Only replies have the mark of a private budget. A customer's key is not told its names either. */
static void hide_as_told(struct proto_refused *logged, struct proto_str told)
{
    struct proto_result r;
    if (!proto_result_get(told.p, told.n, &r, NULL) || r.shape != PROTO_SHAPE_refused ||
        !proto_budget_is_private(&r.body.refused))
        return;
    if (logged->scope == PROTO_SCOPE_key || logged->scope == PROTO_SCOPE_member)
        return;
    logged->subject = PROTO_SUBJECT_PRIVATE;
    if (r.body.refused.label.n == 0)
        logged->label.n = 0;
    if (logged->scope == PROTO_SCOPE_team)
        logged->instance.n = 0;
}

/* Whether the caller is told the result of the log, without what its version does not know. */
static bool tells(const struct sim_rpc *rpc, struct proto_str told, const uint8_t *logged, size_t n)
{
    struct proto_result r;
    uint8_t bytes[PROTO_RESULT_MAX];
    struct proto_writer wanted = proto_writer_over(bytes, sizeof bytes);
    CHECK(proto_result_get(logged, n, &r, NULL));
    if (rpc->version >= PROTO_LEVEL_SIGHT && r.shape == PROTO_SHAPE_refused)
        hide_as_told(&r.body.refused, told);
    if (rpc->version == 1 && r.shape == PROTO_SHAPE_settled)
        r.body.settled.by_option = false;
    if (rpc->version < PROTO_LEVEL_CHILDREN && r.shape == PROTO_SHAPE_settled)
        r.body.settled.first_index = r.body.settled.first_ordinal = 0;
    if (rpc->version < PROTO_LEVEL_CREDIT && r.shape == PROTO_SHAPE_balances)
        r.body.balances.drawn = 0;
    if (rpc->version < PROTO_LEVEL_DEBT && r.shape == PROTO_SHAPE_balances)
        r.body.balances.debt = 0;
    if (rpc->version < PROTO_LEVEL_PEOPLE && r.shape == PROTO_SHAPE_reserved) {
        r.body.reserved.budget = 0;
        r.body.reserved.limit = r.body.reserved.left = r.body.reserved.reset_us = 0;
    }
    if (rpc->version < PROTO_LEVEL_OWN_BATCHES && r.shape == PROTO_SHAPE_reserved)
        r.body.reserved.member = 0;
    if (rpc->version < PROTO_LEVEL_SKIPPED && r.shape == PROTO_SHAPE_reserved)
        r.body.reserved.above_soft = false;
    if (rpc->version < PROTO_LEVEL_LEAVERS && r.shape == PROTO_SHAPE_reserved)
        r.body.reserved.stops_us = 0;
    if (rpc->version < PROTO_LEVEL_LEAVERS &&
        (r.shape == PROTO_SHAPE_stopped || r.shape == PROTO_SHAPE_unlisted))
        r.shape = PROTO_SHAPE_empty;
    if (rpc->version < PROTO_LEVEL_RATE_MODELS && r.shape == PROTO_SHAPE_limited)
        r.body.limited.narrowed = false;
    if (rpc->version < PROTO_LEVEL_TOKENS && r.shape == PROTO_SHAPE_limited)
        r.body.limited.strict = r.body.limited.skip_cache_reads = false;
    if (rpc->version < PROTO_LEVEL_TOKENS && r.shape == PROTO_SHAPE_short_of)
        r.body.short_of.credit_left = 0;
    if (rpc->version < PROTO_LEVEL_PROVISIONAL && r.shape == PROTO_SHAPE_versions)
        r.body.versions.not_provisional = false;
    if (rpc->version < PROTO_LEVEL_PEOPLE && r.shape == PROTO_SHAPE_refused)
        r.body.refused.narrowed = false;
    if (rpc->version < PROTO_LEVEL_BINDING && r.shape == PROTO_SHAPE_refused)
        r.body.refused.ask_lead = false;
    if (rpc->version < PROTO_LEVEL_GROWTH_ROOM && r.shape == PROTO_SHAPE_refused)
        r.body.refused.growth_room = 0;
    if (rpc->version < PROTO_LEVEL_RESET_ROOM && r.shape == PROTO_SHAPE_refused)
        r.body.refused.reset_room = 0;
    if (rpc->version < PROTO_LEVEL_BINDING && r.shape == PROTO_SHAPE_reserved) {
        struct proto_reserved *v = &r.body.reserved;
        v->wider = v->window = 0;
        v->wider_limit = v->wider_left = v->wider_reset_us = 0;
    }
    if (rpc->version < PROTO_LEVEL_BATCHES && r.code == PROTO_KEY_BLOCKED)
        r.code = PROTO_KEY_REVOKED;
    if (rpc->version < PROTO_LEVEL_PEOPLE && r.code >= PROTO_NOT_FRESH)
        r.code = r.code == PROTO_KEY_STOPPED ? PROTO_KEY_REVOKED : PROTO_FORBIDDEN;
    if (rpc->version < PROTO_LEVEL_BILLING && r.code >= PROTO_TOPUP_OR_CREDIT)
        r.code = PROTO_FORBIDDEN;
    if (rpc->version < PROTO_LEVEL_SCIM && r.code == PROTO_DEACTIVATED)
        r.code = PROTO_FORBIDDEN;
    if (rpc->version < PROTO_LEVEL_LEADS && r.code >= PROTO_NOT_OWN_TEAM)
        r.code = PROTO_FORBIDDEN;
    CHECK(proto_result_put(&wanted, &r));
    return told.n == wanted.n && memcmp(told.p, bytes, wanted.n) == 0;
}

/* An older sender takes a team's default for the org's. The log does not know the sender, so only
 * the leader can refuse that. */
static bool mistakes_team_default(const struct sim_rpc *rpc, const uint8_t *bytes, size_t n)
{
    struct proto_command c;
    uint32_t budget = 0;
    if (rpc->version >= PROTO_LEVEL_TEAM_DEFAULTS || !proto_command_get(bytes, n, &c, NULL))
        return false;
    if (c.head.kind == PROTO_CMD_budget_delete)
        budget = c.body.budget_delete.budget;
    else if (c.head.kind == PROTO_CMD_budget_put && c.body.budget_put.team == 0)
        budget = c.body.budget_put.budget;
    /* A command without an org is for that of its credential, which can be any. */
    for (unsigned org = 0; org < SHADOW_ORGS && budget < SHADOW_BUDGETS; org++) {
        const struct shadow_budget *b = &shadow.org[org].budget[budget];
        const bool is_meant = proto_uuid_none(&c.head.org) || shadow_org_of(&c.head.org) == org;
        if (is_meant && b->live && b->team != 0)
            return true;
    }
    return false;
}

/* A refusal that is not in the log must be right after everything that was acknowledged before the
 * command was sent, and the log must give the same one. */
static void check_refusal(struct sim_node *n, const struct sim_rpc *rpc, uint32_t number,
                          uint64_t applied, const struct proto_str *result)
{
    struct sim_world *w = n->w;
    const struct sim_command *c = &w->command[number];
    uint8_t sealed[4096], bytes[PROTO_RESULT_MAX];
    struct proto_writer wanted = proto_writer_over(bytes, sizeof bytes);
    w->counters.refused_unlogged++;
    if (applied < rpc->acked)
        sim_fail(w,
                 "STALE REFUSAL: n%d refuses at entry %" PRIu64 " a command sent after %" PRIu64
                 " was acknowledged",
                 n->id, applied, rpc->acked);
    if (rpc->n > 1 || applied != w->applied || n->lies)
        return; /* it may have been decided at another entry */
    struct proto_result told;
    if (proto_result_get(result->p, result->n, &told, NULL) && told.code == PROTO_MALFORMED &&
        mistakes_team_default(rpc, c->bytes, c->n))
        return;
    memcpy(sealed, c->bytes, c->n);
    CHECK(proto_command_seal(sealed, c->n, NULL) &&
          core_machine_trial(w->oracle, sealed, c->n, n->node->view.now.wall_us, true, &wanted) ==
              0);
    if (wanted.n == 0 || !tells(rpc, *result, bytes, wanted.n))
        sim_fail(w, "REFUSAL: n%d refuses command %u (%s) otherwise than entry %" PRIu64 " would",
                 n->id, number, proto_command_name(c->kind), applied + 1);
}

static bool by_node(unsigned code)
{
    return code == PROTO_NO_ROOM || code == PROTO_LEVEL_TOO_LOW || code == PROTO_CLUSTER_NOT_READY;
}

static void acknowledge(struct sim_node *n, struct sim_rpc *rpc, unsigned i, uint64_t applied,
                        const struct proto_reply_item *item)
{
    struct sim_world *w = n->w;
    struct proto_result r = {0};
    uint32_t number = rpc->command[i];
    if (item->index == 0) { /* not in the log: its deadline had passed, or the leader refused it */
        w->command[number].refusals++;
        if (proto_result_get(item->result.p, item->result.n, &r, NULL))
            rpc->code[i] = r.code;
        w->counters.level_refusals += r.code == PROTO_LEVEL_TOO_LOW;
        if (r.code != PROTO_OK && !by_node(r.code))
            check_refusal(n, rpc, number, applied, &item->result);
        return;
    }
    if (item->index > w->applied || item->ordinal >= w->results[item->index].n ||
        w->results[item->index].command[item->ordinal] != number) {
        sim_fail(w, "LOST: n%d acknowledges command %u at %" PRIu64 ":%u, where it is not", n->id,
                 number, item->index, item->ordinal);
        return;
    }
    const struct core_item *at = &w->results[item->index].items[item->ordinal];
    if (!tells(rpc, item->result, w->results[item->index].bytes + at->offset, at->length) ||
        memcmp(&item->chain, &w->chain[item->index], sizeof item->chain) != 0) {
        if (n->lies) { /* no message has shown it yet */
            w->counters.wrong_answers++;
            if (proto_result_get(item->result.p, item->result.n, &r, NULL))
                rpc->code[i] = r.code;
            return;
        }
        sim_fail(w, "ANSWER: n%d tells another result of command %u than entry %" PRIu64 " holds",
                 n->id, number, item->index);
        return;
    }
    CHECK(proto_result_get(item->result.p, item->result.n, &r, NULL));
    rpc->code[i] = r.code;
    if (r.shape == PROTO_SHAPE_created)
        rpc->created = r.body.created.number;
    w->command[number].answered |= r.code == PROTO_OK;
    w->counters.answers++;
    sim_say(w, "n%d answers command %u (%s) of caller %d: %s%s, entry %" PRIu64 ":%u", n->id,
            number, proto_command_name(w->command[number].kind), rpc->caller,
            proto_code_name(r.code), r.flags & PROTO_FLAG_DUPLICATE ? " again" : "", item->index,
            item->ordinal);
    if (item->index > w->acked)
        w->acked = item->index;
}

static void check_budget_row(struct sim_node *n, const struct sim_rpc *rpc, uint64_t applied,
                             struct proto_str row)
{
    struct proto_reader r = proto_reader_over(row.p, row.n);
    struct proto_budget_row v;
    if (!proto_budget_row_get(&r, &v) || r.level > rpc->version)
        sim_fail(n->w, "VERSION: n%d answers a row that version %u cannot read", n->id,
                 rpc->version);
    else if (rpc->version > 1 && applied == n->w->applied && !n->lies &&
             v.key_revoked != (v.scope == PROTO_SCOPE_key && shadow.org[0].key[v.subject].revoked))
        sim_fail(n->w, "READ: n%d is wrong about the key of budget %u", n->id, v.budget);
}

static void check_read(struct sim_node *n, const struct sim_rpc *rpc,
                       const struct proto_reply_head *head, struct proto_str bytes)
{
    struct sim_world *w = n->w;
    struct proto_answer a;
    struct proto_str row;
    struct proto_org_row v;
    if (!rpc->stale && head->applied < rpc->acked)
        sim_fail(w,
                 "STALE READ: n%d answers at entry %" PRIu64 " a query asked after %" PRIu64
                 " was acknowledged",
                 n->id, head->applied, rpc->acked);
    if (head->applied > w->applied || !proto_answer_get(bytes.p, bytes.n, &a, NULL))
        sim_fail(w, "n%d answers a query with nonsense", n->id);
    w->counters.reads++;
    if (head->applied > w->acked) /* later queries must see at least this index */
        w->acked = head->applied;
    while (!w->failed && a.n > 0 && proto_answer_row(&a, &row)) {
        struct proto_reader r = proto_reader_over(row.p, row.n);
        if (rpc->budgets)
            check_budget_row(n, rpc, head->applied, row);
        else if (!proto_org_row_get(&r, &v) || r.level > rpc->version)
            sim_fail(w, "n%d answers a row that cannot be read", n->id);
        for (unsigned o = 0; o < w->org_count && !rpc->budgets && !w->failed; o++) {
            const struct proto_uuid id = shadow_org_id(o);
            const int64_t *b = w->balance[head->applied][o].account;
            if (!n->lies && proto_uuid_eq(&id, &v.org) &&
                (v.available != b[CORE_AVAILABLE] || v.held != b[CORE_HELD] ||
                 v.usage != b[CORE_USAGE]))
                sim_fail(w, "READ: n%d shows other balances than entry %" PRIu64 " left", n->id,
                         head->applied);
        }
        if (--a.n == 0)
            break;
    }
}

void truth_reply(struct sim_node *n, struct sim_rpc *rpc, const void *bytes, size_t len)
{
    struct sim_world *w = n->w;
    struct proto_reader r = proto_reader_over(bytes, len);
    struct proto_reply_head head;
    struct proto_reply_item item;
    uint32_t items;
    if (w->failed)
        return;
    if (!proto_reply_open(&r, &head, &items)) {
        sim_fail(w, "n%d sends a reply that cannot be read", n->id);
        return;
    }
    if (head.version != rpc->version || r.level > rpc->version)
        sim_fail(w, "VERSION: n%d answers version %u in another one", n->id, rpc->version);
    rpc->status = head.status;
    rpc->leader = head.leader;
    w->counters.unknown += head.status == PROTO_REPLY_unknown;
    if (head.status == PROTO_REPLY_not_leader || head.status == PROTO_REPLY_busy ||
        head.status == PROTO_REPLY_expired) {
        w->counters.refused++;
        for (unsigned i = 0; i < rpc->n; i++)
            w->command[rpc->command[i]].refusals++;
    }
    if (head.status != PROTO_REPLY_done) {
        sim_say(w, "n%d answers caller %d: %s", n->id, rpc->caller, proto_reply_text(head.status));
        return;
    }
    if (!lies_may_act(n))
        return;
    if (n->lies && n->told) {
        sim_fail(w, "ANSWERS: n%d has heard that its state differs, and answers", n->id);
        return;
    }
    if (rpc->n == 0) {
        struct proto_str answer;
        if (items == 1 && proto_get_bin(&r, &answer, PROTO_ANSWER_MAX))
            check_read(n, rpc, &head, answer);
        return;
    }
    for (unsigned i = 0; i < items && !w->failed; i++) {
        CHECK(i < rpc->n && proto_reply_item_get(&r, &item));
        acknowledge(n, rpc, i, head.applied, &item);
    }
}

/* ---- the end: records ---- */

struct table {
    struct sim_record *record;
    size_t n, cap;
    struct sim_world *w;
};

static int add(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct table *t = ctx;
    if (t->n == t->cap) {
        struct sim_record *old = t->record;
        t->cap = t->cap ? 2 * t->cap : 1024;
        t->record = sim_alloc(t->w, t->cap * sizeof *t->record);
        if (t->n > 0)
            memcpy(t->record, old, t->n * sizeof *old);
    }
    t->record[t->n++] = (struct sim_record){.key = sim_copy(t->w, key, klen),
                                            .klen = klen,
                                            .value = value ? sim_copy(t->w, value, vlen) : NULL,
                                            .vlen = vlen};
    return 0;
}

static int by_key(const void *a, const void *b)
{
    const struct sim_record *x = a, *y = b;
    int c = memcmp(x->key, y->key, x->klen < y->klen ? x->klen : y->klen);
    return c != 0 ? c : x->klen < y->klen ? -1 : x->klen > y->klen;
}

static struct table sorted(struct sim_world *w, struct core_machine *m)
{
    struct table t = {.w = w};
    CHECK(core_machine_visit(m, add, &t) == 0);
    if (t.n > 0)
        qsort(t.record, t.n, sizeof *t.record, by_key);
    return t;
}

static const struct sim_record *look_up(const struct table *t, const struct sim_record *r)
{
    return t->n > 0 ? bsearch(r, t->record, t->n, sizeof *r, by_key) : NULL;
}

static bool same(const struct sim_record *a, const struct sim_record *b)
{
    return a->value && b->value && a->vlen == b->vlen && memcmp(a->value, b->value, a->vlen) == 0;
}

static void record_fails(struct sim_node *n, const char *what, const struct sim_record *r)
{
    char text[1024];
    struct proto_text t = proto_text_over(text, sizeof text);
    if (r->value)
        core_record_print(&t, r->key, r->klen, r->value, r->vlen);
    else
        (void)snprintf(text, sizeof text, "(deleted)");
    sim_fail(n->w, "RECORDS of n%d at entry %" PRIu64 ": %s: %.200s", n->id, n->applied, what,
             text);
}

static bool dead(const struct sim_node *n, const struct sim_record *r)
{
    return core_record_dead(r->key, r->klen, r->value, r->vlen, n->w->clock_us[n->applied]);
}

static int add_change(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    return state_changes_add(ctx, key, klen, value, vlen);
}

/* The node must have the records that a replay of its log gives; only dead ones may be missing. */
static void compare_records(struct sim_node *n)
{
    struct sim_world *w = n->w;
    struct core_machine *replay = w->oracle; /* it has applied the same log */
    const struct core_config config = {.observer = {.ctx = w, .on_mismatch = on_mismatch}};
    struct core_outcome out;
    bool behind = n->applied < w->applied;
    CHECK(!behind || core_machine_new(&replay, &config, NULL) == 0);
    for (uint64_t i = 1; behind && i <= n->applied; i++) {
        const struct sim_entry *e = &n->log[i];
        sim_wall_us = w->clock_us[i];
        int rv = e->kind == ENTRY_COMMAND
                     ? core_machine_apply(replay, i, e->term, e->data, e->len, &out)
                     : core_machine_skip(replay, i, e->term, e->kind, e->data, e->len);
        if (rv != 0)
            sim_fail(w, "REPLAY of n%d stops at entry %" PRIu64, n->id, i);
    }
    sim_wall_us = INT64_MIN;
    struct state_changes changes;
    state_changes_init(&changes);
    if (n->node->checkpoint.writing)
        core_machine_written(n->node->machine); /* disk_with has the changes */
    CHECK(core_machine_changes(n->node->machine, add_change, &changes) == 0);
    const struct sim_state *s = disk_with(n, &changes);
    state_changes_close(&changes);
    struct table wanted = sorted(w, replay), found = {.record = s->record, .n = s->n};
    for (size_t i = 0; i < wanted.n && !w->failed; i++) {
        const struct sim_record *r = &wanted.record[i], *m = look_up(&found, r);
        if (r->value && !dead(n, r) && (!m || !same(r, m)))
            record_fails(n, m ? "differs from its log's" : "is missing", r);
    }
    for (size_t i = 0; i < found.n && !w->failed; i++) {
        const struct sim_record *r = &found.record[i], *x = look_up(&wanted, r);
        if ((!x || !x->value) && !dead(n, r))
            record_fails(n, "is not in its log", r);
    }
    if (behind)
        core_machine_free(replay);
}

void truth_end(struct sim_world *w)
{
    for (int i = 1; i <= w->n && !w->failed; i++)
        if (w->node[i].up && w->node[i].applied > 0 && !w->node[i].lies)
            compare_records(&w->node[i]);
    for (uint32_t i = 1; i <= w->commands && !w->failed; i++) {
        const struct sim_command *c = &w->command[i];
        if (c->answered && c->effects != 1)
            sim_fail(w, "LOST: command %u (%s) was acknowledged and has %u effects", i,
                     proto_command_name(c->kind), c->effects);
        if (c->results > 0 && c->attempts == c->refusals)
            sim_fail(w, "REFUSED: command %u (%s) was refused as never proposed, and is in the log",
                     i, proto_command_name(c->kind));
    }
}
