/* SPDX-License-Identifier: Apache-2.0
 * Lets the demo's programs run in the past, so that its history consists of ordinary calls.
 * tools/quickstart preloads this library. No package contains it, and no program knows of it.
 *
 * $HOLDFAST_DEMO_CLOCK names a symbolic link, whose target is the number of seconds that the date
 * lies behind. A link is replaced atomically, so all programs change their date together. Once the
 * link is gone, they stay in the present. Monotonic clocks never change.
 */
#include <dlfcn.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const char *_Atomic link_path; /* NULL in the present */
static __typeof__(&clock_gettime) next_clock_gettime;

__attribute__((constructor)) static void start(void)
{
    link_path = getenv("HOLDFAST_DEMO_CLOCK");
    next_clock_gettime = (__typeof__(&clock_gettime))dlsym(RTLD_NEXT, "clock_gettime");
}

static time_t seconds_behind(void)
{
    const char *path = link_path;
    if (!path)
        return 0;
    const int saved_errno = errno;
    char target[24] = "";
    if (readlink(path, target, sizeof target - 1) < 0)
        link_path = NULL;
    const time_t seconds = strtol(target, NULL, 10);
    errno = saved_errno;
    return seconds;
}

int clock_gettime(clockid_t id, struct timespec *now)
{
    if (!next_clock_gettime) /* An allocator asks before any constructor has run. */
        return (int)syscall(SYS_clock_gettime, id, now);
    const int rc = next_clock_gettime(id, now);
    if (rc == 0 && id == CLOCK_REALTIME)
        now->tv_sec -= seconds_behind();
    return rc;
}

time_t time(time_t *out)
{
    struct timespec now = {0};
    (void)clock_gettime(CLOCK_REALTIME, &now);
    if (out)
        *out = now.tv_sec;
    return now.tv_sec;
}
