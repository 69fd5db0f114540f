/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/status/health.h"

#include "proto/message/tries.h"
#include "proto/text/printed.h"
#include "proto/text/str.h"

#include <sys/param.h>

#define SECOND_US INT64_C(1000000)

PROTO_DEFINE_NAME(proto_health_state_name, PROTO_HEALTH_STATES)

/* ---- sums ---- */

/* Returns h->n if there is no such provider. */
static unsigned index_of(const struct proto_health *h, struct proto_str name)
{
    unsigned i = 0;
    while (i < h->n && !proto_str_eq(h->providers[i].sum.name, name))
        i++;
    return i;
}

static void add_counts(struct proto_provider_health *p, const struct proto_provider_report *r)
{
    struct proto_provider_report *sum = &p->sum;
    sum->calls += r->calls;
    sum->failures += r->failures;
    sum->recent_calls += r->recent_calls;
    sum->recent_failures += r->recent_failures;
    sum->paused = MAX(sum->paused, r->paused);
    sum->served_us = MAX(sum->served_us, r->served_us);
    /* An edge that gets no more calls cannot learn that the provider has recovered. */
    if (r->failures == 0)
        return;
    if (r->failed_us > r->served_us)
        p->fails_on_an_edge = true;
    if (r->since_us > 0 && (sum->since_us == 0 || r->since_us < sum->since_us))
        sum->since_us = r->since_us;
}

static void keep_failure(struct proto_provider_health *p, const struct proto_provider_report *r,
                         struct proto_str edge)
{
    p->sum.failed_us = r->failed_us;
    p->sum.status = r->status;
    p->sum.failure = r->failure;
    memcpy(p->words, r->words.p, r->words.n);
    p->sum.words = (struct proto_str){p->words, r->words.n};
    (void)snprintf(p->edge, sizeof p->edge, "%.*s", (int)edge.n, edge.p);
}

void proto_health_add(struct proto_health *h, const struct proto_edge_row *edge)
{
    struct proto_reader list = proto_reader_over(edge->providers.p, edge->providers.n);
    struct proto_provider_report r;
    if (edge->state == PROTO_EDGE_silent)
        return;
    while (proto_provider_report_get(&list, &r)) {
        const unsigned i = index_of(h, r.name);
        if (i == PROTO_HEALTH_PROVIDERS || r.name.n == 0)
            continue;
        struct proto_provider_health *p = &h->providers[i];
        if (i == h->n) {
            *p = (struct proto_provider_health){.sum.name = {p->name, r.name.n}};
            memcpy(p->name, r.name.p, r.name.n);
            h->n++;
        }
        add_counts(p, &r);
        if (r.failed_us > p->sum.failed_us)
            keep_failure(p, &r, edge->name);
    }
}

const struct proto_provider_health *proto_health_find(const struct proto_health *h,
                                                      const char *name)
{
    const unsigned i = index_of(h, proto_str_of(name));
    return i < h->n ? &h->providers[i] : NULL;
}

/* ---- verdicts ---- */

enum proto_health_state proto_health_state(const struct proto_provider_health *p)
{
    if (p == NULL)
        return PROTO_HEALTH_idle;
    if (p->fails_on_an_edge || p->sum.failed_us > p->sum.served_us)
        return PROTO_HEALTH_failing;
    return p->sum.calls > 0 ? PROTO_HEALTH_ok : PROTO_HEALTH_idle;
}

bool proto_health_is_good(const struct proto_provider_report *r)
{
    if (r->recent_calls == 0)
        return r->served_us > r->failed_us;
    return r->recent_failures <= r->recent_calls / 10;
}

bool proto_health_is_bad(const struct proto_provider_report *r)
{
    if (r->failures < PROTO_HEALTH_STREAK && r->failed_us <= r->served_us)
        return false;
    return r->since_us > 0 && r->failures > r->calls / 2 && !proto_health_is_good(r);
}

/* One burst of failures is no outage: they must go on into the last minute of the window. */
enum proto_outage_state proto_health_verdict(const struct proto_provider_report *r, int64_t now_us)
{
    const int64_t window_us = PROTO_HEALTH_WINDOW_S * SECOND_US;
    const int64_t spread_us = window_us - PROTO_HEALTH_RECENT_S * SECOND_US;
    if (proto_health_is_good(r))
        return PROTO_OUTAGE_HEALTHY;
    if (proto_health_is_bad(r) && now_us - r->since_us >= window_us &&
        r->failed_us - r->since_us >= spread_us)
        return PROTO_OUTAGE_FAILING;
    return PROTO_OUTAGE_UNKNOWN;
}

bool proto_health_is_blocked(unsigned failure, int status)
{
    return failure == PROTO_FAILURE_unreachable && status == 403;
}

bool proto_health_is_retired(unsigned failure, int status)
{
    return failure == PROTO_FAILURE_not_found && (status == 401 || status == 403);
}

void proto_health_cause(const struct proto_provider_report *r, char out[PROTO_NAME_MAX])
{
    struct proto_text t = proto_text_over(out, PROTO_NAME_MAX);
    if (proto_health_is_retired(r->failure, r->status))
        proto_text_put(&t, "has retired the API that the gateway calls");
    else
        proto_text_put(&t, proto_failure_phrase(r->failure));
    if (proto_health_is_blocked(r->failure, r->status))
        proto_text_put(&t, ": a web page came instead, perhaps from a proxy or firewall");
    if (r->status >= 300)
        proto_text_printf(&t, " (status %u)", (unsigned)r->status);
}
