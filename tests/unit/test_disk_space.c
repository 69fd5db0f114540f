/* SPDX-License-Identifier: Apache-2.0
 * When a disk is short, when new work is refused, and who leads instead.
 */
#include "ledger/node/disk_space.h"
#include "proto/message/command.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

/* Node 1, which has a vote, and n others from node 2 on. */
static struct view voters(unsigned n)
{
    struct view v = {.now = {.mono_ms = 200}, .self = 1, .membership = VIEW_VOTER, .n = n};
    for (unsigned i = 0; i < n; i++)
        v.peer[i] = (struct pump_peer){.id = 2 + i, .voter = true, .heard_ms = 100};
    return v;
}

static void F43_a_disk_is_short_until_a_quarter_more_is_free(void **state)
{
    (void)state;
    const struct node_config c = {.disk_free_bytes = 1000, .disk_free_percent = 1};
    struct disk_space d = {0};
    assert_int_equal(disk_space_bound(&c, 5000), 1000);
    assert_int_equal(disk_space_bound(&c, 1000000), 10000);
    disk_space_measured(&d, &c, 1000, 5000);
    assert_false(d.is_short);
    disk_space_measured(&d, &c, 999, 5000);
    assert_true(d.is_short);
    disk_space_measured(&d, &c, 1249, 5000);
    assert_true(d.is_short);
    disk_space_measured(&d, &c, 1250, 5000);
    assert_false(d.is_short);
}

static bool refuses(bool we_are_short, const struct view *v)
{
    struct disk_space d = {.is_short = we_are_short};
    disk_space_judge(&d, v);
    return d.refuses;
}

static void F43_new_work_needs_a_majority_with_space(void **state)
{
    (void)state;
    struct view v = voters(2);
    v.role = PUMP_LEADER;
    assert_false(refuses(false, &v));
    v.peer[0].flags = NOTICE_DISK_SHORT;
    assert_false(refuses(false, &v)); /* one of three is short: the others go on */
    v.now.mono_ms = 100 + DISK_SPACE_FRESH_MS;
    assert_false(refuses(false, &v));
    v.now.mono_ms = 200;
    v.peer[1].heard_ms = 0; /* without the third one, the short one would be needed */
    assert_true(refuses(false, &v));
    v.peer[1].heard_ms = 100;
    v.peer[1].flags = NOTICE_DISK_SHORT;
    assert_true(refuses(false, &v));
    v.peer[0].flags = v.peer[1].flags = 0;
    assert_false(refuses(true, &v));
    v.now.mono_ms = 20000;
    v.peer[0].heard_ms = v.peer[1].heard_ms = 0; /* nobody is known to be short */
    assert_false(refuses(false, &v));
    v.n = 0;
    assert_true(refuses(true, &v)); /* alone */
    v.role = PUMP_FOLLOWER;
    assert_false(refuses(true, &v));
}

static uint64_t heir(const struct view *v)
{
    struct disk_space d = {.is_short = true};
    return disk_space_heir(&d, v);
}

static void F43_a_short_leader_finds_an_heir_with_space(void **state)
{
    (void)state;
    struct view v = voters(2);
    v.role = PUMP_LEADER;
    v.commit = 95;
    v.peer[0].match = 90;
    v.peer[1].match = 100;
    assert_int_equal(heir(&v), 3);
    v.peer[1].flags = NOTICE_DISK_SHORT;
    assert_int_equal(heir(&v), 0);
    v.peer[0].match = 95;
    assert_int_equal(heir(&v), 2);
    v.peer[0].voter = false;
    assert_int_equal(heir(&v), 0);
}

static void F43_what_ends_open_work_is_never_refused_for_space(void **state)
{
    (void)state;
    assert_true(proto_command_grows(PROTO_CMD_reserve));
    assert_true(proto_command_grows(PROTO_CMD_price_import));
    assert_false(proto_command_grows(PROTO_CMD_settle));
    assert_false(proto_command_grows(PROTO_CMD_release));
    assert_false(proto_command_grows(PROTO_CMD_org_pause));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F43_a_disk_is_short_until_a_quarter_more_is_free),
        cmocka_unit_test(F43_new_work_needs_a_majority_with_space),
        cmocka_unit_test(F43_a_short_leader_finds_an_heir_with_space),
        cmocka_unit_test(F43_what_ends_open_work_is_never_refused_for_space),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
