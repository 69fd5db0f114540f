/* SPDX-License-Identifier: Apache-2.0
 * Runs holdfast-replay on the job's new backup, and reads the reports that it leaves in backups.
 */
#ifndef HOLDFAST_LEDGER_DAILY_REPLAY_H
#define HOLDFAST_LEDGER_DAILY_REPLAY_H

#include "ledger/daily/job.h"

/* Audits j->fresh from `start`, or from entry 1 if that is NULL. `expected` is a digest, or "".
 * -EBADMSG: the books differ from the log. -ESTALE: the fault is in `start`. */
int daily_replay(const struct daily_job *j, const struct daily_backup *start, const char *expected,
                 struct store_why *why);
/* Gives the digest in a backup's report. Returns false if it has none. */
bool daily_replay_digest(const struct daily_backup *b, char out[DAILY_DIGEST_MAX]);

/* What a backup's report says about its usage store. All is zero if it says nothing. */
struct daily_reports {
    bool equal, differ;
    bool start_lacks; /* The start's store could not vouch for some days. */
    char day[16];     /* of the first difference; "": the store is damaged */
};
struct daily_reports daily_replay_reports(const struct daily_backup *b);

#endif
