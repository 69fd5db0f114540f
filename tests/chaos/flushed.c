/* SPDX-License-Identifier: Apache-2.0
 * Preloaded into a node, this library records what the node has flushed. After the node's death,
 * lib/power.mjs compares the record with the files, and loses or tears everything else.
 *
 *   HOLDFAST_FLUSHED_DATA    The node's directory. What it holds at the start counts as flushed.
 *   HOLDFAST_FLUSHED_RECORD  An empty folder. It gets one file for each inode, named by its number:
 *                            the bytes of a file, or the lines "d|f INODE NAME" of a directory.
 *   HOLDFAST_FLUSHED_CUT     A symbolic link to a pattern. A flush that matches kills the node.
 *   HOLDFAST_FLUSHED_SKIP    A symbolic link to a pattern. A flush that matches has no effect.
 *
 * The test makes these links while the node runs. fnmatch compares a pattern with "sync PATH" for
 * fsync and fdatasync, and with "write PATH" for a pwrite under O_DSYNC, which flushes only its own
 * bytes. LMDB commits with one of each. No other call counts as a flush.
 */
#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <ftw.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { NAME_BYTES = 32, COPY_BYTES = 65536, WALK_FDS = 8 };

static pthread_mutex_t record_lock = PTHREAD_MUTEX_INITIALIZER;
static int record_dir;
static const char *cut_link, *skip_link;

static void require(bool ok, const char *what)
{
    if (!ok) {
        perror(what);
        abort();
    }
}

static ssize_t real_pwrite(int fd, const void *p, size_t n, off_t at)
{
    return syscall(SYS_pwrite64, fd, p, n, at);
}

static const char *link_of(int fd, char link[NAME_BYTES])
{
    (void)snprintf(link, NAME_BYTES, "/proc/self/fd/%d", fd);
    return link;
}

static int reopen(int fd, int flags)
{
    char link[NAME_BYTES];
    const int again = open(link_of(fd, link), flags | O_CLOEXEC);
    require(again >= 0, link);
    return again;
}

/* ---- the record ---- */

struct inode {
    char name[NAME_BYTES]; /* of its file in the record */
    bool is_directory;
};

/* An inode enters the record empty. It then stays open, so that no other file gets its number. */
static struct inode track(int fd)
{
    struct stat st;
    require(fstat(fd, &st) == 0, "flushed: fstat");
    struct inode inode = {.is_directory = S_ISDIR(st.st_mode)};
    (void)snprintf(inode.name, sizeof inode.name, "%ju", (uintmax_t)st.st_ino);
    const int made = openat(record_dir, inode.name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (made >= 0) {
        (void)close(made);
        (void)reopen(fd, O_PATH);
    }
    return inode;
}

static int open_record(const char *name)
{
    const int fd = openat(record_dir, name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    require(fd >= 0, "flushed: open the record");
    return fd;
}

/* A death in the middle of the copy leaves a part of the file flushed, as on a real disk. */
static void record_file(int fd, const struct inode *inode)
{
    static char bytes[COPY_BYTES];
    int from = fd; /* Closing a second descriptor would drop SQLite's locks. */
    if ((fcntl(fd, F_GETFL) & O_ACCMODE) == O_WRONLY)
        from = reopen(fd, O_RDONLY);
    const int to = open_record(inode->name);
    off_t at = 0;
    ssize_t n;
    while ((n = pread(from, bytes, sizeof bytes, at)) > 0) {
        require(real_pwrite(to, bytes, (size_t)n, at) == n, "flushed: write the record");
        at += n;
    }
    require(n == 0 && ftruncate(to, at) == 0, "flushed: copy a file");
    (void)close(to);
    if (from != fd)
        (void)close(from);
}

static void record_directory(int fd, const struct inode *inode)
{
    DIR *dir = fdopendir(reopen(fd, O_RDONLY));
    require(dir != NULL, "flushed: open a directory");
    const int to = open_record("new");
    for (const struct dirent *e = readdir(dir); e != NULL; e = readdir(dir)) {
        if (strcmp(e->d_name, ".") == 0 || strcmp(e->d_name, "..") == 0)
            continue;
        const int entry = openat(fd, e->d_name, O_PATH | O_CLOEXEC);
        if (entry < 0) /* Another thread has just removed it. */
            continue;
        const struct inode child = track(entry);
        const char kind = child.is_directory ? 'd' : 'f';
        require(dprintf(to, "%c %s %s\n", kind, child.name, e->d_name) > 0, "flushed: list");
        (void)close(entry);
    }
    (void)close(to);
    (void)closedir(dir);
    require(renameat(record_dir, "new", record_dir, inode->name) == 0, "flushed: rename");
}

static void record_whole(int fd)
{
    pthread_mutex_lock(&record_lock);
    const struct inode inode = track(fd);
    if (inode.is_directory)
        record_directory(fd, &inode);
    else
        record_file(fd, &inode);
    pthread_mutex_unlock(&record_lock);
}

static void record_range(int fd, const void *p, ssize_t n, off_t at)
{
    pthread_mutex_lock(&record_lock);
    const struct inode inode = track(fd);
    const int to = open_record(inode.name);
    require(real_pwrite(to, p, (size_t)n, at) == n, "flushed: write the record");
    (void)close(to);
    pthread_mutex_unlock(&record_lock);
}

/* ---- the start ---- */

static int record_path(const char *path, const struct stat *st, int type)
{
    (void)st;
    (void)type;
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    require(fd >= 0, path);
    record_whole(fd);
    return close(fd);
}

static const char *variable(const char *name)
{
    const char *value = getenv(name);
    require(value != NULL, name);
    return value;
}

__attribute__((constructor)) static void start(void)
{
    cut_link = variable("HOLDFAST_FLUSHED_CUT");
    skip_link = variable("HOLDFAST_FLUSHED_SKIP");
    record_dir = open(variable("HOLDFAST_FLUSHED_RECORD"), O_PATH | O_CLOEXEC);
    require(record_dir >= 0, "flushed: open the record");
    require(ftw(variable("HOLDFAST_FLUSHED_DATA"), record_path, WALK_FDS) == 0, "flushed: walk");
}

/* ---- flushes ---- */

static bool matches(const char *link, const char *flush)
{
    char pattern[PATH_MAX] = "";
    return readlink(link, pattern, sizeof pattern - 1) > 0 && fnmatch(pattern, flush, 0) == 0;
}

/* Does not return if the power fails in this flush. */
static bool reaches_disk(const char *kind, int fd)
{
    char link[NAME_BYTES], path[PATH_MAX] = "", flush[NAME_BYTES + PATH_MAX];
    require(readlink(link_of(fd, link), path, sizeof path - 1) > 0, link);
    (void)snprintf(flush, sizeof flush, "%s %s", kind, path);
    if (matches(cut_link, flush))
        (void)raise(SIGKILL);
    return !matches(skip_link, flush);
}

int fsync(int fd)
{
    if (reaches_disk("sync", fd))
        record_whole(fd);
    return 0;
}

int fdatasync(int fd)
{
    return fsync(fd);
}

ssize_t pwrite(int fd, const void *p, size_t n, off_t at)
{
    const ssize_t put = real_pwrite(fd, p, n, at);
    if (put > 0 && (fcntl(fd, F_GETFL) & O_DSYNC) != 0 && reaches_disk("write", fd))
        record_range(fd, p, put, at);
    return put;
}

ssize_t pwrite64(int fd, const void *p, size_t n, off64_t at)
{
    return pwrite(fd, p, n, at);
}
