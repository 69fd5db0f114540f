/* SPDX-License-Identifier: Apache-2.0
 * The rules of the roster: which machine of a node is heard, and what a full roster forgets.
 */
#include "ledger/node/addresses.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static void F86_only_the_newest_machine_is_heard_in_any_order(void **state)
{
    (void)state;
    const struct roster_row rows[] = {{.claim = {3, 1, "old:1", "old:2"}},
                                      {.claim = {3, 900, "new:1", "new:2"}}};
    for (unsigned first = 0; first < 2; first++) {
        struct addresses a = {0};
        assert_true(addresses_accept(&a, 3, proto_str_of("old:2")));
        (void)roster_merge_row(&a.roster, &rows[first]);
        (void)roster_merge_row(&a.roster, &rows[1 - first]);
        assert_false(addresses_accept(&a, 3, proto_str_of("old:2")));
        assert_true(addresses_accept(&a, 3, proto_str_of("new:2")));
        assert_true(roster_outranks(&a.roster, &rows[0].claim));
        const struct roster_claim same_name = {3, 1, "new:1", "new:2"};
        assert_true(roster_outranks(&a.roster, &same_name));
        assert_false(roster_has_moved(&a.roster, &same_name));
    }
}

static void F86_a_full_roster_keeps_the_members_and_the_latest_removals(void **state)
{
    (void)state;
    enum { LAST = 3 * ROSTER_ROWS_MAX };
    struct roster r = {0};
    for (uint32_t id = 2; id <= LAST; id++)
        roster_set_members(&r, id, (uint32_t[]){1, id}, 2);
    roster_set_members(&r, 2, (uint32_t[]){1, 2}, 2); /* A node replays an old configuration. */
    for (uint32_t id = 1; id <= LAST; id++)
        assert_int_equal(roster_find(&r, id)->member, id == 1 || id == LAST);
    assert_true(roster_is_removed(&r, LAST - 1));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F86_only_the_newest_machine_is_heard_in_any_order),
        cmocka_unit_test(F86_a_full_roster_keeps_the_members_and_the_latest_removals),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
