/* SPDX-License-Identifier: Apache-2.0
 * tests/at-noon preloads this library into a test and all that it starts. It adds
 * $HOLDFAST_CALENDAR_S seconds to the date, so that no result depends on the day of the run.
 * Monotonic clocks stay as they are. Deadlines move with the date, and so do the times of files
 * as the product reads them, by stat().
 *
 * It takes no lock and allocates nothing, so it also works beside sanitizers and in Chromium.
 */
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* A monotonic clock counts from the boot, and never gets this far. */
#define EARLIEST_DATE_S 1000000000

#define NEXT(name) ((__typeof__(&(name)))dlsym(RTLD_NEXT, #name))

static time_t ahead_s;
static __typeof__(&clock_gettime) next_clock_gettime;

__attribute__((constructor)) static void start(void)
{
    const char *text = getenv("HOLDFAST_CALENDAR_S");
    if (text)
        ahead_s = strtol(text, NULL, 10);
    next_clock_gettime = NEXT(clock_gettime);
}

/* Turns a program's time into the kernel's. */
static struct timespec for_kernel(struct timespec at)
{
    if (at.tv_sec > EARLIEST_DATE_S)
        at.tv_sec -= ahead_s;
    return at;
}

/* The functions below call this one: clock_gettime() may be that of another preloaded library. */
static int read_clock(clockid_t id, struct timespec *now)
{
    if (!next_clock_gettime) /* an allocator asks before any constructor has run */
        return (int)syscall(SYS_clock_gettime, id, now);
    const int rc = next_clock_gettime(id, now);
    if (rc == 0 && (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE))
        now->tv_sec += ahead_s;
    return rc;
}

int clock_gettime(clockid_t id, struct timespec *now)
{
    return read_clock(id, now);
}

int gettimeofday(struct timeval *restrict out, void *restrict zone)
{
    struct timespec now = {0};
    if (zone)
        *(struct timezone *)zone = (struct timezone){0};
    const int rc = read_clock(CLOCK_REALTIME, &now);
    TIMESPEC_TO_TIMEVAL(out, &now);
    return rc;
}

time_t time(time_t *out)
{
    struct timespec now = {0};
    (void)read_clock(CLOCK_REALTIME, &now);
    if (out)
        *out = now.tv_sec;
    return now.tv_sec;
}

int pthread_cond_timedwait(pthread_cond_t *restrict cond, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict until)
{
    const struct timespec at = for_kernel(*until);
    return NEXT(pthread_cond_timedwait)(cond, mutex, &at);
}

int pthread_timedjoin_np(pthread_t thread, void **result, const struct timespec *until)
{
    const struct timespec at = for_kernel(*until);
    return NEXT(pthread_timedjoin_np)(thread, result, &at);
}

int sem_timedwait(sem_t *restrict semaphore, const struct timespec *restrict until)
{
    const struct timespec at = for_kernel(*until);
    return NEXT(sem_timedwait)(semaphore, &at);
}

int stat(const char *restrict path, struct stat *restrict out)
{
    const int rc = fstatat(AT_FDCWD, path, out, 0);
    if (rc == 0 && out->st_mtime > EARLIEST_DATE_S)
        out->st_mtime += ahead_s;
    return rc;
}

int utimensat(int folder, const char *path, const struct timespec times[2], int flags)
{
    if (!times)
        return NEXT(utimensat)(folder, path, NULL, flags);
    const struct timespec moved[2] = {for_kernel(times[0]), for_kernel(times[1])};
    return NEXT(utimensat)(folder, path, moved, flags);
}
