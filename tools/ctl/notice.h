/* SPDX-License-Identifier: Apache-2.0
 * The notices of notice.c that the plan of `holdfastctl apply` has, too.
 */
#ifndef HOLDFAST_TOOLS_CTL_NOTICE_H
#define HOLDFAST_TOOLS_CTL_NOTICE_H

#include "proto/message/command.h"

#include <yyjson.h>

/* Returns why the guardrail, or a setting of `put`, has no effect, or else NULL. `guardrail` has
 * the fields of `guardrail show` after that command. */
const char *notice_of_guardrail(const struct proto_guardrail_put *put, yyjson_mut_val *guardrail,
                                bool is_bound);

#endif
