/* SPDX-License-Identifier: Apache-2.0
 * Asks of a survey what one more failure would cost (proto/message/risks.h).
 */
#ifndef HOLDFAST_PROTO_STATUS_SURVEY_RISKS_H
#define HOLDFAST_PROTO_STATUS_SURVEY_RISKS_H

#include "proto/status/survey.h"

/* Adds the lines of the kinds `local_backup`, `two_voters`, `unreachable_node` and `old_level`. */
void survey_risks_lines(struct attention_list *list, const struct survey_node *nodes, unsigned n);
/* Adds the line of the kind `unreachable_node`. Its subject is the node, so that all edges share it. */
void survey_missed_node_line(struct attention_list *list, const struct risk_missed_node *missed);

#endif
