/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/broker.h"

#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct answer {
    char byte;
    struct iovec data;
    struct msghdr message;
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
};

static void answer_init(struct answer *a)
{
    *a = (struct answer){.data = {&a->byte, 1},
                         .message = {.msg_iov = &a->data,
                                     .msg_iovlen = 1,
                                     .msg_control = a->control,
                                     .msg_controllen = sizeof a->control}};
}

static int ask(int channel, const char *path)
{
    struct answer a;
    int fd = -1;
    answer_init(&a);
    if (TEMP_FAILURE_RETRY(send(channel, path, strlen(path) + 1, MSG_NOSIGNAL)) < 0 ||
        TEMP_FAILURE_RETRY(recvmsg(channel, &a.message, MSG_CMSG_CLOEXEC)) <= 0)
        return -1;
    const struct cmsghdr *header = CMSG_FIRSTHDR(&a.message);
    if (header && header->cmsg_type == SCM_RIGHTS && header->cmsg_len == CMSG_LEN(sizeof fd))
        memcpy(&fd, CMSG_DATA(header), sizeof fd);
    return fd;
}

int base_broker_open(const char *path)
{
    static pthread_mutex_t one_at_a_time = PTHREAD_MUTEX_INITIALIZER;
    const char *number = getenv(BASE_BROKER_VARIABLE);
    if (!number)
        return -1;
    pthread_mutex_lock(&one_at_a_time);
    const int fd = ask((int)strtol(number, NULL, 10), path);
    pthread_mutex_unlock(&one_at_a_time);
    return fd;
}

static void send_answer(int channel, int fd)
{
    struct answer a;
    answer_init(&a);
    struct cmsghdr *header = (struct cmsghdr *)a.control;
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    header->cmsg_len = CMSG_LEN(sizeof fd);
    memcpy(CMSG_DATA(header), &fd, sizeof fd);
    if (fd >= 0 && TEMP_FAILURE_RETRY(sendmsg(channel, &a.message, MSG_NOSIGNAL)) > 0)
        return;
    (void)TEMP_FAILURE_RETRY(send(channel, &a.byte, 1, MSG_NOSIGNAL));
}

void base_broker_serve(int channel, base_broker_opener *open_file, const void *ctx)
{
    char path[PATH_MAX + 1];
    for (;;) {
        const ssize_t n = TEMP_FAILURE_RETRY(recv(channel, path, PATH_MAX, 0));
        if (n <= 0)
            return;
        path[n] = '\0';
        const int fd = open_file(ctx, path);
        send_answer(channel, fd);
        if (fd >= 0)
            (void)close(fd);
    }
}
