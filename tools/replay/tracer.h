/* SPDX-License-Identifier: Apache-2.0
 * Follows one call while the machine executes the log, and collects the parts of its proof. No I/O.
 *
 *   WAITING --its charge--> IN_TREE --the next head--> HEADED --the saved head--> WHOLE
 *
 * A hold that the ledger has ended can still be settled. Then all begins again at IN_TREE.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_TRACER_H
#define HOLDFAST_TOOLS_REPLAY_TRACER_H

#include "ledger/core/core.h"
#include "tools/replay/proof.h"

enum tracer_state { TRACER_WAITING, TRACER_IN_TREE, TRACER_HEADED, TRACER_WHOLE };

struct tracer {
    /* Set by the caller. */
    struct proof *proof;
    struct proto_uuid org, hold;    /* none: not known yet */
    uint64_t fact;                  /* the id of a row of `calls`, which gives the hold; 0: none */
    const struct proto_hash *saved; /* the head at which the proof ends; NULL: the charge's own */
    /* What it has seen. */
    enum tracer_state state;
    enum proto_event event; /* the call's last one; 0: there was none */
    uint64_t index;         /* of the entry that has decided the charge; 0: there was none */
    bool too_far;           /* more than PROOF_HEADS_MAX heads */
    uint64_t mismatch;      /* the last entry whose leader had another chain */
    /* Its own. */
    uint64_t last_fact;
    bool wants_result, by_command;
    uint32_t ordinal;
    struct proto_tree tree;
};

struct core_observer tracer_observer(struct tracer *t);
/* After each batch. before: the chain before it. */
void tracer_entry(struct tracer *t, struct core_machine *m, struct proto_str payload,
                  const struct core_outcome *out, const struct proto_hash *before);

#endif
