/* SPDX-License-Identifier: Apache-2.0
 * Disks that are slow or hang. In a quarter of the runs they are among the other faults. After such
 * a run comes a *trial*, in which they are the only fault, so that liveness can be judged:
 * - While a majority is healthy, commands commit again within SERVED_MS, and no ill node leads.
 * - Without a healthy majority, leadership stays put.
 * - A node that still counts as ill loses an election against a healthy one.
 * - When the disks work again, all nodes find that out, although no command comes.
 */
#include "tests/sim/world.h"

#include <inttypes.h>
#include <sys/param.h>

enum {
    SERVED_MS = 5000,
    TRIAL_MS = 11000,
    CATCH_UP_MS = 2000,
    QUIET_MS = 1000, /* The callers' last commands end in this time. */
    RECOVERY_MS = SLOW_DISK_WELL_MS + 3 * SLOW_DISK_IDLE_MS,
    HUNG_MS = 1000000, /* A flush of a hung disk takes longer than any run. */
    TRIAL_ENTRIES = 500,
};

/* ---- the disks ---- */

static bool is_ill(const struct sim_node *n)
{
    return n->slow.until_ms > n->w->now_ms;
}

uint64_t slow_disks_flush_ms(const struct sim_node *n)
{
    return is_ill(n) ? MIN(n->slow.flush_ms, n->slow.until_ms - n->w->now_ms) : 0;
}

/* As on the log thread, the writes that come during one flush share the next. */
uint64_t slow_disks_append_ms(struct sim_node *n)
{
    const uint64_t now_ms = n->w->now_ms;
    struct sim_slow_disk *d = &n->slow;
    if (!is_ill(n))
        return 0;
    if (d->busy_until_ms <= now_ms + d->flush_ms)
        d->busy_until_ms = MAX(d->busy_until_ms, now_ms) + d->flush_ms;
    return MIN(d->busy_until_ms, d->until_ms) - now_ms;
}

static unsigned draw_flush_ms(struct sim_world *w)
{
    if (sim_permille(&w->random, 400))
        return HUNG_MS;
    return 1000 + sim_below(&w->random, 3000);
}

static void slow_down(struct sim_node *n, unsigned flush_ms, uint64_t until_ms)
{
    n->slow = (struct sim_slow_disk){.flush_ms = flush_ms, .until_ms = until_ms};
    n->w->counters.slow_disks++;
    sim_say(n->w, "n%d: a flush takes %u ms until %" PRIu64 " ms", n->id, flush_ms, until_ms);
}

bool slow_disks_on(const struct sim_world *w)
{
    return w->seed % 4 == 0;
}

void slow_disks_strike(struct sim_node *n)
{
    struct sim_world *w = n->w;
    const uint64_t until_ms = w->now_ms + sim_below(&w->random, 8000);
    const unsigned divisor = 1 + sim_below(&w->random, 8);
    slow_down(n, draw_flush_ms(w) / divisor, MIN(until_ms, w->heal_ms));
}

/* ---- the trial ---- */

static struct sim_node *newest_leader(struct sim_world *w)
{
    struct sim_node *leader = NULL;
    for (int i = 1; i <= w->n; i++) {
        struct sim_node *n = &w->node[i];
        if (n->up && n->node->view.role == PUMP_LEADER && (!leader || n->term > leader->term))
            leader = n;
    }
    return leader;
}

/* Sends a new command to all nodes every step_ms. Returns whether any command has committed. */
static bool serves(struct sim_world *w, unsigned for_ms, unsigned step_ms)
{
    const uint64_t answers = w->counters.answers;
    for (unsigned ms = 0; ms < for_ms; ms += step_ms) {
        callers_deposit(w);
        sim_advance(w, MIN(step_ms, for_ms - ms));
    }
    return w->counters.answers > answers;
}

static void expect_service(struct sim_world *w, unsigned step_ms)
{
    (void)serves(w, SERVED_MS - 1000, step_ms);
    for (unsigned ms = SERVED_MS; ms < TRIAL_MS; ms += 1000) {
        const bool served = serves(w, 1000, MIN(step_ms, 250));
        const struct sim_node *leader = newest_leader(w);
        if (!served)
            sim_fail(w, "LIVENESS: a healthy majority commits nothing %u ms after a disk fell ill",
                     ms);
        else if (leader && is_ill(leader))
            sim_fail(w, "LIVENESS: n%d leads %u ms after its disk fell ill", leader->id, ms);
    }
}

static void expect_same_leader(struct sim_node *leader, unsigned step_ms)
{
    struct sim_world *w = leader->w;
    const uint64_t term = leader->term;
    (void)serves(w, TRIAL_MS - 1, step_ms);
    for (int i = 1; i <= w->n; i++)
        if (w->node[i].up && w->node[i].term > term)
            sim_fail(w, "STABILITY: n%d gave up leadership, and no majority is healthy",
                     leader->id);
}

/* The disks have just recovered, and the leader dies. Of two nodes with the same log, the one that
 * does not count as ill must win. With more nodes, votes may split for any length of time. */
static void expect_healthy_successor(struct sim_world *w)
{
    sim_advance(w, CATCH_UP_MS);
    struct sim_node *old = newest_leader(w);
    if (!old || w->n != 3)
        return;
    for (int i = 1; i <= w->n; i++)
        if (w->node[i].last != old->node->view.last)
            return;
    replica_crash(old, "power");
    sim_advance(w, SERVED_MS);
    const struct sim_node *next = newest_leader(w);
    if (!next || next->node->slow_disk.ill)
        sim_fail(w, "LIVENESS: no healthy node has succeeded n%d", old->id);
    replica_start(old);
}

static void expect_recovery(struct sim_world *w)
{
    sim_advance(w, w->end_ms - w->now_ms);
    for (int i = 1; i <= w->n; i++)
        if (w->node[i].up && w->node[i].node->slow_disk.ill)
            sim_fail(w, "LIVENESS: n%d still takes its disk for slow", i);
}

/* Slows down the leader's disk, and often others. Returns the number of healthy nodes. */
static int strike_cluster(struct sim_node *leader)
{
    struct sim_world *w = leader->w;
    const unsigned flush_ms = draw_flush_ms(w);
    const unsigned permille = sim_permille(&w->random, 200) ? 1000 : 200;
    int healthy = 0;
    for (int i = 1; i <= w->n; i++) {
        struct sim_node *n = &w->node[i];
        if (n == leader || sim_permille(&w->random, permille))
            slow_down(n, flush_ms, w->now_ms + TRIAL_MS);
        else if (n->up)
            healthy++;
    }
    return healthy;
}

void slow_disks_trial(struct sim_world *w)
{
    const bool nodes_may_be_unfit = w->lied || w->moved || w->rate.trim > 0 || w->members.on;
    if (nodes_may_be_unfit || w->consensus.committed > SIM_LOG - TRIAL_ENTRIES)
        return;
    w->callers_rest = true;
    w->end_ms = w->now_ms + QUIET_MS + TRIAL_MS + RECOVERY_MS;
    sim_advance(w, QUIET_MS);
    struct sim_node *leader = newest_leader(w);
    if (!leader) {
        sim_fail(w, "LIVENESS: an idle cluster has lost its leader");
        return;
    }
    unsigned step_ms = sim_permille(&w->random, 700) ? 60 + sim_below(&w->random, 60) : SERVED_MS;
    const int healthy = strike_cluster(leader);
    /* Either many commands meet the disk, or a single one. One write must be long to reveal it. */
    if (leader->slow.flush_ms < SLOW_DISK_ILL_MS + SLOW_DISK_WRITE_MS)
        step_ms = MIN(step_ms, 1000);
    if (healthy > w->n / 2) {
        w->counters.trials_of_handover++;
        expect_service(w, step_ms);
        expect_healthy_successor(w);
    } else {
        w->counters.trials_of_staying++;
        expect_same_leader(leader, step_ms);
    }
    expect_recovery(w);
}
