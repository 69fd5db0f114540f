/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/handover/successor.h"

#include "edge/handover/readiness.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/started.h"
#include "proto/http/listeners.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    LIMIT_S = 60, /* systemd gives a reload 90 seconds. */
    READY_MS = 20000,
    READY_BRIEFLY_MS = 2000,
    LOOK_US = 10000,
};

static bool fail(char *error, const char *what, int number)
{
    (void)snprintf(error, BASE_CONF_ERROR, "%s: %s", what, strerror(number));
    return false;
}

/* Returns -1 if the variable does not hold a number. */
static int number_in(const char *variable)
{
    const char *text = getenv(variable);
    char *end;
    if (text == NULL || text[0] == '\0')
        return -1;
    const long number = strtol(text, &end, 10);
    if (*end != '\0' || number < 0 || number > INT_MAX)
        return -1;
    return (int)number;
}

bool handover_is_requested(void)
{
    return number_in(HAND_OVER_VARIABLE) > 0;
}

/* ---- the supervisor ---- */

static void tell_supervisor(const struct handover_successor *s, char byte)
{
    if (write(s->supervisor, &byte, 1) != 1)
        base_log(BASE_LOG_INFO, "reload_command_gone", NULL);
}

_Noreturn static void exit_with_result(int results)
{
    char byte;
    while (TEMP_FAILURE_RETRY(read(results, &byte, 1)) == 1) {
        if (byte == HAND_OVER_DONE)
            _exit(EXIT_SUCCESS);
        if (byte != HAND_OVER_BEGUN && byte != HAND_OVER_RETIRING)
            _exit(byte);
    }
    base_log(BASE_LOG_ERROR, "reload_failed",
             BASE_S("cause", "the new process was killed, or took more than a minute"), NULL);
    _exit(EXIT_FAILURE);
}

/* The second fork makes the new edge a child of systemd. If a main process is not its child,
 * systemd does not wait for it after SIGTERM, and kills it at once. */
static bool detach(struct handover_successor *s, char *error)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0)
        return fail(error, "cannot make a pipe", errno);
    const pid_t child = fork();
    if (child < 0)
        return fail(error, "cannot start a process", errno);
    if (child > 0) {
        (void)close(ends[1]);
        (void)waitpid(child, NULL, 0);
        exit_with_result(ends[0]);
    }
    (void)close(ends[0]);
    s->supervisor = ends[1];
    s->is_detached = true;
    const pid_t middle = getpid(), grandchild = fork();
    if (grandchild < 0)
        return fail(error, "cannot start a process", errno);
    if (grandchild > 0)
        _exit(EXIT_SUCCESS);
    while (getppid() == middle)
        (void)usleep(LOOK_US / 10);
    return true;
}

void handover_report(struct handover_successor *s, int status)
{
    if (s->is_detached && s->supervisor >= 0)
        tell_supervisor(s, (char)status);
}

/* ---- the incumbent ---- */

bool handover_begin(struct handover_successor *s, char error[BASE_CONF_ERROR])
{
    *s = (struct handover_successor){.incumbent = number_in(HAND_OVER_VARIABLE),
                                     .channel = -1,
                                     .signers = -1,
                                     .supervisor = number_in(HAND_OVER_FD_VARIABLE)};
    (void)signal(SIGPIPE, SIG_IGN);
    if (s->supervisor < 0 && !detach(s, error))
        return false;
    (void)alarm(LIMIT_S);
    const int fd = handover_connect(s->incumbent);
    if (fd == -EPERM)
        return fail(error, "only the user of the running edge can reload it", EPERM);
    s->name_is_taken = fd == -EADDRINUSE;
    if (fd < 0 && fd != -ECONNREFUSED && !s->name_is_taken)
        return fail(error, "cannot reach the running edge", -fd);
    if (fd >= 0)
        s->channel = fd;
    return true;
}

static int leave_to_sighup(const char *cause)
{
    base_log(BASE_LOG_WARN, "no_hand_over", BASE_S("cause", cause), NULL);
    return 0;
}

static void remember(struct handover_successor *s, int fd, const char *state_dir)
{
    if (s->n_old == HAND_OVER_OLD_MAX) /* Another release may allow more. */
        (void)close(s->old[--s->n_old].fd);
    struct handover_peer *peer = &s->old[s->n_old++];
    peer->fd = fd;
    (void)snprintf(peer->state_dir, sizeof peer->state_dir, "%s", state_dir);
}

int handover_ask(struct handover_successor *s, const char *identity, char error[BASE_CONF_ERROR])
{
    struct handover_message m;
    if (s->name_is_taken)
        return leave_to_sighup("another program has taken the name of the running edge's socket");
    if (s->channel < 0)
        return leave_to_sighup("the running edge has a wrapper");
    (void)handover_send(s->channel, HANDOVER_ASK, identity, -1); /* A refusal may wait already. */
    while (handover_receive(s->channel, &m)) {
        if (m.fd >= 0 && m.kind != HANDOVER_LISTENER && m.kind != HANDOVER_OLD &&
            m.kind != HANDOVER_SIGNERS)
            (void)close(m.fd);
        switch (m.kind) {
        case HANDOVER_UNCHANGED:
            return 0;
        case HANDOVER_FOREIGN:
            return leave_to_sighup("the running edge has another configuration file");
        case HANDOVER_REFUSED:
            (void)snprintf(error, BASE_CONF_ERROR, "%.*s", BASE_CONF_ERROR - 1, m.text);
            return -1;
        case HANDOVER_LISTENER:
            http_listeners_inherit(m.fd);
            break;
        case HANDOVER_OLD:
            remember(s, m.fd, m.text);
            break;
        case HANDOVER_SIGNERS:
            if (s->signers >= 0)
                (void)close(s->signers);
            s->signers = m.fd;
            break;
        case HANDOVER_UNREADY:
            s->incumbent_is_unready = true;
            break;
        case HANDOVER_OFFER:
            remember(s, fcntl(s->channel, F_DUPFD_CLOEXEC, 0), m.text);
            base_log(BASE_LOG_INFO, "taking_over", BASE_I("old_pid", s->incumbent), NULL);
            return 1;
        default:
            break;
        }
    }
    (void)snprintf(error, BASE_CONF_ERROR, "the running edge has ended, or does not answer");
    return -1;
}

static bool is_told_to_stop(void)
{
    sigset_t pending;
    return sigpending(&pending) == 0 &&
           (sigismember(&pending, SIGTERM) == 1 || sigismember(&pending, SIGINT) == 1);
}

bool handover_await_workers(const struct handover_successor *s, struct edge_metrics *const *workers,
                            unsigned n, char error[BASE_CONF_ERROR])
{
    const uint64_t began_ms = base_mono_ms();
    while (!is_told_to_stop()) {
        const char *cause = handover_unready_cause(workers, n);
        const uint64_t waited_ms = base_mono_ms() - began_ms;
        if (cause == NULL || (s->incumbent_is_unready && waited_ms >= READY_BRIEFLY_MS))
            return true;
        if (waited_ms >= READY_MS) {
            (void)snprintf(error, BASE_CONF_ERROR, "the new process cannot serve. %s", cause);
            return false;
        }
        (void)usleep(LOOK_US);
    }
    (void)snprintf(error, BASE_CONF_ERROR, "the new process was told to stop");
    return false;
}

bool handover_commit(struct handover_successor *s, char error[BASE_CONF_ERROR])
{
    (void)alarm(0);
    if (s->is_detached) {
        const int rc = base_started_take_over();
        if (rc < 0)
            return fail(error, "cannot notify systemd", -rc);
    }
    tell_supervisor(s, HAND_OVER_BEGUN);
    return true;
}

void handover_finish(struct handover_successor *s)
{
    struct handover_message answer;
    const bool sent = handover_send(s->channel, HANDOVER_RETIRE, "", -1);
    if (sent)
        tell_supervisor(s, HAND_OVER_RETIRING);
    base_log(BASE_LOG_INFO, "took_over", BASE_I("old_pid", s->incumbent), NULL);
    if (sent) /* This process serves, whether or not the answer comes. */
        (void)handover_receive(s->channel, &answer);
    tell_supervisor(s, HAND_OVER_DONE);
    if (s->is_detached)
        (void)close(s->supervisor);
    (void)close(s->channel);
    s->supervisor = s->channel = -1;
}

void handover_give_up(struct handover_successor *s, const char *cause)
{
    if (s->channel >= 0)
        (void)handover_send(s->channel, HANDOVER_FAILED, cause, -1);
}
