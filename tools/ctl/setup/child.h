/* SPDX-License-Identifier: Apache-2.0
 * Starts other programs. A child has no terminal and no input, and is killed when this process
 * ends, however that happens.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_CHILD_H
#define HOLDFAST_TOOLS_CTL_SETUP_CHILD_H

#include "tools/ctl/ctl.h"

#include <sys/types.h>

enum { CHILD_CANNOT_RUN = 127, CHILD_TAIL_MAX = 700 };

struct child_user {
    bool other; /* false: the child runs as this process does */
    uid_t uid;
    gid_t gid;
};

struct child {
    const char *const *argv; /* argv[0] is looked up in $PATH, unless it has a slash */
    struct child_user user;
    int out, err; /* its standard output and error */
    int lock;     /* a descriptor that it keeps open; 0: none */
    bool keys;    /* it gets the providers' keys that this process has in its environment */
};

/* Its process id; -1: errno says why there is none. */
pid_t child_start(const struct child *child);
/* The exit status of what waitpid() gave; 128 + N after signal N. */
int child_status(int waited);
/* A file in memory, for the output of children. */
int child_capture(void);
/* The last lines in such a file. */
void child_tail(int fd, char out[CHILD_TAIL_MAX]);
/* Runs a program to its end, and returns its exit status. said: the end of its output. */
int child_run(const char *const *argv, struct child_user user, char said[CHILD_TAIL_MAX]);
/* The same; any status but 0 is an error that quotes the output. */
int child_need(struct ctl *c, const char *const *argv, struct child_user user);

#endif
