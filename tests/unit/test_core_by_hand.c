/* SPDX-License-Identifier: Apache-2.0
 * An entry by hand and the same money at Stripe are booked once, also across an upgrade.
 */
#include "core_rig.h"

enum { EDGE = 300, OLD = PROTO_LEVEL_BY_HAND - 1, NEW = PROTO_LEVEL_BY_HAND };

#define REFUND "succeeded:0:re_1"
#define DISPUTE "needs_response:1:du_1"

/* The org has paid $100. Its operator takes $30 back, and the daily check then finds $30. */
static const struct story {
    uint32_t level; /* at the entry by hand */
    unsigned by_hand;
    const char *events[2];
    int64_t refunded; /* An edge of 0.12.0 always reports 0. */
    int64_t left;
} stories[] = {
    {OLD, PROTO_CMD_refund, {REFUND}, USD(30), USD(70)},
    {OLD, PROTO_CMD_refund, {DISPUTE}, 0, USD(40)},
    {OLD, PROTO_CMD_chargeback, {DISPUTE}, 0, USD(70)},
    {OLD, PROTO_CMD_chargeback, {REFUND}, USD(30), USD(40)},
    {OLD, PROTO_CMD_refund, {REFUND}, 0, USD(70)},
    {NEW, PROTO_CMD_refund, {REFUND}, 0, USD(70)},
    {NEW, PROTO_CMD_refund, {"pending:0:re_2", REFUND}, 0, USD(70)},
    {NEW, PROTO_CMD_chargeback, {REFUND}, 0, USD(40)},
    {NEW, PROTO_CMD_refund, {DISPUTE, REFUND}, 0, USD(40)},
    {NEW, PROTO_CMD_refund, {"failed:0:re_1"}, 0, USD(40)},
};

static void send_as_edge(struct rig *g, struct proto_command *c)
{
    c->head.cred = secret(EDGE);
    assert_int_equal(apply(g, c), PROTO_OK);
}

static void report(struct rig *g, uint32_t turn, int64_t taken_back, int64_t refunded)
{
    struct proto_command c = command(g, PROTO_CMD_payment_report);
    c.body.payment_report = (struct proto_payment_report){.payment = 1,
                                                          .turn = turn,
                                                          .found = PROTO_FOUND_paid,
                                                          .intent = S("pi_1"),
                                                          .amount = USD(100),
                                                          .currency = S("usd"),
                                                          .taken_back = taken_back,
                                                          .refunded = refunded};
    send_as_edge(g, &c);
}

static void pay_by_card(struct rig *g)
{
    struct proto_command c = command(g, PROTO_CMD_service_make);
    c.head.org = (struct proto_uuid){{0}};
    c.body.service_make = (struct proto_service_make){
        .name = S("edge"), .rights = PROTO_SERVICE_BILLING, .secret = secret(EDGE)};
    assert_int_equal(apply(g, &c), PROTO_OK);
    c = command(g, PROTO_CMD_payment_start);
    c.body.payment_start =
        (struct proto_payment_start){.cluster = uuid_of(0xcc), .amount = USD(100)};
    assert_int_equal(apply(g, &c), PROTO_OK);
    report(g, 1, 0, 0);
}

static void check_daily(struct rig *g, const char *const events[2])
{
    for (unsigned i = 0; i < 2 && events[i] != NULL; i++) {
        struct proto_command c = command(g, PROTO_CMD_payment_wake);
        c.head.org = (struct proto_uuid){{0}};
        c.body.payment_wake =
            (struct proto_payment_wake){.id = S("pi_1"), .event = S(events[i]), .checked = true};
        send_as_edge(g, &c);
    }
    struct proto_command c = command(g, PROTO_CMD_payment_try);
    c.body.payment_try = (struct proto_payment_try){.cluster = uuid_of(0xcc), .payment = 1};
    send_as_edge(g, &c);
}

static void F41_old_entries_by_hand_and_reports_of_old_edges_are_booked_once(void **state)
{
    (void)state;
    static struct rig g;
    unsigned wrong = 0;
    for (size_t i = 0; i < sizeof stories / sizeof *stories; i++) {
        const struct story *s = &stories[i];
        rig_begin(&g);
        rig_open(&g);
        rig_ready(&g);
        raise_level(&g, s->level);
        pay_by_card(&g);
        assert_int_equal(pay(&g, s->by_hand, USD(30), ""), PROTO_OK);
        tick(&g, 40 * DAY);
        if (s->level == OLD)
            raise_level(&g, NEW);
        check_daily(&g, s->events);
        report(&g, 2, USD(30), s->refunded);
        if (ACCOUNT(&g, CORE_AVAILABLE) != s->left) {
            print_error("story %zu leaves a wrong balance\n", i);
            wrong++;
        }
        core_machine_free(g.m);
    }
    assert_int_equal(wrong, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F41_old_entries_by_hand_and_reports_of_old_edges_are_booked_once),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
