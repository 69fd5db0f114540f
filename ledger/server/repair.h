/* SPDX-License-Identifier: Apache-2.0
 * Before a node opens its data, it restores flipped bits in meta pages (flipped_bits.h), and makes a
 * damaged state again. For the state, it takes the first way that works:
 *
 * 1. Its last audited backup, and the log after it.
 * 2. The whole log, with the archive.
 * 3. The other nodes. It seeds DATA/repair, and changes its own parts only when that has succeeded.
 *
 * None of these drops a charge: the first two must give the chains on record (rebuild.h), and
 * seeding waits for all that the leader has.
 *
 * It then looks after a damaged log. If all damage lies before the checkpoint of its verified state,
 * it sets that start aside (log_cut.h) and serves, while history_thread.h fetches the damaged
 * segments again. Otherwise only the other nodes can help, as in 3.
 *
 * Each repair is recorded (repairs.h). The node may be killed at any point.
 */
#ifndef HOLDFAST_LEDGER_SERVER_REPAIR_H
#define HOLDFAST_LEDGER_SERVER_REPAIR_H

#include "ledger/node/config.h"
#include "ledger/store/vote_store.h"
#include "proto/text/text.h"

/* A start checks so many records of each part. Accounts, keys and budgets come first. */
enum { REPAIR_CHECKED_AT_START = 100000 };

enum { REPAIR_TEXT_MAX = 4096 }; /* for the causes of a failure, and the advice */

/* Returns 0 also if the data have other faults, which data_dir_open then names. -EAGAIN: the other
 * nodes may help later. The function forks, so call it before any thread is started. */
__attribute__((warn_unused_result)) int repair_if_damaged(const struct node_config *config,
                                                          const struct node_identity *id,
                                                          struct proto_text *failure);

/* Adds what to do when no source gives the state, beginning with the way that loses nothing.
 * `backup` is the last audited one, or NULL. `retry` says how to try again. */
void repair_advise(struct proto_text *t, const struct node_config *config, const char *backup,
                   const char *retry);

#endif
