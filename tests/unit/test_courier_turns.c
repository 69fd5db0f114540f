/* SPDX-License-Identifier: Apache-2.0
 * The order in which the courier sends its messages during a flood (edge/courier/turns.h).
 */
#include "edge/courier/turns.h"

#include "proto/rules/budget.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
// cmocka needs these before it
#include <cmocka.h>

static struct turns turns;

static struct proto_item_row mail(uint8_t org, uint8_t scope, uint32_t user)
{
    return (struct proto_item_row){.org = {{org}},
                                   .kind = PROTO_ALERT_budget,
                                   .scope = scope,
                                   .channel_kind = PROTO_CHANNEL_email,
                                   .owner = user};
}

static struct proto_item_row chat(uint8_t org, uint8_t scope, uint32_t channel)
{
    struct proto_item_row r = mail(org, scope, 0);
    r.channel_kind = PROTO_CHANNEL_slack;
    r.channel = channel;
    return r;
}

/* Returns NULL if the flow has no room. */
static struct parcel *add(struct proto_item_row r)
{
    struct parcel *p = parcel_new(&r);
    assert_non_null(p);
    if (turns_add(&turns, p))
        return p;
    parcel_free(p);
    return NULL;
}

static void finish(struct parcel *p)
{
    TAILQ_REMOVE(&turns.parcels, p, all);
    parcel_free(p);
}

static void flood(uint8_t org, uint8_t scope)
{
    static uint32_t user = 100;
    while (add(mail(org, scope, user++)) != NULL)
        continue;
}

/* Sends mails until it is the turn of `p`, while org 1 floods. Returns how many went before. */
static unsigned mails_before(const struct parcel *p, uint8_t flooded_scope)
{
    unsigned n = 0;
    for (; TAILQ_FIRST(&turns.parcels) != p; n++) {
        assert_in_range(n, 0, 1000);
        finish(TAILQ_FIRST(&turns.parcels));
        flood(1, flooded_scope);
    }
    finish(TAILQ_FIRST(&turns.parcels));
    return n;
}

static int teardown(void **state)
{
    (void)state;
    while (!TAILQ_EMPTY(&turns.parcels))
        finish(TAILQ_FIRST(&turns.parcels));
    return 0;
}

static int setup(void **state)
{
    (void)state;
    turns = (struct turns){0};
    TAILQ_INIT(&turns.parcels);
    return 0;
}

static void F117_an_important_mail_goes_before_a_flood(void **state)
{
    (void)state;
    flood(1, PROTO_SCOPE_member);
    assert_int_equal(mails_before(add(mail(1, PROTO_SCOPE_org, 1)), PROTO_SCOPE_member), 0);

    const struct parcel *last = NULL;
    for (uint32_t admin = 1; admin <= 16; admin++)
        last = add(mail(1, PROTO_SCOPE_org, admin));
    assert_in_range(mails_before(last, PROTO_SCOPE_member), 15, 15 + 2);
}

static void F117_a_flood_delays_other_mails_by_one_turn(void **state)
{
    static const uint8_t floods[] = {PROTO_SCOPE_member, PROTO_SCOPE_team};
    for (unsigned i = 0; i < sizeof floods; i++) {
        flood(1, floods[i]);
        for (unsigned round = 0; round < 50; round++) {
            assert_in_range(mails_before(add(mail(2, PROTO_SCOPE_member, 1)), floods[i]), 0, 3);
            assert_in_range(mails_before(add(mail(1, PROTO_SCOPE_key, 1)), floods[i]), 0, 3);
        }
        teardown(state);
    }
}

static void F117_teams_do_not_overtake_the_organisation_on_its_second_channel(void **state)
{
    (void)state;
    finish(add(chat(1, PROTO_SCOPE_team, 2)));
    struct parcel *first = add(chat(1, PROTO_SCOPE_org, 1));
    const struct parcel *second = add(chat(1, PROTO_SCOPE_org, 2));
    finish(first);
    assert_non_null(add(chat(1, PROTO_SCOPE_team, 2)));
    assert_ptr_equal(TAILQ_FIRST(&turns.parcels), second);
}

static void F117_a_channel_gets_one_important_message_and_one_other_at_a_time(void **state)
{
    (void)state;
    add(chat(1, PROTO_SCOPE_customer, 1))->state = PARCEL_SENDING;
    assert_true(turns_receiver_is_busy(&turns, add(chat(1, PROTO_SCOPE_session, 1))));
    assert_false(turns_receiver_is_busy(&turns, add(chat(1, PROTO_SCOPE_session, 2))));
    struct parcel *of_org = add(chat(1, PROTO_SCOPE_org, 1));
    assert_false(turns_receiver_is_busy(&turns, of_org));
    of_org->state = PARCEL_SENDING;
    assert_true(turns_receiver_is_busy(&turns, add(chat(1, PROTO_SCOPE_team, 1))));
}

static bool is_paused(struct proto_item_row r, uint64_t now_ms)
{
    return turns_is_paused(&turns, &r, now_ms);
}

static void fail_with(struct proto_item_row r, struct verdict verdict)
{
    struct parcel *p = add(r);
    assert_int_equal(parcel_add(p, &r, true), 0);
    p->verdict = verdict;
    turns_note_verdict(&turns, p, 0);
    finish(p);
}

static void F117_a_flood_pauses_while_a_rate_limit_defers_an_important_message(void **state)
{
    (void)state;
    fail_with(chat(1, PROTO_SCOPE_customer, 1), verdict_of_http(429));
    fail_with(chat(1, PROTO_SCOPE_org, 1), verdict_of_http(503));
    assert_false(is_paused(chat(1, PROTO_SCOPE_customer, 1), 1));
    fail_with(chat(1, PROTO_SCOPE_org, 1), verdict_of_http(429));
    assert_true(is_paused(chat(1, PROTO_SCOPE_customer, 1), TURNS_PAUSE_MS - 1));
    assert_false(is_paused(chat(1, PROTO_SCOPE_customer, 1), TURNS_PAUSE_MS));
    assert_false(is_paused(chat(1, PROTO_SCOPE_team, 1), 1));
    assert_false(is_paused(chat(1, PROTO_SCOPE_customer, 2), 1));
    assert_false(is_paused(chat(2, PROTO_SCOPE_customer, 1), 1));

    const struct fetch_mail_end greylisted = {.code = 450}, too_fast = {.code = 421};
    fail_with(mail(1, PROTO_SCOPE_org, 1), verdict_of_mail(&greylisted, "a@example.com"));
    assert_false(is_paused(mail(1, PROTO_SCOPE_member, 2), 1));
    fail_with(mail(1, PROTO_SCOPE_org, 1), verdict_of_mail(&too_fast, "a@example.com"));
    assert_true(is_paused(mail(1, PROTO_SCOPE_member, 2), 1));
    assert_false(is_paused(mail(2, PROTO_SCOPE_org, 1), 1));
}

/* Otherwise the hourly retries to one address could stop the mail of all orgs for a day. */
static void F117_nothing_pauses_for_a_retry_that_comes_after_the_pause(void **state)
{
    (void)state;
    const struct fetch_mail_end too_fast = {.code = 421};
    struct proto_item_row r = mail(1, PROTO_SCOPE_team, 1);
    r.attempts = 3; /* After this failure, it waits for ten minutes. */
    fail_with(r, verdict_of_mail(&too_fast, "a@example.com"));
    assert_false(is_paused(mail(2, PROTO_SCOPE_member, 2), 1));
    r.attempts = 2;
    fail_with(r, verdict_of_mail(&too_fast, "a@example.com"));
    assert_true(is_paused(mail(2, PROTO_SCOPE_member, 2), 1));
}

int main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(F117_an_important_mail_goes_before_a_flood),
        TEST(F117_a_flood_delays_other_mails_by_one_turn),
        TEST(F117_teams_do_not_overtake_the_organisation_on_its_second_channel),
        TEST(F117_a_channel_gets_one_important_message_and_one_other_at_a_time),
        TEST(F117_a_flood_pauses_while_a_rate_limit_defers_an_important_message),
        TEST(F117_nothing_pauses_for_a_retry_that_comes_after_the_pause),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
