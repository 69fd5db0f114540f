/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/state_copy.h"

#include "ledger/copy/replayer.h"
#include "ledger/core/record.h"
#include "ledger/store/crash_mark.h"
#include "ledger/store/files.h"
#include "proto/wire/hash.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <unistd.h>

enum { READ_BYTES = 1 << 16, CACHE_RECORDS = 65536 };

int state_copy_sum(const char *path, uint64_t *bytes, struct proto_hash *sum, struct store_why *why)
{
    struct proto_sha256 h;
    uint8_t b[READ_BYTES];
    ssize_t n;
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return store_why_set(why, -errno, "open %s: %s", path, strerror(errno));
    proto_sha256_init(&h);
    *bytes = 0;
    while ((n = read(fd, b, sizeof b)) > 0 || (n < 0 && errno == EINTR))
        if (n > 0) {
            proto_sha256_add(&h, b, (size_t)n);
            *bytes += (uint64_t)n;
        }
    int rv = n < 0 ? store_why_set(why, -errno, "read %s: %s", path, strerror(errno)) : 0;
    proto_sha256_out(&h, sum);
    (void)close(fd);
    return rv;
}

int state_copy_check(const char *path, uint64_t bytes, const struct proto_hash *sum,
                     struct store_why *why)
{
    struct proto_hash have;
    uint64_t have_bytes = 0;
    int rv = state_copy_sum(path, &have_bytes, &have, why);
    if (rv == 0 && (have_bytes != bytes || memcmp(&have, sum, sizeof have) != 0))
        rv = store_why_set(why, -EUCLEAN, "%s has another length or another hash", path);
    return rv;
}

static int read_time(struct state_copy *c, struct state_reader *view)
{
    struct core_key k;
    struct core_group group = {0};
    const void *value;
    size_t n;
    core_key_group(&k);
    int rv = state_reader_get(view, k.b, k.n, &value, &n);
    if (rv == 0 && n == sizeof group)
        memcpy(&group, value, n);
    c->time_us = c->meta.clock_us - group.behind_us;
    return rv == -ENOENT ? 0 : rv; /* nothing was written to this ledger yet */
}

static int read_position(struct state_copy *c, const char *dir, struct store_why *why)
{
    struct state_store *copy;
    struct state_reader view;
    int rv = state_store_open(&copy, dir, STATE_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    c->records = state_store_records(copy);
    rv = state_reader_open(&view, copy, why);
    if (rv == 0) {
        rv = state_reader_meta(&view, &c->meta);
        if (rv == 0)
            rv = read_time(c, &view);
        if (rv)
            (void)store_why_set(why, rv, "%s: the position of the copy cannot be read", dir);
        state_reader_close(&view);
    }
    state_store_close(copy);
    return rv;
}

static int check_copy(const char *dir, struct store_why *why)
{
    struct state_store *copy;
    int rv = state_store_open(&copy, dir, STATE_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    rv = state_store_check(copy, UINT64_MAX, why);
    state_store_close(copy);
    return rv;
}

/* A copy fails because of its source, or because of its own disk. LMDB's code does not say which. */
static int blame_source(struct state_store *from, int rv, struct store_why *why)
{
    struct store_why of_source;
    crash_mark_begin("state");
    const int checked = state_store_check(from, UINT64_MAX, &of_source);
    crash_mark_end();
    if (checked != -EUCLEAN)
        return rv;
    state_store_mark_damaged(from);
    return store_why_set(
        why, -EUCLEAN, "%.400s: restart the node, which then makes its state again", of_source.text);
}

int state_copy_make(struct state_copy *out, struct state_store *from, const char *dir,
                    struct store_why *why)
{
    char path[PATH_MAX];
    (void)files_path(dir, "data.mdb", path);
    *out = (struct state_copy){.fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600)};
    if (out->fd < 0)
        return store_why_set(why, -errno, "create %s: %s", path, strerror(errno));
    crash_mark_begin("state");
    int rv = state_store_copy(from, out->fd, why);
    crash_mark_end();
    if (rv == 0)
        rv = state_copy_sum(path, &out->bytes, &out->sum, why);
    if (rv == 0)
        rv = check_copy(dir, why);
    if (rv == 0)
        rv = read_position(out, dir, why);
    if (rv) {
        (void)close(out->fd);
        *out = (struct state_copy){.fd = -1};
        return blame_source(from, rv, why);
    }
    return 0;
}

int state_copy_advance(struct state_copy *c, const char *dir, struct log_store *log, uint64_t last,
                       struct usage_store *usage, struct store_why *why)
{
    char path[PATH_MAX];
    struct replayer replayer = {.log.log = log, .usage = usage, .cache_records = CACHE_RECORDS};
    *c = (struct state_copy){.fd = -1};
    int rv = replayer_open(&replayer, dir, why);
    if (rv == 0)
        rv = replayer_run(&replayer, last, why);
    if (rv == 0)
        rv = disk_machine_checkpoint(&replayer.machine, why);
    replayer_close(&replayer);
    (void)unlink(files_path(dir, "lock.mdb", path));
    if (rv == 0)
        rv = state_copy_sum(files_path(dir, "data.mdb", path), &c->bytes, &c->sum, why);
    return rv ? rv : read_position(c, dir, why);
}
