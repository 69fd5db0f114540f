/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/handover/channel.h"

#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#define STATE_CONNECTED "03" /* in /proc/net/unix */

enum { BACKLOG = 16 };

union control {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(sizeof(int))];
};

/* Containers on the host's network share the abstract names, and their process IDs can be equal. */
static socklen_t name_of(pid_t pid, struct sockaddr_un *address)
{
    struct stat pids = {0};
    (void)stat("/proc/self/ns/pid", &pids);
    *address = (struct sockaddr_un){.sun_family = AF_UNIX};
    const int n = snprintf(address->sun_path + 1, sizeof address->sun_path - 1,
                           "holdfast-edge/%llu/%d", (unsigned long long)pids.st_ino, (int)pid);
    return (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)n);
}

static int close_with(int fd, int rc)
{
    (void)close(fd);
    return rc;
}

static bool limit_waits(int fd)
{
    const struct timeval limit = {.tv_sec = HANDOVER_ANSWER_S};
    return setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) == 0 &&
           setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0;
}

/* Returns the descriptor if the other side has this user and, unless that is 0, this process ID.
 * A process in another container has the ID 0 here, and may have the same user ID by chance. */
static int check_peer(int fd, pid_t pid)
{
    struct ucred peer;
    socklen_t size = sizeof peer;
    if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0)
        return close_with(fd, -errno);
    if (pid != 0 && peer.pid != pid)
        return close_with(fd, -EADDRINUSE);
    if (peer.uid != geteuid() || peer.pid == 0)
        return close_with(fd, -EPERM);
    return fd;
}

int handover_listen(void)
{
    struct sockaddr_un address;
    const socklen_t size = name_of(getpid(), &address);
    const int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0)
        return -errno;
    if (bind(fd, (struct sockaddr *)&address, size) != 0 || listen(fd, BACKLOG) != 0)
        return close_with(fd, -errno);
    return fd;
}

int handover_accept(int listener)
{
    const int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
    if (fd < 0)
        return -errno;
    if (!limit_waits(fd))
        return close_with(fd, -errno);
    return check_peer(fd, 0);
}

int handover_connect(pid_t pid)
{
    struct sockaddr_un address;
    const socklen_t size = name_of(pid, &address);
    const int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return -errno;
    if (!limit_waits(fd) || connect(fd, (struct sockaddr *)&address, size) != 0)
        return close_with(fd, -errno);
    return check_peer(fd, pid);
}

bool handover_has_retired(pid_t pid)
{
    struct sockaddr_un address;
    char line[256], state[3], name[128];
    bool is_connected = false, listens = false;
    FILE *sockets = fopen("/proc/net/unix", "re");
    if (sockets == NULL)
        return false;
    (void)name_of(pid, &address);
    while (fgets(line, sizeof line, sockets) != NULL) {
        if (sscanf(line, "%*s %*s %*s %*s %*s %2s %*s @%127s", state, name) != 2 ||
            strcmp(name, address.sun_path + 1) != 0)
            continue;
        if (strcmp(state, STATE_CONNECTED) == 0)
            is_connected = true;
        else
            listens = true;
    }
    (void)fclose(sockets);
    return is_connected && !listens;
}

bool handover_send(int channel, enum handover_kind kind, const char *text, int fd)
{
    char first = (char)kind;
    union control control = {.bytes = {0}};
    struct iovec parts[] = {{&first, 1}, {(void *)text, strlen(text)}};
    struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};
    if (fd >= 0) {
        control.header.cmsg_level = SOL_SOCKET;
        control.header.cmsg_type = SCM_RIGHTS;
        control.header.cmsg_len = CMSG_LEN(sizeof fd);
        memcpy(control.bytes + CMSG_LEN(0), &fd, sizeof fd);
        message.msg_control = &control;
        message.msg_controllen = sizeof control;
    }
    return TEMP_FAILURE_RETRY(sendmsg(channel, &message, MSG_NOSIGNAL)) > 0;
}

bool handover_receive(int channel, struct handover_message *out)
{
    union control control;
    struct iovec parts[] = {{&out->kind, 1}, {out->text, sizeof out->text - 1}};
    struct msghdr message = {.msg_iov = parts,
                             .msg_iovlen = 2,
                             .msg_control = &control,
                             .msg_controllen = CMSG_LEN(sizeof out->fd)};
    const ssize_t n = TEMP_FAILURE_RETRY(recvmsg(channel, &message, MSG_CMSG_CLOEXEC));
    out->fd = -1;
    if (n <= 0)
        return false;
    out->text[n - 1] = '\0';
    const struct cmsghdr *header = CMSG_FIRSTHDR(&message);
    if (header != NULL && header->cmsg_type == SCM_RIGHTS &&
        header->cmsg_len == CMSG_LEN(sizeof out->fd))
        memcpy(&out->fd, control.bytes + CMSG_LEN(0), sizeof out->fd);
    return out->fd >= 0 || (message.msg_flags & MSG_CTRUNC) == 0;
}
