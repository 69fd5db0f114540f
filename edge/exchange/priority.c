/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/priority.h"

#include <sched.h>
#include <stdint.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
    NICE = 10,          /* Such a thread gets a tenth of a busy core. With less it could starve. */
    SLICE_NS = 3500000, /* The kernel's default is 3 ms at most. */
};

/* The first version of struct sched_attr in sched_setattr(2). glibc before 2.41 lacks it. */
struct attributes {
    uint32_t size, policy;
    uint64_t flags;
    int32_t nice;
    uint32_t priority;
    uint64_t runtime_ns, deadline_ns, period_ns;
};

/* A running thread may finish its time slice, whatever its nice value, so a loop that wakes up can
 * wait for milliseconds. From Linux 6.12 on, a thread with a shorter slice preempts it instead.
 * Older kernels ignore the slice. On Linux, all these calls concern only the calling thread. */
void edge_priority_lower(void)
{
    (void)setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + NICE);
    if (sched_getscheduler(0) != SCHED_OTHER)
        return; /* The operator has chosen a policy. */
    struct attributes attributes = {.size = sizeof attributes,
                                    .policy = SCHED_OTHER,
                                    .nice = getpriority(PRIO_PROCESS, 0),
                                    .runtime_ns = SLICE_NS};
    (void)syscall(SYS_sched_setattr, 0, &attributes, 0);
}
