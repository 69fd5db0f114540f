/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/handover/incumbent.h"

#include "edge/exchange/generation.h"
#include "edge/handover/identity.h"
#include "edge/handover/readiness.h"
#include "edge/handover/signers.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/http/listeners.h"
#include "proto/metrics/reloads.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

enum {
    CLOSE_MS = 5000, /* for the workers to close their listeners */
    LOOK_US = 5000,
    UNLOCK_US = 200000, /* A dying process may close its connection before its journal. */
    ACCEPT_PAUSE_US = 100000,
};

/* ---- a successor ---- */

static void tell_old_of_reload(const struct handover_incumbent *in)
{
    for (unsigned i = 0; i < in->n_old; i++)
        (void)handover_send(in->old[i].fd, HANDOVER_RELOADED, "", -1);
}

static void drop_successor(struct handover_incumbent *in)
{
    (void)close(in->successor);
    in->successor = -1;
    in->has_offered = false;
}

static void note_end(struct handover_incumbent *in, const char *state_dir)
{
    (void)usleep(UNLOCK_US);
    in->on_ended(in->arg, state_dir);
}

static void on_failed(struct handover_incumbent *in, const char *cause)
{
    const bool may_have_journal = in->has_offered;
    drop_successor(in);
    metrics_reloads_count(in->reloads, false);
    base_log(BASE_LOG_ERROR, "reload_failed", BASE_S("cause", cause),
             BASE_S("hint", "nothing has changed: remove the cause and reload again"), NULL);
    if (may_have_journal)
        note_end(in, "");
}

static void refuse(struct handover_incumbent *in, const char *cause)
{
    (void)handover_send(in->successor, HANDOVER_REFUSED, cause, -1);
    on_failed(in, cause);
}

static void dismiss(struct handover_incumbent *in, enum handover_kind answer)
{
    (void)handover_send(in->successor, answer, "", -1);
    drop_successor(in);
}

/* `fresh` is NULL if this process cannot read the file that the successor has checked. Then only the
 * successor can apply it. */
static bool sighup_is_enough(const struct handover_incumbent *in, const char *identity,
                             const struct edge_config *fresh)
{
    char settings[BASE_CONF_ERROR];
    return strcmp(identity, in->identity) == 0 && !handover_has_deleted_library() &&
           fresh != NULL && !edge_config_needs_restart(in->config, fresh, settings);
}

static bool send_signers(const struct handover_incumbent *in, const struct edge_config *fresh)
{
    struct edge_generation *g = in->newest(in->arg);
    const struct edge_targets *running = g->targets;
    if (running->pending)
        running = &g->config->targets;
    if (fresh == NULL)
        fresh = g->config;
    const int fd = handover_signers_write(running, &fresh->targets);
    edge_generation_release(g);
    if (fd < 0)
        return false;
    const bool sent = handover_send(in->successor, HANDOVER_SIGNERS, "", fd);
    (void)close(fd);
    return sent;
}

static bool send_listeners(int channel)
{
    int fds[HTTP_LISTENERS_MAX];
    const int n = http_listeners_copy(fds);
    bool sent = n > 0;
    for (int i = 0; i < n; i++) {
        sent = sent && handover_send(channel, HANDOVER_LISTENER, "", fds[i]);
        (void)close(fds[i]);
    }
    return sent;
}

static bool send_offer(const struct handover_incumbent *in, const struct edge_config *fresh)
{
    const char *state_dir = in->config->state_dir;
    bool sent = send_listeners(in->successor) && send_signers(in, fresh);
    for (unsigned i = 0; sent && i < in->n_old; i++)
        sent = handover_send(in->successor, HANDOVER_OLD, in->old[i].state_dir, in->old[i].fd);
    if (sent && handover_unready_cause(in->workers, in->n_workers) != NULL)
        sent = handover_send(in->successor, HANDOVER_UNREADY, "", -1);
    if (state_dir == NULL)
        state_dir = "";
    return sent && handover_send(in->successor, HANDOVER_OFFER, state_dir, -1);
}

static void on_asked(struct handover_incumbent *in, const char *identity)
{
    char cause[BASE_CONF_ERROR];
    struct edge_config *fresh;
    if (edge_config_load(&fresh, in->identity + HANDOVER_DIGEST_CHARS, cause) < 0)
        fresh = NULL;
    if (strlen(identity) < HANDOVER_DIGEST_CHARS ||
        strcmp(identity + HANDOVER_DIGEST_CHARS, in->identity + HANDOVER_DIGEST_CHARS) != 0) {
        dismiss(in, HANDOVER_FOREIGN);
    } else if (in->is_stopping) {
        refuse(in, "the running edge is stopping");
    } else if (sighup_is_enough(in, identity, fresh)) {
        dismiss(in, HANDOVER_UNCHANGED);
    } else if (in->n_old == HAND_OVER_OLD_MAX) {
        (void)snprintf(
            cause, sizeof cause,
            "%d old processes are still finishing their calls: reload when one has ended",
            HAND_OVER_OLD_MAX);
        refuse(in, cause);
    } else if (send_offer(in, fresh)) {
        in->has_offered = true;
    } else {
        refuse(in, "the running edge cannot pass on its listening sockets");
    }
    edge_config_free(fresh);
}

static void retire(struct handover_incumbent *in)
{
    const uint64_t until_ms = base_mono_ms() + CLOSE_MS;
    in->has_retired = true;
    tell_old_of_reload(in);
    in->on_retire(in->arg);
    while (http_listeners_count() > 0 && base_mono_ms() < until_ms)
        (void)usleep(LOOK_US);
    (void)handover_send(in->successor, HANDOVER_RETIRED, "", -1);
}

static void hear_successor(struct handover_incumbent *in)
{
    struct handover_message m;
    if (!handover_receive(in->successor, &m)) {
        on_failed(in, "the new process ended before it could serve");
        return;
    }
    if (m.fd >= 0)
        (void)close(m.fd);
    if (m.kind == HANDOVER_FAILED)
        on_failed(in, m.text);
    else if (m.kind == HANDOVER_ASK && !in->has_offered)
        on_asked(in, m.text);
    else if (m.kind == HANDOVER_RETIRE && in->has_offered)
        retire(in);
    else
        refuse(in, "the running edge does not understand the new process");
}

/* A further successor waits in the socket's queue until this one is done. */
static void accept_successor(struct handover_incumbent *in)
{
    const int fd = handover_accept(in->listener);
    if (fd >= 0)
        in->successor = fd;
    else if (fd != -EPERM && fd != -EAGAIN)
        (void)usleep(ACCEPT_PAUSE_US); /* The process may have no free descriptor. */
}

/* ---- the thread ---- */

static void forget_old(struct handover_incumbent *in, unsigned i)
{
    (void)close(in->old[i].fd);
    note_end(in, in->old[i].state_dir);
    in->n_old--;
    memmove(&in->old[i], &in->old[i + 1], (in->n_old - i) * sizeof in->old[0]);
}

/* Returns false when the thread must end. */
static bool take_event(struct handover_incumbent *in)
{
    enum { WAKE, RELOADED, TALK, FIRST_OLD };
    struct pollfd fds[FIRST_OLD + HAND_OVER_OLD_MAX] = {
        [WAKE] = {.fd = in->wake, .events = POLLIN},
        [RELOADED] = {.fd = in->reloaded, .events = POLLIN},
        [TALK] = {.fd = in->successor, .events = POLLIN}};
    if (in->successor < 0)
        fds[TALK].fd = in->listener;
    for (unsigned i = 0; i < in->n_old; i++)
        fds[FIRST_OLD + i] = (struct pollfd){.fd = in->old[i].fd, .events = POLLRDHUP};
    if (poll(fds, FIRST_OLD + in->n_old, -1) < 0)
        return errno == EINTR;
    if (fds[WAKE].revents != 0)
        return false;
    for (unsigned i = in->n_old; i-- > 0;)
        if (fds[FIRST_OLD + i].revents != 0)
            forget_old(in, i);
    eventfd_t count;
    if (fds[RELOADED].revents != 0 && eventfd_read(in->reloaded, &count) == 0)
        tell_old_of_reload(in);
    if (fds[TALK].revents != 0 && in->successor >= 0)
        hear_successor(in);
    else if (fds[TALK].revents != 0)
        accept_successor(in);
    return !in->has_retired;
}

/* The same after the retirement. */
static bool take_reload(struct handover_incumbent *in)
{
    enum { WAKE, TALK, COUNT };
    struct pollfd fds[COUNT] = {[WAKE] = {.fd = in->wake, .events = POLLIN},
                                [TALK] = {.fd = in->successor, .events = POLLIN}};
    struct handover_message m;
    if (poll(fds, COUNT, -1) < 0)
        return errno == EINTR;
    if (fds[WAKE].revents != 0 || !handover_receive(in->successor, &m))
        return false;
    if (m.fd >= 0)
        (void)close(m.fd);
    if (m.kind == HANDOVER_RELOADED)
        in->on_reloaded(in->arg);
    return true;
}

static void *run(void *arg)
{
    struct handover_incumbent *in = arg;
    while (sem_wait(&in->may_begin) < 0)
        continue;
    while (take_event(in))
        continue;
    if (in->listener >= 0)
        (void)close(in->listener);
    while (in->has_retired && take_reload(in))
        continue;
    return NULL;
}

int handover_incumbent_start(struct handover_incumbent *in)
{
    in->successor = -1;
    in->wake = eventfd(0, EFD_CLOEXEC);
    in->reloaded = eventfd(0, EFD_CLOEXEC);
    if (in->wake < 0 || in->reloaded < 0 || sem_init(&in->may_begin, 0, 0) < 0)
        return -errno;
    in->listener = handover_listen();
    if (in->listener < 0)
        base_log(BASE_LOG_WARN, "no_hand_over", BASE_S("cause", strerror(-in->listener)), NULL);
    return -pthread_create(&in->thread, NULL, run, in);
}

void handover_incumbent_begin(struct handover_incumbent *in)
{
    (void)sem_post(&in->may_begin);
}

void handover_incumbent_note_reload(struct handover_incumbent *in)
{
    (void)eventfd_write(in->reloaded, 1);
}

void handover_incumbent_stop(struct handover_incumbent *in)
{
    (void)eventfd_write(in->wake, 1);
    (void)pthread_join(in->thread, NULL);
    (void)sem_destroy(&in->may_begin);
    (void)close(in->wake);
    (void)close(in->reloaded);
}
