/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/keeper_edges.h"

#include "proto/base/check.h"
#include "tools/ctl/host/disk.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

pid_t keeper_edges_start_successor(struct keeper_edges *e, struct child child, pid_t serving)
{
    int ends[2];
    pid_t pid = -1;
    if (e->n_old >= 2 * HAND_OVER_OLD_MAX) {
        errno = EBUSY;
        return -1;
    }
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends) != 0)
        return -1;
    child.in = ends[1];
    if (setenv(HAND_OVER_VARIABLE, disk_format("%d", (int)serving).text, 1) == 0 &&
        setenv(HAND_OVER_FD_VARIABLE, "0", 1) == 0)
        pid = child_start(&child);
    const int cause = errno;
    (void)unsetenv(HAND_OVER_VARIABLE);
    (void)unsetenv(HAND_OVER_FD_VARIABLE);
    (void)close(ends[1]);
    if (pid < 0) {
        (void)close(ends[0]);
        errno = cause;
        return -1;
    }
    e->successor = pid;
    e->channel = ends[0];
    e->progress = 0;
    return pid;
}

static enum keeper_outcome end_with(struct keeper_edges *e, enum keeper_outcome outcome)
{
    (void)close(e->channel);
    e->successor = 0;
    return outcome;
}

enum keeper_outcome keeper_edges_outcome(struct keeper_edges *e, int status)
{
    char byte;
    while (read(e->channel, &byte, 1) == 1) {
        if (byte == HAND_OVER_DONE)
            return end_with(e, KEEPER_REPLACED);
        e->progress = byte;
    }
    if (status < 0)
        return KEEPER_PENDING;
    if (e->progress == HAND_OVER_RETIRING)
        return end_with(e, KEEPER_REPLACED);
    if (e->progress != 0)
        return end_with(e, KEEPER_IN_DOUBT);
    if (status == EXIT_SUCCESS)
        return end_with(e, KEEPER_CHECKED);
    return end_with(e, KEEPER_FAILED);
}

void keeper_edges_add_old(struct keeper_edges *e, pid_t pid)
{
    if (pid <= 0)
        return;
    CHECK(e->n_old < sizeof e->old / sizeof *e->old);
    e->old[e->n_old++] = pid;
}

void keeper_edges_forget_old(struct keeper_edges *e, pid_t pid)
{
    for (unsigned i = e->n_old; i-- > 0;)
        if (e->old[i] == pid)
            e->old[i] = e->old[--e->n_old];
}

void keeper_edges_stop(struct keeper_edges *e, int number)
{
    if (e->successor > 0) {
        keeper_edges_add_old(e, e->successor);
        (void)end_with(e, KEEPER_FAILED);
    }
    for (unsigned i = 0; i < e->n_old; i++)
        (void)kill(e->old[i], number);
}
