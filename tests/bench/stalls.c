/* SPDX-License-Identifier: Apache-2.0
 * bench-stalls: a timer that finds the times in which the machine itself does not run, for example
 * because its host has taken a virtual core away.
 *
 * A thread on each core sleeps for one tick again and again. It may wake late only because other
 * threads have the core. The kernel counts that wait in the run queue (see sched-stats.rst in its
 * documentation), so it is subtracted. The rest of the delay is a stall.
 *
 * It prints "ready". After SIGTERM it prints one JSON object, for the core that stalled most.
 */
#include "tests/bench/stalls.h"

#include "proto/base/clock.h"

#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

struct timer {
    pthread_t thread;
    size_t core;
    struct stalls stalls;
};

static sem_t started;
static atomic_bool stopping;

static _Noreturn void fail(const char *why)
{
    (void)fprintf(stderr, "bench-stalls: %s\n", why);
    _exit(1);
}

/* The second number of schedstat is the thread's whole time in the run queue. */
static uint64_t read_queued_ns(int schedstat)
{
    char text[128] = "";
    const char *space = NULL;
    if (pread(schedstat, text, sizeof text - 1, 0) > 0)
        space = strchr(text, ' ');
    if (space == NULL)
        fail("cannot read /proc/thread-self/schedstat");
    return strtoull(space, NULL, 10);
}

/* Reads both clocks again if the thread has lost its core between the two. */
static struct stalls_clocks read_clocks(int schedstat)
{
    struct stalls_clocks clocks;
    do {
        clocks.queued_ns = read_queued_ns(schedstat);
        clocks.now_ns = base_mono_ns();
    } while (read_queued_ns(schedstat) != clocks.queued_ns);
    return clocks;
}

static void take_core(size_t core)
{
    cpu_set_t only;
    CPU_ZERO(&only);
    CPU_SET(core, &only);
    if (sched_setaffinity(0, sizeof only, &only) != 0)
        fail("cannot bind a thread to its core");
    /* A stall is missed while the thread is in the run queue. With real-time priority it is hardly
     * ever there. Only a privileged user gets that priority. */
    const struct sched_param lowest = {.sched_priority = 1};
    (void)pthread_setschedparam(pthread_self(), SCHED_FIFO, &lowest);
}

static void *run_timer(void *arg)
{
    struct timer *timer = arg;
    const struct timespec tick = {.tv_nsec = STALLS_TICK_NS};
    take_core(timer->core);
    const int schedstat = open("/proc/thread-self/schedstat", O_RDONLY | O_CLOEXEC);
    if (schedstat < 0)
        fail("cannot open /proc/thread-self/schedstat");
    struct stalls_clocks before = read_clocks(schedstat);
    (void)sem_post(&started);
    for (bool last = false; !last;) {
        last = stopping; /* One more tick follows the signal, so no stall before it is lost. */
        (void)nanosleep(&tick, NULL);
        const struct stalls_clocks after = read_clocks(schedstat);
        stalls_add_tick(&timer->stalls, before, after);
        before = after;
    }
    (void)close(schedstat);
    return NULL;
}

/* Starts a timer on each core that this process may use. Returns their number. */
static size_t start_timers(struct timer *timers)
{
    cpu_set_t cores;
    size_t n = 0;
    (void)sem_init(&started, 0, 0);
    if (sched_getaffinity(0, sizeof cores, &cores) != 0)
        fail("cannot list the cores");
    for (size_t core = 0; core < CPU_SETSIZE; core++) {
        if (!CPU_ISSET(core, &cores))
            continue;
        struct timer *timer = &timers[n++];
        timer->core = core;
        if (pthread_create(&timer->thread, NULL, run_timer, timer) != 0)
            fail("cannot start a thread");
        (void)sem_wait(&started);
    }
    return n;
}

int main(void)
{
    static struct timer timers[CPU_SETSIZE];
    sigset_t term;
    (void)sigemptyset(&term);
    (void)sigaddset(&term, SIGTERM);
    (void)pthread_sigmask(SIG_BLOCK, &term, NULL);

    const size_t n = start_timers(timers);
    const uint64_t start_ns = base_mono_ns();
    (void)puts("ready");
    (void)fflush(stdout);
    int number;
    (void)sigwait(&term, &number);
    stopping = true;

    struct stalls worst = {0};
    for (size_t i = 0; i < n; i++) {
        (void)pthread_join(timers[i].thread, NULL);
        if (timers[i].stalls.total_ns > worst.total_ns)
            worst = timers[i].stalls;
    }
    (void)printf("{\"count\":%u,\"total_ms\":%.1f,\"longest_ms\":%.1f,\"watched_ms\":%.1f}\n",
                 worst.count, (double)worst.total_ns / 1e6, (double)worst.longest_ns / 1e6,
                 (double)(base_mono_ns() - start_ns) / 1e6);
    return 0;
}
