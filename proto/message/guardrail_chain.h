/* SPDX-License-Identifier: Apache-2.0
 * How the guardrails of an org, a team and a key combine. The ledger makes a key's rules with it,
 * and a preview compares the rules before and after a change.
 *
 * Each detector is decided by the narrowest guardrail that does not inherit it, and runs with that
 * guardrail's places and other settings. A guardrail with `inherit_words` adds its word list to
 * the wider ones, unless it turns `words` off. A guardrail with `always` applies in any case.
 *
 * A *chain* has the guardrails of org, team and key, in this order. NULL stands for none.
 * A set of detectors has the bit 1 << detector for each.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_GUARDRAIL_CHAIN_H
#define HOLDFAST_PROTO_MESSAGE_GUARDRAIL_CHAIN_H

#include "proto/message/query.h"

/* Returns the set of the detectors that this guardrail flags, redacts or blocks by. */
uint32_t proto_guardrail_checks(const struct proto_guardrail_row *g);
/* Writes the guardrails that apply, the narrowest first, and returns their number. What they
 * inherit and what is overridden is `off` there. Their texts are views of the chain's. */
uint32_t
proto_guardrails_in_force(const struct proto_guardrail_row *const chain[PROTO_GUARD_LEVELS],
                          struct proto_guardrail_row in_force[PROTO_GUARD_LEVELS]);
/* Returns the set of the detectors that run under `before`, but not under `after`. It has `words`
 * as soon as one guardrail's list no longer applies. */
uint32_t proto_guardrails_ending(const struct proto_guardrail_row *const before[PROTO_GUARD_LEVELS],
                                 const struct proto_guardrail_row *const after[PROTO_GUARD_LEVELS]);

#endif
