/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/base/metrics.h"

#include <stdlib.h>
#include <string.h>

struct edge_metrics *edge_metrics_new(unsigned worker)
{
    struct edge_metrics *m = calloc(1, sizeof *m);
    if (m != NULL)
        m->worker = worker;
    return m;
}

void edge_metrics_free(struct edge_metrics *m)
{
    free(m);
}

static void count_error(struct edge_metrics *m, const char *type, const char *code)
{
    unsigned n = atomic_load_explicit(&m->n_errors, memory_order_relaxed);
    for (unsigned i = 0; i < n; i++) {
        struct edge_error_count *e = &m->errors[i];
        if (strcmp(e->type, type) == 0 && strcmp(e->code, code) == 0) {
            edge_metrics_add(&e->n, 1);
            return;
        }
    }
    if (n == EDGE_METRICS_ERRORS_MAX) {
        edge_metrics_add(&m->other_errors, 1);
        return;
    }
    m->errors[n].type = type;
    m->errors[n].code = code;
    edge_metrics_add(&m->errors[n].n, 1);
    atomic_store_explicit(&m->n_errors, n + 1, memory_order_release); /* after type and code */
}

void edge_metrics_answer(struct edge_metrics *m, int status, const char *type, const char *code)
{
    if (status >= 0 && status < EDGE_METRICS_STATUS_MAX)
        edge_metrics_add(&m->status[status], 1);
    if (type != NULL)
        count_error(m, type, code != NULL ? code : "none");
}

void edge_metrics_ceiling(struct edge_metrics *m, enum edge_ceiling ceiling)
{
    edge_metrics_add(&m->ceilings[ceiling], 1);
}

void edge_metrics_hold(struct edge_metrics *m, enum edge_hold_event event)
{
    edge_metrics_add(&m->holds[event], 1);
}

void edge_metrics_call(struct edge_metrics *m, const struct edge_provider *provider,
                       enum edge_call_end how, uint64_t us)
{
    struct edge_provider_metrics *p = &provider->metrics[m->worker];
    edge_metrics_add(&p->ends[how], 1);
    metrics_histogram_add(&p->whole, us);
}

void edge_metrics_first_byte(struct edge_metrics *m, const struct edge_provider *provider,
                             uint64_t us)
{
    metrics_histogram_add(&provider->metrics[m->worker].first_byte, us);
}

void edge_metrics_overrun(struct edge_metrics *m, const struct edge_route *route)
{
    (void)m; /* overruns are rare, so all workers count them in one place */
    edge_metrics_add(route->overruns, 1);
}

void edge_metrics_above_bound(struct edge_metrics *m, const struct edge_route *route)
{
    edge_metrics_add(&route->metrics[m->worker].above_bound, 1);
}

void edge_metrics_target(struct edge_metrics *m, const struct edge_route *route,
                         enum edge_target_event event)
{
    edge_metrics_add(&route->metrics[m->worker].events[event], 1);
}
