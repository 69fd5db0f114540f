/* SPDX-License-Identifier: Apache-2.0
 * The JSON fields for a budget's state. They are absent where they do not apply, and are no columns
 * of CSV or of piped output.
 */
#ifndef HOLDFAST_PROTO_ADMIN_BUDGET_STATE_H
#define HOLDFAST_PROTO_ADMIN_BUDGET_STATE_H

#include "proto/admin/admin.h"

extern const struct admin_field admin_budget_state_fields[];

/* Whether the query's rows are of the type proto_budget_row. */
bool admin_has_budget_rows(unsigned query);
/* Returns whether the budget is for each key. It is then a default, although it lacks the mark. */
bool admin_budget_is_key_default(const struct proto_budget_row *row);
bool admin_budget_state_applies(const struct admin_field *f, const struct proto_budget_row *row);
/* Replaces those fields in `to`. It is defined in write.c. */
void admin_budget_state_write(yyjson_mut_doc *doc, yyjson_mut_val *to,
                              const struct proto_budget_row *row, const struct vault *vault);
void admin_budget_state_remove(yyjson_mut_val *from);

#endif
