/* SPDX-License-Identifier: Apache-2.0
 * holdfast-sim: runs one seed and reports its figures; the list of mutants.
 */
#include "proto/base/invariant.h"
#include "tests/sim/command.h"
#include "tests/sim/world.h"

#include "proto/base/log.h"

static struct sim_world world;

static const char *const figure_names[] = {
#define X(name) #name,
    SIM_COUNTERS(X)
#undef X
        NULL};

static const struct campaign_mutant mutants[] = {
#define X(name, seeds, text) {#name, text, seeds},
    SIM_MUTATIONS(X)
#undef X
};

static const struct campaign_hint hints[] = {{"guard_persisted", 258},
                                             {"read_rides_early", 1019},
                                             {"no_clock_guard", 226},
                                             {"no_clock_majority", 629},
                                             {"short_minute", 250},
                                             {"leader_refuses", 101},
                                             {"mark_lost", 565},
                                             {"seed_any_end", 1305},
                                             {"seed_unverified", 909},
                                             {"gone_back_forgotten", 751},
                                             {"old_majority", 140},
                                             {"joining_votes", 79},
                                             {"hasty_operator", 40},
                                             {"change_forgotten", 346},
                                             {"stale_agreement", 194},
                                             {"ill_node_stands", 152},
                                             {"guard_answer", 44},
                                             {"slow_leader_flees", 44},
                                             {NULL, 0}};

static void choose(unsigned i)
{
    sim_mutation = (enum sim_mutation)(i + 1);
}

static bool run_seed(uint64_t seed, uint64_t figures[CAMPAIGN_FIGURES])
{
    struct sim_world *w = &world;
    base_log_open("holdfast-sim", w->trace ? BASE_LOG_ERROR : BASE_LOG_ERROR + 1);
    const bool had_invariants = base_invariants_on;
    sim_run(w, seed);
    base_invariants_on = had_invariants; /* lies.c turns them off. */
    bool failed = w->failed;
    if (failed)
        command_failed(seed, w->now_ms, w->failure);
    sim_world_close(w);
    unsigned i = 0;
#define X(name) figures[i++] += w->counters.name;
    SIM_COUNTERS(X)
#undef X
    w->counters = (struct sim_counters){0};
    return failed;
}

int main(int argc, char **argv)
{
    const struct command_program program = {
        .name = "holdfast-sim",
        .about = "Runs a cluster of the shipped nodes in simulated time, one run a seed, and "
                 "checks it.",
        .run = run_seed,
        .figures = figure_names,
        .mutants = mutants,
        .n_mutants = sizeof mutants / sizeof mutants[0],
        .hints = hints,
        .choose = choose,
        .trace = &world.trace};
    return command_main(&program, argc, argv);
}
