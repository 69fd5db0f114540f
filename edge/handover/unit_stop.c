/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/handover/unit_stop.h"

#include "edge/handover/channel.h"
#include "proto/base/buf.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define STOP_VARIABLE "HOLDFAST_STOP"
#define RESULT_VARIABLE "SERVICE_RESULT" /* systemd sets it only for the commands that stop. */

enum {
    LOOK_MS = 20,
    RESTART_WAIT_S = 4,    /* The unit has RestartSec=2. */
    PROCESSES_MAX = 65536, /* Further ones get only the SIGKILL. */
};

struct stop {
    char members[PATH_MAX + 64]; /* the path of the unit's cgroup.procs */
    bool spares_retired;
    bool is_late;
    struct base_buf told; /* The IDs of the processes that have got their SIGTERM. */
    unsigned n_spared;    /* at the last look */
};

bool handover_stop_is_requested(void)
{
    return getenv(STOP_VARIABLE) != NULL && getenv(RESULT_VARIABLE) != NULL;
}

/* systemd has one of three mount points, depending on the version of cgroups. */
static bool find_members(struct stop *s)
{
    static const char *const mounts[] = {"", "/unified", "/systemd"};
    char line[PATH_MAX];
    bool found = false;
    FILE *groups = fopen("/proc/self/cgroup", "re");
    if (groups == NULL)
        return false;
    while (!found && fgets(line, sizeof line, groups) != NULL) {
        if (strchr(line, '/') == NULL || strstr(line, ".service\n") == NULL)
            continue;
        line[strcspn(line, "\n")] = '\0';
        for (size_t i = 0; !found && i < sizeof mounts / sizeof *mounts; i++) {
            (void)snprintf(s->members, sizeof s->members, "/sys/fs/cgroup%s%s/cgroup.procs",
                           mounts[i], strchr(line, '/'));
            found = access(s->members, R_OK) == 0;
        }
    }
    (void)fclose(groups);
    return found;
}

/* A second SIGTERM would end an edge at once. */
static void tell_once(struct stop *s, pid_t pid)
{
    for (size_t at = 0; at < base_buf_len(&s->told); at += sizeof pid)
        if (memcmp(base_buf_at(&s->told) + at, &pid, sizeof pid) == 0)
            return;
    if (base_buf_add(&s->told, &pid, sizeof pid) != 0)
        return;
    (void)kill(pid, SIGTERM);
    (void)kill(pid, SIGCONT);
}

static void end_member(struct stop *s, pid_t pid)
{
    if (s->is_late)
        (void)kill(pid, SIGKILL);
    else
        tell_once(s, pid);
}

/* Counts the unit's other processes that are not spared, and calls `act` for each unless it is
 * NULL. */
static unsigned visit_members(struct stop *s, void (*act)(struct stop *s, pid_t pid))
{
    char line[32];
    unsigned n = 0;
    FILE *members = fopen(s->members, "re");
    s->n_spared = 0;
    if (members == NULL)
        return 0;
    while (fgets(line, sizeof line, members) != NULL) {
        const pid_t pid = (pid_t)strtol(line, NULL, 10);
        if (pid <= 0 || pid == getpid() || kill(pid, 0) != 0)
            continue;
        if (s->spares_retired && handover_has_retired(pid)) {
            s->n_spared++;
            continue;
        }
        n++;
        if (act != NULL)
            act(s, pid);
    }
    (void)fclose(members);
    return n;
}

/* systemd runs no command if the unit is stopped while it waits for its restart. So a child stays
 * behind, and stops the spared edges unless the unit has a new process by then. If that process
 * fails too, its stop command ends the child and leaves another one. */
static void stop_spared_unless_restarted(struct stop *s)
{
    const pid_t child = fork();
    if (child > 0)
        return;
    if (child == 0)
        (void)sleep(RESTART_WAIT_S);
    if (visit_members(s, NULL) > 0)
        return;
    s->spares_retired = false;
    (void)visit_members(s, tell_once);
}

int handover_stop_unit(void)
{
    const struct timespec pause = {.tv_nsec = LOOK_MS * 1000000L};
    const char *result = getenv(RESULT_VARIABLE);
    struct stop s = {.spares_retired = result != NULL && strcmp(result, "success") != 0};
    sigset_t term;
    if (!find_members(&s)) {
        (void)fprintf(stderr, "holdfast-edge: cannot list the processes of the unit\n");
        return EXIT_FAILURE;
    }
    base_buf_init(&s.told, PROCESSES_MAX * sizeof(pid_t));
    (void)sigemptyset(&term);
    (void)sigaddset(&term, SIGTERM);
    (void)sigprocmask(SIG_BLOCK, &term, NULL);
    while (visit_members(&s, end_member) > 0)
        if (sigtimedwait(&term, NULL, &pause) == SIGTERM)
            s.is_late = true;
    (void)sigprocmask(SIG_UNBLOCK, &term, NULL);
    if (s.n_spared > 0)
        stop_spared_unless_restarted(&s);
    base_buf_close(&s.told);
    return EXIT_SUCCESS;
}
