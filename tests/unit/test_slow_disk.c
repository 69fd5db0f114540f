/* SPDX-License-Identifier: Apache-2.0
 * The edges of the rules for slow disks. holdfast-sim tests them in whole clusters.
 */
#include "ledger/node/slow_disk.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

enum { ELECTION_MS = 500, STEP_MS = 10 };

/* Node 1 leads nodes 2 and 3. */
struct rig {
    struct view view;
    struct slow_disk disk;
    unsigned peers_ms; /* The followers store the log this long after its last entry came. */
    uint64_t heir;     /* The last one that was chosen */
};

static struct rig leader(void)
{
    return (struct rig){.view = {.now = {.mono_ms = 100000},
                                 .self = 1,
                                 .role = PUMP_LEADER,
                                 .peer = {{.id = 2, .voter = true}, {.id = 3, .voter = true}},
                                 .n = 2}};
}

/* Appends an entry. The leader stores it, and any probes, after write_ms. */
static void write_entry(struct rig *r, unsigned write_ms)
{
    struct view *v = &r->view;
    uint64_t appended_ms = v->now.mono_ms;
    v->last++;
    slow_disk_watch(&r->disk, v);
    for (unsigned ms = 0; ms < write_ms; ms += STEP_MS) {
        v->now.mono_ms += STEP_MS;
        for (unsigned i = 0; i < v->n; i++) {
            v->peer[i].heard_ms = v->now.mono_ms;
            if (v->now.mono_ms >= appended_ms + r->peers_ms)
                v->peer[i].match = v->last;
        }
        slow_disk_watch(&r->disk, v);
        const uint64_t heir = slow_disk_heir(&r->disk, v, ELECTION_MS);
        if (heir != 0)
            r->heir = heir;
        if (slow_disk_wants_probe(&r->disk, v)) {
            v->last++;
            appended_ms = v->now.mono_ms;
            slow_disk_probed(&r->disk, v);
        }
    }
    v->stored = v->last;
    slow_disk_watch(&r->disk, v);
}

static void write_entries(struct rig *r, unsigned n, unsigned write_ms)
{
    for (unsigned i = 0; i < n; i++)
        write_entry(r, write_ms);
}

static void F86_single_slow_writes_and_a_paused_process_are_no_illness(void **state)
{
    (void)state;
    struct rig r = leader();
    for (unsigned i = 0; i < 20; i++) {
        write_entry(&r, 1400);
        write_entries(&r, 10, 100);
        assert_false(r.disk.ill);
    }
    r.view.last++;
    slow_disk_watch(&r.disk, &r.view);
    r.view.now.mono_ms += 60000;
    slow_disk_watch(&r.disk, &r.view);
    assert_false(r.disk.ill);
}

static void F86_a_disk_that_flaps_stays_ill(void **state)
{
    (void)state;
    struct rig r = leader();
    write_entries(&r, 5, 300);
    for (unsigned i = 0; i < 5; i++) {
        write_entries(&r, 99, 100);
        assert_true(r.disk.ill);
        write_entry(&r, 300);
    }
    write_entries(&r, 100, 100);
    assert_false(r.disk.ill);
}

static void F86_an_heir_that_was_slow_is_taken_only_for_a_hung_disk(void **state)
{
    (void)state;
    struct rig r = leader();
    r.view.peer[0].flags = r.view.peer[1].flags = NOTICE_DISK_SLOW;
    write_entries(&r, 20, 900);
    assert_int_equal(r.heir, 0);
    write_entry(&r, 3000);
    assert_int_equal(r.heir, 2);
    r.view.peer[1].flags = 0;
    write_entries(&r, 5, 900);
    assert_int_equal(r.heir, 3);
}

static void F86_a_leader_stays_unless_the_others_could_elect_one(void **state)
{
    (void)state;
    struct rig r = leader();
    r.peers_ms = ELECTION_MS;
    write_entry(&r, 20000);
    r.peers_ms = 200;
    r.view.peer[1].voter = false;
    write_entry(&r, 20000);
    r.view.peer[1].voter = true;
    r.view.peer[1].flags = NOTICE_GONE_BACK;
    write_entry(&r, 20000);
    assert_int_equal(r.heir, 0);
    r.view.peer[1].flags = 0;
    write_entry(&r, 3000);
    assert_int_equal(r.heir, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F86_single_slow_writes_and_a_paused_process_are_no_illness),
        cmocka_unit_test(F86_a_disk_that_flaps_stays_ill),
        cmocka_unit_test(F86_an_heir_that_was_slow_is_taken_only_for_a_hung_disk),
        cmocka_unit_test(F86_a_leader_stays_unless_the_others_could_elect_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
