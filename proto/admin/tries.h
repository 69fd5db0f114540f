/* SPDX-License-Identifier: Apache-2.0
 * Explains a call that has a failed try: the provider and the cause of each try.
 */
#ifndef HOLDFAST_PROTO_ADMIN_TRIES_H
#define HOLDFAST_PROTO_ADMIN_TRIES_H

#include "proto/admin/admin.h"

/* Describes an element of `tries` for the OpenAPI document. */
extern const struct admin_field admin_try_fields[];

/* Adds `tries` and `why` to the row's object. Returns false, and adds nothing, if no try failed. */
bool admin_tries_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_call_row *row);

#endif
