/* SPDX-License-Identifier: Apache-2.0
 * The answer of `hold end --all` in sentences: what would end, or what has ended.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_ENDED_HOLDS_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_ENDED_HOLDS_H

#include "tools/ctl/ctl.h"

/* Reduces c->out to the fields `sentence` and `notice`. */
void ended_holds_describe(struct ctl *c);

#endif
