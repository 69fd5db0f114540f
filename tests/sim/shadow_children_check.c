/* SPDX-License-Identifier: Apache-2.0
 * Compares the machine's child keys with the shadow's, and checks three promises to the user:
 * no child's budget is passed, money that was set aside is there, and nothing stays for ever.
 * These checks do not use the rules that admit a call, so they also find a rule that is wrong in
 * both the machine and the shadow.
 */
#include "tests/sim/shadow_children.h"
#include "tests/sim/shadow_rows.h"
#include "tests/sim/shadow_world.h"

#include "ledger/core/record.h"

static void need(bool holds, const char *fault)
{
    if (!holds)
        shadow_fail("index %llu: %s", (unsigned long long)w.shadow.index, fault);
}

/* ---- rows ---- */
ROW_IS(child_row, (void)0)

static uint8_t state_of(const struct shadow_child *child)
{
    switch (shadow_child_state(&w.shadow, child)) {
    case PROTO_OK:
        return PROTO_CHILD_active;
    case PROTO_KEY_EXPIRED:
        return PROTO_CHILD_expired;
    default:
        return PROTO_CHILD_revoked;
    }
}

static struct proto_child_row row_of(const struct shadow_child *k)
{
    const struct shadow *s = &w.shadow;
    const struct shadow_sums sum = shadow_child_sums(k);
    struct proto_reserve names = {0};
    const struct shadow_key *root = &s->org[k->cred.org].key[k->cred.key];
    shadow_rename(root, k, &names);
    const bool is_released = k->released && state_of(k) == PROTO_CHILD_active;
    return (struct proto_child_row){
        .child = k->number,
        .parent = k->parent ? k->parent->number : 0,
        .key = k->cred.key,
        .key_label = proto_str_of(root->label.s),
        .depth = (uint8_t)k->depth,
        .state = state_of(k),
        .created_us = k->created_us - s->behind_us,
        .expires_us = k->end_us - s->behind_us,
        .spent = sum.spent - sum.written_off,
        .written_off = sum.written_off,
        .held = sum.held,
        .left = shadow_child_left(k),
        .kept = shadow_free_in_child(s, k),
        .open = sum.open,
        .calls = sum.calls,
        .cut_short = sum.cut_short,
        .refused = k->refused,
        .budget = k->budget,
        .set_aside = k->set_aside && !is_released,
        .label = proto_str_of(k->label.s),
        .customer = names.customer,
        .user = names.user,
        .agent = names.agent,
        .session = names.session,
        .env = names.env,
        .models = {.n = k->only.s[0] != '\0', .e = {{proto_str_of(k->only.s)}}}};
}

static struct proto_answer ask(const struct shadow_child *child, const struct proto_hash *cred)
{
    return shadow_ask(w.rig.plain, (struct proto_query_head){.kind = PROTO_QUERY_child,
                                                             .org = shadow_org_id(child->cred.org),
                                                             .cred = *cred,
                                                             .after = child->number});
}

static void compare_row(const struct shadow_child *child)
{
    struct proto_answer a = ask(child, &w.shadow.operator_hash);
    if (shadow_child_is_dead(&w.shadow, child)) {
        need(a.code == PROTO_KEY_UNKNOWN, "a dead child is still known");
        return;
    }
    const struct proto_child_row wanted = row_of(child);
    need(child_row_is(&a, &wanted), why);
}

static void compare_access(const struct shadow_child *child, const struct shadow_cred *reader)
{
    if (shadow_key_state(&w.shadow, reader->org, reader->key, reader) != PROTO_OK)
        return;
    const bool reads = ask(child, &reader->hash).code == PROTO_OK;
    need(reads == shadow_child_is_under(&w.shadow, child, reader),
         "a child reads others than itself and its descendants");
}

/* ---- records ---- */
static void compare_aside(struct shadow_owner owner, const void *stored)
{
    struct core_aside v;
    memcpy(&v, stored, sizeof v);
    need(v.free == shadow_free(&w.shadow, owner), "another sum is set aside");
    need(v.running == shadow_running(&w.shadow, owner), "inside calls hold another sum");
}

void children_compare_record(const uint8_t *key, const void *value, size_t vlen)
{
    struct proto_uuid id;
    if (key[0] != CORE_TABLE_org && key[0] != CORE_TABLE_aside)
        return;
    memcpy(id.b, key + 1, sizeof id.b);
    struct shadow_owner owner = {.org = shadow_org_of(&id), .scope = PROTO_SCOPE_org};
    if (key[0] == CORE_TABLE_org) {
        struct core_org org = {0};
        memcpy(&org, value, vlen);
        compare_aside(owner, &org.aside);
    } else {
        owner.scope = key[17];
        owner.subject = (uint32_t)base_get_be(key + 18, 4);
        compare_aside(owner, value);
    }
}

/* ---- promises ---- */
static void check_ceiling(const struct shadow_child *child)
{
    const struct shadow_sums sum = shadow_child_sums(child);
    const __int128 used = (__int128)sum.spent - sum.overrun + sum.held;
    need(used <= child->budget, "calls pass a child's budget");
    need(used + shadow_free_in_child(&w.shadow, child) <= child->budget,
         "money that was set aside in a child is not there");
}

/* Whether all jobs of an org could hold all that they have left, at once. The worst comes first. */
enum cover {
    COVER_EXCUSED, /* The promise yields to a debt, a raise that will end, or a changed time. */
    COVER_SHORT,
    COVER_ENOUGH,
    COVER_AMPLE /* There is also room for what their calls hold. */
};

static enum cover cover_of(struct shadow_owner owner, int64_t room)
{
    const int64_t promised = shadow_free(&w.shadow, owner);
    if (promised > room)
        return COVER_SHORT;
    return shadow_running(&w.shadow, owner) <= room - promised ? COVER_AMPLE : COVER_ENOUGH;
}

static enum cover cover_in_budgets(unsigned org, uint32_t key)
{
    struct shadow_line line[SHADOW_LINES];
    unsigned n;
    enum cover worst = COVER_AMPLE;
    if (!shadow_aside_budgets(&w.shadow, org, key, line, &n))
        return COVER_EXCUSED;
    for (const struct shadow_line *l = line; l < line + n; l++) {
        if (w.shadow.times_set || (l->counter && l->counter->raised))
            return COVER_EXCUSED;
        const enum cover cover = cover_of(shadow_owner_of(org, l), shadow_room(l, 1));
        if (cover < worst)
            worst = cover;
    }
    return worst;
}

static enum cover cover_in_org(unsigned org)
{
    const struct shadow *s = &w.shadow;
    const struct shadow_org *o = &s->org[org];
    if (o->debt > 0 || o->drawn > o->credit_line)
        return COVER_EXCUSED;
    enum cover worst = cover_of((struct shadow_owner){org, PROTO_SCOPE_org, 0}, shadow_means(o));
    for (const struct shadow_child *k = s->child; k < s->child + s->children; k++) {
        if (!k->promised || k->cred.org != org)
            continue;
        const enum cover cover = cover_in_budgets(org, k->cred.key);
        if (cover < worst)
            worst = cover;
    }
    return worst;
}

/* Once there is ample room, only an admin's change, an overrun or a late report may take it away. */
static void check_aside(unsigned org)
{
    const enum cover cover = cover_in_org(org);
    if (cover == COVER_EXCUSED || cover == COVER_AMPLE)
        w.aside_is_safe[org] = cover == COVER_AMPLE;
    if (!w.aside_is_safe[org])
        return;
    shadow_seen.promise_checked_when_tight += cover == COVER_ENOUGH;
    need(cover != COVER_SHORT, "money that was set aside is not there");
}

static bool has_retaken(const struct proto_uuid *id)
{
    const struct shadow_hold *h = shadow_hold_find(&w.shadow, w.shadow.about, id);
    return h && h->cost + h->fee > shadow_amount(h) - h->retaken;
}

static bool may_take_room(const struct proto_command *c, const struct proto_result *r)
{
    switch (c->head.kind) {
    case PROTO_CMD_budget_put:
    case PROTO_CMD_budget_delete: /* A member's default may apply again. */
    case PROTO_CMD_team_delete:
    case PROTO_CMD_budget_raise:
    case PROTO_CMD_org_set:
    case PROTO_CMD_refund:
    case PROTO_CMD_chargeback:
    case PROTO_CMD_payment_report: /* It may tell of a refund or a dispute. */
        return true;
    case PROTO_CMD_adjust: /* What a child gets back is set aside again. */
        return c->body.adjust.free_budget;
    case PROTO_CMD_settle:
        return (r->flags & PROTO_FLAG_OVERRUN) || has_retaken(&c->body.settle.hold);
    case PROTO_CMD_hold_end:
        return has_retaken(&c->body.hold_end.hold);
    default:
        return r->flags & PROTO_FLAG_OVERRUN;
    }
}

void children_note(const struct proto_command *c, const struct proto_result *r)
{
    if (r->code != PROTO_OK || w.shadow.about == SHADOW_ORGS)
        return;
    if (may_take_room(c, r))
        w.aside_is_safe[w.shadow.about] = false;
    const struct shadow_child *child = NULL;
    if (r->shape == PROTO_SHAPE_cut) {
        child = shadow_child_find(&w.shadow, w.shadow.about, r->body.cut.child);
    } else if (r->shape == PROTO_SHAPE_reserved) {
        const bool extends = c->head.kind == PROTO_CMD_extend;
        const struct proto_uuid *id = extends ? &c->body.extend.hold : &c->head.id;
        child = shadow_hold_find(&w.shadow, w.shadow.about, id)->child;
    }
    for (; child; child = child->parent)
        check_ceiling(child);
}

void children_check(void)
{
    const struct shadow *s = &w.shadow;
    if (s->children == 0)
        return;
    const struct shadow_child *newest = &s->child[s->children - 1];
    const struct shadow_child *recent = newest - s->index % 8 % s->children;
    compare_row(recent);
    compare_row(&s->child[s->index % s->children]);
    compare_access(recent, &(newest - s->index % 7 % s->children)->cred);
    check_ceiling(recent);
    for (unsigned org = 0; org < SHADOW_FIRST_ORGS; org++)
        check_aside(org);
}

static int check_gone(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    const uint8_t table = *(const uint8_t *)key;
    (void)ctx;
    need(table != CORE_TABLE_aside && table != CORE_TABLE_child_due, "money stays set aside");
    if (table >= CORE_TABLE_child && table <= CORE_TABLE_child_repeat)
        need(core_record_dead(key, klen, value, vlen, w.shadow.clock_us), "a child's record stays");
    return 0;
}

void children_check_gone(void)
{
    need(core_machine_visit(w.rig.plain, check_gone, NULL) == 0, "the records cannot be read");
}
