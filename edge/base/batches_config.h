/* SPDX-License-Identifier: Apache-2.0
 * This file reads the configuration section [batches]. A batch is a set of requests that a provider
 * answers later. An edge (a gateway process) with that section accepts batches from clients. It
 * also polls the providers and charges for finished batches, whichever edge has created them.
 * docs/reference/configuration.md describes the settings.
 *
 * poll_ms is the interval between two polls of the same batch.
 *
 * patience_ms applies when a request to create a batch gets no clear response. The edge then looks
 * for the batch in the provider's list of batches. If the batch is still missing patience_ms after
 * the request's deadline, the edge concludes that it was never created.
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
