/* SPDX-License-Identifier: Apache-2.0
 * This file reads the section [otel]. An edge with that section sends spans to an OpenTelemetry
 * collector (edge/trace). docs/reference/configuration.md describes the settings.
 */
#ifndef HOLDFAST_EDGE_BASE_OTEL_CONFIG_H
#define HOLDFAST_EDGE_BASE_OTEL_CONFIG_H

#include "edge/target/extras.h"
#include "proto/message/bounds.h"

#define EDGE_OTEL_PATH "/v1/traces"

struct edge_otel_config {
    bool enabled;
    bool obey_client;
    int64_t sample_percent;
    char service_name[PROTO_NAME_MAX + 1];
    /* `server` has the settings for connecting to the collector. Its base_url does not include
     * EDGE_OTEL_PATH. */
    struct fetch_server server;
    struct edge_extras extras;
};

/* Reads the section into *c. Zero *c before the call, and close it even after a failure. */
__attribute__((warn_unused_result)) int edge_otel_config_read(struct edge_otel_config *c,
                                                              struct base_conf *conf,
                                                              char error[BASE_CONF_ERROR]);
void edge_otel_config_close(struct edge_otel_config *c);

#endif
