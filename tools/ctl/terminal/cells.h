/* SPDX-License-Identifier: Apache-2.0
 * Adds fields to the rows of a list that only a terminal shows, such as "for: team research".
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_CELLS_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_CELLS_H

#include "tools/ctl/terminal/value.h"

/* Returns whom a budget, limit or other rule binds: "org", "team research", "each member". */
const char *cells_subject(const struct screen *s, yyjson_mut_val *row);
/* Returns a budget's limit with its window, as "$100/month". */
const char *cells_limit(const struct screen *s, yyjson_mut_val *budget);

typedef void cells_maker(const struct screen *s, yyjson_mut_val *row);
cells_maker cells_of_alert, cells_of_audit, cells_of_budget, cells_of_call, cells_of_guardrail,
    cells_of_hold, cells_of_key, cells_of_limit, cells_of_member, cells_of_plan, cells_of_rule,
    cells_of_sum;

/* Where different keys have the same name, adds each one's owner or public part to the name. */
void cells_tell_keys_apart(const struct screen *s, yyjson_mut_val *rows);

#endif
