/* SPDX-License-Identifier: Apache-2.0
 * Tells an API key which budget binds it: of its hard limits on all models, the one with the least
 * left. The rows come from the query `left`, or `budgets` with PROTO_BUDGETS_WIDER.
 */
#ifndef HOLDFAST_PROTO_ADMIN_BINDING_H
#define HOLDFAST_PROTO_ADMIN_BINDING_H

#include "proto/admin/admin.h"
#include "proto/text/printed.h"

/* The fields of a budget that a key is shown. */
extern const struct admin_field admin_budget_of_key[];

/* Returns whether b binds more than `binding`, which is NULL if no budget binds so far. */
bool admin_binding_is_tighter(const struct proto_budget_row *b,
                              const struct proto_budget_row *binding);
/* Reads the answer's rows, to which *binding then points. Returns false if no budget binds the key. */
bool admin_binding_find(struct proto_answer answer, struct proto_budget_row *binding);
/* Rounds down to a cent. Less than a cent keeps six decimals. */
struct proto_printed admin_left_dollars(int64_t nanos);
/* Adds the fields `binding` and `summary`. The summary is one line for people. It has no user's text,
 * so a shell script can print it as it is. */
void admin_binding_write(yyjson_mut_doc *doc, yyjson_mut_val *to,
                         const struct proto_budget_row *binding);

#endif
