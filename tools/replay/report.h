/* SPDX-License-Identifier: Apache-2.0
 * The report of a replay on stdout: a table and a few lines, or one JSON object. A log is "proven"
 * only against a head or digest that was kept elsewhere; else it is "internally consistent".
 */
#ifndef HOLDFAST_TOOLS_REPLAY_REPORT_H
#define HOLDFAST_TOOLS_REPLAY_REPORT_H

#include "tools/replay/replay.h"

void report_text(struct replay *r);
void report_json(struct replay *r);
/* For a scan that died, or could not open the directory: there is only a verdict. */
void report_verdict(const struct replay_options *o, const struct replay_verdict *v);

#endif
