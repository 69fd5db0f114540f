/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/outcomes.h"

#include "proto/base/clock.h"

#include <stdio.h>
#include <sys/param.h>

enum { RECENT_STEPS = PROTO_HEALTH_RECENT_S / EDGE_OUTCOMES_STEP_S };

void edge_outcomes_init(struct edge_outcomes *o, unsigned workers)
{
    pthread_mutex_init(&o->lock, NULL);
    o->n_workers = workers;
}

static bool same_text(const char *a, const char *b)
{
    if (a == NULL || b == NULL)
        return a == b;
    return strcmp(a, b) == 0;
}

bool edge_outcomes_carry_over(const struct edge_provider *p, const struct edge_provider *before)
{
    for (unsigned i = 0; i < EDGE_EXTRA_FIELDS; i++)
        if (!same_text(p->extras.fields[i], before->extras.fields[i]))
            return false;
    return p->kind == before->kind && same_text(p->server.base_url, before->server.base_url) &&
           same_text(p->server.credential, before->server.credential) &&
           same_text(p->extras.query, before->extras.query);
}

/* These failures last until the operator acts, so the first one counts as a whole streak. */
static bool needs_operator(enum proto_failure failure)
{
    return failure == PROTO_FAILURE_key_refused || failure == PROTO_FAILURE_token_missing ||
           failure == PROTO_FAILURE_no_credit;
}

void edge_outcomes_failed(struct edge_outcomes *o, enum proto_failure failure, int status,
                          struct proto_str error)
{
    pthread_mutex_lock(&o->lock);
    if (needs_operator(failure) || proto_health_is_blocked(failure, status) ||
        proto_health_is_retired(failure, status))
        o->streak = PROTO_HEALTH_STREAK;
    else if (o->streak < PROTO_HEALTH_STREAK)
        o->streak++;
    o->unread_failures++;
    o->latest.failed_us = base_wall_us();
    if (o->latest.since_us == 0)
        o->latest.since_us = o->latest.failed_us;
    o->latest.status = (uint16_t)status;
    o->latest.failure = (uint8_t)failure;
    (void)snprintf(o->error, sizeof o->error, "%.*s", (int)MIN(error.n, sizeof o->error - 1),
                   error.p);
    pthread_mutex_unlock(&o->lock);
}

/* A served try reads no clock. So its time is set here, on the right side of the latest failure. */
static void take_unread(struct edge_outcomes *o, uint64_t number)
{
    struct edge_outcomes_step *step = &o->steps[number % EDGE_OUTCOMES_STEPS];
    struct proto_provider_report *latest = &o->latest;
    const unsigned streak = o->streak;
    uint32_t served = 0;
    for (unsigned i = 0; i < o->n_workers; i++)
        served += atomic_exchange(&o->workers[i].unread_served, 0);
    if (step->number != number)
        *step = (struct edge_outcomes_step){.number = number};
    step->calls += served + o->unread_failures;
    step->failures += o->unread_failures;
    o->unread_failures = 0;
    if (served > 0)
        latest->served_us = base_wall_us();
    if (streak == PROTO_HEALTH_STREAK)
        latest->served_us = MIN(latest->served_us, latest->failed_us - 1);
    else if (streak > 0) /* The failure is isolated: see proto_health_state(). */
        latest->served_us = latest->failed_us;
    else if (latest->failed_us != 0)
        latest->served_us = MAX(latest->served_us, latest->failed_us + 1);
}

struct proto_provider_report edge_outcomes_read(struct edge_outcomes *o, uint64_t mono_ms,
                                                char error[EDGE_OUTCOMES_ERROR_BYTES])
{
    const uint64_t number = mono_ms / 1000 / EDGE_OUTCOMES_STEP_S;
    pthread_mutex_lock(&o->lock);
    take_unread(o, number);
    struct proto_provider_report r = o->latest;
    for (unsigned i = 0; i < EDGE_OUTCOMES_STEPS; i++) {
        const struct edge_outcomes_step *step = &o->steps[i];
        if (number - step->number < EDGE_OUTCOMES_STEPS) {
            r.calls += step->calls;
            r.failures += step->failures;
        }
        if (number - step->number < RECENT_STEPS) {
            r.recent_calls += step->calls;
            r.recent_failures += step->failures;
        }
    }
    if (r.served_us > r.failed_us && proto_health_is_good(&r))
        r.since_us = o->latest.since_us = 0;
    memcpy(error, o->error, sizeof o->error);
    pthread_mutex_unlock(&o->lock);
    return r;
}
