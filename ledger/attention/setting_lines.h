/* SPDX-License-Identifier: Apache-2.0
 * The lines about settings that differ between edges (proto/message/edge_settings.h).
 *
 * Only edges that take calls are compared. A draining process keeps its old settings by design, and
 * an edge that does not report a setting is no evidence of a difference.
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_SETTING_LINES_H
#define HOLDFAST_LEDGER_ATTENTION_SETTING_LINES_H

#include "ledger/attention/reports.h"
#include "proto/message/attention.h"

void setting_lines_add(struct attention_list *list, const struct reports *reports);

#endif
