/* SPDX-License-Identifier: Apache-2.0
 * The first step of a seeding: fetches a copy of another node's state and makes it DIR/state.
 *
 *   DIR/seed/progress   which copy it is, from which node, and whether it is DIR/state already
 *   DIR/seed/data.mdb   the part that has arrived; the file's length says how much
 */
#ifndef HOLDFAST_LEDGER_COPY_SEED_FETCH_H
#define HOLDFAST_LEDGER_COPY_SEED_FETCH_H

#include "ledger/copy/seed_run.h"

/* Reads what an interrupted run has left. */
__attribute__((warn_unused_result)) int seed_fetch_resume(struct seed_run *r,
                                                          struct store_why *why);
/* Fetches the missing part from facts.source, or a new copy if that one is gone, and checks its
 * hash. -EAGAIN, -EUCLEAN, -ECANCELED, and the disk's errors. */
__attribute__((warn_unused_result)) int seed_fetch(struct seed_run *r, struct store_why *why);
/* After the last step: fetches any node's usage store that reaches the seeded state and has at most
 * gaps_max gaps. The node adopts it as after a restore. -ENODATA: there is none. -ECANCELED. */
__attribute__((warn_unused_result)) int seed_fetch_usage(const struct seed_run *r,
                                                         uint32_t gaps_max, struct store_why *why);

#endif
