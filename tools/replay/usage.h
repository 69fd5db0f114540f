/* SPDX-License-Identifier: Apache-2.0
 * --usage: makes a node's usage store anew from the log. It takes the entries up to the node's
 * state. Later ones may not be committed, and the node applies them again when it starts.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_USAGE_H
#define HOLDFAST_TOOLS_REPLAY_USAGE_H

#include "ledger/usage/store.h"
#include "tools/replay/verdict.h"

struct replay_usage {
    struct usage_store *store; /* NULL: none is being made */
    struct usage_notes notes;
    struct usage_mark begins; /* the entries up to here tell no calls: they stay a gap */
};

/* False: the verdict has the reason. */
bool replay_usage_open(struct replay_usage *u, const char *dir, struct replay_verdict *v);
/* Between two entries: writes what was noted, if that is much or the last. */
bool replay_usage_write(struct replay_usage *u, const struct core_machine *m, bool last,
                        struct replay_verdict *v);
void replay_usage_close(struct replay_usage *u);

#endif
