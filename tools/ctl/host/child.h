/* SPDX-License-Identifier: Apache-2.0
 * Runs other programs as child processes of holdfastctl. By default, a child has no terminal and no
 * input. It is killed when holdfastctl ends, even if holdfastctl crashes.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_CHILD_H
#define HOLDFAST_TOOLS_CTL_HOST_CHILD_H

#include "tools/ctl/ctl.h"

#include <sys/types.h>

enum { CHILD_CANNOT_RUN = 127, CHILD_TAIL_MAX = 700 };

struct child_user {
    /* If true, the child runs under `uid` and `gid`. Otherwise it runs as the same user as
     * holdfastctl. */
    bool other;
    uid_t uid;
    gid_t gid;
};

struct child {
    const char *const *argv; /* argv[0] is looked up in $PATH, unless it has a slash */
    struct child_user user;
    int out, err; /* These descriptors become the child's stdout and stderr. */
    /* `lock` is the descriptor of a lock file, or 0 for none. The child inherits the descriptor, so
     * the lock stays held while the child lives. */
    int lock;
    /* If true, the child inherits the environment variables with the providers' API keys. */
    bool keys;
    const struct sandbox *sandbox; /* This is NULL if the child runs in none. */
    int in;                        /* The descriptor for the child's stdin, or 0 for no input. */
    char **environment;            /* NULL: the child gets the variables of holdfastctl. */
    /* If true, the child can ask questions on /dev/tty, and gets the terminal's signals. When
     * holdfastctl ends, this child gets SIGTERM, so that it can turn the echo on again. */
    bool keeps_terminal;
};

/* Starts the child and returns its process id. On failure it returns -1 and sets errno. */
pid_t child_start(const struct child *child);
/* Runs the child to its end, and returns its exit status. SIGINT and SIGTERM are passed on to it, so
 * that it can clean up. */
int child_attend(const struct child *child);
/* Converts a status from waitpid() to an exit status. Death by signal N gives 128 + N. */
int child_status(int waited);
/* Creates an in-memory file for the output of children, and returns its descriptor. */
int child_capture(void);
/* Copies the last lines of a file from child_capture() into `out`. */
void child_tail(int fd, char out[CHILD_TAIL_MAX]);
/* Runs a program to its end, and returns its exit status. `said` receives the last lines of its
 * output. */
int child_run(const char *const *argv, struct child_user user, char said[CHILD_TAIL_MAX]);
/* Runs a program to its end. If its exit status is not 0, this sets an error that quotes the
 * program's output. */
int child_need(struct ctl *c, const char *const *argv, struct child_user user);

#endif
