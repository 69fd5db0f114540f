/* SPDX-License-Identifier: Apache-2.0
 * Decides which log files a new backup shares with the last one, and whether an old backup has the
 * only copy of an entry.
 *
 * A backup takes over the last one's files, also those whose entries the node has trimmed. It leaves
 * out only what has moved to the archive. Damage to a shared file would thus reach all later
 * backups, so each run rereads some of these files. It also rereads some of the archive, which may
 * have the only copy.
 */
#include "ledger/daily/job.h"

#include "ledger/store/archive_history.h"
#include "ledger/store/archive_mark.h"
#include "ledger/store/files.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

enum { PAGE_ENTRIES = 4096, PAGE_BYTES = 4 << 20, REREAD_BYTES = DAILY_REREAD_MB << 20 };

static int open_log_of(const struct daily_backup *b, struct archive **out, struct store_why *why)
{
    char path[PATH_MAX];
    const int rv = archive_open(out, files_path(b->path, "log", path), ARCHIVE_READ, why);
    if (rv == 0 && !backup_manifest_has_log(&b->m, *out))
        return store_why_set(why, -EUCLEAN, "%s has other files than its manifest", path);
    return rv;
}

/* Goes round the files from number `oldest` on, beginning after entry *verified. It leaves
 * *verified before a damaged file. */
static int reread_in_turn(struct archive *a, unsigned oldest, uint64_t budget_bytes,
                          int64_t *verified, struct store_why *why)
{
    const unsigned n = archive_files(a) - oldest;
    unsigned start = 0;
    uint64_t bytes = 0;
    while (start < n && archive_facts(a, oldest + start)->last <= (uint64_t)*verified)
        start++;
    for (unsigned i = 0; i < n && bytes < budget_bytes; i++) {
        const struct log_file_facts *f = archive_facts(a, oldest + (start + i) % n);
        *verified = (int64_t)f->first - 1;
        const int rv = archive_reread(a, f->first, f->last, why);
        if (rv)
            return rv;
        bytes += f->file_bytes;
        *verified = (int64_t)f->last;
    }
    return 0;
}

/* Returns whether `other` is the backup's last entry. The bytes count too, because a machine that is
 * reset to a snapshot uses indexes and terms again. Of a damaged backup, only the term is known. */
static bool ends_with(const struct daily_backup *b, const struct log_entry *other)
{
    struct archive *a = NULL;
    struct log_page page;
    struct store_why why;
    bool same = other->term == b->m.term;
    log_page_init(&page);
    if (same && open_log_of(b, &a, &why) == 0 && archive_read(a, b->m.index, 1, 1, &page, &why) > 0)
        same = page.entries->len == other->len &&
               (other->len == 0 || memcmp(page.entries->data, other->data, other->len) == 0);
    log_page_close(&page);
    archive_close(a);
    return same;
}

static bool is_archived(const struct daily_job *j, uint64_t first, uint64_t last)
{
    return j->archive && archive_first(j->archive) <= first && last <= archive_last(j->archive);
}

static bool has_sound_archive(const struct daily_job *j, uint64_t first, uint64_t last)
{
    struct store_why why;
    return is_archived(j, first, last) && archive_reread(j->archive, first, last, &why) == 0;
}

static bool log_has_last_entry(struct log_store *log, const struct daily_backup *b)
{
    struct log_page page;
    struct store_why why;
    log_page_init(&page);
    const bool has =
        log_store_read(log, b->m.index, 1, 1, &page, &why) > 0 && ends_with(b, page.entries);
    log_page_close(&page);
    return has;
}

static int open_node_log(const struct daily_job *j, struct log_store **out, struct store_why *why)
{
    char path[PATH_MAX];
    return log_store_open(out, files_path(j->config->data, "log", path), LOG_STORE_LIVE, NULL, why);
}

/* ---- the archive ---- */

static void note_damage(struct daily_job *j, const struct store_why *why)
{
    (void)store_why_set(&j->flaw, 0, "the archive is damaged: %s", why->text);
}

/* The node itself publishes a loss, and why an archive cannot be opened. */
static void open_archive(struct daily_job *j, struct log_store *log)
{
    const struct node_config *c = j->config;
    struct store_why why;
    j->record.archive_loss = (struct store_why){""};
    if (!c->archive)
        return;
    const char *dir = c->archive;
    const struct archive_search search = {
        .dirs = &dir, .n_dirs = 1, .cluster = c->cluster.uuid, .log = log};
    const int rv = archive_history_open(&j->archive, &search, &why);
    if (rv == -EUCLEAN)
        note_damage(j, &why);
    if (rv == 0)
        (void)archive_mark_finds_loss(c->data, dir, &c->cluster.uuid, archive_first(j->archive),
                                      log, &j->record.archive_loss);
}

void daily_log_reread_archive(struct daily_job *j)
{
    struct daily_record *r = &j->record;
    r->archive_damage = (struct store_why){""};
    if (!j->archive)
        return;
    uint64_t first = archive_first(j->archive);
    if (first == 0)
        first = j->fresh.m.log_first;
    int rv = reread_in_turn(j->archive, 0, REREAD_BYTES, &r->archive_verified, &r->archive_damage);
    if (rv == 0)
        rv = archive_history_check_start(j->config->archive, first, &r->archive_damage);
    if (rv)
        note_damage(j, &r->archive_damage);
}

/* Makes a damaged file the next one in turn. */
static bool reread_archived(struct daily_job *j, uint64_t first, uint64_t last)
{
    struct daily_record *r = &j->record;
    for (unsigned i = 0; i < archive_files(j->archive); i++) {
        const struct log_file_facts *f = archive_facts(j->archive, i);
        if (archive_reread(j->archive, MAX(first, f->first), MIN(last, f->last),
                           &r->archive_damage) == 0)
            continue;
        r->archive_verified = (int64_t)f->first - 1;
        note_damage(j, &r->archive_damage);
        return false;
    }
    return true;
}

/* ---- sharing ---- */

/* A seeded node's log may have grown at its front. Its files are then all written anew, because each
 * file has the hash of the one before it. */
static bool is_continued_by(const struct daily_backup *b, struct log_store *log)
{
    if (log_store_first(log) < b->m.log_first)
        return false;
    return log_store_first(log) == b->m.index + 1 || log_has_last_entry(log, b);
}

static bool can_link(const struct daily_job *j, const char *scratch)
{
    char from[PATH_MAX], to[PATH_MAX];
    return link(files_path(j->earlier[0].path, "MANIFEST", from),
                files_path(scratch, "link", to)) == 0;
}

static int share(struct daily_job *j, const char *scratch, uint64_t log_first,
                 struct store_why *why)
{
    struct backup_shared *s = &j->shared;
    const int rv = open_log_of(&j->earlier[0], &s->files, why);
    if (rv)
        return rv;
    s->backup = j->earlier[0].path;
    for (; s->first + 1 < archive_files(s->files); s->first++) {
        const struct log_file_facts *f = archive_facts(s->files, s->first);
        if (f->last >= log_first || !is_archived(j, f->first, f->last))
            break;
    }
    uint64_t budget_bytes = REREAD_BYTES;
    if (!can_link(j, scratch)) {
        j->log_bytes = j->earlier[0].m.log_bytes;
        budget_bytes = UINT64_MAX;
    }
    return reread_in_turn(s->files, s->first, budget_bytes, &j->record.verified, why);
}

/* An estimate that assumes entries of one size, and no compression. */
static uint64_t bytes_after(struct log_store *log, uint64_t index)
{
    struct log_span span;
    uint64_t bytes = 0;
    for (unsigned i = 0; log_store_span(log, i, &span); i++)
        if (span.last >= span.first && span.last > index)
            bytes += span.bytes / (span.last - span.first + 1) *
                     (span.last - MAX(index, span.first - 1));
    return bytes;
}

int daily_log_plan(struct daily_job *j, const char *scratch, struct store_why *why)
{
    struct log_store *log;
    const int rv = open_node_log(j, &log, why);
    if (rv)
        return rv;
    open_archive(j, log);
    if (j->n_earlier > 0 && is_continued_by(&j->earlier[0], log) &&
        share(j, scratch, log_store_first(log), why) != 0) {
        (void)store_why_set(&j->flaw, 0, "an earlier backup is damaged: %s", why->text);
        archive_close(j->shared.files);
        j->shared = (struct backup_shared){0};
        j->log_bytes = 0;
    }
    j->log_bytes += bytes_after(log, j->shared.files ? j->earlier[0].m.index : 0);
    log_store_close(log);
    return 0;
}

/* ---- other copies ---- */

/* The entries are read here, because replay reports a damaged file just as it reports drift. */
bool daily_log_reaches(struct daily_job *j, uint64_t first)
{
    const uint64_t last_left_out = j->fresh.m.log_first - 1;
    if (first > last_left_out)
        return true;
    return is_archived(j, first, last_left_out) && reread_archived(j, first, last_left_out);
}

int daily_log_reread(struct daily_job *j, struct store_why *why)
{
    struct archive *a = NULL;
    struct store_why cause;
    int rv = open_log_of(&j->fresh, &a, &cause);
    for (unsigned i = 0; rv == 0 && i < archive_files(a); i++) {
        const struct log_file_facts *f = archive_facts(a, i);
        rv = archive_reread(a, f->first, f->last, &cause);
        if (rv)
            j->record.verified = (int64_t)f->first - 1;
    }
    archive_close(a);
    if (rv)
        return store_why_set(why, -EUCLEAN, "the backup's log is damaged: %s", cause.text);
    return 0;
}

static bool has_last_entry(struct archive *a, const struct daily_backup *old)
{
    struct log_page page;
    struct store_why why;
    log_page_init(&page);
    const bool has =
        archive_read(a, old->m.index, 1, 1, &page, &why) > 0 && ends_with(old, page.entries);
    log_page_close(&page);
    return has;
}

bool daily_log_is_copied(const struct daily_job *j, const struct daily_backup *old)
{
    struct archive *fresh = NULL;
    struct store_why why;
    const uint64_t first = old->m.log_first;
    const uint64_t last_left_out = MIN(old->m.index, j->fresh.m.log_first - 1);
    if (first <= last_left_out && !has_sound_archive(j, first, last_left_out))
        return false;
    if (old->m.index == last_left_out)
        return has_last_entry(j->archive, old);
    const bool copied = open_log_of(&j->fresh, &fresh, &why) == 0 && has_last_entry(fresh, old);
    archive_close(fresh);
    return copied;
}

bool daily_log_is_at_hand(const struct daily_job *j, const struct daily_backup *old)
{
    struct log_store *log;
    struct store_why why;
    if (open_node_log(j, &log, &why) != 0)
        return false;
    const uint64_t first = old->m.log_first;
    const uint64_t last_trimmed = MIN(old->m.index, log_store_first(log) - 1);
    const bool log_has_end = log_has_last_entry(log, old);
    log_store_close(log);
    const bool is_shared = j->shared.files && j->earlier[0].m.log_first <= first;
    if (first <= last_trimmed && !is_shared && !has_sound_archive(j, first, last_trimmed))
        return false;
    return log_has_end || (j->archive && has_last_entry(j->archive, old));
}

/* ---- forks ---- */

static bool covers(const struct archive *a, uint64_t index)
{
    return a && archive_first(a) <= index && index <= archive_last(a);
}

/* An entry that cannot be read decides nothing. */
static enum daily_descent descent_in(struct archive *a, const struct daily_backup *b)
{
    struct log_page page;
    struct store_why why;
    enum daily_descent descent = DAILY_UNDECIDED;
    log_page_init(&page);
    if (covers(a, b->m.index) && archive_read(a, b->m.index, 1, 1, &page, &why) > 0)
        descent = ends_with(b, page.entries) ? DAILY_CONTINUED : DAILY_FORKED;
    log_page_close(&page);
    return descent;
}

/* The node may be behind the others, or somebody may have taken this backup during the run. */
static enum daily_descent descent_of_longer(const struct daily_job *j, const struct daily_backup *b)
{
    struct log_store *log;
    struct store_why why;
    if (!j->fresh.m.current || open_node_log(j, &log, &why) != 0)
        return DAILY_UNDECIDED;
    const bool is_in_log = log_has_last_entry(log, b);
    log_store_close(log);
    return is_in_log ? DAILY_CONTINUED : DAILY_FORKED;
}

enum daily_descent daily_log_descent(const struct daily_job *j, const struct daily_backup *b)
{
    struct archive *fresh = NULL;
    struct store_why why;
    if (b->m.index > j->fresh.m.index)
        return descent_of_longer(j, b);
    if (b->m.index < j->fresh.m.log_first)
        return descent_in(j->archive, b);
    enum daily_descent descent = DAILY_UNDECIDED;
    if (open_log_of(&j->fresh, &fresh, &why) == 0)
        descent = descent_in(fresh, b);
    archive_close(fresh);
    return descent;
}
