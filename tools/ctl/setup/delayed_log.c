/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/delayed_log.h"

#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

enum { POLL_US = 20000 };

static bool has_room(int fd)
{
    int bytes = 0;
    return ioctl(fd, FIONREAD, &bytes) == 0 && bytes < fcntl(fd, F_GETPIPE_SZ) / 2;
}

static void *copy(void *ctx)
{
    struct delayed_log *log = ctx;
    char bytes[BUFSIZ];
    while (!log->released && has_room(log->read_fd))
        (void)usleep(POLL_US);
    for (ssize_t n; (n = read(log->read_fd, bytes, sizeof bytes)) > 0;)
        (void)fwrite(bytes, 1, (size_t)n, stderr);
    return NULL;
}

void delayed_log_open(struct delayed_log *log)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0)
        return;
    log->read_fd = ends[0];
    if (pthread_create(&log->thread, NULL, copy, log) != 0) {
        (void)close(ends[0]);
        (void)close(ends[1]);
        return;
    }
    log->write_fd = ends[1];
}

void delayed_log_release(struct delayed_log *log)
{
    log->released = true;
}

void delayed_log_close(struct delayed_log *log)
{
    if (log->write_fd == 0)
        return;
    delayed_log_release(log);
    (void)close(log->write_fd);
    (void)pthread_join(log->thread, NULL);
    (void)close(log->read_fd);
    log->write_fd = 0;
}
