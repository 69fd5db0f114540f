/* SPDX-License-Identifier: Apache-2.0
 * The hooks (hook.h) of the commands on budgets.
 */
#ifndef HOLDFAST_PROTO_ADMIN_PREVIEW_BUDGET_H
#define HOLDFAST_PROTO_ADMIN_PREVIEW_BUDGET_H

#include "proto/admin/preview/hook.h"

preview_hook preview_budget_put, preview_budget_raise, preview_budget_delete;

/* Returns the text of the effect that a budget's new limit is spent already. */
const char *preview_used_up_text(const struct proto_budget_row *b);

/* Returns the budgets that bind a member or key, with its counters. For a key, the rows also have the
 * budgets of other scopes. */
const struct preview_rows *preview_binding(struct admin_preview *p, unsigned scope,
                                           uint32_t spender);
/* Returns whether any of the budgets is for each key. */
bool preview_has_key_default(const struct preview_rows *budgets);

#endif
