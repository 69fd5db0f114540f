/* SPDX-License-Identifier: Apache-2.0
 * Warns the user of holdfastctl about names that are probably mistakes, such as a duplicate team
 * name. Warnings and questions go to standard error. These functions also work with --url, where
 * holdfastctl uses the gateway's HTTP API instead of connecting to the ledger. They print nothing
 * if they cannot read the existing names.
 */
#ifndef HOLDFAST_TOOLS_CTL_WARN_H
#define HOLDFAST_TOOLS_CTL_WARN_H

#include "proto/admin/advice/advice.h"
#include "tools/ctl/ctl.h"

/* Checks whether `command` would create a duplicate name, such as a second team called "sales". If
 * so, it asks the user at the terminal for confirmation. Returns an enum ctl_exit. With --url,
 * command->head.org is ignored. */
int ctl_ask_if_name_is_taken(struct ctl *c, const struct proto_command *command);
/* Prints warnings on standard error for a list that is exported as CSV or NDJSON. An example is a
 * warning that a filter names an unknown customer. JSON output carries such warnings in a field,
 * but these two formats have no place for them. */
void ctl_warn_export(struct ctl *c, const struct admin_operation *op,
                     const struct proto_query *query);

#endif
