/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/renewer.h"

#include "edge/target/renewal.h"
#include "proto/base/clock.h"

#include <errno.h>
#include <stdlib.h>

enum { TICK_MS = 50, LOOK_MS = 5, CLOSE_WAIT_S = 2 };

SLIST_HEAD(renewals, edge_renewal);

struct edge_renewer {
    pthread_t thread;
    pthread_mutex_t mutex;
    struct renewals added; /* under the mutex */
    _Atomic bool stopped;
    /* of the thread */
    uv_loop_t loop;
    uv_timer_t tick;
    struct fetcher *fetcher;
    struct renewals all;
};

static void take_added(struct edge_renewer *r)
{
    pthread_mutex_lock(&r->mutex);
    for (struct edge_renewal *one; (one = SLIST_FIRST(&r->added)) != NULL;) {
        SLIST_REMOVE_HEAD(&r->added, entry);
        SLIST_INSERT_HEAD(&r->all, one, entry);
    }
    pthread_mutex_unlock(&r->mutex);
}

static void on_tick(uv_timer_t *tick)
{
    struct edge_renewer *r = tick->data;
    const bool stopped = r->stopped;
    take_added(r);
    for (struct edge_renewal **at = &SLIST_FIRST(&r->all), *one; (one = *at) != NULL;) {
        if (stopped || one->credential->references == 1) { /* its provider is gone */
            *at = SLIST_NEXT(one, entry);
            edge_renewal_free(one);
        } else {
            edge_renewal_tick(one, r->fetcher);
            at = &SLIST_NEXT(one, entry);
        }
    }
    if (stopped) {
        fetch_close(r->fetcher, NULL, NULL);
        uv_close((uv_handle_t *)tick, NULL);
    }
}

static void *run(void *arg)
{
    struct edge_renewer *r = arg;
    uv_run(&r->loop, UV_RUN_DEFAULT); /* until on_tick has closed every handle */
    return NULL;
}

static void free_renewer(struct edge_renewer *r)
{
    uv_loop_close(&r->loop);
    free(r);
}

static int start(struct edge_renewer **out)
{
    struct edge_renewer *r = malloc(sizeof *r);
    if (r == NULL)
        return -ENOMEM;
    *r = (struct edge_renewer){.mutex = PTHREAD_MUTEX_INITIALIZER, .tick.data = r};
    int rc = uv_loop_init(&r->loop);
    if (rc < 0) {
        free(r);
        return rc;
    }
    rc = fetch_new(&r->fetcher, &r->loop, EDGE_PROVIDERS_MAX);
    if (rc == 0) {
        uv_timer_init(&r->loop, &r->tick);
        uv_timer_start(&r->tick, on_tick, LOOK_MS, TICK_MS);
        rc = -pthread_create(&r->thread, NULL, run, r);
    }
    if (rc == 0) {
        *out = r;
        return 0;
    }
    r->stopped = true;
    (void)run(r);
    free_renewer(r);
    return rc;
}

int edge_renewer_add(struct edge_renewer **r, const struct edge_targets *t)
{
    for (unsigned i = 0; i < t->n_providers; i++) {
        struct edge_credential *c = t->providers[i].credential;
        if (c == NULL || (c->source.file == NULL && c->source.url == NULL))
            continue;
        if (c->references > 1) /* It came with an earlier generation of the same file. */
            continue;
        const int rc = *r == NULL ? start(r) : 0;
        if (*r == NULL)
            return rc;
        struct edge_renewal *one = edge_renewal_new(c);
        if (one == NULL)
            return -ENOMEM;
        pthread_mutex_lock(&(*r)->mutex);
        SLIST_INSERT_HEAD(&(*r)->added, one, entry);
        pthread_mutex_unlock(&(*r)->mutex);
    }
    return 0;
}

bool edge_renewer_await(const struct edge_targets *t, uint64_t wait_ms)
{
    const uint64_t until_ms = base_mono_ms() + wait_ms;
    for (unsigned i = 0; i < t->n_providers; i++) {
        while (edge_credential_is_pending(t->providers[i].credential)) {
            if (base_mono_ms() >= until_ms)
                return false;
            uv_sleep(LOOK_MS);
        }
    }
    return true;
}

bool edge_renewer_close(struct edge_renewer *r)
{
    const struct timespec until = {.tv_sec = time(NULL) + CLOSE_WAIT_S};
    if (r == NULL)
        return true;
    r->stopped = true;
    if (pthread_timedjoin_np(r->thread, NULL, &until) != 0)
        return false;
    free_renewer(r);
    return true;
}
