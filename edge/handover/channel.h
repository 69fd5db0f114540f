/* SPDX-License-Identifier: Apache-2.0
 * The connection between a serving edge, the *incumbent*, and the process that may replace it, the
 * *successor*. proto/base/hand_over.h says how a supervisor starts a successor.
 *
 *   successor                                  incumbent
 *   connects, and checks its files
 *   ASK, with its identity              ->
 *                                       <-     UNCHANGED, FOREIGN or REFUSED, which end the talk;
 *                                              or each LISTENER, each OLD process, SIGNERS, and OFFER
 *   loads prices and providers,
 *   tells its supervisor, accepts calls
 *   RETIRE                              ->     closes its listeners
 *                                       <-     RETIRED
 *
 * Before RETIRE, the successor may send FAILED or die, and the incumbent serves on. After RETIRE,
 * the connection stays open until the old process ends, which tells the successor to look for its
 * journal. Whichever process serves sends RELOADED there at each later reload.
 *
 * The socket has the abstract name "holdfast-edge/PID_NAMESPACE/PID". So it leaves no file behind,
 * and edges that share a state_dir or a port never meet. Both sides check the other's user.
 *
 * A message is one byte for its kind, a text, and at most one descriptor. Different releases talk
 * to each other, so a kind never changes its meaning, and a successor skips unknown kinds.
 */
#ifndef HOLDFAST_EDGE_HANDOVER_CHANNEL_H
#define HOLDFAST_EDGE_HANDOVER_CHANNEL_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

enum handover_kind {
    HANDOVER_ASK = 'a',       /* The text is the identity (identity.h). */
    HANDOVER_UNCHANGED = 'u', /* SIGHUP can apply everything. */
    HANDOVER_FOREIGN = 'g',   /* The incumbent has another configuration file. */
    HANDOVER_REFUSED = 'n',   /* The text is the cause. */
    HANDOVER_LISTENER = 'l',  /* The descriptor is a listening socket. */
    HANDOVER_OLD = 'p',       /* The connection to an older process, and its state_dir */
    HANDOVER_SIGNERS = 's',   /* The descriptor is the file of signers.h. */
    HANDOVER_UNREADY = 'y',   /* The incumbent cannot serve calls at the moment. */
    HANDOVER_OFFER = 'o',     /* The text is the incumbent's state_dir. */
    HANDOVER_FAILED = 'f',    /* The text is the cause. */
    HANDOVER_RETIRE = 'r',
    HANDOVER_RETIRED = 'd',
    HANDOVER_RELOADED = 'e', /* The old process must read its providers again. It does not reply. */
};

enum { HANDOVER_TEXT_MAX = PATH_MAX + 128, HANDOVER_ANSWER_S = 10 };

struct handover_message {
    char kind;
    char text[HANDOVER_TEXT_MAX];
    int fd; /* -1: none. Otherwise the receiver must close it. */
};

/* Another process of this edge, whose journal may need recovery when the connection closes. */
struct handover_peer {
    int fd;
    char state_dir[HANDOVER_TEXT_MAX]; /* "": none */
};

/* The next three return a descriptor or a negative errno. -EPERM means that the other side belongs
 * to another user or container, -ECONNREFUSED that the process has no such socket, and -EADDRINUSE
 * that another process has the socket's name. */
int handover_listen(void);
int handover_accept(int listener);
int handover_connect(pid_t pid);
/* Returns whether the process is an edge that has handed over: it has the connection to its
 * successor, and no longer listens. tools/packaging/needrestart applies the same rule. */
bool handover_has_retired(pid_t pid);

/* Both block for at most HANDOVER_ANSWER_S, and return false if the other side is gone or silent.
 * `fd` is -1 for none, and stays the caller's. */
bool handover_send(int channel, enum handover_kind kind, const char *text, int fd);
bool handover_receive(int channel, struct handover_message *out);

#endif
