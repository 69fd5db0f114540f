/* SPDX-License-Identifier: Apache-2.0
 * Explains why a call was refused, by adding two JSON fields to the call's row in the report
 * `calls`. The CSV form of the report has neither field.
 *
 * The field `why` is human-readable text. It names the budget, rate limit or rule that refused the
 * call, and gives figures such as the budget's amount. The field `refusal` has the same figures in
 * machine-readable form, if they were recorded.
 */
#ifndef HOLDFAST_PROTO_ADMIN_WHY_H
#define HOLDFAST_PROTO_ADMIN_WHY_H

#include "proto/admin/admin.h"

/* Adds the field `why` to `to`, which must already have the row's other fields. */
void admin_why_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_call_row *row);
/* Returns the fields that the JSON object `refusal` has for one kind of cause (enum
 * proto_cause_kind). Returns NULL if `kind` is unknown. */
const struct admin_field *admin_why_fields(unsigned kind);

#endif
