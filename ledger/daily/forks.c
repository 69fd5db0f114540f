/* SPDX-License-Identifier: Apache-2.0
 * Finds backups of this cluster that its log does not continue. A restore gives the cluster a new
 * UUID, so such a *fork* means that the machine was put back to a snapshot, and has lost entries.
 * The record went back with it, so the lost backups are newer than the record's last good one.
 */
#include "ledger/daily/job.h"

/* The log has continued the other backups at the last good run. So a usual day reads none. */
static bool is_in_doubt(const struct daily_job *j, const struct daily_backup *b)
{
    const struct daily_record *r = &j->record;
    return r->fork[0] || b->m.taken_us > r->backup_us || b->m.index > (uint64_t)r->index;
}

/* An audit that began at a fork would report drift. */
static void forget_as_start(struct daily_job *j, const struct daily_backup *b)
{
    unsigned n = 0;
    for (unsigned i = 0; i < j->n_earlier; i++)
        if (strcmp(j->earlier[i].path, b->path) != 0)
            j->earlier[n++] = j->earlier[i];
    j->n_earlier = n;
}

static void look_at(struct daily_job *j, const struct daily_backup *b)
{
    if (strcmp(b->path, j->fresh.path) == 0 || !is_in_doubt(j, b))
        return;
    enum daily_descent descent = daily_log_descent(j, b);
    /* A known fork stays one when the node trims the entries that have shown it. */
    if (descent == DAILY_UNDECIDED && strcmp(b->path, j->record.fork) == 0)
        descent = DAILY_FORKED;
    if (descent != DAILY_FORKED)
        return;
    forget_as_start(j, b);
    if (b->m.taken_us > j->fork.m.taken_us)
        j->fork = *b;
}

void daily_forks_find(struct daily_job *j)
{
    daily_folder_visit(j, look_at);
    memcpy(j->record.fork, j->fork.path, sizeof j->record.fork);
    if (j->fork.path[0] && !j->flaw.text[0])
        j->flaw = (struct store_why){DAILY_PROBLEM_FORK};
}
