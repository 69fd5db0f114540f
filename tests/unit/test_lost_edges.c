/* SPDX-License-Identifier: Apache-2.0
 * What the leader knows of lost edges and their holds (F88), with many of them and over days.
 */
#include "core_rig.h"
#include "ledger/attention/watch.h"
#include "ledger/core/hold_list.h"
#include "proto/text/str.h"

static struct watch watch;
static uint8_t answer[PROTO_ANSWER_MAX];

static struct watch_now now_of(const struct rig *g, bool leads)
{
    return (struct watch_now){
        .mono_ms = (uint64_t)g->clock_us / 1000, .wall_us = g->clock_us, .leads = leads};
}

static void look(struct rig *g)
{
    const struct watch_now now = now_of(g, true);
    watch_refresh(&watch, g->m, &now);
}

static struct proto_answer ask_watch(struct rig *g, const struct proto_query *q)
{
    const struct watch_now now = now_of(g, true);
    struct proto_writer out = proto_writer_over(answer, sizeof answer);
    struct proto_answer a;
    watch_answer(&watch, g->m, &now, q, &out);
    assert_true(proto_answer_get(answer, out.n, &a, NULL));
    assert_int_equal(a.code, PROTO_OK);
    return a;
}

static struct proto_reader next_row(struct proto_answer *a)
{
    struct proto_str row;
    assert_true(proto_answer_row(a, &row));
    return proto_reader_over(row.p, row.n);
}

static int setup(void **state)
{
    const int rv = rig_setup(state);
    struct rig *g = *state;
    while (core_machine_level(g->m) < PROTO_LEVEL_LOST_EDGES)
        raise_level(g, core_machine_level(g->m) + 1);
    assert_int_equal(pay(g, PROTO_CMD_deposit, USD(100000), "first"), PROTO_OK);
    watch_close(&watch);
    return rv;
}

/* ---- edges ---- */

/* Each call stands for a new process of the edges with these numbers. */
static void report(struct rig *g, unsigned first, unsigned n, enum proto_edge_state state)
{
    static uint64_t process;
    for (unsigned i = first; i < first + n; i++) {
        char name[32];
        uint8_t bytes[256];
        (void)snprintf(name, sizeof name, "edge-%u:7402", i);
        const struct proto_edge_row row = {
            .process = ++process, .name = S(name), .state = (uint8_t)state};
        struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
        proto_edge_row_put(&w, &row);
        const struct proto_query q = {.head.kind = PROTO_QUERY_edges,
                                      .report = {(const char *)bytes, (uint32_t)w.n}};
        (void)ask_watch(g, &q);
    }
}

static unsigned listed(struct rig *g, uint32_t of, enum proto_edge_state state)
{
    struct proto_query q = {.head = {.kind = PROTO_QUERY_edges, .of = of}};
    unsigned n = 0;
    do {
        struct proto_answer a = ask_watch(g, &q);
        for (uint32_t i = 0; i < a.n; i++) {
            struct proto_reader in = next_row(&a);
            struct proto_edge_row row;
            assert_true(proto_edge_row_get(&in, &row));
            if (row.state == state)
                n++;
        }
        q.head.after = a.next;
    } while (q.head.after != 0);
    return n;
}

static unsigned lost(struct rig *g)
{
    return listed(g, PROTO_EDGES_WITH_LOST, PROTO_EDGE_lost);
}

static void F88_an_edge_is_lost_until_it_returns_or_hours_have_passed(void **state)
{
    struct rig *g = *state;
    report(g, 0, 3, PROTO_EDGE_serving);
    report(g, 3, 1, PROTO_EDGE_stopping);
    tick(g, PROTO_EDGE_KEPT_S * SECOND);
    assert_int_equal(lost(g), 3);
    assert_int_equal(listed(g, 0, PROTO_EDGE_lost), 0);
    look(g);
    assert_int_equal(watch_count(&watch, ATTENTION_edge), 0);
    report(g, 1, 1, PROTO_EDGE_stopping);
    assert_int_equal(lost(g), 2);

    const struct watch_now as_follower = now_of(g, false);
    watch_refresh(&watch, g->m, &as_follower);
    tick(g, LOST_EDGE_KEPT_HOURS * HOUR - MINUTE);
    assert_int_equal(lost(g), 2);
    tick(g, MINUTE);
    assert_int_equal(lost(g), 0);
}

static void F88_lost_edges_take_no_slot(void **state)
{
    struct rig *g = *state;
    report(g, 0, PROTO_EDGES_MAX, PROTO_EDGE_serving);
    tick(g, MINUTE);
    report(g, PROTO_EDGES_MAX, PROTO_EDGES_MAX, PROTO_EDGE_serving);
    assert_int_equal(listed(g, PROTO_EDGES_WITH_LOST, PROTO_EDGE_serving), PROTO_EDGES_MAX);
    assert_int_equal(lost(g), LOST_EDGES_MAX);
    assert_string_equal(watch.reports.lost.of[LOST_EDGES_MAX - 1].name, "edge-255:7402");
}

/* ---- holds ---- */

static struct proto_uuid hold_for(struct rig *g, int64_t ttl_us)
{
    struct proto_command c = reserve_command(g, 100, USD(1));
    c.body.reserve.ttl_us = ttl_us;
    assert_int_equal(apply(g, &c), PROTO_OK);
    return c.head.id;
}

static void pass(struct rig *g, int64_t span_us)
{
    tick(g, span_us);
    while (g->expired > 0)
        tick(g, 0);
}

static void assert_line(const char *day, const char *text)
{
    const struct attention_line *line =
        attention_find(&watch.of_cluster, ATTENTION_unconfirmed_holds, day);
    assert_non_null(line);
    if (strstr(line->text, text) == NULL)
        fail_msg("%s", line->text);
}

/* Returns the number of holds that the query `unconfirmed` lists, on all its pages. */
static unsigned ask_unconfirmed(struct rig *g)
{
    struct proto_query q = {.head = {.kind = PROTO_QUERY_unconfirmed, .cred = secret(OPERATOR)}};
    unsigned n = 0;
    do {
        uint8_t bytes[PROTO_QUERY_MAX];
        struct proto_writer in = proto_writer_over(bytes, sizeof bytes);
        struct proto_writer out = proto_writer_over(answer, sizeof answer);
        struct proto_answer a;
        assert_true(proto_query_put(&in, &q) && proto_query_seal(bytes, in.n, NULL));
        assert_int_equal(core_machine_query(g->m, bytes, in.n, g->clock_us, &out), 0);
        assert_true(proto_answer_get(answer, out.n, &a, NULL));
        assert_int_equal(a.code, PROTO_OK);
        n += a.n;
        q.head.after = a.next;
    } while (q.head.after != 0);
    return n;
}

static void F88_many_holds_are_counted_in_bounded_steps(void **state)
{
    struct rig *g = *state;
    const struct proto_uuid first = hold_for(g, MINUTE);
    for (unsigned i = 0; i < CORE_HOLD_WALK_RECORDS + 10; i++)
        (void)hold_for(g, DAY);
    for (unsigned i = 0; i < 600; i++)
        (void)hold_for(g, MINUTE);
    pass(g, HOUR);
    assert_int_equal(release(g, first), PROTO_OK);
    assert_int_equal(ask_unconfirmed(g), 600);
    look(g);
    assert_int_equal(watch_count(&watch, ATTENTION_unconfirmed_holds), 0);
    assert_true(hold_lines_are_partial(&watch.holds));
    look(g);
    assert_line("2026-01-01", "$600.00 is held in 600 unconfirmed holds. It will be charged in "
                              "full from 2026-01-02T01:");
    assert_false(hold_lines_are_partial(&watch.holds));
}

static void F88_each_day_has_a_line_which_waits_for_the_older_calls(void **state)
{
    struct rig *g = *state;
    pass(g, 12 * HOUR);
    (void)hold_for(g, MINUTE);
    (void)hold_for(g, 10 * MINUTE);
    pass(g, 2 * MINUTE);
    (void)hold_for(g, 20 * HOUR);
    look(g);
    assert_line("2026-01-01", " 1 unconfirmed hold.");
    assert_true(hold_lines_are_partial(&watch.holds));
    pass(g, 8 * MINUTE);
    look(g);
    assert_false(hold_lines_are_partial(&watch.holds));

    pass(g, 20 * HOUR);
    look(g);
    assert_line("2026-01-01", " 2 unconfirmed holds.");
    assert_line("2026-01-02", " 1 unconfirmed hold.");
    pass(g, DAY);
    look(g);
    assert_int_equal(watch_count(&watch, ATTENTION_unconfirmed_holds), 0);
}

int main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, rig_teardown)
    const struct CMUnitTest tests[] = {
        TEST(F88_an_edge_is_lost_until_it_returns_or_hours_have_passed),
        TEST(F88_lost_edges_take_no_slot),
        TEST(F88_many_holds_are_counted_in_bounded_steps),
        TEST(F88_each_day_has_a_line_which_waits_for_the_older_calls),
    };
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    watch_close(&watch);
    return failed;
}
