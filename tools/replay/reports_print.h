/* SPDX-License-Identifier: Apache-2.0
 * Prints what the check of the usage store has found (reports.h): the lines `reports` of the text,
 * and the field `reports` of the JSON.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_REPORTS_PRINT_H
#define HOLDFAST_TOOLS_REPLAY_REPORTS_PRINT_H

#include "tools/replay/replay.h"

void reports_text(const struct replay *r);
void reports_json(const struct replay *r);

#endif
