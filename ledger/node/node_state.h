/* SPDX-License-Identifier: Apache-2.0
 * A node's state, for the files of this folder that act on it: each field belongs to the file of its
 * noun. The host may read it: for metrics, and for the simulator's checks.
 */
#ifndef HOLDFAST_LEDGER_NODE_NODE_STATE_H
#define HOLDFAST_LEDGER_NODE_NODE_STATE_H

#include "ledger/node/addresses.h"
#include "ledger/node/checkpoint.h"
#include "ledger/node/clock_guard.h"
#include "ledger/node/crowd.h"
#include "ledger/node/disk_space.h"
#include "ledger/node/divergence.h"
#include "ledger/node/exit.h"
#include "ledger/node/handover.h"
#include "ledger/node/intake.h"
#include "ledger/node/io.h"
#include "ledger/node/members.h"
#include "ledger/node/progress.h"
#include "ledger/node/quarantine.h"
#include "ledger/node/reads.h"
#include "ledger/node/round.h"
#include "ledger/node/slow_disk.h"
#include "ledger/node/token_reset.h"
#include "ledger/node/view.h"
#include "ledger/report/counters.h"
#include "ledger/report/drift.h"

enum { NODE_REDIAL_MS = 2000 /* between two checks of the connections to the other nodes */ };

struct node {
    const struct node_config *config;
    struct node_io io;
    struct pump *pump;
    struct core_machine *machine;
    struct view view;
    struct addresses addresses;

    /* Requests and what becomes of them. */
    struct intake intake;
    struct reads reads;
    struct round round;
    struct crowds crowds;
    uint8_t *answer;               /* PROTO_ANSWER_MAX bytes */
    uint64_t query_rows;           /* in all answers so far, except those about usage */
    char reason[PROTO_REASON_MAX]; /* why a command was not proposed */
    uint64_t gather_until_ms;      /* the next entry with few commands waits until then */
    bool lone;                     /* the last entry had at most one command */
    uint64_t genesis_term;         /* in this term we proposed the genesis */

    /* The state on disk, and what is counted beside it. */
    struct checkpoint checkpoint;
    uint64_t trail; /* entries before the checkpoint that are never trimmed */
    struct drift drift;
    struct counters counters;

    /* Policies. */
    struct members members;
    struct handover handover;
    struct divergence divergence;
    struct quarantine quarantine;
    struct clock_guard clock;
    struct disk_space disk;
    struct slow_disk slow_disk;
    struct stall stall;
    struct token_reset token_reset;
    bool hears_former_majority; /* The host sets this (ledger/server/retirement.h). */
    struct progress progress; /* of the followers, while we lead */
    uint64_t redial_ms;       /* the connections to the other nodes are checked next */
    struct {
        uint64_t node, ms;
    } seeding; /* the last node that asked for a copy or for entries, and when; 0: none */

    /* The end. */
    bool stopping;
    uint64_t stop_by_ms;
    bool failed;
    enum node_exit exit;
};

#endif
