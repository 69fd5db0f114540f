/* SPDX-License-Identifier: Apache-2.0
 * `hold end --all` ends the unconfirmed holds of one org or of all orgs, except those of batches. It
 * runs as a task (task/task.h): it lists the holds, and then sends one command hold_end for each.
 *
 * Without `confirm` it sends nothing, and answers with a preview. The preview's `confirm` is the
 * latest deadline among its holds. Holds become unconfirmed in the order of their deadlines, so a
 * request with that time ends no hold that became unconfirmed after the preview.
 *
 * A hold ends only once, so a request can be repeated after any failure.
 */
#ifndef HOLDFAST_PROTO_ADMIN_HOLD_END_ALL_H
#define HOLDFAST_PROTO_ADMIN_HOLD_END_ALL_H

#include "proto/admin/task/task.h"

enum { ADMIN_END_ALL_HOLDS = 5000 }; /* One request ends at most so many holds. */

/* The fields of the answer. */
extern const struct admin_field admin_hold_end_all_answer[];

/* Returns whether this is such a request. It need not name an org. */
static inline bool admin_ends_all_holds(const struct admin_operation *op, yyjson_mut_val *request)
{
    return op->command == PROTO_CMD_hold_end && admin_is_true(request, "all");
}

/* Checks the values of `percent` and `confirm`, for the operation's `complete`. */
bool admin_hold_end_all_check(struct admin_reader *r);
/* The first stage, after the request has been read. */
admin_stage admin_hold_end_all;

#endif
