/* SPDX-License-Identifier: Apache-2.0
 * Prints the lines of spend.h. Call these functions only after an audit without a failure.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_SPEND_PRINT_H
#define HOLDFAST_TOOLS_REPLAY_SPEND_PRINT_H

#include "tools/replay/replay.h"

void spend_text(struct replay *r);
/* Prints the field `spend`, after a comma. */
void spend_json(struct replay *r);
/* What the lines cannot tell goes to standard error. */
void spend_csv(struct replay *r);

#endif
