/* SPDX-License-Identifier: Apache-2.0
 * Chooses the columns and rows that a terminal shows of each list. A list is known by its name in
 * JSON, such as "budgets".
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_LISTS_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_LISTS_H

#include "proto/admin/admin.h"
#include "tools/ctl/terminal/table.h"

/* Returns whether the operation's rows may be deleted or revoked. Its command then has --all. */
bool list_has_ended_rows(const struct admin_operation *op);
/* Removes those rows. Returns a sentence that counts them, or "". */
const char *list_hide_ended(const struct screen *s, yyjson_mut_val *rows);
/* Moves the budgets that refuse calls to the front. Both groups keep their order. */
void list_put_refused_first(const struct screen *s, yyjson_mut_val *rows);

/* Adds the list's columns to the table, and their cells to the rows. `columns` are those that a pipe
 * gets, ended by NULL. They are used if the list has no choice of its own. */
void list_prepare(struct table *t, const struct screen *s, const char *list, yyjson_mut_val *rows,
                  const char *const *columns);
/* Prints the whole table, and returns its legend. */
const char *list_print(const struct screen *s, const char *list, yyjson_mut_val *rows,
                       const char *const *columns);

#endif
