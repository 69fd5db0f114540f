/* SPDX-License-Identifier: Apache-2.0
 * The pump's interface, step by step. The simulators (tests/sim) search widely.
 */
#include "ledger/raft/engine_heap.h"
#include "tests/unit/hosts.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
// cmocka needs these before it
#include <cmocka.h>

static void F43_a_cluster_of_one_serves(void **state)
{
    (void)state;
    hosts_start(1, 0);
    assert_int_equal(pump_role(hosts[1].pump), PUMP_LEADER);
    host_submit(&hosts[1], "abc", 3);
    assert_int_equal(hosts[1].commands, 0); /* not before it is durable */
    hosts_settle(1);
    assert_int_equal(hosts[1].commands, 1);
    assert_true(pump_leads_firmly(hosts[1].pump));
    hosts_stop(1);
}

static void F43_a_command_is_applied_on_all_after_a_majority_has_it(void **state)
{
    (void)state;
    hosts_start(3, 0);
    uint64_t index, term;
    assert_int_equal(pump_submit(hosts[2].pump, hosts_now, "x", 1, &index, &term), PUMP_NOT_LEADER);
    host_elect(1, 3);
    host_submit(&hosts[1], "abc", 3);
    (void)host_deliver(&hosts[1]); /* the others have received it; it is on no disk */
    assert_int_equal(pump_commit_index(hosts[1].pump), 1);
    host_persist(&hosts[2]);
    (void)host_deliver(&hosts[2]);
    assert_int_equal(pump_commit_index(hosts[1].pump), 1); /* one copy is no majority */
    host_persist(&hosts[1]);
    assert_int_equal(pump_commit_index(hosts[1].pump), 2);
    assert_int_equal(hosts[1].commands, 1);
    hosts_settle(3);
    hosts_now.mono_ms += 100;
    assert_int_equal(pump_tick(hosts[1].pump, hosts_now), 0);
    hosts_settle(3);
    for (int i = 1; i <= 3; i++)
        assert_int_equal(hosts[i].commands, 1);
    struct pump_peer peers[PUMP_SERVERS_MAX];
    assert_int_equal(pump_peers(hosts[1].pump, peers), 2);
    assert_int_equal(peers[0].match, 2);
    assert_string_equal(peers[1].address, "c");
    assert_int_equal(pump_leader(hosts[3].pump), 1);
    hosts_stop(3);
}

static void F43_the_queue_of_proposals_is_bounded(void **state)
{
    (void)state;
    uint64_t index, term;
    static uint8_t big[ENTRY_LEN_MAX + 1];
    hosts_start(3, 0);
    host_elect(1, 3);
    for (int i = 0; i < 64; i++)
        host_submit(&hosts[1], "abc", 3);
    assert_int_equal(pump_submit(hosts[1].pump, hosts_now, "x", 1, &index, &term), -EBUSY);
    assert_int_equal(pump_submit(hosts[1].pump, hosts_now, big, sizeof big, &index, &term),
                     -EMSGSIZE);
    hosts_settle(3);
    assert_int_equal(hosts[1].commands, 64);
    for (int i = 0; i < 6; i++) /* more than fits into one message */
        host_submit(&hosts[1], big, ENTRY_LEN_MAX);
    hosts_settle(3);
    assert_int_equal(hosts[1].commands, 70);
    assert_int_equal(pump_last_stored(hosts[3].pump), pump_last_stored(hosts[1].pump));
    hosts_stop(3);
}

static void F43_leadership_is_handed_over(void **state)
{
    (void)state;
    hosts_start(3, 0);
    host_elect(1, 3);
    host_submit(&hosts[1], "abc", 3);
    hosts_settle(3);
    assert_int_equal(pump_transfer(hosts[1].pump, hosts_now, 9), -ENOENT);
    assert_int_equal(pump_transfer(hosts[2].pump, hosts_now, 1), PUMP_NOT_LEADER);
    assert_int_equal(pump_transfer(hosts[1].pump, hosts_now, 3), 0);
    hosts_settle(3);
    assert_int_equal(pump_role(hosts[3].pump), PUMP_LEADER);
    assert_int_equal(pump_role(hosts[1].pump), PUMP_FOLLOWER);
    hosts_stop(3);
}

static void F43_foreign_and_overtaken_messages_are_dropped(void **state)
{
    (void)state;
    struct pump_stats s;
    hosts_start(3, 0);
    struct message_head h = {.cluster = {{1}}, .from = 2, .to = 1, .incarnation = 4, .sequence = 9};
    struct raft_message m = {.type = RAFT_TIMEOUT_NOW};
    const struct {
        unsigned cluster, group, to;
        uint64_t incarnation, sequence;
        uint64_t foreign, old;
    } cases[] = {
        {1, 0, 1, 4, 9, 0, 0},  {2, 0, 1, 4, 10, 1, 0}, {1, 1, 1, 4, 10, 2, 0},
        {1, 0, 2, 4, 10, 3, 0}, {1, 0, 1, 4, 9, 3, 1},  {1, 0, 1, 3, 99, 3, 2},
        {1, 0, 1, 5, 1, 3, 2},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        h.cluster.b[0] = (uint8_t)cases[i].cluster;
        h.group = (uint16_t)cases[i].group;
        h.to = cases[i].to;
        h.incarnation = cases[i].incarnation;
        h.sequence = cases[i].sequence;
        assert_int_equal(host_receive(&hosts[1], &h, &m, NULL, 0), 0);
        pump_stats(hosts[1].pump, &s);
        assert_int_equal(s.foreign_messages, cases[i].foreign);
        assert_int_equal(s.old_messages, cases[i].old);
    }
    assert_int_equal(pump_receive(hosts[1].pump, hosts_now, "rubbish", 7), 0);
    pump_stats(hosts[1].pump, &s);
    assert_int_equal(s.bad_messages, 1);
    hosts_stop(3);
}

static void F103_a_leader_drops_entries_of_its_own_term_and_follows_a_later_term(void **state)
{
    (void)state;
    hosts_start(3, 0);
    host_elect(1, 3);
    struct pump *leader = hosts[1].pump;
    const struct log_entry e = {.term = 2, .kind = ENTRY_BARRIER};
    struct message_head h = {.cluster = {{1}}, .from = 2, .to = 1, .incarnation = 4, .sequence = 1};
    struct raft_message m = {.type = RAFT_APPEND_ENTRIES};
    m.append_entries = (struct raft_append_entries){
        .term = 2, .prev_log_index = 1, .prev_log_term = 1, .n_entries = 1};
    assert_int_equal(host_receive(&hosts[1], &h, &m, &e, 1), 0);
    assert_int_equal(pump_role(leader), PUMP_LEADER);
    assert_int_equal(pump_last_index(leader), 1);

    h.sequence++;
    m.append_entries.term++;
    assert_int_equal(host_receive(&hosts[1], &h, &m, &e, 1), 0);
    assert_int_equal(pump_role(leader), PUMP_FOLLOWER);
    assert_int_equal(pump_last_index(leader), 2);
    hosts_stop(3);
}

static void F43_writes_in_hand_are_bounded(void **state)
{
    (void)state;
    const struct log_entry e = {
        .term = 2, .kind = ENTRY_COMMAND, .data = (const uint8_t *)"x", .len = 1};
    struct pump_stats s;
    hosts_start(3, 0);
    uint64_t last = 1;
    for (int i = 0; i < PUMP_APPENDS_MAX + 10; i++) { /* a disk that does not answer */
        assert_int_equal(host_receive_append(2, last, last == 1 ? 1 : 2, &e, 1), 0);
        last = pump_last_index(hosts[1].pump);
    }
    pump_stats(hosts[1].pump, &s);
    assert_int_equal(s.appends_in_hand, PUMP_APPENDS_MAX);
    assert_int_equal(s.full, 10);
    host_persist(&hosts[1]);
    assert_int_equal(host_receive_append(2, last, 2, &e, 1), 0);
    assert_int_equal(pump_last_index(hosts[1].pump), last + 1);
    hosts_stop(3);
}

static void F43_a_vote_that_cannot_be_saved_is_final_and_never_sent(void **state)
{
    (void)state;
    hosts_start(3, 0);
    hosts[1].vote_fails = true;
    const struct log_entry e = {.term = 5, .kind = ENTRY_BARRIER};
    assert_int_equal(host_receive_append(5, 1, 1, &e, 1), -EIO);
    assert_non_null(strstr(pump_error(hosts[1].pump), "term and vote could not be saved"));
    assert_int_equal(hosts[1].n_out, 0);
    assert_int_equal(hosts[1].n_writes, 0);
    assert_int_equal(host_receive_append(5, 1, 1, &e, 1), -EIO);
    assert_int_equal(pump_tick(hosts[1].pump, hosts_now), -EIO);
    hosts_stop(3);
}

/* libraft cannot cope with a failed allocation (engine_heap.h). */
static void F43_no_memory_for_the_engine_ends_the_process(void **state)
{
    (void)state;
    int status;
    void *p = engine_heap_get(NULL, 0);
    assert_non_null(p);
    p = engine_heap_get(p, 100);
    assert_non_null(p);
    free(p);
    pid_t pid = fork();
    assert_true(pid >= 0);
    if (pid == 0) {
        (void)engine_heap_get(NULL, SIZE_MAX / 2);
        _exit(0);
    }
    assert_int_equal(waitpid(pid, &status, 0), pid);
    assert_true(WIFEXITED(status));
    assert_int_equal(WEXITSTATUS(status), 1);
}

/* Prints a figure and asserts none, because machines differ. The design asks for 100,000 a second.
 * */
static void F43_throughput_of_small_entries(void **state)
{
    (void)state;
    enum { ROUNDS = 2000, BATCH = 32 };
    struct timespec a, b;
    char payload[200] = {0};
    hosts_start(3, 0);
    host_elect(1, 3);
    (void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &a);
    for (int i = 0; i < ROUNDS; i++) {
        for (int k = 0; k < BATCH; k++)
            host_submit(&hosts[1], payload, sizeof payload);
        hosts_settle(3);
    }
    (void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &b);
    double s = (double)(b.tv_sec - a.tv_sec) + (double)(b.tv_nsec - a.tv_nsec) / 1e9;
    print_message("%.0f entries a second of CPU time, through three pumps\n", ROUNDS * BATCH / s);
    assert_int_equal(hosts[1].commands, ROUNDS * BATCH);
    hosts_stop(3);
}

/* Trimmed entries are never read (read_entries would fail the test). A follower that needs them has
 * to be seeded. */
static void F45_the_trail_follows_what_is_kept(void **state)
{
    (void)state;
    hosts_start(3, 0);
    host_elect(1, 3);
    hosts[1].cut_off = 3; /* it stays behind */
    for (int i = 0; i < 40; i++)
        host_submit(&hosts[1], "abc", 3);
    hosts_settle(3);
    struct pump *p = hosts[1].pump;
    assert_int_equal(pump_marker(p, hosts_now, 20), 0);
    assert_int_equal(pump_first(p), 1);
    pump_keep(p, 30); /* counts up to the marker only */
    assert_int_equal(pump_marker(p, hosts_now, 35), 0);
    assert_int_equal(pump_first(p), 20);
    pump_keep(p, 30);
    pump_keep(p, 10); /* it never goes back */
    assert_int_equal(pump_marker(p, hosts_now, 41), 0);
    assert_int_equal(pump_first(p), 30);
    hosts[1].cut_off = 0;
    for (int i = 0; i < 20; i++) {
        hosts_now.mono_ms += 100;
        assert_int_equal(pump_tick(p, hosts_now), 0);
        hosts_settle(3);
    }
    assert_int_equal(hosts[1].seed_needed, 3);
    assert_true(hosts[3].applied < 30);
    host_submit(&hosts[1], "abc", 3); /* the others go on */
    hosts_settle(3);
    assert_int_equal(hosts[1].applied, pump_last_index(p));
    assert_int_equal(pump_role(p), PUMP_LEADER);
    hosts_stop(3);
}

/* Whether this node has a vote in the newest configuration of its own log. */
static bool votes(unsigned id)
{
    struct pump_member members[PUMP_SERVERS_MAX];
    const unsigned n = pump_members(hosts[id].pump, members);
    for (unsigned i = 0; i < n; i++)
        if (members[i].id == id)
            return !members[i].joining;
    return false;
}

static void F43_members_change_one_at_a_time(void **state)
{
    (void)state;
    uint64_t index;
    hosts_start(3, 0);
    host_elect(1, 3);
    assert_int_equal(host_change(&hosts[1], true, &index), -EBUSY); /* no entry of its term yet */
    host_submit(&hosts[1], "abc", 3);
    host_beat(&hosts[1]);
    assert_int_equal(host_change(&hosts[2], true, &index), -EBUSY);
    assert_int_equal(host_change(&hosts[1], true, &index), 0);
    assert_int_equal(index, 3);
    assert_true(pump_changing(hosts[1].pump));
    assert_int_equal(host_change(&hosts[1], false, &index), -EBUSY); /* one at a time */
    host_beat(&hosts[1]);
    assert_false(pump_changing(hosts[1].pump));
    assert_int_equal(pump_last_change(hosts[3].pump), 3);
    assert_true(host_third_joins(&hosts[1]) && host_third_joins(&hosts[3]));
    assert_true(votes(1));
    assert_false(votes(3));
    hosts[2].cut_off = 1; /* both votes are needed */
    host_submit(&hosts[1], "abc", 3);
    hosts_settle(3);
    assert_true(pump_commit_index(hosts[1].pump) < pump_last_index(hosts[1].pump));
    hosts[2].cut_off = 0;
    host_beat(&hosts[1]);
    assert_int_equal(host_change(&hosts[1], false, &index), 0);
    host_beat(&hosts[1]);
    assert_false(host_third_joins(&hosts[3]));
    assert_true(votes(3));
    hosts_stop(3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F43_a_cluster_of_one_serves),
        cmocka_unit_test(F43_a_command_is_applied_on_all_after_a_majority_has_it),
        cmocka_unit_test(F43_the_queue_of_proposals_is_bounded),
        cmocka_unit_test(F43_leadership_is_handed_over),
        cmocka_unit_test(F43_foreign_and_overtaken_messages_are_dropped),
        cmocka_unit_test(F103_a_leader_drops_entries_of_its_own_term_and_follows_a_later_term),
        cmocka_unit_test(F43_writes_in_hand_are_bounded),
        cmocka_unit_test(F43_a_vote_that_cannot_be_saved_is_final_and_never_sent),
        cmocka_unit_test(F43_no_memory_for_the_engine_ends_the_process),
        cmocka_unit_test(F43_throughput_of_small_entries),
        cmocka_unit_test(F45_the_trail_follows_what_is_kept),
        cmocka_unit_test(F43_members_change_one_at_a_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
