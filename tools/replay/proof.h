/* SPDX-License-Identifier: Apache-2.0
 * A *proof* shows that the charge for one call is recorded in the ledger (F59). About every hour,
 * the ledger publishes a *head*: a hash that covers, through a Merkle tree, everything that the
 * ledger has recorded since the previous head (proto/message/head.h). A proof has the data that is
 * needed to recompute a head from the charge.
 *
 * These functions print, parse and check proofs, without any I/O. docs/guides/proofs.md has the format.
 * edge/web/app/proof.js is a second implementation of parsing and checking.
 *
 * The diagram shows how each hash is computed from the one before. In the upper branch, a command
 * ended the call, and the proof starts from that command and its result. In the lower branch, the
 * call's hold (its reserved money) timed out, and the proof starts from that hold. `to_entry` is a
 * Merkle path within the command's log entry, and `to_head` is a Merkle path within the head's
 * tree. `chain` is the *chain hash*, the running hash over all log entries so far.
 *
 *   command, result --to_entry--> root of the entry --> chain --> leaf --.
 *                                                                        +--to_head--> head --> ...
 *   or a hold that the ledger has ended ------------------------> leaf --'
 */
#ifndef HOLDFAST_TOOLS_REPLAY_PROOF_H
#define HOLDFAST_TOOLS_REPLAY_PROOF_H

#include "proto/message/command.h"
#include "proto/message/result.h"

enum {
    /* This size in bytes is enough for any command that ends a call. */
    PROOF_COMMAND_MAX = 2048 + PROTO_BATCH_GROUPS_BYTES,
    /* A proof holds at most this many heads: the head that covers the charge, and later ones. That
     * is enough for more than a year of hourly heads. */
    PROOF_HEADS_MAX = 10000,
    PROOF_TEXT_MAX = 2 * 1024 * 1024, /* A proof file has at most this many bytes. */
    PROOF_WHY = 320,
};

/* Holds one proof. This struct is too large for the stack. */
struct proof {
    /* If true, no command ended the call: its hold timed out. The proof then starts from the field
     * `ending`, and `command` and `result` are unused. */
    bool by_ledger;
    /* If `by_ledger` is true, `ending` describes the hold that timed out, and its charge. Otherwise
     * only ending.index and ending.time_us are set: the index and time of the command's log
     * entry. */
    struct proto_ending ending;
    uint32_t command_n, result_n;
    uint8_t command[PROOF_COMMAND_MAX], result[PROTO_RESULT_MAX];
    struct proto_path to_entry, to_head;
    uint64_t term;
    int64_t clock_us;
    struct proto_hash before; /* This is the chain hash before the charge's log entry. */
    uint32_t heads;
    struct proto_head_row head[PROOF_HEADS_MAX];
    /* `end` is the hash of the last head, as the proof file states it. proof_check() verifies
     * it. */
    struct proto_hash end;
};

enum proof_way { PROOF_SETTLED, PROOF_ESTIMATED, PROOF_RELEASED, PROOF_OPERATOR, PROOF_LEDGER };

/* Describes the charge that a valid proof establishes. */
struct proof_charge {
    /* `what` identifies the call, and has its cost and fee. what.cost excludes any amount that the
     * ledger wrote off instead of charging it. */
    struct proto_ending what;
    int64_t charged; /* This is the sum of the cost and the fee. */
    enum proof_way way;
};

/* Prints the proof to t. The text has at most PROOF_TEXT_MAX bytes. */
void proof_print(struct proto_text *t, const struct proof *p);
/* Parses a proof whose lines end with LF. On failure, it returns false with the line and the cause
 * in `why`. */
bool proof_read(struct proof *p, struct proto_str text, char why[PROOF_WHY]);
/* Recomputes all hashes from the charge to the last head. It also fills in the fields of p->head
 * that a proof file omits, such as each head's hash. If the last hash equals p->end, it describes
 * the charge in *out and returns true. On failure, it returns false with the cause in `why`. The
 * caller must still compare p->end with a head that it trusts. */
bool proof_check(struct proof *p, struct proof_charge *out, char why[PROOF_WHY]);

#endif
