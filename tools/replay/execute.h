/* SPDX-License-Identifier: Apache-2.0
 * Executes one log entry with the node's state machine, and compares its chain with what others
 * noted: later leaders in their entries, the user's head and receipt.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_EXECUTE_H
#define HOLDFAST_TOOLS_REPLAY_EXECUTE_H

#include "tools/replay/replay.h"

/* What r->machine reports to, while it applies an entry. */
struct core_observer replay_observer(struct replay *r);
/* The position of r->machine, with the time of day in clock_us. */
struct core_position replay_position(const struct replay *r);
/* Executes the next entry. false: the verdict has the reason. */
bool replay_execute(struct replay *r, const struct log_entry *e);
/* Writes the changed records of the machine to the scratch store, which is made if there is none
 * yet, and deletes dead ones there. Execute does this when there are changed_records.
 * false: the verdict has the reason. */
bool replay_spill(struct replay *r);
/* Compares the chain after an entry with --expect-head and --verify-receipt. */
bool replay_check_claims(struct replay *r, const struct core_position *at);
/* Computes the digest of r->machine. false: the verdict has the reason. */
bool replay_digest(struct replay *r, struct proto_hash *out);
/* Compares the machine with --expect-digest, if that names the machine's entry. */
bool replay_check_digest(struct replay *r);
/* The machine begins where r->scratch stands; without one, before entry 1. */
bool replay_open_machine(struct replay *r, struct core_observer observer);
/* Only applies the entry. */
bool replay_apply(struct replay *r, const struct log_entry *e, struct core_outcome *out);

#endif
