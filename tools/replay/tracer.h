/* SPDX-License-Identifier: Apache-2.0
 * The *tracer* watches one call while the ledger's log is replayed, and collects the proof that the
 * call's charge is in the ledger (proof.h). The proof links the charge to a *head*, a hash over a
 * Merkle tree that the ledger publishes about every hour. The tracer does no I/O. It goes through
 * these states:
 *
 *   WAITING   The replay has not reached the call's charge yet.
 *   IN_TREE   The charge is in the Merkle tree of the next head, which is not written yet.
 *   HEADED    A head covers the charge, but the caller wants the proof to reach a later head.
 *   WHOLE     The proof is complete.
 *
 * A call can still be settled after its hold (its reserved money) has timed out. The tracer then
 * returns to IN_TREE, and proves the new charge instead.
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
    /* The caller can identify the call by `fact` instead of `hold`. `fact` is the id of the call's
     * row in the usage report `calls`, or 0 if it is not used. */
    uint64_t fact;
    /* `saved` is the hash of a head that the user has saved earlier. The proof must end at that
     * head. If `saved` is NULL, the proof ends at the first head after the charge. */
    const struct proto_hash *saved;
    /* The tracer reports its findings in the fields from `state` to `mismatch`. */
    enum tracer_state state;
    enum proto_event event; /* This is what last happened to the call; 0 means nothing yet. */
    /* `index` is the log entry that decided the charge, or 0 while the charge is undecided. */
    uint64_t index;
    bool too_far; /* The proof would need more than PROOF_HEADS_MAX heads. */
    /* `mismatch` is the index of the last log entry at which the replay computed a different chain
     * hash (the running hash over the log) than the Raft leader had recorded. 0 means none. */
    uint64_t mismatch;
    /* The remaining fields are private to tracer.c. */
    uint64_t last_fact;
    bool wants_result, by_command;
    uint32_t ordinal;
    struct proto_tree tree;
};

struct core_observer tracer_observer(struct tracer *t);
/* Call this after applying each log entry that contains commands. If one of those commands decided
 * the watched call's charge, the function copies that command and its result into the proof.
 * `before` is the log's running hash (chain hash) before that entry. */
void tracer_entry(struct tracer *t, struct core_machine *m, struct proto_str payload,
                  const struct core_outcome *out, const struct proto_hash *before);

#endif
