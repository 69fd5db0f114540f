/* SPDX-License-Identifier: Apache-2.0
 * LD_PRELOADed into ledger nodes: counts what they write to regular files. The kernel's counters
 * cannot do that. Those of a disk mix all processes, and /proc/PID/io counts a whole large folio
 * for one changed page.
 *
 * HOLDFAST_WRITES names a file with one struct counts, which several processes may share.
 */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

enum { PAGE = 4096, FILES = 1024 }; /* descriptors from FILES on share their places */

struct counts {
    _Atomic uint64_t bytes;    /* in whole pages */
    _Atomic uint64_t requests; /* runs of adjacent pages */
    _Atomic uint64_t flushes;  /* fsync, fdatasync, and writes to a file that has O_DSYNC */
};
static struct counts unused, *counts = &unused;

/* For each descriptor, the page after its last write; 0: there was none since the last flush. */
static _Atomic uint64_t next_page[FILES];

__attribute__((constructor)) static void map_counts(void)
{
    const char *path = getenv("HOLDFAST_WRITES");
    const int fd = path ? open(path, O_RDWR | O_CLOEXEC) : -1;
    if (fd < 0)
        return;
    void *p = mmap(NULL, sizeof *counts, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    (void)close(fd);
    if (p != MAP_FAILED)
        counts = p;
}

static void count_flush(int fd)
{
    counts->flushes++;
    next_page[(unsigned)fd % FILES] = 0;
}

/* Not by fstat: since Linux 6.13, asking for the times makes the next write change the inode. */
static bool is_regular(int fd)
{
    struct statx st;
    return statx(fd, "", AT_EMPTY_PATH, STATX_TYPE, &st) == 0 && S_ISREG(st.stx_mode);
}

/* Counts n bytes that were written at `at`, or (-1) before the file's position. Returns n. */
static ssize_t count_write(int fd, ssize_t n, off64_t at)
{
    if (n <= 0 || !is_regular(fd))
        return n;
    const uint64_t from = (uint64_t)(at < 0 ? lseek64(fd, 0, SEEK_CUR) - n : at);
    const uint64_t first = from / PAGE, end = (from + (uint64_t)n + PAGE - 1) / PAGE;
    const uint64_t before = atomic_exchange(&next_page[(unsigned)fd % FILES], end);
    const bool same_page = first + 1 == before;
    counts->bytes += (end - first - same_page) * PAGE;
    counts->requests += !same_page && (first != before || before == 0);
    if (fcntl(fd, F_GETFL) & O_DSYNC)
        count_flush(fd);
    return n;
}

#define REAL(name)                                                                                 \
    static __typeof__(&(name)) real;                                                               \
    if (!real)                                                                                     \
    *(void **)&real = dlsym(RTLD_NEXT, #name)

int fsync(int fd)
{
    REAL(fsync);
    count_flush(fd);
    return real(fd);
}

int fdatasync(int fd)
{
    REAL(fdatasync);
    count_flush(fd);
    return real(fd);
}

ssize_t write(int fd, const void *p, size_t n)
{
    REAL(write);
    return count_write(fd, real(fd, p, n), -1);
}

ssize_t writev(int fd, const struct iovec *v, int n)
{
    REAL(writev);
    return count_write(fd, real(fd, v, n), -1);
}

ssize_t pwrite(int fd, const void *p, size_t n, off_t at)
{
    REAL(pwrite);
    return count_write(fd, real(fd, p, n, at), at);
}

ssize_t pwrite64(int fd, const void *p, size_t n, off64_t at)
{
    REAL(pwrite64);
    return count_write(fd, real(fd, p, n, at), at);
}

ssize_t pwritev(int fd, const struct iovec *v, int n, off_t at)
{
    REAL(pwritev);
    return count_write(fd, real(fd, v, n, at), at);
}
