/* SPDX-License-Identifier: Apache-2.0
 * Holds back the output of the node and the edge until `setup --run` has printed its welcome. They
 * write into a pipe, which a thread later copies to stderr. If the pipe gets half full before that,
 * the copying begins early, so that no program waits for it.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_DELAYED_LOG_H
#define HOLDFAST_TOOLS_CTL_SETUP_DELAYED_LOG_H

#include <pthread.h>
#include <stdatomic.h>

struct delayed_log {
    int write_fd; /* The programs write here. It is 0 if nothing is delayed. */
    int read_fd;
    atomic_bool released;
    pthread_t thread;
};

/* If this fails, nothing is delayed. The thread inherits the caller's blocked signals. */
void delayed_log_open(struct delayed_log *log);
/* Shows what was held back, and all later output as it comes. */
void delayed_log_release(struct delayed_log *log);
/* Shows the rest. The programs must have ended. A zeroed log may be released and closed, too. */
void delayed_log_close(struct delayed_log *log);

#endif
