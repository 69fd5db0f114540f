/* SPDX-License-Identifier: Apache-2.0
 * This part of the probe (probe.h) checks the courier, its mail server, and each identity provider.
 * It sends no mail and no alert, and signs nobody in.
 */
#ifndef HOLDFAST_EDGE_PROBE_SERVICES_H
#define HOLDFAST_EDGE_PROBE_SERVICES_H

#include "edge/base/config.h"

struct probe_services {
    const struct edge_config *config;
    uv_loop_t *loop;
    struct ledger_client *ledger;
    struct fetcher *fetcher;
    int64_t timeout_ms; /* Each request may take this long. */
};

/* Both run the loop, print their findings, and return how many sections or servers have failed. */
unsigned probe_courier(const struct probe_services *s);
unsigned probe_sso(const struct probe_services *s);

#endif
