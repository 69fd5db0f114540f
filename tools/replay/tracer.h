/* SPDX-License-Identifier: Apache-2.0
 * Follows one call while the state machine replays the log, and collects the parts of its proof
 * (proof.h). It does no I/O. The tracer has these states:
 *
 *   WAITING --its charge--> IN_TREE --the next head--> HEADED --the saved head--> WHOLE
 *
 * A hold that has timed out can still be settled later. The tracer then starts again at IN_TREE.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_TRACER_H
#define HOLDFAST_TOOLS_REPLAY_TRACER_H

#include "ledger/core/core.h"
#include "tools/replay/proof.h"

enum tracer_state { TRACER_WAITING, TRACER_IN_TREE, TRACER_HEADED, TRACER_WHOLE };

struct tracer {
    /* The caller sets the fields from `proof` to `saved`. */
    struct proof *proof;
    /* These ids identify the call. Each is all zero while it is unknown. */
    struct proto_uuid org, hold;
    /* `fact` is the id of the call's row in the report `calls`. It can identify the call in place
     * of the hold's id, and is 0 if unused. */
    uint64_t fact;
    /* The proof must end at the head with this hash. If it is NULL, the proof ends at the first
     * head after the charge. */
    const struct proto_hash *saved;
    /* The tracer reports its findings in the fields from `state` to `mismatch`. */
    enum tracer_state state;
    enum proto_event event; /* This is the call's latest event, or 0 if none was seen. */
    /* `index` is the log entry that decided the charge, or 0 while the charge is undecided. */
    uint64_t index;
    bool too_far; /* The proof would need more than PROOF_HEADS_MAX heads. */
    /* This is the last entry at which the leader's chain hash differed from ours. */
    uint64_t mismatch;
    /* The remaining fields are private to tracer.c. */
    uint64_t last_fact;
    bool wants_result, by_command;
    uint32_t ordinal;
    struct proto_tree tree;
};

struct core_observer tracer_observer(struct tracer *t);
/* Call this after each log entry with commands has been applied. `before` is the chain hash before
 * that entry. */
void tracer_entry(struct tracer *t, struct core_machine *m, struct proto_str payload,
                  const struct core_outcome *out, const struct proto_hash *before);

#endif
