/* SPDX-License-Identifier: Apache-2.0
 * Prints a command's answer on a terminal: first any headline, then its warnings, the sentence about
 * a change with any secret or link, the other fields, and the table. print.c serves pipes and --json.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_ANSWER_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_ANSWER_H

#include "proto/base/terminal.h"
#include "tools/ctl/ctl.h"

static inline bool terminal_is_used(const struct ctl *c)
{
    return !c->json && base_is_for_person(STDOUT_FILENO);
}

/* Adapts the answer of an admin operation that has succeeded and changes nothing. */
void terminal_adapt(struct ctl *c, const struct admin_operation *op);
/* Prints c->out. `path` is the command, as "holdfastctl price set". */
void terminal_print(struct ctl *c, const char *path);
/* Prints one of several tables, with exact amounts. `columns` ends with NULL. */
void terminal_print_table(yyjson_mut_val *rows, const char *const *columns);
/* Prints the text of a document, such as a statement. */
void terminal_print_document(struct ctl *c, struct base_buf *text);
/* Escapes c->error for a terminal. */
void terminal_adapt_error(struct ctl *c);

#endif
