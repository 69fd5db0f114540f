/* SPDX-License-Identifier: Apache-2.0
 * Chooses where the audit of a new backup begins. It takes the first of these that is possible:
 *
 * 1. A good backup, which is checked by the stored digest. This is the usual day.
 * 2. Entry 1. This comes first if earlier audits had to assume a state, and the history is back.
 * 3. The new backup itself, whose state is then assumed.
 *
 * Past days of the usage store are compared with the start's store. So a backup whose store differed
 * is no start, and a finding stands until the store is fixed.
 */
#include "ledger/daily/replay.h"

#include <errno.h>
#include <inttypes.h>

/* Without a record, the audits before a backup are unknown. */
static bool is_proved_from_entry_1(const struct daily_record *r)
{
    return r->index > 0 && r->assumed == 0;
}

static bool can_begin_at_entry_1(struct daily_job *j)
{
    return !j->record.accepted && daily_log_reaches(j, 1);
}

/* Returns whether the audit that has just run from `start` took usage on trust. */
static bool has_trusted_usage(const struct daily_job *j, const struct daily_backup *start)
{
    const struct daily_reports found = daily_replay_reports(&j->fresh);
    if (found.start_lacks)
        return true;
    return (found.equal || found.differ) && !daily_replay_reports(start).equal;
}

/* Audits the whole log instead. If that cannot be done, the shorter audit runs again and counts. */
static int check_all_usage(struct daily_job *j, const struct daily_backup *start,
                           const char *expected, struct store_why *why)
{
    const int rv = daily_replay(j, NULL, j->record.digest, why);
    if (rv == 0 || rv == -EBADMSG)
        return rv;
    return daily_replay(j, start, expected, why);
}

/* Returns -ESTALE if no earlier backup can be the start. */
static int from_earlier(struct daily_job *j, struct daily_audit *out, struct store_why *why)
{
    char digest[DAILY_DIGEST_MAX];
    for (unsigned i = 0; i < j->n_earlier; i++) {
        const struct daily_backup *start = &j->earlier[i];
        const bool is_on_record = start->m.index <= (uint64_t)j->record.index;
        if (!j->clears_drift && daily_replay_reports(start).differ)
            continue;
        if (!daily_log_reaches(j, start->m.index + 1) ||
            (!is_on_record && !daily_replay_digest(start, digest)))
            continue;
        const char *expected = is_on_record ? j->record.digest : digest;
        int rv = daily_replay(j, start, expected, why);
        if (rv == 0 && has_trusted_usage(j, start) && can_begin_at_entry_1(j))
            rv = check_all_usage(j, start, expected, why);
        if (rv == -ESTALE) {
            (void)store_why_set(&j->flaw, 0, "an earlier backup is damaged or changed: %s",
                                start->path);
            continue;
        }
        j->kept = i;
        out->assumed = is_on_record ? j->record.assumed : (int64_t)start->m.index;
        out->accepted = j->record.accepted;
        return rv;
    }
    return -ESTALE;
}

static int from_itself(struct daily_job *j, struct daily_audit *out, struct store_why *why)
{
    const int rv = daily_replay(j, &j->fresh, "", why);
    out->assumed = (int64_t)j->fresh.m.index;
    return rv == -ESTALE ? -EBADMSG : rv;
}

static int from_best_start(struct daily_job *j, struct daily_audit *out, struct store_why *why)
{
    const bool can_prove_more = !is_proved_from_entry_1(&j->record) && can_begin_at_entry_1(j);
    if (!can_prove_more) {
        const int rv = from_earlier(j, out, why);
        if (rv != -ESTALE)
            return rv;
    }
    if (can_prove_more || can_begin_at_entry_1(j))
        return daily_replay(j, NULL, j->record.digest, why);
    const bool is_known_gap = j->has_gap || j->accepts_gap;
    if (!is_known_gap && (j->record.index > 0 || j->n_earlier > 0))
        (void)store_why_set(&j->flaw, 0,
                            "the audits have a gap before entry %" PRIu64
                            ", because the last backup or the entries after it are missing",
                            j->fresh.m.index);
    out->accepted = j->record.accepted;
    return from_itself(j, out, why);
}

/* Any client reads the flaw, so it names no organisation and no amount. */
static void note_reports(struct daily_job *j)
{
    const struct daily_reports found = daily_replay_reports(&j->fresh);
    if (!found.differ)
        return;
    const char *advice = "'holdfastctl replay' on its machine prints the rows and the fix";
    if (!daily_log_reaches(j, 1))
        advice = "the backup's " DAILY_REPORT " has the rows; seed the node again";
    if (found.day[0])
        (void)store_why_set(&j->flaw, 0, "the usage store differs from the log on %s; %s",
                            found.day, advice);
    else
        (void)store_why_set(&j->flaw, 0, "the usage store is damaged; %s", advice);
}

/* A rebuild may have corrected the books that the operator had accepted. */
static bool follows_whole_log(struct daily_job *j, struct store_why *why)
{
    return j->record.accepted && daily_log_reaches(j, 1) && daily_replay(j, NULL, "", why) == 0;
}

int daily_audit(struct daily_job *j, struct daily_audit *out, struct store_why *why)
{
    *out = (struct daily_audit){0};
    int rv = from_best_start(j, out, why);
    /* Replay reports a damaged file just as it reports drift, and a run rereads only some files. */
    if (rv == -EBADMSG && daily_log_reread(j, why) != 0)
        return -EUCLEAN;
    if (rv == -EBADMSG && j->clears_drift && follows_whole_log(j, why)) {
        *out = (struct daily_audit){0};
        rv = 0;
    }
    if (rv == -EBADMSG && j->clears_drift) {
        out->accepted = true;
        rv = from_itself(j, out, why);
    }
    if (rv == 0 && !daily_replay_digest(&j->fresh, out->digest))
        return store_why_set(why, -EIO, "holdfast-replay has printed no digest");
    if (rv == 0)
        note_reports(j);
    return rv;
}
