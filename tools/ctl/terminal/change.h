/* SPDX-License-Identifier: Apache-2.0
 * Describes what an admin operation has changed, in one sentence. The ledger's answer has no old
 * values, so the record is read before and after the command. If that fails, for example for lack of
 * rights, the sentence has only the new values.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_CHANGE_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_CHANGE_H

#include "tools/ctl/ctl.h"

/* Call this before the command. It returns the old record or its list, or NULL. */
yyjson_mut_val *change_read(struct ctl *c, const struct proto_uuid *org);
/* Call this after the command has succeeded. It reduces c->out to the field `sentence`, the
 * notices, and any secret or link. */
void change_describe(struct ctl *c, const struct admin_operation *op, const struct proto_uuid *org,
                     yyjson_mut_val *before);

#endif
