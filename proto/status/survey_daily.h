/* SPDX-License-Identifier: Apache-2.0
 * Reads and judges what the nodes say about their daily backups and audits (proto/message/daily.h).
 */
#ifndef HOLDFAST_PROTO_STATUS_SURVEY_DAILY_H
#define HOLDFAST_PROTO_STATUS_SURVEY_DAILY_H

#include "proto/status/survey.h"

/* Returns false if the fact is about something else. */
bool survey_daily_read(struct daily_facts *daily, const struct proto_fact *f);
/* Sums up the cluster: the newest times, the worst state, and drift on any node. */
struct daily_facts survey_daily_of(const struct survey_node *nodes, unsigned n);
/* Adds the lines of the kinds `backup` and `drift`. Their subject is `id`. */
void survey_daily_lines(struct attention_list *list, const char *id,
                        const struct daily_facts *daily);
/* Returns the damage of the archive that the node's line `backup` names, or NULL. */
const char *survey_daily_archive_damage(const struct daily_facts *daily);

#endif
