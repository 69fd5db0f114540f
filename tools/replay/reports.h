/* SPDX-License-Identifier: Apache-2.0
 * Checks the usage store, from which reports and statements come. The calls of the executed entries
 * go into a temporary store. When the replay reaches the last entry of the audited store, the two are
 * compared (ledger/usage/compare.h).
 *
 * The books do not depend on reports. So nothing here changes the verdict, whatever fails.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_REPORTS_H
#define HOLDFAST_TOOLS_REPLAY_REPORTS_H

#include "ledger/usage/compare.h"

#include <sys/stat.h>

struct replay;

enum reports_result {
    REPORTS_OFF, /* --usage makes a store, so none is checked. */
    REPORTS_PENDING,
    REPORTS_EQUAL,
    REPORTS_DIFFER,      /* Rows differ, or `cause` names damage. */
    REPORTS_NOT_CHECKED, /* `cause` says why. */
};

struct replay_reports {
    enum reports_result result;
    struct store_why cause;
    struct usage_mark at; /* The audited store ends here. */
    struct usage_comparison comparison;
    struct usage_notes notes;
    uint64_t known; /* The start's store has the calls up to this entry. */
    bool pinned;    /* The audited store is in a read transaction, so `at` is final. */
    bool unlocked;  /* It is read without locks, and `file` shows whether it has changed. */
    struct stat file;
};

/* Call this when the machine stands at the start. */
void reports_begin(struct replay *r);
void reports_note(struct replay_reports *k, const struct core_call *call);
/* Call this after each entry. */
void reports_follow(struct replay *r);
/* Call this at the end of the log. */
void reports_end(struct replay *r);
void reports_close(struct replay_reports *k);

#endif
