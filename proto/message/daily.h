/* SPDX-License-Identifier: Apache-2.0
 * What a node publishes about its daily backup and audit (ledger/daily). Its status has two facts:
 *
 *   backup_STATE   the time of the last good backup, and the problem as text
 *   audited        the time up to which the books are audited, and a text if an audit found drift
 *                  or a fork.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_DAILY_H
#define HOLDFAST_PROTO_MESSAGE_DAILY_H

#include "proto/base/types.h"

#define DAILY_FACT_BACKUP "backup_"
#define DAILY_FACT_AUDITED "audited"
#define DAILY_TEXT_DRIFT "drift was found"
#define DAILY_TEXT_FORK "a fork was found"
#define DAILY_PROBLEM_FORK "the log does not continue one of the backups"
/* Each node has a subfolder in the folder for backups. This format takes that and the node's id. */
#define DAILY_NODE_FOLDER "%s/node-%u"

/* A scheduler offers the job a start once in each such period of the clock. */
enum { DAILY_TICK_S = 600 };

/* The providers whose bills can be compared (daily_bill.h). */
enum daily_account { DAILY_OPENAI, DAILY_ANTHROPIC, DAILY_ACCOUNTS };

/* The states from DAILY_FLAWED on need attention. */
enum daily_state {
    DAILY_OFF,
    DAILY_WAITING, /* The job is on, and has not run yet. */
    DAILY_OK,
    DAILY_FLAWED, /* The new backup is good, but an earlier one is damaged, or entries are lost. */
    DAILY_SKIPPED,
    DAILY_FAILED,
    DAILY_OVERDUE,
    DAILY_STATES,
};

struct daily_facts {
    enum daily_state state;
    int64_t backup_us, audited_us; /* 0: none yet */
    bool drift;
    bool forked;        /* The log does not continue one of the node's backups. */
    bool chosen_folder; /* The backups go to a folder that is not the default. */
    uint64_t machine;   /* as in proto/message/lone.h; 0: not known */
    char problem[PROTO_REASON_MAX + 1];
    char bills[DAILY_ACCOUNTS][PROTO_REASON_MAX + 1]; /* as in daily_bill.h; "": not connected */
};

const char *daily_state_name(enum daily_state state);
/* Returns false, and leaves *out alone, if no state has this name. */
bool daily_state_parse(struct proto_str name, enum daily_state *out);

#endif
