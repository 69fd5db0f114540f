/* SPDX-License-Identifier: Apache-2.0
 * Finds the machines that a restart, `grow` or an upgrade has left incomplete.
 */
#ifndef HOLDFAST_PROTO_STATUS_SURVEY_MACHINES_H
#define HOLDFAST_PROTO_STATUS_SURVEY_MACHINES_H

#include "proto/status/survey.h"

/* Returns the reachable member that runs the newest version, or NULL if none is reachable. */
const struct survey_node *survey_newest_node(const struct survey_node *nodes, unsigned n);
/* Adds the lines of the kinds `missing_edge`, `unjoined_node` and, for nodes, `mixed_versions`. */
void survey_machines_lines(struct attention_list *list, const struct survey_node *nodes,
                           unsigned n);

#endif
