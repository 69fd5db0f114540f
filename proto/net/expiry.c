/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/expiry.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

enum { DAY_S = 86400, DAY_MS = 1000 * DAY_S };

static bool is_near(struct net_dates d)
{
    const int64_t left_s = d.ends_s - base_wall_us() / 1000000;
    return d.ends_s != 0 && left_s <= (int64_t)NET_EXPIRY_DAYS * DAY_S &&
           left_s <= (d.ends_s - d.begins_s) / 4;
}

void net_expiry_note(struct net_expiry *e, struct net_dates dates, const char *whose)
{
    net_expiry_note_edge(e, dates, whose, "");
}

void net_expiry_note_edge(struct net_expiry *e, struct net_dates dates, const char *whose,
                          const char *edge)
{
    struct net_expiry one = {.ends_s = dates.ends_s};
    const time_t ends = dates.ends_s;
    char date[16] = "";
    struct tm tm;
    if (!is_near(dates))
        return;
    if (gmtime_r(&ends, &tm))
        (void)strftime(date, sizeof date, "%Y-%m-%d", &tm);
    (void)snprintf(one.text, sizeof one.text, "the certificate of %.70s is valid only until %s",
                   whose, date);
    const size_t n = strlen(one.text);
    if (edge[0] != '\0')
        (void)snprintf(one.text + n, sizeof one.text - n, " (%s)", edge);
    (void)snprintf(one.edge, sizeof one.edge, "%s", edge);
    net_expiry_merge(e, &one);
}

void net_expiry_merge(struct net_expiry *e, const struct net_expiry *other)
{
    if (other->ends_s != 0 && (e->ends_s == 0 || other->ends_s < e->ends_s))
        *e = *other;
}

void net_expiry_log(const struct net_expiry *e, uint64_t *next_ms)
{
    if (e->ends_s == 0 || base_mono_ms() < *next_ms)
        return;
    *next_ms = base_mono_ms() + DAY_MS;
    base_log(BASE_LOG_WARN, "certificate_expires", BASE_S("cause", e->text),
             BASE_S("hint", "renew it and send SIGHUP: see 'holdfastctl certs renew --help'"),
             NULL);
}
