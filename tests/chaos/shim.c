/* SPDX-License-Identifier: Apache-2.0
 * LD_PRELOADed into a program under test: makes the disk fail and the clock step when the test says
 * so, by writing into the file that HOLDFAST_SHIM names (mapped here; no call ever waits for it).
 *   bytes  0..7   added to CLOCK_REALTIME, microseconds (int64, little-endian)
 *   bytes  8..11  errno of fsync, fdatasync, msync from now on; 0: none (int32)
 *   bytes 12..15  errno of pwrite, pwritev, write, writev to regular files; 0: none
 *   bytes 16..23  what statvfs says is free, bytes (int64); 0: the truth
 *   bytes 24..27  microseconds that every flush takes longer: fsync, fdatasync, msync with MS_SYNC,
 *                 and writes to files opened with O_DSYNC or O_SYNC (uint32); for measurements
 *   byte  28      1: every flush hangs until this is 0 again
 *   bytes 32..47  two values (int64) to add to the monotonic and the real time, microseconds
 *   byte  48      which of them counts; the test writes the other, so no reader sees half a value
 *   byte  49      1: the test is stepping that time
 *   bytes 56..79  an inode, and the start and end of a range of its bytes (uint64 each): a pread that
 *                 touches the range fails with EIO
 * Without the variable everything passes through.
 *
 * HOLDFAST_SHIM_LOOPS names a folder of tests/e2e/lib/fast-clock.mjs. A process with an event loop
 * creates a file there that is named after its pid. A byte in the FIFO `wake` wakes every loop.
 *
 * HOLDFAST_SHIM_DIE=disk:N ends the process by SIGKILL in its N-th call that changes a file or
 * makes it durable (the ones above, and names: rename, unlink, rmdir, remove), =names:N in the N-th
 * of those alone; N 0 counts them and says the number on stderr at the end.
 */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

struct control {
    volatile int64_t clock_us;
    volatile int32_t sync_errno;
    volatile int32_t write_errno;
    volatile int64_t free_bytes;
    volatile uint32_t flush_us;
    volatile uint8_t hung;
    volatile int64_t passed_us[2];
    volatile uint8_t passed_slot;
    volatile uint8_t stepping;
    volatile uint64_t bad_inode, bad_from, bad_to;
};
static struct control none;
static struct control *control = &none;

__attribute__((constructor)) static void map_control(void)
{
    const char *path = getenv("HOLDFAST_SHIM");
    int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (fd < 0)
        return;
    void *p = mmap(NULL, sizeof *control, PROT_READ, MAP_SHARED, fd, 0);
    (void)close(fd);
    if (p != MAP_FAILED)
        control = p;
}

/* ---- death at a chosen moment ---- */

static bool names_only;
static unsigned long die_at; /* 0: never */
static atomic_ulong calls;
static bool counting;

__attribute__((constructor)) static void read_death(void)
{
    const char *text = getenv("HOLDFAST_SHIM_DIE");
    if (!text || !strchr(text, ':'))
        return;
    counting = true;
    names_only = strncmp(text, "names", 5) == 0;
    die_at = strtoul(strchr(text, ':') + 1, NULL, 10);
}

__attribute__((destructor)) static void say_calls(void)
{
    if (counting)
        (void)fprintf(stderr, "shim: %lu calls\n", atomic_load(&calls));
}

static void count(bool name)
{
    if (counting && (name || !names_only) && atomic_fetch_add(&calls, 1) + 1 == die_at)
        (void)raise(SIGKILL); /* not by getpid(): see ledger/store/reader_id.h */
}

static void count_write(int fd)
{
    struct stat st;
    if (counting && !names_only && fstat(fd, &st) == 0 && S_ISREG(st.st_mode))
        count(false);
}

#define REAL(name)                                                                                 \
    static __typeof__(&name) real;                                                                 \
    if (!real)                                                                                     \
    *(void **)&real = dlsym(RTLD_NEXT, #name)

static int fails(int32_t code)
{
    if (code)
        errno = code;
    return code != 0;
}

static int write_fails(int fd)
{
    struct stat st;
    return control->write_errno && fstat(fd, &st) == 0 && S_ISREG(st.st_mode) &&
           fails(control->write_errno);
}

static void flush_slowly(void)
{
    const uint32_t us = control->flush_us;
    struct timespec left = {us / 1000000, us % 1000000 * 1000L};
    while (us && nanosleep(&left, &left) != 0 && errno == EINTR)
        ;
    while (control->hung)
        (void)nanosleep(&(struct timespec){.tv_nsec = 10000000}, NULL);
}

/* A write to a file that flushes each. LMDB writes its meta pages so. */
static void write_slowly(int fd)
{
    const bool delays = control->flush_us || control->hung;
    if (delays && (fcntl(fd, F_GETFL) & O_DSYNC)) /* O_SYNC has this bit, too */
        flush_slowly();
}

int fsync(int fd)
{
    REAL(fsync);
    count(false);
    flush_slowly();
    return fails(control->sync_errno) ? -1 : real(fd);
}

int fdatasync(int fd)
{
    REAL(fdatasync);
    count(false);
    flush_slowly();
    return fails(control->sync_errno) ? -1 : real(fd);
}

int msync(void *p, size_t n, int flags)
{
    REAL(msync);
    count(false);
    if (flags & MS_SYNC)
        flush_slowly();
    return fails(control->sync_errno) ? -1 : real(p, n, flags);
}

ssize_t pread(int fd, void *p, size_t n, off_t at)
{
    REAL(pread);
    struct stat st;
    const bool is_bad = (uint64_t)at < control->bad_to && (uint64_t)at + n > control->bad_from &&
                        fstat(fd, &st) == 0 && st.st_ino == control->bad_inode;
    return is_bad && fails(EIO) ? -1 : real(fd, p, n, at);
}

/* A fortified build calls this instead if the compiler knows the buffer's size. */
ssize_t fortified_pread(int fd, void *p, size_t n, off_t at, size_t room) __asm__("__pread_chk");

ssize_t fortified_pread(int fd, void *p, size_t n, off_t at, size_t room)
{
    if (n > room)
        abort();
    return pread(fd, p, n, at);
}

ssize_t pwrite(int fd, const void *p, size_t n, off_t at)
{
    REAL(pwrite);
    count_write(fd);
    write_slowly(fd);
    return write_fails(fd) ? -1 : real(fd, p, n, at);
}

ssize_t write(int fd, const void *p, size_t n)
{
    REAL(write);
    count_write(fd);
    write_slowly(fd);
    return write_fails(fd) ? -1 : real(fd, p, n);
}

ssize_t writev(int fd, const struct iovec *v, int n)
{
    REAL(writev);
    count_write(fd);
    write_slowly(fd);
    return write_fails(fd) ? -1 : real(fd, v, n);
}

ssize_t pwritev(int fd, const struct iovec *v, int n, off_t at)
{
    REAL(pwritev);
    count_write(fd);
    write_slowly(fd);
    return write_fails(fd) ? -1 : real(fd, v, n, at);
}

int rename(const char *from, const char *to)
{
    REAL(rename);
    count(true);
    return real(from, to);
}

int unlink(const char *path)
{
    REAL(unlink);
    count(true);
    return real(path);
}

int rmdir(const char *path)
{
    REAL(rmdir);
    count(true);
    return real(path);
}

int remove(const char *path)
{
    REAL(remove);
    count(true);
    return real(path);
}

int statvfs(const char *restrict path, struct statvfs *restrict v)
{
    REAL(statvfs);
    const int rv = real(path, v);
    if (rv == 0 && control->free_bytes)
        v->f_bavail = (fsblkcnt_t)control->free_bytes / v->f_frsize;
    return rv;
}

/* ---- clocks ---- */

static int64_t passed_us(void)
{
    return control->passed_us[control->passed_slot];
}

static int64_t offset_us(clockid_t id)
{
    switch (id) {
    case CLOCK_REALTIME:
        return control->clock_us + passed_us();
    case CLOCK_REALTIME_COARSE:
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_BOOTTIME:
        return passed_us();
    default:
        return 0;
    }
}

int clock_gettime(clockid_t id, struct timespec *t)
{
    REAL(clock_gettime);
    const int rv = real(id, t);
    const int64_t offset = offset_us(id);
    if (rv == 0 && offset != 0) {
        int64_t us = t->tv_sec * INT64_C(1000000) + t->tv_nsec / 1000 + offset;
        t->tv_sec = us / 1000000;
        t->tv_nsec = us % 1000000 * 1000;
    }
    return rv;
}

time_t time(time_t *out)
{
    REAL(time);
    const time_t now = real(NULL) + passed_us() / 1000000;
    if (out != NULL)
        *out = now;
    return now;
}

/* libuv skips an event whose descriptor is -1, reads the clock, and runs the timers that are due. */
static void join_fast_clock(int epoll, const char *folder)
{
    char path[PATH_MAX];
    struct epoll_event event = {.events = EPOLLIN | EPOLLET, .data.fd = -1};
    (void)snprintf(path, sizeof path, "%s/wake", folder);
    const int wake = open(path, O_RDWR | O_CLOEXEC); /* It stays open until the process ends. */
    if (wake < 0 || epoll_ctl(epoll, EPOLL_CTL_ADD, wake, &event) != 0) {
        perror(path);
        abort();
    }
    (void)snprintf(path, sizeof path, "%s/%d", folder, (int)getpid());
    (void)close(open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
}

/* Only libuv skips that event. libnng's poller would take its data for a pointer. */
static bool is_in_libuv(const void *code)
{
    Dl_info place;
    return dladdr(code, &place) != 0 && strstr(place.dli_fname, "libuv") != NULL;
}

int epoll_create1(int flags)
{
    REAL(epoll_create1);
    const int epoll = real(flags);
    const char *folder = getenv("HOLDFAST_SHIM_LOOPS");
    if (epoll >= 0 && folder != NULL && is_in_libuv(__builtin_return_address(0)))
        join_fast_clock(epoll, folder);
    return epoll;
}

/* A node gathers commands for a few milliseconds. A loop that waits so briefly must not look idle,
 * so it polls. libuv waits again for the time that is left. */
static int wait_ms(int timeout_ms)
{
    enum { BRIEF_MS = 5 };
    if (!control->stepping || timeout_ms <= 0 || timeout_ms > BRIEF_MS)
        return timeout_ms;
    (void)sched_yield();
    return 0;
}

int epoll_wait(int epoll, struct epoll_event *events, int n, int timeout_ms)
{
    REAL(epoll_wait);
    return real(epoll, events, n, wait_ms(timeout_ms));
}

int epoll_pwait(int epoll, struct epoll_event *events, int n, int timeout_ms, const sigset_t *mask)
{
    REAL(epoll_pwait);
    return real(epoll, events, n, wait_ms(timeout_ms), mask);
}
