/* SPDX-License-Identifier: Apache-2.0
 * Warnings and questions about names, which holdfastctl prints on standard error. They also work
 * with --url. If a list that they need cannot be read, they print nothing.
 */
#ifndef HOLDFAST_TOOLS_CTL_WARN_H
#define HOLDFAST_TOOLS_CTL_WARN_H

#include "proto/admin/advice.h"
#include "tools/ctl/ctl.h"

/* If another record has the name that the command gives, asks the user at the terminal whether to go
 * on. Returns an enum ctl_exit. With --url, the org in the command's head is not used. */
int ctl_ask_if_name_is_taken(struct ctl *c, const struct proto_command *command);
/* Prints the notices of a list that is exported as CSV or NDJSON, which have no place for them. */
void ctl_warn_export(struct ctl *c, const struct admin_operation *op,
                     const struct proto_query *query);

#endif
