/* SPDX-License-Identifier: Apache-2.0
 * `holdfast-bench http` and `streams`.
 */
#include "tools/bench/http.h"
#include "tools/bench/mode.h"

#include <openssl/ssl.h>
#include <stdio.h>

static void run(const void *load, unsigned thread, void *figures)
{
    http_plain_run(load, thread, figures);
}

static void count(struct figures *sum, const void *figures)
{
    const struct http_figures *h = figures;
    char name[48];
    for (unsigned i = 0; i < 600; i++) {
        (void)snprintf(name, sizeof name, "status %u", i);
        figures_count(sum, name, h->status[i]);
    }
    figures_count(sum, "connect failed", h->connect_failed);
    figures_count(sum, "connection broken", h->broken);
    figures_count(sum, "answer not understood", h->bad_answer);
    figures_count(sum, "answer not as expected", h->incomplete);
    figures_count(sum, "timeout", h->timeouts);
    figures_count(sum, "unfinished", h->unfinished);
    figures_count(sum, "open at the end", h->open);
}

static int measure(struct http_load *l)
{
    static const char *const names[] = {"call", "first chunk", "chunk gap", "chunk delay"};
    const struct crew_job job = {
        .what = "http",
        .unit = l->streams ? "chunks" : "calls",
        .latencies = names,
        .n_latencies = l->streams || l->o->stamps ? HTTP_LATENCIES
                       : l->o->stream             ? HTTP_DELAY
                                                  : 1,
        .figures_size = sizeof(struct http_figures),
        .load = l,
        .start_ns = &l->start_ns,
        .run = run,
        .count = count,
    };
    return crew_measure(&job, l->o);
}

int bench_http(const struct bench_options *o)
{
    struct http_load l = {.o = o, .streams = o->mode == BENCH_STREAMS};
    struct addrinfo *found = NULL, hints = {.ai_socktype = SOCK_STREAM};
    int rv = http_request_make(&l);
    if (rv == 0) {
        int bad = getaddrinfo(l.host, l.port, &hints, &found);
        if (bad)
            rv = crew_fail(l.host, gai_strerror(bad));
        l.address = found;
    }
    if (rv == 0 && l.tls)
        rv = http_tls_init(&l);
    if (rv == 0)
        rv = measure(&l);
    SSL_CTX_free(l.context);
    if (found)
        freeaddrinfo(found);
    http_request_free(&l);
    return rv;
}
