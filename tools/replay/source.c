/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/source.h"

#include "ledger/copy/format.h"
#include "ledger/store/files.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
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

/* From here on, a running node does not trim its log. */
static int check_log(struct replay_source *s, const char *dir, struct replay_verdict *v)
{
    char path[PATH_MAX];
    struct store_why why = {{0}};
    if (snprintf(path, sizeof path, "%s/log", dir) >= (int)sizeof path)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "path too long: %s", dir);
    DIR *d = opendir(path);
    if (!d)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "%s is not a node's directory: open %s: %s", dir,
                           path, strerror(errno));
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
                         "%s has no segment of a log; if this is a backup, restore it first: "
                         "holdfast-ledger restore",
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

/* ---- the archive ---- */

/* The log must continue where the archive ends, with the same terms. But after a restore, the old
 * cluster's archive may end with entries that this cluster never had. They are not read. */
static int check_archive(struct replay_source *s, const char *dir, struct replay_verdict *v)
{
    unsigned n = archive_files(s->archive);
    if (n == 0)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "%s has no log files", dir);
    const struct log_file_facts *end = archive_facts(s->archive, n - 1);
    uint64_t first = log_store_first(s->log), term = log_store_term(s->log, end->last);
    if (first > end->last + 1)
        return replay_fail(v, REPLAY_UNUSABLE, 0,
                           "the archive ends at entry %" PRIu64 ", the log begins at %" PRIu64,
                           end->last, first);
    const bool own = s->has_identity && proto_uuid_eq(&end->cluster, &s->identity.cluster);
    if (own && term != 0 && term != end->last_term)
        return replay_fail(v, REPLAY_MISMATCH, end->last,
                           "entry %" PRIu64 " has term %" PRIu64 " in the archive, %" PRIu64
                           " in the log",
                           end->last, end->last_term, term);
    return 0;
}

static int open_parts(struct replay_source *s, const struct replay_options *o,
                      struct replay_verdict *v)
{
    char path[PATH_MAX];
    struct store_why why = {{0}};
    int rv = log_store_open(&s->log, files_path(o->dir, "log", path),
                            s->live ? LOG_STORE_LIVE : LOG_STORE_COPY, NULL, &why);
    if (rv == 0)
        rv = state_store_open(&s->state, files_path(o->dir, "state", path),
                              s->live ? STATE_STORE_LIVE : STATE_STORE_COPY, NULL, &why);
    if (rv == 0 && o->archive)
        rv = archive_open(&s->archive, o->archive, ARCHIVE_READ, &why);
    if (rv)
        return replay_fail_store(v, rv, &why);
    return o->archive ? check_archive(s, o->archive, v) : 0;
}

/* Entries before this one come from the archive. */
static uint64_t log_begins(const struct replay_source *s)
{
    uint64_t first = s->log ? log_store_first(s->log) : 0;
    return first > 0 ? first : UINT64_MAX;
}

uint64_t source_first(const struct replay_source *s)
{
    uint64_t first = s->log ? log_store_first(s->log) : 0;
    uint64_t archived = s->archive ? archive_first(s->archive) : 0;
    return archived > 0 && (first == 0 || archived < first) ? archived : first;
}

uint64_t source_last(const struct replay_source *s)
{
    uint64_t last = s->log ? log_store_last(s->log) : 0;
    return last == 0 && s->archive ? archive_last(s->archive) : last;
}

/* Data of another age would look like a changed log. */
static int check_formats(const struct replay_options *o, struct replay_verdict *v)
{
    struct store_why why = {{0}};
    int rv = o->copy ? format_check_copy(o->dir, &why) : format_check(o->dir, &why);
    if (rv == 0 && o->archive) {
        rv = format_check_copy(o->archive, &why);
        if (rv == -ENOEXEC && format_is_migrated(o->dir, o->copy))
            return 0;
    }
    return rv ? replay_fail_store(v, rv, &why) : 0;
}

static bool is_backup(const char *dir)
{
    char path[PATH_MAX];
    return snprintf(path, sizeof path, "%s/MANIFEST", dir) < (int)sizeof path &&
           access(path, F_OK) == 0;
}

/* Only --prove reads one: it needs no state to compare with. */
static int open_backup(struct replay_source *s, const struct replay_options *o,
                       struct replay_verdict *v)
{
    char path[PATH_MAX];
    struct store_why why = {{0}};
    if (o->archive)
        return replay_fail(v, REPLAY_UNUSABLE, 0,
                           "%s is a backup: --archive needs a node's directory", o->dir);
    int rv = archive_open(&s->archive, files_path(o->dir, "log", path), ARCHIVE_READ, &why);
    if (rv == 0)
        rv = state_store_open(&s->state, files_path(o->dir, "state", path), STATE_STORE_COPY, NULL,
                              &why);
    return rv ? replay_fail_store(v, rv, &why) : 0;
}

int source_open(struct replay_source *s, const struct replay_options *o, struct replay_verdict *v)
{
    *s = (struct replay_source){.hold = -1};
    log_page_init(&s->page);
    if (access(o->dir, F_OK) != 0)
        return replay_fail(v, REPLAY_UNUSABLE, 0, "open %s: %s", o->dir, strerror(errno));
    if (o->has_prove && is_backup(o->dir))
        return open_backup(s, o, v);
    /* Next to a running node, LMDB readers must write into its reader table. */
    s->live = !o->copy && access(o->dir, W_OK) == 0;
    int rv = check_formats(o, v);
    if (rv == 0)
        rv = check_log(s, o->dir, v);
    if (rv == 0)
        rv = check_file(o->dir, "state", v);
    if (rv == 0)
        rv = read_vote(s, o->dir, v);
    return rv ? rv : open_parts(s, o, v);
}

void source_close(struct replay_source *s)
{
    log_page_close(&s->page);
    archive_close(s->archive);
    log_store_close(s->log);
    log_store_unhold(s->hold);
    state_store_close(s->state);
    *s = (struct replay_source){0};
}

int source_read(struct replay_source *s, uint64_t first, uint64_t last, struct replay_verdict *v)
{
    struct store_why why = {{0}};
    uint64_t max = last - first + 1;
    if (max > SOURCE_PAGE_ENTRIES)
        max = SOURCE_PAGE_ENTRIES;
    if (s->archive && first < log_begins(s)) {
        uint64_t before = log_begins(s) - first;
        int rv = archive_read(s->archive, first, (unsigned)(max < before ? max : before),
                              SOURCE_PAGE_BYTES, &s->page, &why);
        if (rv >= 0)
            return rv;
        (void)replay_fail(v, rv == -EUCLEAN ? REPLAY_MISMATCH : REPLAY_UNUSABLE, first,
                          "the archive, at entry %" PRIu64 " or after it: %s", first, why.text);
        return -1;
    }
    int got = log_store_read(s->log, first, (unsigned)max, SOURCE_PAGE_BYTES, &s->page, &why);
    if (got == -EUCLEAN && max > 1) /* to name the damaged entry */
        got = log_store_read(s->log, first, 1, SOURCE_PAGE_BYTES, &s->page, &why);
    if (got >= 0)
        return got;
    (void)replay_fail(v, got == -EUCLEAN ? REPLAY_MISMATCH : REPLAY_UNUSABLE, first,
                      "entry %" PRIu64 " cannot be read: %s", first, why.text);
    return -1;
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
