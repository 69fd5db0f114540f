/* SPDX-License-Identifier: Apache-2.0
 * Prints, parses and checks the Merkle proof that one charge is in the ledger (F59), without any
 * I/O. The proof leads to a *head*, a hash that the ledger publishes (proto/head.h). docs/proofs.md
 * has the format.
 * edge/web/app/proof.js is a second implementation of reading and checking.
 *
 *   command, result --to_entry--> root of the entry --> chain --> leaf --.
 *                                                                        +--to_head--> head --> ...
 *   or a hold that the ledger has ended ------------------------> leaf --'
 */
#ifndef HOLDFAST_TOOLS_REPLAY_PROOF_H
#define HOLDFAST_TOOLS_REPLAY_PROOF_H

#include "proto/command.h"
#include "proto/result.h"

enum {
    /* This size in bytes is enough for any command that ends a call. */
    PROOF_COMMAND_MAX = 2048 + PROTO_BATCH_GROUPS_BYTES,
    /* A proof holds at most this many heads: the head that covers the charge, and later ones. That
     * is enough for more than a year of hourly heads. */
    PROOF_HEADS_MAX = 10000,
    PROOF_TEXT_MAX = 2 * 1024 * 1024, /* A proof file has at most this many bytes. */
    PROOF_WHY = 320,
};

/* This struct is too large for the stack. */
struct proof {
    /* If true, the ledger ended the hold by timeout, so the proof covers `ending` instead of a
     * command. */
    bool by_ledger;
    /* ending.index and ending.time_us are set even if by_ledger is false. */
    struct proto_ending ending;
    uint32_t command_n, result_n;
    uint8_t command[PROOF_COMMAND_MAX], result[PROTO_RESULT_MAX];
    struct proto_path to_entry, to_head;
    uint64_t term;
    int64_t clock_us;
    struct proto_hash before; /* This is the chain hash before the charge's log entry. */
    uint32_t heads;
    struct proto_head_row head[PROOF_HEADS_MAX];
    struct proto_hash end; /* The file claims that the last head has this hash. */
};

enum proof_way { PROOF_SETTLED, PROOF_ESTIMATED, PROOF_RELEASED, PROOF_OPERATOR, PROOF_LEDGER };

/* Describes the charge that a valid proof establishes. */
struct proof_charge {
    struct proto_ending what; /* what.cost excludes the part that was written off. */
    int64_t charged;          /* This is the sum of the cost and the fee. */
    enum proof_way way;
};

/* Prints the proof to t. The text has at most PROOF_TEXT_MAX bytes. */
void proof_print(struct proto_text *t, const struct proof *p);
/* Parses a proof whose lines end with LF. On failure, it returns false with the line and the cause
 * in `why`. */
bool proof_read(struct proof *p, struct proto_str text, char why[PROOF_WHY]);
/* Recomputes all hashes, and fills in the derived fields of p->head. Returns true if the charge
 * leads to the hash p->end. The caller must still compare p->end with a head that it trusts. */
bool proof_check(struct proof *p, struct proof_charge *out, char why[PROOF_WHY]);

#endif
