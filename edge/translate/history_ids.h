/* SPDX-License-Identifier: Apache-2.0
 * Providers make the ids of tool calls and of input items, and some accept only ids of their own
 * form. These are the edits of history.h that concern ids. Only this folder uses this header.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_HISTORY_IDS_H
#define HOLDFAST_EDGE_TRANSLATE_HISTORY_IDS_H

#include "edge/translate/history.h"

/* These two do their part of edge_history_refused and edge_history_apply. */
unsigned history_ids_refused(const char *words);
bool history_ids_apply(const struct edge_call *call, yyjson_mut_doc *copy,
                       struct edge_losses *losses);

#endif
