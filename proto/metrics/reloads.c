/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/metrics/reloads.h"

#include <stdio.h>
#include <time.h>

void metrics_reloads_init(struct metrics_reloads *r)
{
    *r = (struct metrics_reloads){.read_s = time(NULL)};
}

void metrics_reloads_count(struct metrics_reloads *r, bool ok)
{
    r->last_failed = !ok;
    if (ok) {
        r->read_s = time(NULL);
        r->done++;
    } else {
        r->failed++;
    }
}

void metrics_reloads_put(struct metrics_text *t, const char *program,
                         const struct metrics_reloads *r)
{
    static const struct metrics_label ok[] = {{"result", "ok"}, {NULL, NULL}};
    static const struct metrics_label failed[] = {{"result", "failed"}, {NULL, NULL}};
    char name[64];
    (void)snprintf(name, sizeof name, "holdfast_%s_reloads_total", program);
    metrics_family(t, name, METRICS_COUNTER, "Reloads after SIGHUP, by result.");
    metrics_sample(t, name, ok, r->done);
    metrics_sample(t, name, failed, r->failed);
    (void)snprintf(name, sizeof name, "holdfast_%s_reload_failed", program);
    metrics_one(t, name, METRICS_GAUGE,
                "1 if the last reload failed, so the previous files are still in use.",
                r->last_failed);
    (void)snprintf(name, sizeof name, "holdfast_%s_reload_timestamp_seconds", program);
    metrics_one(t, name, METRICS_GAUGE,
                "Time of the last successful reload, or of startup if there was none.", r->read_s);
}
