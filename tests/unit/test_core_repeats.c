/* SPDX-License-Identifier: Apache-2.0
 * The records of requests with an Idempotency-Key: who can make them, and what a repeat may change.
 */
#include "core_rig.h"
#include "ledger/core/record.h"
#include "ledger/core/state.h"
#include "proto/message/role.h"

enum { KEY = 100, TOKEN = 200 }; /* The numbers of secrets. */

/* Makes the command a step of the request with this number. */
static void stamp(struct proto_command *c, uint32_t request, uint8_t attempt, uint32_t steps)
{
    c->head.attempt.n = 1;
    c->head.attempt.e[0] = (struct proto_attempt){
        .key = secret(request), .id = uuid_of(attempt), .steps = steps, .answer = S("sealed")};
}

static bool is_recorded(struct rig *g, uint32_t request)
{
    struct proto_attempt a = {.key = secret(request)};
    struct core_key k;
    proto_attempt_seal(&a);
    core_key_bytes(&k, CORE_TABLE_repeat, a.key.b, sizeof a.key.b);
    return core_get(g->m, &k) != NULL;
}

static void use_token(struct rig *g, uint8_t role)
{
    struct proto_command c = command(g, PROTO_CMD_token_create);
    c.body.token_create = (struct proto_token_create){.public = S("0000tok1"),
                                                      .secret = secret(TOKEN),
                                                      .label = S("backend"),
                                                      .role = role,
                                                      .expires_us = g->clock_us + DAY};
    assert_int_equal(apply(g, &c), PROTO_OK);
    g->cred = secret(TOKEN);
}

/* Sends the command as request 1, and then its duplicate as request 2. */
static void send_twice(struct rig *g, struct proto_command *c)
{
    stamp(c, 1, 1, 0);
    assert_int_equal(apply(g, c), PROTO_OK);
    stamp(c, 2, 1, 0);
    assert_int_equal(apply(g, c), PROTO_OK);
    assert_true(g->r.flags & PROTO_FLAG_DUPLICATE);
}

static void F123_an_api_key_makes_no_record(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_REPEATS);
    g->cred = secret(KEY);
    struct proto_command c = command(g, PROTO_CMD_tally);
    c.body.tally = (struct proto_tally){.calls = 3, .status = 429};
    send_twice(g, &c);
    assert_false(is_recorded(g, 1));
    assert_false(is_recorded(g, 2));

    c.head.id = uuid_at(g, g->clock_us);
    stamp(&c, 1, 1, 1); /* Its sender has counted the first command as a step. */
    assert_int_equal(apply(g, &c), PROTO_OK);
}

static void F123_a_viewer_token_makes_no_record(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_REPEATS);
    use_token(g, PROTO_ROLE_viewer);
    struct proto_command c = command(g, PROTO_CMD_session_start);
    c.head.org = (struct proto_uuid){{0}};
    c.body.session_start.secret = secret(TOKEN + 1);
    send_twice(g, &c);
    assert_false(is_recorded(g, 1));
    assert_false(is_recorded(g, 2));
}

static void F123_each_record_of_an_admin_costs_a_change(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_REPEATS);
    use_token(g, PROTO_ROLE_admin);
    struct proto_command c = command(g, PROTO_CMD_team_create);
    c.body.team_create.name = S("sales");
    send_twice(g, &c);
    assert_true(is_recorded(g, 1));
    assert_true(is_recorded(g, 2));
    assert_int_equal(core_org_get(g->m, &g->org)->changes, 2);
}

static void F123_the_duplicate_of_a_pause_needs_a_change(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_REPEATS);
    use_token(g, PROTO_ROLE_admin);
    struct proto_command pause = command(g, PROTO_CMD_org_pause);
    const struct proto_command resume = command(g, PROTO_CMD_org_resume);
    assert_int_equal(apply(g, &pause), PROTO_OK);
    assert_int_equal(apply(g, &resume), PROTO_OK);
    core_org_get(g->m, &g->org)->changes = CORE_CHANGES_MAX;
    assert_int_equal(apply(g, &pause), PROTO_OK);

    stamp(&pause, 1, 1, 0);
    assert_int_equal(apply(g, &pause), PROTO_LIMIT_REQUESTS);
    assert_false(is_recorded(g, 1));

    pause.head.id = uuid_at(g, g->clock_us); /* A new pause stops something, so it is allowed. */
    assert_int_equal(apply(g, &pause), PROTO_OK);
    assert_true(is_recorded(g, 1));
    assert_true(core_org_get(g->m, &g->org)->paused);
}

/* Makes budget 1 as the first step of request 1, in attempt 1. */
static void begin_budget(struct rig *g)
{
    raise_level(g, PROTO_LEVEL_REPEATS);
    money(g);
    struct proto_command c =
        budget_command(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_monthly, USD(10), HARD);
    stamp(&c, 1, 1, 0);
    assert_int_equal(apply(g, &c), PROTO_OK);
}

/* Returns a budget_put for budget 1 that changes no setting. */
static struct proto_command edit_command(struct rig *g)
{
    struct proto_command c = command(g, PROTO_CMD_budget_put);
    c.body.budget_put = (struct proto_budget_put){
        .budget = 1, .given = 1U << offsetof(struct proto_budget_put_nth, budget)};
    return c;
}

/* Counts the whole limit as spent, in a further step of request 1. */
static unsigned count(struct rig *g, uint8_t attempt, uint32_t steps)
{
    uint8_t bytes[64];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    proto_counted_put(&w, &(struct proto_counted){.name = S(""), .amount = USD(10)});
    struct proto_command c = edit_command(g);
    c.body.budget_put.counted = (struct proto_str){(const char *)bytes, (uint32_t)w.n};
    c.body.budget_put.counted_since_us = START_US;
    stamp(&c, 1, attempt, steps);
    return apply(g, &c);
}

static void F123_a_repeat_does_not_count_an_edited_budget(void **state)
{
    struct rig *g = *state;
    begin_budget(g);
    const struct proto_command edit = edit_command(g);
    assert_int_equal(apply(g, &edit), PROTO_OK);
    assert_int_equal(count(g, 2, 1), PROTO_VERSION_CONFLICT);
    reserve(g, KEY, USD(1), PROTO_OK);

    struct proto_command end = command(g, PROTO_CMD_repeat_end);
    end.body.repeat_end.status = 200;
    stamp(&end, 1, 2, 1);
    assert_int_equal(apply(g, &end), PROTO_OK);
}

static void F123_a_repeat_counts_after_its_own_steps_and_other_changes(void **state)
{
    struct rig *g = *state;
    begin_budget(g);
    budget(g, PROTO_SCOPE_team, 1, "", PROTO_WINDOW_daily, USD(5), HARD);
    assert_int_equal(count(g, 2, 1), PROTO_OK);
    assert_int_equal(count(g, 3, 2), PROTO_OK);
    reserve(g, KEY, USD(1), PROTO_BUDGET_EXCEEDED);
}

/* Parallel requests for the same budget edit it, and only the one that made it counts. */
static void F123_the_first_attempt_counts_an_edited_budget(void **state)
{
    struct rig *g = *state;
    begin_budget(g);
    const struct proto_command edit = edit_command(g);
    assert_int_equal(apply(g, &edit), PROTO_OK);
    assert_int_equal(count(g, 1, 1), PROTO_OK);
    reserve(g, KEY, USD(1), PROTO_BUDGET_EXCEEDED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F123_an_api_key_makes_no_record),
        RIG_TEST(F123_a_viewer_token_makes_no_record),
        RIG_TEST(F123_each_record_of_an_admin_costs_a_change),
        RIG_TEST(F123_the_duplicate_of_a_pause_needs_a_change),
        RIG_TEST(F123_a_repeat_does_not_count_an_edited_budget),
        RIG_TEST(F123_a_repeat_counts_after_its_own_steps_and_other_changes),
        RIG_TEST(F123_the_first_attempt_counts_an_edited_budget),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
