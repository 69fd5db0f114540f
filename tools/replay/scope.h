/* SPDX-License-Identifier: Apache-2.0
 * The part of the report that says what an audit covers: its start, its digest, what it has proved
 * and what it has assumed. It is printed only after an audit without a failure.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_SCOPE_H
#define HOLDFAST_TOOLS_REPLAY_SCOPE_H

#include "tools/replay/replay.h"

void scope_text(const struct replay *r);
/* Prints fields of the report's object, each after a comma. */
void scope_json(const struct replay *r);

#endif
