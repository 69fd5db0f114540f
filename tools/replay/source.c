/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/source.h"

#include "ledger/copy/format.h"
#include "ledger/store/archive_history.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/files.h"
#include "tools/replay/backup.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

/* LMDB files have a mark at byte 16. A file without it was never part of a ledger, which is not the
 * same as damage. LMDB does not open such a file. */
static int check_file(const char *dir, const char *part, struct replay_verdict *v)
{
    static const uint8_t mark[] = {0xde, 0xc0, 0xef, 0xbe}, swapped[] = {0xbe, 0xef, 0xc0, 0xde};
    char path[PATH_MAX];
    uint8_t head[20];
    if (snprintf(path, sizeof path, "%s/%s/data.mdb", dir, part) >= (int)sizeof path)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "path too long: %s", dir);
    FILE *f = fopen(path, "rbe");
    if (!f)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "open %s: %s", path, strerror(errno));
    size_t n = fread(head, 1, sizeof head, f);
    int bad = ferror(f) ? errno : 0;
    (void)fclose(f);
    if (bad)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "read %s: %s", path, strerror(bad));
    if (n < sizeof head)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "%s is too short for a file of a ledger", path);
    if (memcmp(head + 16, mark, 4) != 0 && memcmp(head + 16, swapped, 4) != 0)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "%s is not a file of a ledger", path);
    return 0;
}

static int check_state(const char *dir, struct replay_verdict *v)
{
    char path[PATH_MAX];
    if (access(files_path(dir, "state/data.mdb", path), F_OK) != 0 && errno == ENOENT)
        return replay_fail(v, REPLAY_UNUSABLE, 0,
                           "%s/state is missing or empty. " DATA_DIR_REBUILD_ADVICE, dir);
    return check_file(dir, "state", v);
}

/* From here on, a running node does not trim its log. */
static int check_log(struct replay_source *s, const char *dir, struct replay_verdict *v)
{
    char path[PATH_MAX];
    struct store_why why = {{0}};
    if (snprintf(path, sizeof path, "%s/log", dir) >= (int)sizeof path)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "path too long: %s", dir);
    DIR *d = opendir(path);
    if (!d)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "%s is not a node's directory: open %s: %s%s",
                           dir, path, strerror(errno),
                           errno == ENOENT ? ". In a directory of backups, specify one of them"
                                           : "");
    int rv = s->live ? log_store_hold(path, &s->hold, &why) : 0;
    rv = rv ? replay_fail_store(v, rv, &why) : 0;
    unsigned found = 0;
    struct dirent *e;
    while (rv == 0 && (e = readdir(d)) != NULL) {
        size_t n = strlen(e->d_name);
        if (n != 20 || strspn(e->d_name, "0123456789") != n)
            continue;
        char part[32];
        (void)snprintf(part, sizeof part, "log/%.20s", e->d_name);
        rv = check_file(dir, part, v);
        found++;
    }
    (void)closedir(d);
    if (rv == 0 && found == 0)
        rv = replay_fail(v, REPLAY_UNUSABLE, 0,
                         "%s has no segment of a log; if this is a backup, it is incomplete: "
                         "it has no MANIFEST",
                         path);
    return rv;
}

/* A copy may lack the vote. */
static int read_vote(struct replay_source *s, const char *dir, struct replay_verdict *v)
{
    char path[PATH_MAX];
    struct store_why why = {{0}};
    if (access(files_path(dir, "vote", path), F_OK) != 0)
        return 0;
    int rv = check_file(dir, "vote", v);
    if (rv)
        return rv;
    rv = vote_store_peek(path, &s->identity, &s->vote, &why);
    s->has_identity = rv == 0;
    return rv ? replay_fail_store(v, rv, &why) : 0;
}

/* ---- the parts of the log ---- */

static uint64_t log_first(const struct replay_source *s)
{
    return s->log ? log_store_first(s->log) : 0;
}

uint64_t source_first(const struct replay_source *s)
{
    uint64_t first = log_first(s);
    for (unsigned i = 0; i < s->parts; i++)
        if (first == 0 || archive_first(s->part[i]) < first)
            first = archive_first(s->part[i]);
    return first;
}

uint64_t source_last(const struct replay_source *s)
{
    uint64_t last = s->log ? log_store_last(s->log) : 0;
    return last == 0 && s->parts > 0 ? archive_last(s->part[s->parts - 1]) : last;
}

/* The directory's own entries begin at `first`. They must continue where the archive ends, with the
 * same terms. Another cluster's archive may end with entries that this one never had. */
static int check_archive(struct replay_source *s, uint64_t first, const char *dir,
                         struct replay_verdict *v)
{
    unsigned n = archive_files(s->part[0]);
    if (n == 0)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "%s has no log files", dir);
    const struct log_file_facts *end = archive_facts(s->part[0], n - 1);
    uint64_t term = s->log ? log_store_term(s->log, end->last) : 0;
    if (first > end->last + 1) {
        v->reason = REPLAY_MISSING_HISTORY;
        v->first_entry = first;
        return replay_fail(v, REPLAY_UNUSABLE, 0,
                           "the archive ends at entry %" PRIu64 ", the log begins at %" PRIu64 "%s",
                           end->last, first,
                           s->cut_start != 0 ? ": the node has set a damaged segment aside" : "");
    }
    const bool own = s->has_identity && proto_uuid_eq(&end->cluster, &s->identity.cluster);
    if (own && term != 0 && term != end->last_term)
        return replay_fail(v, REPLAY_MISMATCH, end->last,
                           "entry %" PRIu64 " has term %" PRIu64 " in the archive, %" PRIu64
                           " in the log",
                           end->last, end->last_term, term);
    return 0;
}

static int open_archives(struct replay_source *s, const struct replay_options *o,
                         struct replay_verdict *v)
{
    char paths[REPLAY_ARCHIVES_MAX][PATH_MAX];
    const char *dirs[REPLAY_ARCHIVES_MAX] = {0};
    struct store_why why = {{0}};
    struct archive *archive;
    const uint64_t first = source_first(s);
    for (unsigned i = 0; i < o->n_archives; i++) {
        dirs[i] = o->archives[i];
        if (replay_is_backup(dirs[i]))
            dirs[i] = files_path(dirs[i], "log", paths[i]);
    }
    const char *last_dir = dirs[o->n_archives - 1];
    const struct archive_search search = {.dirs = dirs,
                                          .n_dirs = o->n_archives,
                                          .cluster = s->identity.cluster,
                                          .log = s->log,
                                          .backup = s->part[0],
                                          .completes = true};
    int rv = archive_history_open(&archive, &search, &why);
    if (rv == 0 && archive_files(archive) == 0) { /* The audit says why these files do not fit. */
        archive_close(archive);
        rv = archive_open(&archive, last_dir, ARCHIVE_READ, &why);
    }
    if (rv)
        return replay_fail_store(v, rv, &why);
    s->part[1] = s->part[0];
    s->part[0] = archive;
    s->parts++;
    return check_archive(s, first, last_dir, v);
}

/* ---- a log whose start was set aside ---- */

static bool is_cut(const struct replay_source *s, uint64_t index)
{
    const uint64_t first = source_first(s);
    return s->cut_start != 0 && index >= s->cut_start && (first == 0 || index < first);
}

static int open_kept(struct replay_source *s, const char *dir, struct replay_verdict *v)
{
    struct store_why why = {{0}};
    s->cut_start = log_kept_cut_start(dir);
    if (s->cut_start == 0 || log_first(s) == 0)
        return 0;
    const int rv = log_kept_list(&s->kept, files_path(dir, "log", s->log_dir),
                                 (struct log_range){s->cut_start, log_first(s) - 1}, &why);
    return rv ? replay_fail_store(v, rv, &why) : 0;
}

/* Returns the oldest kept segment that has this entry or a later one, or NULL. */
static const struct log_kept_segment *kept_from(const struct replay_source *s, uint64_t index)
{
    for (unsigned i = 0; i < s->kept.n; i++)
        if (index <= s->kept.segment[i].last)
            return &s->kept.segment[i];
    return NULL;
}

bool source_is_kept(const struct replay_source *s, uint64_t index)
{
    const struct log_kept_segment *g = kept_from(s, index);
    return is_cut(s, index) && g && g->first <= index;
}

bool source_check_cut(const struct replay_source *s, uint64_t index, struct replay_verdict *v)
{
    if (!is_cut(s, index) || source_is_kept(s, index))
        return true;
    v->reason = REPLAY_MISSING_HISTORY;
    v->first_entry = source_first(s);
    return REPLAY_FAIL(v, REPLAY_UNUSABLE, 0,
                       "the log has a gap from entry %" PRIu64 " on: the node has set a damaged "
                       "segment aside. 'holdfastctl status' shows whether it has found a copy. Give "
                       "--archive DIR with those entries, or --from-backup DIR with a backup from "
                       "after the gap",
                       index);
}

/* ---- the directory ---- */

static int open_stores(struct replay_source *s, const char *dir, struct replay_verdict *v)
{
    char path[PATH_MAX];
    struct store_why why = {{0}};
    int rv = log_store_open(&s->log, files_path(dir, "log", path),
                            s->live ? LOG_STORE_LIVE : LOG_STORE_COPY, NULL, &why);
    if (rv == 0)
        rv = state_store_open(&s->state, files_path(dir, "state", path),
                              s->live ? STATE_STORE_LIVE : STATE_STORE_COPY, NULL, &why);
    return rv ? replay_fail_store(v, rv, &why) : 0;
}

/* Data of another age would look like a changed log. */
static int check_formats(const struct replay_options *o, struct replay_verdict *v)
{
    struct store_why why = {{0}};
    int rv = o->copy ? format_check_copy(o->dir, &why) : format_check(o->dir, &why);
    for (unsigned i = 0; rv == 0 && i < o->n_archives; i++) {
        rv = format_check_copy(o->archives[i], &why);
        if (rv == -ENOEXEC && format_is_migrated(o->dir, o->copy))
            rv = 0;
    }
    return rv ? replay_fail_store(v, rv, &why) : 0;
}

static int open_backup(struct replay_source *s, const struct replay_options *o,
                       struct replay_verdict *v)
{
    struct backup_manifest manifest;
    struct store_why why = {{0}};
    int rv = backup_manifest_read(o->dir, &manifest, &why);
    if (rv == 0)
        rv = replay_backup_state(&s->state, o->dir, &manifest, &why);
    if (rv == 0)
        rv = replay_backup_log(&s->part[s->parts++], o->dir, &manifest, &why);
    if (rv)
        return replay_fail_store(v, rv, &why);
    s->identity = manifest.taken_from;
    s->has_identity = true;
    s->first_format = format_check_state(s->state, o->dir, &why) == -ENOEXEC;
    if (s->first_format && !o->has_prove && !o->from_backup)
        return 0;
    return check_formats(o, v); /* Open stores do not disturb it, because a backup has no locks. */
}

static int open_node(struct replay_source *s, const struct replay_options *o,
                     struct replay_verdict *v)
{
    /* Next to a running node, LMDB readers must write into its reader table. */
    s->live = !o->copy && access(o->dir, W_OK) == 0;
    int rv = check_formats(o, v);
    if (rv == 0)
        rv = check_log(s, o->dir, v);
    if (rv == 0)
        rv = check_state(o->dir, v);
    if (rv == 0)
        rv = read_vote(s, o->dir, v);
    if (rv == 0)
        rv = open_stores(s, o->dir, v);
    return rv ? rv : open_kept(s, o->dir, v);
}

int source_open(struct replay_source *s, const struct replay_options *o, struct replay_verdict *v)
{
    *s = (struct replay_source){.hold = -1};
    log_page_init(&s->page);
    if (access(o->dir, F_OK) != 0)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "open %s: %s", o->dir, strerror(errno));
    const int rv = replay_is_backup(o->dir) ? open_backup(s, o, v) : open_node(s, o, v);
    return rv == 0 && o->n_archives > 0 ? open_archives(s, o, v) : rv;
}

void source_close(struct replay_source *s)
{
    log_page_close(&s->page);
    for (unsigned i = 0; i < s->parts; i++)
        archive_close(s->part[i]);
    log_store_close(s->log);
    log_store_close(s->kept_log);
    log_kept_close(&s->kept);
    log_store_unhold(s->hold);
    state_store_close(s->state);
    *s = (struct replay_source){0};
}

void source_replace_state(struct replay_source *s, struct state_store *state)
{
    state_store_close(s->state);
    s->state = state;
}

/* ---- reading ---- */

/* This and read_log return the number of entries, or -1 with the verdict. */
static int read_files(struct replay_source *s, uint64_t first, uint64_t max,
                      struct replay_verdict *v)
{
    struct store_why why = {{0}};
    unsigned i = s->parts - 1;
    if (log_first(s) > 0)
        max = MIN(max, log_first(s) - first);
    for (; i > 0 && first < archive_first(s->part[i]); i--)
        max = MIN(max, archive_first(s->part[i]) - first);
    int got = archive_read(s->part[i], first, (unsigned)max, SOURCE_PAGE_BYTES, &s->page, &why);
    if (got >= 0)
        return got;
    (void)replay_fail(v, got == -EUCLEAN ? REPLAY_MISMATCH : REPLAY_UNUSABLE, first,
                      "the %s, at entry %" PRIu64 " or after it: %s", s->log ? "archive" : "log",
                      first, why.text);
    return -1;
}

static int read_log(struct replay_source *s, uint64_t first, uint64_t max, struct replay_verdict *v)
{
    struct store_why why = {{0}};
    int got = log_store_read(s->log, first, (unsigned)max, SOURCE_PAGE_BYTES, &s->page, &why);
    if (got == -EUCLEAN && max > 1) /* to name the damaged entry */
        got = log_store_read(s->log, first, 1, SOURCE_PAGE_BYTES, &s->page, &why);
    if (got >= 0)
        return got;
    (void)replay_fail(v, got == -EUCLEAN ? REPLAY_MISMATCH : REPLAY_UNUSABLE, first,
                      "entry %" PRIu64 " cannot be read: %s", first, why.text);
    return -1;
}

static int read_kept(struct replay_source *s, uint64_t first, uint64_t max, struct replay_verdict *v)
{
    struct store_why why = {{0}};
    int got = 0;
    if (!s->kept_log || log_store_term(s->kept_log, first) == 0) {
        log_store_close(s->kept_log);
        s->kept_log = NULL;
        got = log_kept_open(&s->kept_log, s->log_dir, kept_from(s, first)->first, &why);
    }
    if (got == 0)
        got = log_store_read(s->kept_log, first, (unsigned)MIN(max, source_first(s) - first),
                             SOURCE_PAGE_BYTES, &s->page, &why);
    if (got >= 0)
        return got;
    (void)replay_fail(v, got == -EUCLEAN ? REPLAY_MISMATCH : REPLAY_UNUSABLE, first,
                      "a kept segment, at entry %" PRIu64 " or after it: %s", first, why.text);
    return -1;
}

bool source_need(struct replay_source *s, uint64_t first, uint64_t last, struct replay_verdict *v)
{
    const uint64_t max = MIN(last - first + 1, SOURCE_PAGE_ENTRIES);
    const bool in_files = s->parts > 0 && (log_first(s) == 0 || first < log_first(s));
    if (!source_check_cut(s, first, v))
        return false;
    int got;
    if (source_is_kept(s, first))
        got = read_kept(s, first, max, v);
    else if (in_files)
        got = read_files(s, first, max, v);
    else
        got = read_log(s, first, max, v);
    if (got == 0)
        (void)replay_fail(v, REPLAY_MISMATCH, first, "entry %" PRIu64 " is missing in the log",
                          first);
    return got > 0;
}

int source_refresh(struct replay_source *s, struct replay_verdict *v)
{
    struct store_why why = {{0}};
    int rv = s->live ? log_store_refresh(s->log, &why) : 0;
    return rv ? replay_fail_store(v, rv, &why) : 0;
}

int source_view(struct replay_source *s, struct state_reader *view, struct state_meta *meta,
                struct replay_verdict *v)
{
    struct store_why why = {{0}};
    int rv = state_reader_open(view, s->state, &why);
    if (rv)
        return replay_fail_store(v, rv, &why);
    rv = state_reader_meta(view, meta);
    if (rv == 0)
        return 0;
    state_reader_close(view);
    return replay_fail(v, rv == -EUCLEAN ? REPLAY_MISMATCH : REPLAY_UNUSABLE, 0,
                       "the state's position cannot be read: %s", strerror(-rv));
}
