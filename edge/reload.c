/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/reload.h"

#include "edge/courier/courier.h"
#include "edge/fetch/outbound.h"
#include "edge/worker.h"
#include "proto/base/log.h"
#include "proto/http/server_tls.h"
#include "proto/net/keyring.h"

#include <errno.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

enum { CLOSE_WAIT_S = 2 }; /* at the end, for a reload that still reads */
enum { CATCH_UP_MS = 2000, CATCH_UP_LOOK_MS = 2 };
enum { TOKENS_WAIT_MS = 20000, SHARED_TOKENS_WAIT_MS = 2000, LOOK_MS = 100 };
enum { FIRST_TOKENS_WAIT_MS = 2000 }; /* before the edge listens; later, /readyz waits */

/* ---- one reload ---- */

static void adopt_tls(struct http_tls *tls, struct http_tls *from)
{
    if (tls != NULL && from != NULL)
        http_tls_adopt(tls, from);
}

/* Under the mutex, so no worker closes meanwhile. What can fail comes first. If `certificates` is
 * NULL, they stay. */
static int publish(struct edge_reload *r, struct edge_generation *g,
                   const struct edge_certificates *certificates)
{
    struct edge_view *views[EDGE_WORKERS_MAX];
    if (r->stopped)
        return -ECANCELED;
    for (unsigned i = 0; i < r->n_workers; i++) {
        views[i] = edge_worker_view(r->workers[i], g);
        if (views[i] != NULL)
            continue;
        while (i > 0)
            edge_view_free(views[--i]);
        return -ENOMEM;
    }
    if (certificates != NULL) {
        adopt_tls(r->certificates.api, certificates->api);
        adopt_tls(r->config->web.tls, g->config->web.tls);
        net_keyring_adopt(r->certificates.ledger, certificates->ledger);
    }
    for (unsigned i = 0; i < r->n_workers; i++)
        edge_worker_offer(r->workers[i], views[i]);
    edge_generation_release(r->generation);
    r->generation = edge_generation_take(g);
    return 0;
}

/* Meanwhile the old generation serves. A token that does not come fails only its own provider. */
static int await_tokens(struct edge_reload *r, const struct edge_targets *targets, unsigned wait_ms)
{
    const int rc = edge_renewer_add(&r->renewer, targets);
    for (unsigned ms = 0; rc == 0 && ms < wait_ms && !r->stopped; ms += LOOK_MS)
        if (edge_renewer_await(targets, LOOK_MS))
            break;
    return rc;
}

/* An edge keeps the providers_key of its start. So without one, it cannot take a file that relies
 * on shared providers. */
static int merge_shared(struct edge_reload *r, const struct edge_config *fresh,
                        struct edge_merged **merged, char error[BASE_CONF_ERROR])
{
    const struct edge_targets *file = &fresh->targets;
    if (r->config->has_providers_key)
        return edge_loader_merge(&r->loader, file, merged, error);
    if (!fresh->has_providers_key || (file->n_routes > 0 && !file->needs_shared))
        return 0;
    (void)snprintf(error, BASE_CONF_ERROR,
                   "%s relies on shared providers, but [edge] providers_key needs a restart",
                   r->path);
    return -EINVAL;
}

/* Only this thread replaces r->generation, so it reads it without the mutex. An edge that drains
 * keeps its certificates, because the new ones may be meant for another cluster. */
static int read_and_publish(struct edge_reload *r, char error[BASE_CONF_ERROR])
{
    const bool with_certificates = !r->draining;
    struct edge_config *config = NULL;
    struct edge_certificates certificates = {0};
    struct edge_merged *merged = NULL;
    struct edge_generation *g = NULL;
    int rc = edge_config_load(&config, r->path, error);
    if (rc == 0 && with_certificates)
        rc = edge_certificates_load(&certificates, config, EDGE_CERTIFICATES_RELOAD,
                                    r->generation->config, error);
    if (rc == 0)
        rc = merge_shared(r, config, &merged, error);
    if (rc == 0) {
        (void)snprintf(error, BASE_CONF_ERROR, "out of memory");
        rc = fetch_outbound_set(&config->outbound); /* The new tokens may need the new proxy. */
    }
    if (rc == 0) {
        g = edge_generation_merged(config, merged, r->generation, r->n_workers);
        rc = g != NULL ? await_tokens(r, g->targets, TOKENS_WAIT_MS) : -ENOMEM;
    }
    if (rc == 0) {
        pthread_mutex_lock(&r->mutex);
        rc = publish(r, g, with_certificates ? &certificates : NULL);
        pthread_mutex_unlock(&r->mutex);
    }
    edge_certificates_close(&certificates);
    if (g == NULL) {
        edge_merged_free(merged);
        edge_config_free(config);
    }
    edge_generation_release(g);
    return rc;
}

static void reload_courier(struct edge_reload *r, const struct edge_config *fresh)
{
    if (!r->courier || !fresh->courier.enabled || !edge_config_has_same_links(r->config, fresh))
        return;
    struct courier_config *copy = courier_config_copy(&fresh->courier);
    if (copy == NULL) {
        base_log(BASE_LOG_ERROR, "reload_failed", BASE_S("cause", "no memory for [courier]"), NULL);
        return;
    }
    pthread_mutex_lock(&r->mutex); /* The courier is freed only after `draining` is set. */
    if (r->draining)
        courier_config_free(copy);
    else
        courier_reload(r->courier, copy);
    pthread_mutex_unlock(&r->mutex);
}

static void announce(struct edge_reload *r)
{
    pthread_mutex_lock(&r->mutex);
    if (!r->draining)
        r->on_applied(r->arg);
    pthread_mutex_unlock(&r->mutex);
}

static void reload(struct edge_reload *r)
{
    char text[BASE_CONF_ERROR];
    const int rc = read_and_publish(r, text);
    if (rc == -ECANCELED)
        return;
    edge_tokens_renew(r->config->tokens, r->generation->config->tokens);
    metrics_reloads_count(&r->counts, rc == 0);
    if (rc < 0) {
        base_log(BASE_LOG_ERROR, "reload_failed", BASE_S("cause", text),
                 BASE_S("hint", "nothing has changed: fix the file and send SIGHUP again"), NULL);
        return;
    }
    const struct edge_config *fresh = r->generation->config;
    reload_courier(r, fresh);
    announce(r);
    if (edge_config_needs_restart(r->config, fresh, text))
        base_log(BASE_LOG_WARN, "restart_needed", BASE_S("settings", text),
                 BASE_S("hint", "these keep their old values until the edge is started again"),
                 NULL);
    const struct edge_targets *targets = r->generation->targets;
    base_log(BASE_LOG_INFO, "reloaded", BASE_I("providers", targets->n_providers),
             BASE_I("routes", targets->n_routes), BASE_I("aliases", targets->n_aliases), NULL);
}

/* ---- the shared providers ---- */

static int use_shared(void *arg, struct edge_merged *merged)
{
    struct edge_reload *r = arg;
    struct edge_generation *g =
        edge_generation_merged(r->generation->config, merged, r->generation, r->n_workers);
    if (g == NULL) {
        edge_merged_free(merged);
        return -ENOMEM;
    }
    int rc = await_tokens(r, g->targets, SHARED_TOKENS_WAIT_MS);
    if (rc == 0) {
        pthread_mutex_lock(&r->mutex);
        rc = publish(r, g, NULL);
        pthread_mutex_unlock(&r->mutex);
    }
    edge_generation_release(g);
    return rc;
}

static void on_polled(void *arg)
{
    struct edge_reload *r = arg;
    pthread_mutex_lock(&r->mutex);
    r->polled = true;
    pthread_cond_signal(&r->wake);
    pthread_mutex_unlock(&r->mutex);
}

int edge_reload_first(struct edge_reload *r, unsigned workers)
{
    struct edge_merged *merged = NULL;
    if (r->config->has_providers_key) {
        merged = edge_loader_start(&r->loader, r->config);
        if (merged == NULL)
            return -ENOMEM;
        r->loader.inbox.wake = on_polled;
        r->loader.inbox.arg = r;
    }
    r->generation = edge_generation_merged(r->config, merged, NULL, workers);
    if (r->generation != NULL)
        return await_tokens(r, r->generation->targets, FIRST_TOKENS_WAIT_MS);
    edge_merged_free(merged);
    return -ENOMEM;
}

/* ---- the thread ---- */

static bool must_catch_up(const struct edge_reload *r)
{
    return r->catch_ups_done != r->catch_ups_asked;
}

/* Returns false after a second without SIGHUP, after a poll of the ledger, or at shutdown. */
static bool wait_to_be_asked(struct edge_reload *r)
{
    struct timespec until;
    (void)clock_gettime(CLOCK_MONOTONIC, &until);
    until.tv_sec++;
    pthread_mutex_lock(&r->mutex);
    if (!r->asked && !r->polled && !must_catch_up(r) && !r->stopped)
        (void)pthread_cond_clockwait(&r->wake, &r->mutex, CLOCK_MONOTONIC, &until);
    const bool asked = r->asked && !r->draining;
    r->asked = false;
    r->polled = false;
    pthread_mutex_unlock(&r->mutex);
    return asked;
}

static void catch_up(struct edge_reload *r)
{
    char error[BASE_CONF_ERROR];
    const unsigned asked = r->catch_ups_asked;
    if (read_and_publish(r, error) == 0)
        base_log(BASE_LOG_INFO, "caught_up", NULL);
    r->catch_ups_done = asked;
}

static void *run(void *arg)
{
    struct edge_reload *r = arg;
    while (!r->stopped) {
        if (wait_to_be_asked(r))
            reload(r);
        else if (must_catch_up(r))
            catch_up(r);
        else if (!r->draining)
            edge_tokens_renew(r->config->tokens, r->generation->config->tokens);
        if (r->config->has_providers_key && !r->stopped)
            edge_loader_update(&r->loader, &r->generation->config->targets, use_shared, r);
    }
    return NULL;
}

void edge_reload_init(struct edge_reload *r)
{
    *r = (struct edge_reload){.mutex = PTHREAD_MUTEX_INITIALIZER, .wake = PTHREAD_COND_INITIALIZER};
    metrics_reloads_init(&r->counts);
}

int edge_reload_start(struct edge_reload *r)
{
    return -pthread_create(&r->thread, NULL, run, r);
}

void edge_reload_ask(struct edge_reload *r)
{
    pthread_mutex_lock(&r->mutex);
    r->asked = true;
    pthread_cond_signal(&r->wake);
    pthread_mutex_unlock(&r->mutex);
}

struct edge_generation *edge_reload_newest(struct edge_reload *r)
{
    pthread_mutex_lock(&r->mutex);
    struct edge_generation *g = edge_generation_take(r->generation);
    pthread_mutex_unlock(&r->mutex);
    return g;
}

void edge_reload_drain(struct edge_reload *r)
{
    pthread_mutex_lock(&r->mutex);
    r->draining = true;
    pthread_mutex_unlock(&r->mutex);
}

void edge_reload_catch_up(struct edge_reload *r)
{
    pthread_mutex_lock(&r->mutex);
    r->catch_ups_asked++;
    pthread_cond_signal(&r->wake);
    pthread_mutex_unlock(&r->mutex);
    for (unsigned ms = 0; ms < CATCH_UP_MS && must_catch_up(r) && !r->stopped;
         ms += CATCH_UP_LOOK_MS)
        (void)usleep(CATCH_UP_LOOK_MS * 1000);
}

void edge_reload_stop(struct edge_reload *r)
{
    pthread_mutex_lock(&r->mutex);
    r->stopped = true;
    pthread_cond_signal(&r->wake);
    pthread_mutex_unlock(&r->mutex);
}

bool edge_reload_close(struct edge_reload *r)
{
    const struct timespec until = {.tv_sec = time(NULL) + CLOSE_WAIT_S};
    if (pthread_timedjoin_np(r->thread, NULL, &until) != 0 || !edge_renewer_close(r->renewer))
        return false;
    edge_generation_release(r->generation);
    if (r->config->has_providers_key)
        edge_loader_close(&r->loader);
    edge_certificates_close(&r->certificates);
    return true;
}
