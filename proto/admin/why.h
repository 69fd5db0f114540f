/* SPDX-License-Identifier: Apache-2.0
 * Why a call was refused, as members of its row in `calls`. They are no columns of the CSV.
 *
 *   why       sentences for people: which ceiling or rule it was, its figures, and what is not kept
 *   refusal   the same figures for programs, if they are kept
 */
#ifndef HOLDFAST_PROTO_ADMIN_WHY_H
#define HOLDFAST_PROTO_ADMIN_WHY_H

#include "proto/admin/admin.h"

/* Adds `why`. to: has the other members of the row already. */
void admin_why_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_call_row *row);
/* The members of `refusal` for an enum proto_cause_kind; NULL: there is no such kind. */
const struct admin_field *admin_why_fields(unsigned kind);

#endif
