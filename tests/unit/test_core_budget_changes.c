/* SPDX-License-Identifier: Apache-2.0
 * Puts, replaces, raises and deletes budgets between calls, by seeds. The test keeps no counters: it
 * adds up its list of calls. No budget that binds may have forgotten a call, or count one twice, and
 * a call is refused exactly if such a budget has no room.
 */
#include "core_rig.h"
#include "ledger/core/budget/budget_check.h"

enum { SEEDS = 40, STEPS = 400, MEMBERS = 2, PLACES = 6, FIRST_SECRET = 200 };

struct call {
    uint32_t member;
    int64_t time_us, cost;
    int64_t fallback_cost; /* the part of the cost that model-b has caused */
};

struct budget {
    uint32_t number; /* 0: the place is free */
    unsigned scope, window;
    uint32_t member;     /* 0: it is for everybody */
    bool of_fallback;    /* it counts only model-b */
    unsigned first_call; /* it must count the calls from this one on */
    int64_t limit;
    bool may_add;         /* it was made at PROTO_LEVEL_ADDED_CAPS or later */
    unsigned stays_added; /* bits of the windows whose default has fallen to its limit */
};

struct world {
    struct rig rig;
    unsigned short random[3];
    struct budget budget[PLACES];
    struct call call[STEPS];
    unsigned calls, refusals;
    bool forgotten;
};

static uint32_t below(struct world *w, uint32_t n)
{
    return (uint32_t)nrand48(w->random) % n;
}

static void add_member(struct rig *g, uint32_t member)
{
    const char public[] = {'m', (char)('0' + member), '\0'};
    struct proto_command c = command(g, PROTO_CMD_invite_make);
    c.body.invite_make = (struct proto_invite_make){.vault = secret(9),
                                                    .person = secret(10 + member),
                                                    .address = S("sealed"),
                                                    .role = PROTO_ROLE_member,
                                                    .secret = secret(20 + member)};
    assert_int_equal(apply(g, &c), PROTO_OK);
    c = command(g, PROTO_CMD_invite_accept);
    c.head.cred = secret(20 + member);
    c.body.invite_accept.secret = secret(30 + member);
    assert_int_equal(apply(g, &c), PROTO_OK);
    c = key_command(g, 0, public, FIRST_SECRET + member);
    c.body.key_create.member = member;
    assert_int_equal(apply(g, &c), PROTO_OK);
}

/* ---- what must hold ---- */
static bool is_default(const struct budget *b)
{
    return b->number != 0 && b->scope == PROTO_SCOPE_member && b->member == 0;
}

static bool replaces(const struct budget *own, const struct budget *b)
{
    const bool stays = own->stays_added >> b->window & 1;
    const bool is_added = own->may_add && (stays || own->limit < b->limit) &&
                          proto_window_rank(own->window) < proto_window_rank(b->window);
    return own->number != 0 && own->member != 0 && is_default(b) &&
           own->of_fallback == b->of_fallback && !is_added;
}

static bool binds(const struct world *w, const struct budget *b, uint32_t member)
{
    for (const struct budget *own = w->budget; own < w->budget + PLACES; own++)
        if (own->member == member && replaces(own, b))
            return false;
    return b->number != 0 && (b->member == 0 || b->member == member);
}

static int64_t cost_in(const struct budget *b, const struct call *c)
{
    return b->of_fallback ? c->fallback_cost : c->cost;
}

static int64_t sum_of(const struct world *w, const struct budget *b, uint32_t member,
                      unsigned first_call, int64_t since_us)
{
    int64_t sum = 0;
    for (const struct call *c = w->call + first_call; c < w->call + w->calls; c++)
        if (c->time_us >= since_us && (b->scope != PROTO_SCOPE_member || c->member == member))
            sum += cost_in(b, c);
    return sum;
}

/* Checks the machine's counter, and returns what is left of the budget. */
static int64_t checked_room(struct world *w, const struct budget *b, uint32_t member)
{
    struct core_machine *m = w->rig.m;
    const struct proto_uuid *org = &w->rig.org;
    struct core_budget_match match;
    core_budget_find_spender(m, org, core_org_get(m, org),
                             core_get_numbered(m, CORE_TABLE_budget, org, b->number), member,
                             &match);
    const int64_t spent = core_budget_spent(&match), since_us = match.window.start_us;
    if (spent < sum_of(w, b, member, b->first_call, since_us))
        w->forgotten = true;
    assert_true(spent <= sum_of(w, b, member, 0, since_us));
    assert_int_equal(core_budget_held(&match), 0);
    return core_budget_limit(&match) - spent;
}

/* ---- the steps ---- */
static void make_call(struct world *w)
{
    struct rig *g = &w->rig;
    struct call call = {.member = 1 + below(w, MEMBERS), .time_us = g->clock_us};
    if (core_machine_level(g->m) >= PROTO_LEVEL_OTHERS)
        call.fallback_cost = USD(below(w, 3));
    call.cost = call.fallback_cost + USD(1 + below(w, 3));
    bool fits = true;
    for (const struct budget *b = w->budget; b < w->budget + PLACES; b++)
        if (binds(w, b, call.member) && cost_in(b, &call) > checked_room(w, b, call.member) &&
            cost_in(b, &call) > 0)
            fits = false;

    char bytes[64];
    struct proto_writer list = proto_writer_over(bytes, sizeof bytes);
    if (call.fallback_cost > 0)
        proto_candidate_put(
            &list, &(struct proto_candidate){.model = S("model-b"), .amount = call.fallback_cost});
    struct proto_command c = reserve_command(g, FIRST_SECRET + call.member, call.cost);
    c.body.reserve.others = core_str(bytes, list.n);
    c.body.reserve.others_amount = call.fallback_cost;
    assert_int_equal(apply(g, &c) == PROTO_OK, fits);
    if (!fits) {
        w->refusals++;
        return;
    }
    c = settle_command(g, c.head.id, call.cost);
    c.body.settle.others_known = call.fallback_cost > 0;
    if (below(w, 2) == 0)
        c.body.settle.others = core_str(bytes, list.n);
    else
        call.fallback_cost = 0;
    assert_int_equal(apply(g, &c), PROTO_OK);
    w->call[w->calls++] = call;
}

static void keep_added(struct world *w, const struct budget *b, int64_t new_limit)
{
    for (struct budget *own = w->budget; own < w->budget + PLACES; own++)
        if (own->number != 0 && own->member != 0 && own->of_fallback == b->of_fallback &&
            binds(w, b, own->member) && own->limit < b->limit && own->limit >= new_limit)
            own->stays_added |= 1U << b->window;
}

/* Makes a budget in a free place. One that exists gets another limit. */
static void put_budget(struct world *w, struct budget *b)
{
    if (b->number == 0) {
        *b = (struct budget){.scope = PROTO_SCOPE_org, .first_call = w->calls};
        b->may_add = core_machine_level(w->rig.m) >= PROTO_LEVEL_ADDED_CAPS;
        b->window = 1 + below(w, PROTO_WINDOW_LAST);
        b->of_fallback = below(w, 4) == 0;
        if (below(w, 6) != 0) {
            b->scope = PROTO_SCOPE_member;
            b->member = below(w, MEMBERS + 1);
        }
    }
    struct proto_command c =
        budget_command(&w->rig, b->scope, b->member, "", b->window, USD(below(w, 100)), HARD);
    struct proto_budget_put *put = &c.body.budget_put;
    if (is_default(b))
        keep_added(w, b, put->limit);
    if (put->limit > b->limit)
        b->stays_added = 0;
    b->limit = put->limit;
    put->budget = b->number;
    put->override = true;
    if (b->scope == PROTO_SCOPE_member && b->member == 0)
        put->selector = S("*");
    if (b->of_fallback)
        put->models.e[put->models.n++].model = S("*-b");
    assert_int_equal(apply(&w->rig, &c), PROTO_OK);
    b->number = w->rig.r.body.created.number;
    for (const struct budget *old = w->budget; old < w->budget + PLACES; old++)
        if (replaces(b, old) && old->window == b->window && old->first_call < b->first_call)
            b->first_call = old->first_call;
}

static void change_budget(struct world *w, struct budget *b)
{
    const uint32_t choice = below(w, 4);
    if (b->number == 0 || choice == 0) {
        put_budget(w, b);
    } else if (choice == 1) {
        const char *name = is_default(b) ? "1" : "";
        assert_int_equal(raise_by(&w->rig, b->number, name, USD(below(w, 20))), PROTO_OK);
    } else {
        struct proto_command c = command(&w->rig, PROTO_CMD_budget_delete);
        c.body.budget_delete.budget = b->number;
        assert_int_equal(apply(&w->rig, &c), PROTO_OK);
        b->number = 0;
    }
}

/* Returns the first seed in which a budget has forgotten a call, or 0. */
static unsigned first_forgetful_seed(uint32_t level)
{
    static struct world w;
    unsigned calls = 0, refusals = 0;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        w = (struct world){.random = {0, (unsigned short)seed, 0}};
        rig_begin(&w.rig);
        rig_open(&w.rig);
        rig_ready(&w.rig);
        raise_level(&w.rig, level);
        assert_int_equal(pay(&w.rig, PROTO_CMD_deposit, USD(10) * STEPS, ""), PROTO_OK);
        for (uint32_t member = 1; member <= MEMBERS; member++)
            add_member(&w.rig, member);
        for (unsigned step = 0; step < STEPS; step++) {
            tick(&w.rig, below(&w, 300) * MINUTE);
            if (below(&w, 4) == 0)
                change_budget(&w, &w.budget[below(&w, PLACES)]);
            else
                make_call(&w);
        }
        core_machine_free(w.rig.m);
        if (w.forgotten)
            return seed;
        calls += w.calls;
        refusals += w.refusals;
    }
    assert_true(calls > SEEDS * STEPS / 4 && refusals > SEEDS * STEPS / 40);
    return 0;
}

static void F69_no_budget_that_binds_has_forgotten_a_call(void **state)
{
    (void)state;
    assert_int_equal(first_forgetful_seed(PROTO_LEVEL_LATEST), 0);
}

static void F69_below_its_level_a_replaced_default_forgets(void **state)
{
    (void)state;
    assert_int_not_equal(first_forgetful_seed(PROTO_LEVEL_DEFAULTS - 1), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F69_no_budget_that_binds_has_forgotten_a_call),
        cmocka_unit_test(F69_below_its_level_a_replaced_default_forgets),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
