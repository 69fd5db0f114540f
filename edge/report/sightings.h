/* SPDX-License-Identifier: Apache-2.0
 * Collects the sightings of lone settings (proto/message/lone.h) for an edge's report.
 */
#ifndef HOLDFAST_EDGE_REPORT_SIGHTINGS_H
#define HOLDFAST_EDGE_REPORT_SIGHTINGS_H

#include "edge/base/config.h"
#include "proto/message/lone.h"
#include "proto/status/survey.h"

/* It begins all zero. */
struct edge_sightings {
    uint64_t machine;
    struct {
        uint32_t id, settings;
        uint64_t machine;
    } nodes[LEDGER_NODES_MAX];
    unsigned n_nodes;
};

/* Replaces the sightings of the nodes by those of a finished survey. */
void edge_sightings_take(struct edge_sightings *s, const struct survey_node *nodes, unsigned n);
/* Writes the edge's own sighting, and those of the nodes. `config` is the one in use. */
void edge_sightings_put(struct edge_sightings *s, const struct edge_config *config,
                        const char *name, struct proto_writer *w);

#endif
