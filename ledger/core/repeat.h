/* SPDX-License-Identifier: Apache-2.0
 * The steps of admin requests that have an Idempotency-Key (proto/message/repeat.h). A record lives
 * for a day after its last step. Each record has cost its sender one change, so allowance.h bounds
 * their number. Only the operator and the service for providers have records without an allowance.
 * The command of any other sender without one, such as an API key, runs as if it had no attempt.
 */
#ifndef HOLDFAST_LEDGER_CORE_REPEAT_H
#define HOLDFAST_LEDGER_CORE_REPEAT_H

#include "ledger/core/handler.h"

/* Returns true, and answers x, if another attempt has got ahead of the command's attempt. It also
 * refuses, with VERSION_CONFLICT, if an attempt takes over and puts the request's budget again after
 * others have edited that budget. */
bool core_repeat_refuses(struct core_machine *m, struct core_command *x);
/* Records the command as a step, if it was accepted and belongs to an attempt. `audits` is the
 * number of entries that the command has added to the audit trail. */
void core_repeat_note(struct core_machine *m, const struct core_command *x, uint32_t audits);
/* Does the same for a command that changes nothing else. As a first step, it costs its sender one
 * change, and is refused if none is left. */
void core_repeat_note_unchanged(struct core_machine *m, struct core_command *x);
/* Returns the hash that the command would have without its attempt. So a command id that the caller
 * has chosen names the same command in every attempt. */
struct core_short_hash core_repeat_digest(const struct core_command *x);

#endif
