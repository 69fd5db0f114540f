/* SPDX-License-Identifier: Apache-2.0
 * `key show` and `customer show`: what a caller has left. The ledger says who the caller is, and which
 * budgets bind it (caller_row in proto/message/query.h). This file only writes the answer.
 */
#ifndef HOLDFAST_PROTO_ADMIN_LEFT_H
#define HOLDFAST_PROTO_ADMIN_LEFT_H

#include "proto/admin/admin.h"

/* The `run` of both operations. The `row` of the operation describes the caller's key, or with a
 * name in the request its caller_row. */
void admin_left_run(struct admin_task *t);

/* The names and kinds of the other plain fields of the answer. Beside those it has `refusal`, the
 * list `budgets`, and `binding`, which is one of that list. Each is like a `budget show`. */
extern const struct admin_field admin_left_fields[];

#endif
