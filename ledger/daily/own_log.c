/* SPDX-License-Identifier: Apache-2.0
 * Checks the node's own log before an audit. A backup copies only the entries since the last one, so
 * nothing else reads the older ones until somebody needs them. Each run reads the next
 * portion, and begins again at the log's start when it has reached the end.
 */
#include "ledger/daily/job.h"

#include "ledger/copy/damage.h"
#include "ledger/store/files.h"
#include "ledger/store/log_damage.h"
#include "ledger/store/log_mark.h"

#include <errno.h>
#include <sys/param.h>

/* A busy log grows by more than DAILY_REREAD_MB a day, so a fixed portion would never reach its end. */
enum { PORTIONS_MAX = 30 };

/* The entries up to the backup's last one are committed, so the node does not replace them. */
static int reread_portion(struct daily_job *j, const char *dir, struct store_why *why)
{
    struct log_store *log;
    int rv = log_store_open(&log, dir, LOG_STORE_LIVE, NULL, why);
    if (rv)
        return rv;
    const uint64_t last = j->fresh.m.index;
    uint64_t next = (uint64_t)j->record.log_verified + 1;
    if (next < log_store_first(log) || next > last)
        next = log_store_first(log);
    const uint64_t share_bytes = log_store_bytes(log) / PORTIONS_MAX;
    rv = log_reread(log, &next, last, MAX(share_bytes, (uint64_t)DAILY_REREAD_MB << 20), why);
    log_store_close(log);
    j->record.log_verified = (int64_t)(next - 1);
    if (next > last)
        j->record.log_verified = 0;
    return rv;
}

int daily_own_log_check(struct daily_job *j, struct store_why *why)
{
    char dir[PATH_MAX];
    int hold = -1;
    int rv = log_store_hold(files_path(j->config->data, "log", dir), &hold, why);
    if (rv == 0)
        rv = reread_portion(j, dir, why);
    log_store_unhold(hold);
    if (rv == 0 && log_damage_is_marked(dir))
        rv = store_why_set(why, -EUCLEAN, "a reader has met a damaged entry");
    if (rv == -EUCLEAN)
        return damage_report_log(j->config->data, why);
    return rv;
}
