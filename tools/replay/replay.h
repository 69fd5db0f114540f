/* SPDX-License-Identifier: Apache-2.0
 * One replay: what the files of this folder share in the scanning process.
 *
 *   main.c      forks the scanning process, and judges its death by a signal
 *   run.c       the steps: to the state's index, compare there, to the end of the log
 *   start.c     the beginning: entry 1, or an earlier backup
 *   execute.c   one entry: applied, and its chain compared with what others noted
 *   old_log.c   the entries of b675346, in a migrated log
 *   compare.c   machine and books against the node's state
 *   digest.c    the hash of the chain and the whole state
 *   committed.c the entries after the checkpoint that the sums include
 *   reports.c   the usage store against the log
 *   spend.c     the sums by team, key or customer
 *   judge.c     what can be said only at the end
 *   report.c    the output, from what the others have left here
 *
 * --prove goes another way: proof_command.c, prove.c and tracer.c.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_REPLAY_H
#define HOLDFAST_TOOLS_REPLAY_REPLAY_H

#include "ledger/copy/disk_machine.h"
#include "ledger/store/diverged.h"
#include "tools/replay/books.h"
#include "tools/replay/leaders.h"
#include "tools/replay/options.h"
#include "tools/replay/rates.h"
#include "tools/replay/reports.h"
#include "tools/replay/restores.h"
#include "tools/replay/source.h"
#include "tools/replay/spend.h"
#include "tools/replay/usage.h"
#include "tools/replay/verdict.h"

enum replay_phase { REPLAY_OPENING, REPLAY_EXECUTING, REPLAY_COMPARING, REPLAY_TAIL, REPLAY_DONE };

/* How far the scanning process is, in memory that it shares with its parent. Damaged LMDB pages may
 * end the scan by a signal; then this says where. */
struct replay_trace {
    volatile int phase;        /* enum replay_phase */
    volatile uint64_t index;   /* of the last entry executed */
    volatile bool cannot_open; /* Damage may be the cause, whatever the verdict is. */
};

/* What the report needs. */
struct replay_facts {
    uint64_t migrated; /* the last entry of b675346; 0: there are none */
    uint64_t entries, commands, refused, holds_expired;
    /* The machine at the index of the node's state, and at the end of the log. clock_us: replicated
     * time (core_machine_time). */
    struct core_position applied, last;
    /* The same at the backup of --from-backup (else all zero), and at the last committed entry. */
    struct core_position start, committed;
    struct proto_uuid start_cluster;        /* that took that backup */
    struct proto_hash start_digest, digest; /* at `start`, and at `applied` */
    uint64_t confirmed;    /* up to here the chain is equal to the state's, a later leader's or the
                           given head */
    bool compared;         /* with the node's state, which was equal unless the verdict says */
    uint64_t records;      /* equal in machine and state */
    uint64_t records_dead; /* in the machine only: the node has deleted them already */
    uint32_t open_holds;   /* at `applied` */
    bool at_kept, head_met, digest_met, receipt_met;
    bool tail_replaced;      /* the node replaced entries of the tail while they were read */
    bool marked;             /* the node is marked as diverged ... */
    char mark[DIVERGED_MAX]; /* ... with these words */
    double seconds;
    char receipt[4096]; /* the command and its result as JSON */
};

struct replay {
    const struct replay_options *o;
    struct replay_trace *trace;
    struct replay_verdict verdict;
    struct replay_facts facts;
    struct replay_source source;
    struct disk_machine machine;
    struct state_store *scratch; /* the machine's store; NULL: its records fit into memory */
    size_t changed_records;      /* so many changed ones are written to the scratch */
    struct replay_restores restores;
    struct replay_books books;
    struct replay_rates rates; /* only with --rates */
    struct replay_usage usage;
    struct replay_reports reports;
    struct replay_spend spend;     /* only if the options itemise */
    int64_t start_latest_us;       /* the latest time of the entries up to facts.start */
    struct replay_leaders leaders; /* those that named another chain */
    const struct log_entry *entry; /* the one that is being executed */
    bool began;                    /* false: there is only a verdict to report */
    bool tail;                     /* past the last committed entry */
    struct term_runs tail_terms;   /* of the entries executed there, to see whether they change */
    bool progress;                 /* show it on stderr */
    uint64_t started_ns, progress_ns, progress_commands;
};

#endif
