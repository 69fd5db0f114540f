/* SPDX-License-Identifier: Apache-2.0
 * The section [batches]. An edge with it takes batches from clients, and settles those of all edges.
 *
 *   token_file = batches.token    of a service with the right `batches`
 *   poll_ms = 30000               between two questions to the provider about one batch
 *   patience_ms = 600000          after a request to create a batch must have ended: until the provider
 *                                 certainly lists what it has made of it
 */
#ifndef HOLDFAST_EDGE_BASE_BATCHES_CONFIG_H
#define HOLDFAST_EDGE_BASE_BATCHES_CONFIG_H

#include "proto/base/conf.h"

struct edge_batches_config {
    bool enabled;
    int64_t poll_ms, patience_ms;
};

/* *c is zero before. */
__attribute__((warn_unused_result)) int edge_batches_config_read(struct edge_batches_config *c,
                                                                 struct base_conf *conf,
                                                                 char error[BASE_CONF_ERROR]);

#endif
