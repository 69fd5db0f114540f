/* SPDX-License-Identifier: Apache-2.0
 * Runs the daily job in a child process of low priority. So a crash on damaged data is recorded, and
 * the job can be stopped in any step when the ledger's disk fills, or at SIGINT or SIGTERM.
 */
#ifndef HOLDFAST_LEDGER_DAILY_SUPERVISOR_H
#define HOLDFAST_LEDGER_DAILY_SUPERVISOR_H

#include "ledger/daily/job.h"

#define DAILY_INTERRUPTED "it was interrupted"

/* Afterwards j->record has the outcome. It fails only if the record cannot be written or read. */
int daily_supervise(struct daily_job *j, struct store_why *why);

#endif
