/* SPDX-License-Identifier: Apache-2.0
 * The owner's thread runs metrics_port_new and metrics_port_free, the port's thread all callbacks.
 */
#include "proto/metrics/port.h"

#include "proto/base/log.h"
#include "proto/http/listeners.h"
#include "proto/http/request.h"
#include "proto/http/response.h"
#include "proto/http/server.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { RETRY_MS = 250, STANDBY_LOOK_MS = 10 };

struct metrics_port {
    uv_loop_t loop;
    uv_thread_t thread;
    uv_async_t stop;
    uv_timer_t retry; /* while another process has the port, and on standby */
    char host[256];
    uint16_t port;
    struct http_server *server; /* NULL: not yet */
    metrics_write *write;
    void *arg;
};

static void refuse(struct http_request *req, int status, const char *text)
{
    const struct http_header headers[] = {{"Content-Type", "text/plain; charset=utf-8"},
                                          {"Allow", status == 405 ? "GET, HEAD" : NULL}};
    http_reply(req, status, headers, 2, text, strlen(text));
}

static void reply_metrics(const struct metrics_port *p, struct http_request *req)
{
    static const struct http_header headers[] = {
        {"Content-Type", "text/plain; version=0.0.4; charset=utf-8"}, {"Allow", "GET, HEAD"}};
    struct base_buf out;
    struct metrics_text text = {.out = &out};
    base_buf_init(&out, METRICS_TEXT_MAX);
    p->write(p->arg, &text);
    if (text.failed)
        refuse(req, 503, "no memory for the metrics\n");
    else
        http_reply(req, 200, headers, 2, base_buf_at(&out), base_buf_len(&out));
    base_buf_close(&out);
}

static void on_request(void *context, struct http_request *req)
{
    const enum http_method method = http_request_method(req);
    if (strcmp(http_request_path(req), "/metrics") != 0)
        refuse(req, 404, "only /metrics is served here\n");
    else if (method != HTTP_METHOD_GET && method != HTTP_METHOD_HEAD)
        refuse(req, 405, "only GET and HEAD are allowed\n");
    else
        reply_metrics(context, req);
}

/* Closes every handle; the loop ends after that. */
static void on_stop(uv_async_t *stop)
{
    struct metrics_port *p = stop->data;
    if (p->server != NULL)
        http_server_close(p->server, NULL, NULL);
    uv_close((uv_handle_t *)&p->retry, NULL);
    uv_close((uv_handle_t *)stop, NULL);
}

static void run(void *arg)
{
    struct metrics_port *p = arg;
    uv_run(&p->loop, UV_RUN_DEFAULT);
}

static int open_loop(struct metrics_port *p)
{
    int rc = uv_loop_init(&p->loop);
    if (rc < 0)
        return rc;
    p->stop.data = p->retry.data = p;
    rc = uv_async_init(&p->loop, &p->stop, on_stop);
    if (rc < 0)
        uv_loop_close(&p->loop);
    else
        (void)uv_timer_init(&p->loop, &p->retry); /* cannot fail */
    return rc;
}

/* A process on standby has counted nothing, and may never serve, so the old one answers scrapes. */
static void on_standby_look(uv_timer_t *timer)
{
    struct metrics_port *p = timer->data;
    if (http_listeners_on_standby()) {
        (void)uv_timer_start(timer, on_standby_look, STANDBY_LOOK_MS, 0);
        return;
    }
    const int rc = http_server_listen(p->server);
    if (rc < 0) /* Another program has taken a new port since it was bound. */
        base_log(BASE_LOG_ERROR, "cannot_start", BASE_S("cause", uv_strerror(rc)), NULL);
}

static int listen_on(struct metrics_port *p)
{
    struct http_config config;
    http_config_init(&config);
    config.address = p->host;
    config.port = p->port;
    config.limits.connections = METRICS_CONNECTIONS_MAX;
    config.limits.head_bytes = config.limits.body_bytes = METRICS_REQUEST_MAX;
    config.limits.head_ms = config.limits.body_ms = METRICS_DEADLINE_MS;
    config.limits.idle_ms = config.limits.write_ms = METRICS_DEADLINE_MS;
    config.handler.on_request = on_request;
    config.context = p;
    int rc = http_server_new(&p->server, &p->loop, &config);
    if (rc == 0) /* This also ends the retries. */
        rc = uv_timer_start(&p->retry, on_standby_look, 0, 0);
    if (rc == 0)
        base_log(BASE_LOG_INFO, "metrics_listening", BASE_S("host", p->host),
                 BASE_I("port", metrics_port_number(p)), NULL);
    return rc;
}

static void on_retry(uv_timer_t *retry)
{
    (void)listen_on(retry->data);
}

static int listen_or_wait(struct metrics_port *p, bool wait)
{
    int rc = listen_on(p);
    if (rc != UV_EADDRINUSE || !wait)
        return rc;
    base_log(BASE_LOG_WARN, "metrics_waiting",
             BASE_S("cause",
                    "another process has the port: it is taken when that one ends. If both "
                    "are to stay, give this one a `metrics` of its own"),
             BASE_S("host", p->host), BASE_I("port", p->port), NULL);
    return uv_timer_start(&p->retry, on_retry, RETRY_MS, RETRY_MS);
}

int metrics_port_new(struct metrics_port **out, const char *host, uint16_t port, bool wait,
                     metrics_write *write, void *arg, char error[METRICS_PORT_ERROR])
{
    struct metrics_port *p = calloc(1, sizeof *p);
    int rc = p != NULL ? open_loop(p) : -ENOMEM;
    if (rc < 0) {
        snprintf(error, METRICS_PORT_ERROR, "cannot open the metrics port: %s", uv_strerror(rc));
        free(p);
        return rc;
    }
    p->write = write;
    p->arg = arg;
    p->port = port;
    (void)snprintf(p->host, sizeof p->host, "%s", host);
    rc = listen_or_wait(p, wait);
    if (rc == 0)
        rc = uv_thread_create(&p->thread, run, p);
    if (rc < 0) {
        snprintf(error, METRICS_PORT_ERROR, "cannot listen for metrics on %s port %u: %s", host,
                 port, uv_strerror(rc));
        on_stop(&p->stop);
        run(p);
        uv_loop_close(&p->loop);
        free(p);
        return rc;
    }
    *out = p;
    return 0;
}

uint16_t metrics_port_number(const struct metrics_port *p)
{
    return http_server_port(p->server);
}

void metrics_port_free(struct metrics_port *p)
{
    if (p == NULL)
        return;
    uv_async_send(&p->stop);
    uv_thread_join(&p->thread);
    uv_loop_close(&p->loop);
    free(p);
}
