/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/child.h"

#include "proto/provider/preset.h"
#include "tools/ctl/host/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { GROUPS_MAX = 64 };

struct groups {
    gid_t id[GROUPS_MAX];
    int n;
};

/* As systemd does it: a group may give access to a certificate's key. */
static struct groups groups_of(struct child_user user)
{
    struct groups g = {.n = GROUPS_MAX};
    const struct passwd *entry = user.other ? getpwuid(user.uid) : NULL;
    if (!entry || getgrouplist(entry->pw_name, user.gid, g.id, &g.n) < 0)
        g.n = 0;
    return g;
}

static void unset_keys(void)
{
    for (const struct provider_preset *preset = provider_presets; preset->name; preset++)
        if (preset->key_variable)
            (void)unsetenv(preset->key_variable);
}

/* Returns only if it has failed. */
static void become(const struct child *child, const struct groups *groups, pid_t parent)
{
    sigset_t blocked;
    (void)sigemptyset(&blocked);
    (void)sigaddset(&blocked, SIGHUP); /* one that comes before the program is ready must wait */
    (void)signal(SIGPIPE, SIG_DFL);
    if (!child->keeps_terminal)
        (void)setsid(); /* Ctrl-C must reach only the parent, which knows the order to stop in */
    const int input = child->in > 0 ? child->in : open("/dev/null", O_RDONLY | O_CLOEXEC);
    if ((input >= 0 && dup2(input, 0) < 0) || dup2(child->out, 1) < 0 || dup2(child->err, 2) < 0 ||
        (child->lock > 0 && fcntl(child->lock, F_SETFD, 0) != 0))
        return;
    if (child->user.other && (setgroups((size_t)groups->n, groups->id) != 0 ||
                              setgid(child->user.gid) != 0 || setuid(child->user.uid) != 0))
        return;
    /* After setuid(), which clears it. The parent may have ended before. */
    const int last_signal = child->keeps_terminal ? SIGTERM : SIGKILL;
    if (prctl(PR_SET_PDEATHSIG, last_signal) != 0 || getppid() != parent)
        return;
    if (child->environment)
        environ = child->environment;
    (void)unsetenv("HOLDFAST_TOKEN");
    if (!child->keys)
        unset_keys();
    if (child->sandbox && !sandbox_enter(child->sandbox))
        return;
    (void)sigprocmask(SIG_SETMASK, &blocked, NULL);
    (void)execvp(child->argv[0], (char *const *)child->argv);
}

pid_t child_start(const struct child *child)
{
    const struct groups groups = groups_of(child->user);
    (void)signal(SIGCHLD, SIG_DFL); /* if it is ignored, waitpid() tells nothing */
    const pid_t parent = getpid(), pid = fork();
    if (pid != 0)
        return pid;
    become(child, &groups, parent);
    (void)dprintf(2, "cannot run %s: %s\n", child->argv[0], strerror(errno));
    _exit(CHILD_CANNOT_RUN);
}

int child_attend(const struct child *child)
{
    sigset_t awaited, before;
    int waited = 0;
    (void)sigemptyset(&awaited);
    (void)sigaddset(&awaited, SIGINT);
    (void)sigaddset(&awaited, SIGTERM);
    (void)sigaddset(&awaited, SIGCHLD);
    (void)sigprocmask(SIG_BLOCK, &awaited, &before);
    const pid_t pid = child_start(child);
    while (pid > 0 && waitpid(pid, &waited, WNOHANG) == 0) {
        const int number = sigwaitinfo(&awaited, NULL);
        if (number == SIGINT || number == SIGTERM)
            (void)kill(pid, number);
    }
    (void)sigprocmask(SIG_SETMASK, &before, NULL);
    return pid > 0 ? child_status(waited) : CHILD_CANNOT_RUN;
}

int child_status(int waited)
{
    return WIFEXITED(waited) ? WEXITSTATUS(waited) : 128 + WTERMSIG(waited);
}

int child_capture(void)
{
    return memfd_create("output", MFD_CLOEXEC);
}

void child_tail(int fd, char out[CHILD_TAIL_MAX])
{
    const off_t size = lseek(fd, 0, SEEK_CUR);
    const off_t from = size >= CHILD_TAIL_MAX ? size - CHILD_TAIL_MAX + 1 : 0;
    ssize_t n = pread(fd, out, CHILD_TAIL_MAX - 1, from);
    while (n > 0 && out[n - 1] == '\n')
        n--;
    out[n > 0 ? n : 0] = '\0';
    const char *line = from > 0 ? strchr(out, '\n') : NULL;
    if (line)
        memmove(out, line + 1, strlen(line));
}

int child_run(const char *const *argv, struct child_user user, char said[CHILD_TAIL_MAX])
{
    const int fd = child_capture();
    const struct child child = {.argv = argv, .user = user, .out = fd, .err = fd};
    const pid_t pid = fd < 0 ? -1 : child_start(&child);
    int waited = 0;
    const bool ran = pid > 0 && waitpid(pid, &waited, 0) == pid;
    if (ran)
        child_tail(fd, said);
    else
        (void)snprintf(said, CHILD_TAIL_MAX, "%s", strerror(errno));
    if (fd >= 0)
        (void)close(fd);
    return ran ? child_status(waited) : CHILD_CANNOT_RUN;
}

int child_need(struct ctl *c, const char *const *argv, struct child_user user)
{
    char said[CHILD_TAIL_MAX];
    if (child_run(argv, user, said) == 0)
        return CTL_OK;
    return ctl_fail(c, CTL_USAGE, "failed", "'%s %s' failed:\n%s", argv[0], argv[1], said);
}
