/* SPDX-License-Identifier: Apache-2.0
 * The operation `member import` invites the people of a CSV file (sheet.h). It runs as a task
 * (task.h), and sends one command for each person.
 *
 * All its queries come before its first command. So if a query fails, nothing has been sent. A
 * refused row does not keep the other rows from being sent.
 *
 * The answer has these fields:
 *   rows     Each row has line, email, role, team, verdict and why, and `link` if the sender may see
 *            it. The verdict is invite, skip or refuse. Sending turns invite into invited, or into
 *            one of the other two.
 *   columns  This object tells which columns of the file were read as email, role, team and status.
 *   counts   This object has the number of rows with each verdict.
 *   notice   This text is present if no edge mails invitations.
 */
#ifndef HOLDFAST_PROTO_ADMIN_IMPORT_H
#define HOLDFAST_PROTO_ADMIN_IMPORT_H

#include "proto/admin/admin.h"
#include "proto/admin/sheet.h"

#define ADMIN_IMPORT_PATH "/admin/v1/member/import"

extern const struct admin_operation admin_member_import;

#endif
