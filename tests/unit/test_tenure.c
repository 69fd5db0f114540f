/* SPDX-License-Identifier: Apache-2.0
 * For how long a cluster has had a majority, and so whether it obeys a successor.
 */
#include "ledger/node/tenure.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static int64_t minute(int n)
{
    return n * INT64_C(60000000);
}

/* In minute `now`, a node of five voters has messages of `heard` others, which were sent in minute
 * `sent`. */
static void observe(struct gossip_tenure *t, int now, unsigned heard, int sent)
{
    struct view v = {.now = {.wall_us = minute(now)}, .membership = VIEW_VOTER, .n = 4};
    for (unsigned i = 0; i < v.n; i++)
        v.peer[i].voter = true;
    for (unsigned i = 0; i < heard; i++) {
        v.peer[i].clock_us = minute(sent);
        v.peer[i].clock_here_us = minute(now);
    }
    tenure_observe(t, &v);
}

static void tenure_spans_a_restore_only_with_a_majority_before_and_after(void **state)
{
    struct gossip_tenure t = {0};
    (void)state;
    observe(&t, 100, 2, 100);
    observe(&t, 103, 1, 103);
    assert_false(tenure_spans(&t, minute(102), minute(103))); /* A minority has run on. */
    observe(&t, 103, 4, 101);
    assert_false(tenure_spans(&t, minute(102), minute(103))); /* The machine was suspended. */
    observe(&t, 104, 2, 104);
    assert_true(tenure_spans(&t, minute(102), minute(104)));
    assert_true(tenure_spans(&t, minute(500), minute(104))); /* The successor's clock is ahead. */
    assert_false(tenure_spans(&t, minute(99), minute(104)));
}

static void tenure_outlasts_a_reboot_but_no_long_pause(void **state)
{
    const int back = 100 + TENURE_PAUSE_MINUTES - 1, late = back + TENURE_PAUSE_MINUTES;
    struct gossip_tenure running = {minute(1), minute(100)}, rebooted = {0}, returned = {0};
    (void)state;
    observe(&rebooted, back, 2, back);
    tenure_merge(&rebooted, &running, minute(back));
    assert_true(tenure_spans(&rebooted, minute(50), minute(back)));

    assert_false(tenure_spans(&rebooted, minute(50), minute(late)));
    observe(&returned, late, 2, late);
    tenure_merge(&returned, &rebooted, minute(late));
    assert_false(tenure_spans(&returned, minute(50), minute(late)));
    observe(&rebooted, late, 2, late);
    assert_false(tenure_spans(&rebooted, minute(50), minute(late)));
}

static void tenure_ends_although_the_clock_of_a_lost_peer_was_ahead(void **state)
{
    struct gossip_tenure t = {0};
    struct view v = {.membership = VIEW_VOTER, .n = 2};
    (void)state;
    v.peer[0].voter = v.peer[1].voter = true;
    v.peer[0].clock_us = minute(400);
    v.peer[0].clock_here_us = minute(100);
    for (int now = 100; now <= 103; now++) {
        v.now.wall_us = minute(now);
        tenure_observe(&t, &v);
    }
    assert_true(tenure_spans(&t, minute(100) + 1, minute(100)));
    assert_false(tenure_spans(&t, minute(102), minute(103)));
}

/* A node that has restarted dials its peers at once. They may find it only much later. */
static void tenure_comes_with_the_first_answer_of_a_peer(void **state)
{
    const struct gossip_standing own = {.tenure = {minute(1), minute(100)}};
    struct gossip_message request = {.cluster = {{1}}}, answer = {0};
    struct gossip *peer = gossip_new(&request.cluster, NULL);
    (void)state;
    gossip_set_standing(peer, &own);
    struct net_frame *f = gossip_answer(peer, NULL, &request, "");
    assert_true(gossip_decode(f->bytes, f->len, &answer));
    assert_true(tenure_spans(&answer.standing.tenure, minute(50), minute(100)));
    net_frame_free(f);
    gossip_free(peer);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(tenure_spans_a_restore_only_with_a_majority_before_and_after),
        cmocka_unit_test(tenure_outlasts_a_reboot_but_no_long_pause),
        cmocka_unit_test(tenure_ends_although_the_clock_of_a_lost_peer_was_ahead),
        cmocka_unit_test(tenure_comes_with_the_first_answer_of_a_peer),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
