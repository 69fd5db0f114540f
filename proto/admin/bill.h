/* SPDX-License-Identifier: Apache-2.0
 * Explains the charge of one call, in lines that add up to its `spent`. The terminal and the
 * dashboard show the same texts.
 */
#ifndef HOLDFAST_PROTO_ADMIN_BILL_H
#define HOLDFAST_PROTO_ADMIN_BILL_H

#include "proto/admin/admin.h"

/* The fields of the object `bill`, and those of each of its `lines`. */
extern const struct admin_field admin_bill_fields[], admin_bill_line_fields[];

/* Adds the object `bill` to a call's row, unless the call has no amounts to explain. */
void admin_call_bill_write(yyjson_mut_doc *doc, yyjson_mut_val *to,
                           const struct proto_call_row *row);

#endif
