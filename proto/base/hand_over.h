/* SPDX-License-Identifier: Apache-2.0
 * The contract between an edge and its supervisor, which is systemd or `holdfastctl run`. A
 * *hand-over* replaces a running edge with a new process, and fails no call. To reload the edge
 * PID, the supervisor takes two steps, as the edge's user and in the edge's sandbox:
 *
 *   1. HOLDFAST_RELOAD=PID holdfast-edge --config FILE --check
 *   2. If that has succeeded, it sends SIGHUP to the edge that serves now.
 *
 * Step 1 checks the files. It then hands over if the program file, a library, the environment, the
 * limit of open files or a setting that SIGHUP cannot apply has changed. Its exit status is:
 *
 *   0  A new process serves, or SIGHUP is enough, or PID cannot hand over. The last case covers a
 *      wrapper's process, and an edge with another configuration file.
 *   1  The hand-over has failed. PID serves as before, and stderr has the cause.
 *   2  The configuration is invalid. PID serves as before, and stderr has the cause.
 *
 * The new process detaches itself from the command, and announces itself to systemd with MAINPID=.
 * If HOLDFAST_RELOAD_FD names a descriptor, the command itself becomes the new edge instead. It
 * writes HAND_OVER_BEGUN there before it accepts calls, HAND_OVER_RETIRING once it has told PID to
 * retire, and HAND_OVER_DONE after PID has retired. If it dies between the first two, PID may or may
 * not serve, so the supervisor must stop PID and start another edge.
 *
 * A retired process finishes its calls for HAND_OVER_RETIRE_MS, or for drain_timeout_ms if that is
 * longer. SIGTERM shortens this to drain_timeout_ms. The process ignores a further SIGTERM, because
 * a supervisor may send two. A SIGINT after that ends it at once.
 */
#ifndef HOLDFAST_PROTO_BASE_HAND_OVER_H
#define HOLDFAST_PROTO_BASE_HAND_OVER_H

#define HAND_OVER_VARIABLE "HOLDFAST_RELOAD"
#define HAND_OVER_FD_VARIABLE "HOLDFAST_RELOAD_FD"

enum {
    HAND_OVER_BEGUN = 'b',
    HAND_OVER_RETIRING = 'r',
    HAND_OVER_DONE = 'd',
    HAND_OVER_OLD_MAX = 4, /* While so many old processes run, a hand-over fails. */
    HAND_OVER_RETIRE_MS = 15 * 60 * 1000,
};

#endif
