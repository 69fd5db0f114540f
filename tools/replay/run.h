/* SPDX-License-Identifier: Apache-2.0
 * Runs one replay: executes the log from the start (start.h) with the node's own state machine,
 * compares the result with the node's state at that state's index, and goes on to the end of the
 * log. Scanning process, one thread.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_RUN_H
#define HOLDFAST_TOOLS_REPLAY_RUN_H

#include "tools/replay/replay.h"

/* Leaves verdict and facts in *r for the report. The caller closes r. */
void replay_run(struct replay *r, const struct replay_options *o, struct replay_trace *trace);
void replay_close(struct replay *r);
/* On stderr, if r->progress is set; at most four times a second. */
void replay_show_progress(struct replay *r, uint64_t last);

#endif
