/* SPDX-License-Identifier: Apache-2.0
 * What a node tells another one about itself. Every message carries it, beside what consensus says:
 * - the highest feature level of the node's program
 * - whether its disk is nearly full, or slow
 * - the hash chain of its state at one index, so that a difference between two states is noticed
 *   while both run
 * - where its client port is: a node that has joined is not in the others' cluster.conf
 * - whom it takes for the leader, when that one asks
 * - which migration its log has, if any (ledger/node/lineage.h)
 * - what it remembers of the other nodes (gone_back.h).
 * Newer programs may append fields; older programs skip them.
 */
#ifndef HOLDFAST_LEDGER_RAFT_NOTICE_H
#define HOLDFAST_LEDGER_RAFT_NOTICE_H

#include "ledger/store/witness.h"
#include "proto/wire/wire.h"

enum {
    NOTICE_MAX = 512,      /* bytes of a notice that is encoded here */
    NOTICE_TAKE_MAX = 512, /* bytes of a notice that is accepted */
};

enum notice_flag {
    NOTICE_DISK_SHORT = 1, /* the sender's disk is nearly full */
    NOTICE_DOUBT = 2, /* another node's chain differs, and the sender cannot tell which is right */
    NOTICE_NO_LEDGER = 4,  /* the sender has not applied the genesis */
    NOTICE_GONE_BACK = 8,  /* the sender has gone back to an old copy, and has not caught up */
    NOTICE_COURIER = 16,   /* the sender leads, and has just heard the idle courier */
    NOTICE_DISK_SLOW = 32, /* the sender's disk is slow or hangs (ledger/node/slow_disk.h) */
    NOTICE_YIELDS = 64,    /* the sender hears the majority of a cluster that this one has replaced */
};

/* The last entry of a log. */
struct notice_tip {
    uint64_t index, term;
};

struct notice_memory {
    bool given;            /* false: the sender's version has none, and all is 0 */
    struct notice_tip tip; /* of the sender */
    /* Of the receiver: */
    uint64_t incarnation, sequence; /* its last message that the sender has taken */
    uint64_t acknowledged;          /* in the sender's term, if the sender leads; else 0 */
    uint64_t held_term;             /* of the entry that its row names; 0: not known */
    struct witness witness;
};

struct notice {
    uint32_t level;   /* highest feature level that the sender's program knows */
    uint32_t flags;   /* enum notice_flag; unknown ones are ignored */
    uint64_t applied; /* last entry that the sender has applied */
    uint64_t index;   /* of `chain`, at most `applied`; 0: there is no chain */
    struct proto_hash chain;
    struct proto_str client; /* "host:port" */
    /* Rounds by which a leader makes sure that it still leads (ledger/node/round.h): */
    uint64_t term;    /* of the sender */
    uint64_t asks;    /* number of the sender's newest round, if it leads this term; else 0 */
    uint64_t answers; /* the newest round of the receiver in this term that the sender knows of */
    /* If b675346 began the log: its last entry, and the id of the migration. Else 0. */
    uint64_t migrated, migration;
    struct notice_memory memory;
};

/* A binary field of the message's head. */
void notice_put(struct proto_writer *w, const struct notice *n);
bool notice_get(struct proto_reader *r, struct notice *n);

#endif
