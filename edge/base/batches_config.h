/* SPDX-License-Identifier: Apache-2.0
 * This file reads the section [batches]. An edge with that section accepts batches from clients,
 * and settles the batches of all edges. docs/configuration.md describes the settings.
 *
 * poll_ms is the interval at which the provider is polled about one batch. patience_ms is how long
 * a provider may take to list a new batch, after the deadline of the request that created it.
 */
#ifndef HOLDFAST_EDGE_BASE_BATCHES_CONFIG_H
#define HOLDFAST_EDGE_BASE_BATCHES_CONFIG_H

#include "proto/base/conf.h"

struct edge_batches_config {
    bool enabled;
    int64_t poll_ms, patience_ms;
};

/* Reads the section into *c, which must be zeroed. Returns 0, or a negative errno with the cause
 * in `error`. */
__attribute__((warn_unused_result)) int edge_batches_config_read(struct edge_batches_config *c,
                                                                 struct base_conf *conf,
                                                                 char error[BASE_CONF_ERROR]);

#endif
