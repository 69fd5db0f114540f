/* SPDX-License-Identifier: Apache-2.0
 * Refused calls cost nothing, so a key may send any number of them.
 */
#include "edge/settle/tally.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

static void F40_one_key_leaves_room_for_the_names_of_others(void **state)
{
    static struct edge_tallies t;
    const struct proto_hash flood = {{1}}, honest = {{2}};
    char name[16];
    unsigned calls = 0;
    (void)state;
    for (unsigned i = 0; i <= 1000; i++) {
        (void)snprintf(name, sizeof name, "c%u", i);
        const struct proto_hash *key = i < 1000 ? &flood : &honest;
        edge_tallies_count(&t, key, key->b[0],
                           &(struct proto_tally){.status = 429, .customer = proto_str_of(name)});
    }
    for (unsigned i = 0; i < t.n; i++)
        calls += t.e[i].calls;
    assert_int_equal(calls, 1001);
    assert_non_null(memmem(t.e[t.n - 1].bytes, t.e[t.n - 1].size, "c1000", 5));
}

static void F74_the_children_of_one_key_leave_room_for_others(void **state)
{
    enum { ROOT = 1, OTHER = 2 };
    static struct edge_tallies t;
    const struct proto_tally call = {.status = 429, .customer = proto_str_of("acme")};
    (void)state;
    for (uint8_t child = 1; child <= 200; child++)
        edge_tallies_count(&t, &(struct proto_hash){{child}}, ROOT, &call);
    edge_tallies_count(&t, &(struct proto_hash){{201}}, OTHER, &call);
    assert_int_equal(t.n, EDGE_TALLIES_OF_CALLER + 1);
    assert_non_null(memmem(t.e[t.n - 1].bytes, t.e[t.n - 1].size, "acme", 4));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F40_one_key_leaves_room_for_the_names_of_others),
        cmocka_unit_test(F74_the_children_of_one_key_leave_room_for_others)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
