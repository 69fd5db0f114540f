/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/reports.h"

#include "ledger/copy/state_copy.h"
#include "ledger/store/files.h"
#include "tools/replay/backup.h"
#include "tools/replay/replay.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#define STORE "usage/usage.sqlite"

enum {
    /* A reader makes a running node's write-ahead log grow. So the store is pinned only when the
     * replay is this close to it. */
    NEAR_ENTRIES = 20000,
    CALLS_BYTES = 256 << 20, /* The temporary store keeps so many bytes of calls for adjustments. */
};

static void conclude(struct replay_reports *k, enum reports_result result, const char *what,
                     const char *cause)
{
    k->result = result;
    (void)store_why_set(&k->cause, 0, "%s%s", what, cause);
    reports_close(k);
}

/* A node that starts during the replay writes to a store that we read without locks. */
static bool has_changed(const struct replay *r)
{
    const struct replay_reports *k = &r->reports;
    char path[PATH_MAX];
    struct stat now;
    return k->unlocked && (stat(files_path(r->o->dir, STORE, path), &now) != 0 ||
                           memcmp(&now.st_mtim, &k->file.st_mtim, sizeof now.st_mtim) != 0);
}

/* Ends the check if one of the stores has failed. */
static bool is_sound(struct replay *r)
{
    struct replay_reports *k = &r->reports;
    const struct usage_comparison *c = &k->comparison;
    if (has_changed(r))
        conclude(k, REPORTS_NOT_CHECKED, "the usage store was written meanwhile", "");
    else if (c->audited->db.damaged)
        conclude(k, REPORTS_DIFFER, "the usage store is damaged: ", c->audited->db.why.text);
    else if (c->audited->db.failed)
        conclude(k, REPORTS_NOT_CHECKED,
                 "the usage store cannot be read: ", c->audited->db.why.text);
    else if (c->added->db.failed)
        conclude(k, REPORTS_NOT_CHECKED,
                 "the log's sums cannot be kept in $TMPDIR: ", c->added->db.why.text);
    return k->result == REPORTS_PENDING;
}

static struct proto_span span_between(int64_t a_us, int64_t b_us)
{
    return (struct proto_span){MIN(a_us, b_us), MIN(MAX(a_us, b_us), USAGE_NEVER_US) + 1};
}

/* ---- the start ---- */

static void open_start(struct replay *r)
{
    struct usage_comparison *c = &r->reports.comparison;
    char path[PATH_MAX];
    c->start = usage_store_new_reader(files_path(r->o->from_backup, STORE, path), USAGE_READ_ALONE);
    if (c->start)
        usage_store_pin(c->start);
    if (c->start && c->start->db.failed) {
        usage_store_free(c->start);
        c->start = NULL;
    }
    if (c->start)
        r->reports.known = c->start->at.index;
    c->added->earlier = c->start;
}

/* Returns the time of the calls that the audited store and the expected sums do not both cover. */
static struct proto_span unknown_to_start(const struct replay *r)
{
    const struct replay_reports *k = &r->reports;
    const struct usage_store *start = k->comparison.start;
    if (!r->o->from_backup)
        return (struct proto_span){0};
    if (!start)
        return span_between(0, r->facts.start.clock_us);
    if (k->at.index < start->at.index)
        return span_between(k->at.time_us, start->at.time_us);
    if (k->at.index > start->at.index && start->at.index < r->facts.start.index)
        return span_between(start->at.time_us, r->facts.start.clock_us);
    return (struct proto_span){0};
}

/* This reads the whole file, so it is asked only before a difference is blamed on the other store. */
static bool start_is_intact(const struct replay *r)
{
    char path[PATH_MAX];
    struct backup_manifest m;
    struct store_why why;
    return backup_manifest_read(r->o->from_backup, &m, &why) == 0 &&
           state_copy_check(files_path(r->o->from_backup, STORE, path), m.usage_bytes, &m.usage_sum,
                            &why) == 0;
}

/* ---- the log's calls ---- */

void reports_note(struct replay_reports *k, const struct core_call *call)
{
    if (k->result == REPORTS_PENDING && call->index > k->known)
        usage_note(&k->notes, call);
}

static void store_notes(struct replay *r)
{
    struct replay_reports *k = &r->reports;
    struct usage_store *added = k->comparison.added;
    struct base_buf *facts = &k->notes.facts;
    const struct usage_span span = {added->at,
                                    {r->machine.at.index, core_machine_time(r->machine.core)}};
    const int64_t aged_us = k->comparison.audited->rollup.aged_us;
    usage_store_begin(added, MIN(aged_us, USAGE_NEVER_US));
    usage_store_take(added, &span, (struct proto_str){facts->base, (uint32_t)facts->end});
    base_buf_clear(facts);
    if (k->notes.lost)
        usage_db_fail(&added->db, "out of memory");
    added->db.failed = !usage_store_commit(added);
}

static void compare(struct replay *r)
{
    struct replay_reports *k = &r->reports;
    struct usage_comparison *c = &k->comparison;
    store_notes(r);
    c->before_start = unknown_to_start(r);
    usage_compare(c);
    if (!is_sound(r))
        return;
    if (c->start && (c->start->db.failed || (c->rows > 0 && !start_is_intact(r)))) {
        c->days = c->rows = 0;
        c->excused[USAGE_EXCUSE_START] = span_between(0, k->at.time_us);
        conclude(k, REPORTS_NOT_CHECKED, "the usage store of the start is damaged", "");
    } else {
        conclude(k, c->rows > 0 ? REPORTS_DIFFER : REPORTS_EQUAL, "", "");
    }
}

/* ---- the audited store ---- */

static void pin(struct replay_reports *k)
{
    usage_store_pin(k->comparison.audited);
    k->at = k->comparison.audited->at;
    k->pinned = true;
}

static bool is_near(const struct replay *r)
{
    return r->reports.at.index <= r->machine.at.index + NEAR_ENTRIES;
}

static void pin_if_near(struct replay *r)
{
    struct replay_reports *k = &r->reports;
    pin(k);
    if (!is_sound(r) || is_near(r))
        return;
    (void)usage_db_end(&k->comparison.audited->db);
    k->pinned = false;
}

/* A restore takes only the main file of a backup's store, so only that is read there. */
static enum usage_access access_to(const struct replay *r)
{
    char path[PATH_MAX];
    if (replay_is_backup(r->o->dir) || access(files_path(r->o->dir, STORE "-wal", path), F_OK) != 0)
        return USAGE_READ_ALONE;
    return r->o->copy ? USAGE_READ_COPY : USAGE_READ_LIVE;
}

void reports_begin(struct replay *r)
{
    struct replay_reports *k = &r->reports;
    struct usage_comparison *c = &k->comparison;
    char path[PATH_MAX];
    if (stat(files_path(r->o->dir, STORE, path), &k->file) != 0) {
        if (errno == ENOENT)
            conclude(k, REPORTS_NOT_CHECKED, "there is no usage store", "");
        else
            conclude(k, REPORTS_NOT_CHECKED, "the usage store cannot be read: ", strerror(errno));
        return;
    }
    const enum usage_access how = access_to(r);
    k->unlocked = how != USAGE_READ_LIVE;
    k->result = REPORTS_PENDING;
    c->org = r->o->has_org ? &r->o->org : NULL;
    c->audited = usage_store_new_reader(path, how);
    c->added = usage_store_new_temporary(CALLS_BYTES);
    if (!c->audited || !c->added) {
        conclude(k, REPORTS_NOT_CHECKED, "out of memory", "");
        return;
    }
    if (r->o->from_backup)
        open_start(r);
    reports_follow(r);
}

void reports_follow(struct replay *r)
{
    struct replay_reports *k = &r->reports;
    if (k->result == REPORTS_PENDING && !k->pinned && is_near(r))
        pin_if_near(r);
    if (k->result != REPORTS_PENDING)
        return;
    if (r->machine.at.index >= k->at.index) {
        compare(r);
    } else if (k->notes.facts.end >= USAGE_BATCH_BYTES) {
        store_notes(r);
        (void)is_sound(r);
    }
}

void reports_end(struct replay *r)
{
    struct replay_reports *k = &r->reports;
    if (k->result != REPORTS_PENDING)
        return;
    if (!k->pinned)
        pin(k);
    k->comparison.after_log = span_between(core_machine_time(r->machine.core), k->at.time_us);
    compare(r);
}

void reports_close(struct replay_reports *k)
{
    struct usage_comparison *c = &k->comparison;
    usage_store_free(c->added);
    usage_store_free(c->start);
    usage_store_free(c->audited);
    c->added = c->start = c->audited = NULL;
    base_buf_close(&k->notes.facts);
}
