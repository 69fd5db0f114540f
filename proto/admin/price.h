/* SPDX-License-Identifier: Apache-2.0
 * Converts a row of the price catalogue to JSON, for the admin API and for holdfastctl.
 */
#ifndef HOLDFAST_PROTO_ADMIN_PRICE_H
#define HOLDFAST_PROTO_ADMIN_PRICE_H

#include "proto/admin/admin.h"

enum { ADMIN_PRICE_TEXT_MAX = 48 };

/* This array has the operation price/list at index 0, and price/active at index 1. */
extern const struct admin_operation admin_price_operations[];

void admin_price_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_price *p);
/* Writes the price `p` to `to`, as a row of the operation price/list. If a token limit of the model
 * is unknown, this function omits that limit's field. admin_price_write() writes null in that
 * case. */
void admin_price_write_row(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_price *p);
/* Formats a non-negative price as exact dollars per million units (such as tokens). Returns
 * `text`. */
const char *admin_price_print(int64_t price, char text[ADMIN_PRICE_TEXT_MAX]);
const char *admin_class_name(unsigned class);

#endif
