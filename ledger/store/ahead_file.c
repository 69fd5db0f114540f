/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/ahead_file.h"

#include "ledger/store/files.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { BLOCKS = AHEAD_FILE_BYTES / AHEAD_BLOCK };

/* The file as it was read. An unreadable block has zeros here. */
struct image {
    uint8_t bytes[AHEAD_FILE_BYTES];
    bool is_unreadable[BLOCKS];
};

static int fail(struct store_why *why, int rv, const char *what, const char *dir)
{
    return store_why_set(why, rv, "%s %s/" AHEAD_NAME ": %s", what, dir, strerror(-rv));
}

/* ---- writing ---- */

static int write_all(int fd, const uint8_t *p, size_t size, size_t offset)
{
    for (size_t done = 0; done < size;) {
        const ssize_t n = pwrite(fd, p + done, size - done, (off_t)(offset + done));
        if (n == 0)
            return -EIO;
        if (n < 0 && errno != EINTR)
            return -errno;
        if (n > 0)
            done += (size_t)n;
    }
    return 0;
}

/* With fallocate, the first write to each block would also change the file system's metadata. */
static int fill(int fd)
{
    uint8_t part[16 * AHEAD_BLOCK];
    int rv = 0;
    (void)posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM); /* Read-ahead would make large folios. */
    for (size_t offset = 0; rv == 0 && offset < AHEAD_FILE_BYTES; offset += sizeof part) {
        if (pread(fd, part, sizeof part, (off_t)offset) == (ssize_t)sizeof part &&
            !ahead_has_zero_run(part, sizeof part, AHEAD_ZERO_RUN))
            continue;
        memset(part, AHEAD_FILL, sizeof part);
        rv = write_all(fd, part, sizeof part, offset);
    }
    return rv;
}

int ahead_file_open(const char *dir, struct store_why *why)
{
    char path[PATH_MAX];
    const int fd = open(files_path(dir, AHEAD_NAME, path), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0)
        return fail(why, -errno, "open", dir);
    /* An existing file is flushed too, because its creator may have been killed before that. */
    int rv = fill(fd);
    if (rv == 0 && fsync(fd) != 0)
        rv = -errno;
    if (rv)
        (void)fail(why, rv, "write", dir);
    else
        rv = files_sync_dir(dir, why);
    if (rv) {
        (void)close(fd);
        return rv;
    }
    /* The kernel may have cached the file in large folios, which one frame would dirty whole. */
    (void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
    return fd;
}

int ahead_file_write(int fd, const char *dir, const uint8_t *frame, size_t size, size_t offset,
                     struct store_why *why)
{
    const int rv = write_all(fd, frame, size, offset);
    if (rv)
        return fail(why, rv, "write", dir);
    if (fdatasync(fd) != 0)
        return fail(why, -errno, "write", dir);
    return 0;
}

/* ---- reading ---- */

/* One bad block can fail a longer read, so after a failure each block is read by itself. */
static int read_from(int fd, const char *dir, struct image *file, size_t offset,
                     struct store_why *why)
{
    size_t step = AHEAD_FILE_BYTES;
    memset(file->is_unreadable, 0, sizeof file->is_unreadable);
    while (offset < AHEAD_FILE_BYTES) {
        const size_t size = step - offset % step;
        const ssize_t n = pread(fd, file->bytes + offset, size, (off_t)offset);
        if (n == 0)
            return store_why_set(why, -EUCLEAN, "%s/" AHEAD_NAME " is cut short: damaged", dir);
        if (n > 0) {
            offset += (size_t)n;
        } else if (errno == EIO && step > AHEAD_BLOCK) {
            step = AHEAD_BLOCK;
        } else if (errno == EIO) {
            memset(file->bytes + offset, 0, size);
            file->is_unreadable[offset / AHEAD_BLOCK] = true;
            offset += size;
        } else if (errno != EINTR) {
            return fail(why, -errno, "read", dir);
        }
    }
    return 0;
}

/* Both ends are multiples of AHEAD_BLOCK. */
static bool has_unreadable_block(const struct image *file, size_t from, size_t to)
{
    for (size_t offset = from; offset < to; offset += AHEAD_BLOCK)
        if (file->is_unreadable[offset / AHEAD_BLOCK])
            return true;
    return false;
}

/* A writer can overtake a read, which then misses one frame and sees the next. The missed frame is
 * complete by then, so only a frame that is bad in two reads is damaged. */
static int read_frames(int fd, const char *dir, struct image *file, struct ahead_cursor *at,
                       struct log_page *page, struct store_why *why)
{
    size_t suspect = SIZE_MAX;
    for (;;) {
        int rv = read_from(fd, dir, file, at->offset, why);
        if (rv)
            return rv;
        rv = ahead_frames_get(file->bytes, AHEAD_FILE_BYTES, at, page);
        if (rv && rv != -EUCLEAN)
            return fail(why, rv, "read", dir);
        const size_t reach = ahead_frame_reach(file->bytes, AHEAD_FILE_BYTES, at);
        const bool is_hidden = has_unreadable_block(file, at->offset, reach);
        if (rv == 0 && !is_hidden)
            return 0;
        const char *cause = "";
        if (is_hidden)
            cause = ": the disk cannot read a block";
        else if (ahead_frame_is_erased(file->bytes, AHEAD_FILE_BYTES, at))
            cause = ": it has been overwritten with zeros";
        if (at->offset == suspect)
            return store_why_set(why, -EUCLEAN,
                                 "%s/" AHEAD_NAME " is damaged at byte %zu, entry %" PRIu64 "%s",
                                 dir, at->offset, at->index + 1, cause);
        suspect = at->offset;
    }
}

int ahead_file_read(const char *dir, struct ahead_cursor *at, struct log_page *page,
                    struct store_why *why)
{
    char path[PATH_MAX];
    const int fd = open(files_path(dir, AHEAD_NAME, path), O_RDONLY | O_CLOEXEC);
    if (fd < 0 && errno == ENOENT)
        return store_why_set(why, -EUCLEAN,
                             "%s is missing, and the node did not stop cleanly: damaged", path);
    if (fd < 0)
        return fail(why, -errno, "open", dir);
    (void)posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM); /* Read-ahead would make large folios. */
    struct image *file = malloc(sizeof *file);
    int rv;
    if (file)
        rv = read_frames(fd, dir, file, at, page, why);
    else
        rv = fail(why, -ENOMEM, "read", dir);
    /* The writer may not have flushed its last frame. A backup or a rebuilt state must not have an
     * entry that a power cut can take from the log. Read-only file systems may have no flush. */
    if (rv == 0 && page->n > 0 && fdatasync(fd) != 0 && errno != EINVAL && errno != EROFS)
        rv = fail(why, -errno, "flush", dir);
    free(file);
    (void)close(fd);
    return rv;
}

/* ---- preparing ---- */

/* It asks the disk, because the cache could hide a bad block until the next crash. */
static bool is_readable(const char *path)
{
    uint8_t bytes[16 * AHEAD_BLOCK];
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return errno != ENOENT && errno != EIO;
    (void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
    (void)posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM);
    ssize_t n;
    for (off_t offset = 0; (n = pread(fd, bytes, sizeof bytes, offset)) > 0;)
        offset += n;
    const bool has_failed = n < 0 && errno == EIO;
    (void)close(fd);
    return !has_failed;
}

/* A sound file is kept, because a full disk might not take a new one. */
void ahead_file_prepare(const char *dir)
{
    char path[PATH_MAX];
    struct store_why ignored;
    if (is_readable(files_path(dir, AHEAD_NAME, path)))
        return;
    (void)unlink(path);
    const int fd = ahead_file_open(dir, &ignored);
    if (fd >= 0)
        (void)close(fd);
    else
        (void)unlink(path); /* After a failed flush, a later one would prove nothing. */
}
