/* SPDX-License-Identifier: Apache-2.0
 * Prints holdfastctl's warnings and questions about names, such as a duplicate team name, on
 * standard error. These functions also work with --url. They print nothing if they cannot read the
 * records that they need.
 */
#ifndef HOLDFAST_TOOLS_CTL_WARN_H
#define HOLDFAST_TOOLS_CTL_WARN_H

#include "proto/admin/advice.h"
#include "tools/ctl/ctl.h"

/* Asks the user at the terminal for confirmation if the command would give a record a name that is
 * already in use. Returns an enum ctl_exit. With --url, command->head.org is ignored. */
int ctl_ask_if_name_is_taken(struct ctl *c, const struct proto_command *command);
/* Prints the notices about an exported list on standard error, because CSV and NDJSON have no field
 * for notices. */
void ctl_warn_export(struct ctl *c, const struct admin_operation *op,
                     const struct proto_query *query);

#endif
