/* SPDX-License-Identifier: Apache-2.0
 * Reads what the nodes say about restores and survivors (proto/message/restores.h).
 */
#ifndef HOLDFAST_PROTO_STATUS_SURVEY_RESTORES_H
#define HOLDFAST_PROTO_STATUS_SURVEY_RESTORES_H

#include "proto/status/survey.h"

/* Returns false if the fact is about something else. */
bool survey_restores_read(struct restore_facts *restores, const struct proto_fact *f);
/* Returns the list of the node that knows most. */
struct restore_facts survey_restores_of(const struct survey_node *nodes, unsigned n);

#endif
