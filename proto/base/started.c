/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/started.h"

#include "proto/base/log.h"

#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static bool runs_in_own_unit(void)
{
    char unit[NAME_MAX], line[PATH_MAX];
    bool found = false;
    FILE *groups = fopen("/proc/self/cgroup", "re");
    if (groups == NULL)
        return false;
    (void)snprintf(unit, sizeof unit, "/system.slice/%s.service\n", program_invocation_short_name);
    while (!found && fgets(line, sizeof line, groups) != NULL)
        found = strstr(line, unit) != NULL;
    (void)fclose(groups);
    return found;
}

/* A wrapper in a drop-in may clear the environment, and systemd would then kill a working program. */
static const char *socket_name(void)
{
    const char *name = getenv("NOTIFY_SOCKET");
    if (name != NULL && name[0] != '\0')
        return name;
    return runs_in_own_unit() ? "/run/systemd/notify" : NULL;
}

static int send_message(const char *name, const char *message)
{
    struct sockaddr_un to = {.sun_family = AF_UNIX};
    const size_t n = strlen(name);
    if (n >= sizeof to.sun_path)
        return -ENAMETOOLONG;
    memcpy(to.sun_path, name, n + 1);
    if (name[0] == '@') /* The socket is in the abstract namespace. */
        to.sun_path[0] = '\0';
    const socklen_t size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + n);
    const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return -errno;
    int rv = 0;
    if (sendto(fd, message, strlen(message), 0, (const struct sockaddr *)&to, size) < 0)
        rv = -errno;
    (void)close(fd);
    return rv;
}

void base_started_notify(void)
{
    static atomic_flag sent = ATOMIC_FLAG_INIT;
    const char *name = socket_name();
    if (name == NULL || atomic_flag_test_and_set(&sent))
        return;
    const int rv = send_message(name, "READY=1");
    if (rv != 0)
        base_log(BASE_LOG_WARN, "systemd_not_notified", BASE_S("socket", name),
                 BASE_S("cause", strerror(-rv)), NULL);
}

int base_started_take_over(void)
{
    char message[32];
    const char *name = socket_name();
    if (name == NULL)
        return 0;
    (void)snprintf(message, sizeof message, "MAINPID=%d", (int)getpid());
    return send_message(name, message);
}

static void *notify_later(void *seconds)
{
    unsigned left_s = *(const unsigned *)seconds;
    while (left_s > 0)
        left_s = sleep(left_s);
    base_started_notify();
    return NULL;
}

void base_started_notify_after(unsigned seconds)
{
    static unsigned delay_s;
    pthread_t thread;
    delay_s = seconds;
    if (socket_name() != NULL && pthread_create(&thread, NULL, notify_later, &delay_s) == 0)
        (void)pthread_detach(thread);
}
