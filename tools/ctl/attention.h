/* SPDX-License-Identifier: Apache-2.0
 * The part of `status` that tells whether calls are served: the edges, the providers' health, and
 * the list of what needs attention.
 */
#ifndef HOLDFAST_TOOLS_CTL_ATTENTION_H
#define HOLDFAST_TOOLS_CTL_ATTENTION_H

#include "tools/ctl/nodes.h"

/* Fills the empty *list with the leader's. The lines about nodes come from this tool's own survey,
 * which is newer, and needs no leader. `expiry` is of this machine's certificate files. A leader
 * that has just left another query unanswered is not asked. */
void ctl_attention_ask(struct ctl *c, const struct survey_node *nodes, bool leader_answers,
                       const struct net_expiry *expiry, struct attention_list *list);
/* For `status --history`: names a last copy of the history, also one that is no fault. */
void ctl_attention_add_last_copy(struct ctl *c, const struct survey_node *nodes,
                                 struct attention_list *list);
/* Returns whether the list fails `status --check`. Notices do not. Nor does the line of a silent
 * edge, because an autoscaler deletes machines every day. */
bool ctl_attention_fails_check(struct ctl *c, const struct attention_list *list);
/* Adds `edges`, `lost_edges`, `providers`, `paused_orgs`, `refusing_budgets` and `attention` to
 * c->out. leader may be NULL. On a terminal, notices are listed separately. */
void ctl_attention_out(struct ctl *c, const struct survey_node *leader,
                       const struct attention_list *list);
/* Adds `refused_edges` to c->out. They need no leader. */
void ctl_refused_edges_out(struct ctl *c, const struct survey_node *nodes);
/* For a terminal: adds a headline that says whether something needs attention.
 * It follows ctl_attention_out(). */
void ctl_attention_sum_up(struct ctl *c, const struct survey_node *leader, bool all_well,
                          const struct attention_list *list);

#endif
