/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/history.h"

#include "ledger/copy/history_parts.h"
#include "ledger/copy/history_sources.h"
#include "ledger/copy/replayer.h"
#include "ledger/store/crash_mark.h"
#include "ledger/store/files.h"
#include "ledger/store/log_kept.h"
#include "proto/base/check.h"
#include "proto/base/log.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { CHECK_STEP = 256 }; /* entries between two looks at the disk and the watch */

struct attempt {
    const struct history_config *config;
    struct history_facts facts;
    struct history_sources sources;
    struct history_parts parts;
    char dir[PATH_MAX]; /* of the log */
    uint64_t end;       /* the entry before the first one of the node's log */
    /* What the copying has made ready: the entries from `first` on, in the parts from `oldest` on. */
    uint64_t first;
    unsigned oldest;
};

static const char *path_of(const struct attempt *t, const char *name, char out[PATH_MAX])
{
    return files_path(t->config->data, name, out);
}

static uint64_t free_bytes(const struct attempt *t)
{
    struct statvfs disk;
    if (statvfs(t->config->data, &disk) != 0)
        return UINT64_MAX;
    return (uint64_t)disk.f_bavail * disk.f_frsize;
}

static int check_room(const struct attempt *t, struct store_why *why)
{
    const uint64_t have = free_bytes(t), leave = t->config->leave_bytes;
    if (have >= leave)
        return 0;
    return store_why_set(why, -ENOSPC,
                         "its disk has %" PRIu64 " MB free, and %" PRIu64 " MB must stay free",
                         have >> 20, leave >> 20);
}

static int report(const struct attempt *t, const char *step, uint64_t done, uint64_t total,
                  struct store_why *why)
{
    if (copy_watch_report(t->config->watch, step, done, total))
        return 0;
    return store_why_set(why, -ECANCELED, "interrupted");
}

/* ---- the copies on disk ---- */

static const char *state_path(const struct attempt *t, const struct history_names *names,
                              char out[PATH_MAX])
{
    char work[PATH_MAX];
    return files_path(path_of(t, names->work, work), "state", out);
}

/* The state vouches for the copies. So it must be gone before an entry of theirs can change. */
static int remove_state(const struct attempt *t, const struct history_names *names,
                        struct store_why *why)
{
    char path[PATH_MAX];
    files_remove(state_path(t, names, path));
    const int rv = files_sync_dir(path_of(t, names->work, path), why);
    return rv == -ENOENT ? 0 : rv;
}

/* Deletes the copies, or gives them a new prefix. The next attempt finds whatever a failure leaves. */
static void retire_copies(const struct attempt *t, const struct history_names *names,
                          const char *new_prefix)
{
    char path[PATH_MAX];
    struct store_why ignored;
    if (remove_state(t, names, &ignored) == 0 &&
        log_store_retire(t->dir, names->prefix, new_prefix, &ignored) == 0)
        files_remove(path_of(t, names->work, path));
}

struct copied {
    uint64_t last;  /* the newest copied entry; 0: none */
    bool is_unique; /* No source has some of the entries any longer. */
};

static struct copied look_at_copies(const struct attempt *t)
{
    struct copied found = {0};
    for (const struct history_part *p = t->parts.part; p < t->parts.part + t->parts.n; p++) {
        if (p->is_kept)
            continue;
        const struct log_range stored = history_parts_stored(t->dir, &p->config);
        found.last = MAX(found.last, stored.last);
        if (stored.first > 0 && stored.first < history_sources_reach(&t->sources, p->range))
            found.is_unique = true;
    }
    return found;
}

/* Entries that no other node has are never deleted. */
static void discard(struct attempt *t, struct copied copied)
{
    char prefix[LOG_PREFIX_BYTES];
    t->facts.discarded = true;
    if (!copied.is_unique) {
        retire_copies(t, t->parts.names, NULL);
        return;
    }
    (void)snprintf(prefix, sizeof prefix, "upto-%" PRIu64 "-", copied.last);
    base_log(BASE_LOG_WARN, "history_set_aside", BASE_S("prefix", prefix), NULL);
    retire_copies(t, t->parts.names, prefix);
}

/* Release 0.23.0 copies the kept entries, too, and may have filled the disk with them. */
static void drop_needless_copy(const struct attempt *t)
{
    const struct log_store_config whole = {.prefix = history_whole_names.prefix};
    const struct log_range stored = history_parts_stored(t->dir, &whole);
    if (t->parts.names == &history_whole_names || stored.first < t->parts.part[0].range.first ||
        stored.last > t->end)
        return;
    for (const struct history_part *p = t->parts.part; p < t->parts.part + t->parts.n; p++) {
        const uint64_t reach = history_sources_reach(&t->sources, p->range);
        const bool overlaps = p->range.first <= stored.last && stored.first <= p->range.last;
        if (!p->is_kept && overlaps && reach > MAX(p->range.first, stored.first))
            return;
    }
    retire_copies(t, &history_whole_names, NULL);
}

static int make_work_folder(const struct attempt *t, struct store_why *why)
{
    char path[PATH_MAX];
    int rv = files_make_dir(path_of(t, HISTORY_FOLDER, path), why);
    if (rv == 0 || rv == -EEXIST)
        rv = files_make_dir(path_of(t, t->parts.names->work, path), why);
    return rv == -EEXIST ? 0 : rv;
}

/* ---- 1. copy ---- */

static int trim_copy(const struct attempt *t, struct log_store *copy, struct store_why *why)
{
    struct log_span oldest;
    const uint64_t keep = t->config->keep_bytes;
    if (keep == 0 || !log_store_span(copy, 0, &oldest) ||
        log_store_bytes(copy) - oldest.bytes <= keep)
        return 0;
    return log_store_trim(copy, oldest.last + 1, why);
}

static int copy_page(struct attempt *t, const struct history_part *p, struct log_store *copy,
                     uint64_t first, struct store_why *why)
{
    const uint64_t term = MAX(p->term_before, log_store_term(copy, first - 1));
    int rv = check_room(t, why);
    if (rv == 0)
        rv = history_sources_read(&t->sources, (struct log_range){first, p->range.last}, term, why);
    if (rv)
        return rv;
    const struct log_append append = {t->sources.page.entries, t->sources.page.n};
    rv = log_store_append(copy, &append, 1, why);
    if (rv == 0)
        rv = trim_copy(t, copy, why);
    return rv ? rv : report(t, "copy", log_store_last(copy), t->end, why);
}

static int copy_entries(struct attempt *t, const struct history_part *p, struct log_store *copy,
                        struct store_why *why)
{
    const uint64_t reach = history_sources_reach(&t->sources, p->range);
    uint64_t next = reach;
    int rv = 0;
    if (log_store_last(copy) > 0)
        next = log_store_last(copy) + 1;
    else
        rv = remove_state(t, t->parts.names, why);
    if (next < reach && t->sources.silence.text[0] == '\0')
        return store_why_set(why, -EUCLEAN, "no node has entry %" PRIu64 " any longer", next);
    for (; rv == 0 && next <= p->range.last; next = log_store_last(copy) + 1)
        rv = copy_page(t, p, copy, next, why);
    return rv;
}

/* A node does not start if its log and its state disagree about a term. */
static int check_end(const struct attempt *t, const struct history_part *p, struct log_store *log,
                     struct store_why *why)
{
    const struct core_position *applied = &t->config->applied;
    const uint64_t last = p->range.last, term = log_store_term(log, last);
    if (log_store_last(log) != last || term > applied->term ||
        (last == applied->index && term != applied->term))
        return store_why_set(why, -EUCLEAN, "the fetched entries do not fit its log");
    return 0;
}

/* A patch that began later than it now can would cut the older parts off from the check. */
static int check_start(const struct attempt *t, const struct history_part *p,
                       struct log_store *copy, struct store_why *why)
{
    if (t->parts.names == &history_patch_names &&
        log_store_first(copy) > history_sources_reach(&t->sources, p->range))
        return store_why_set(why, -EUCLEAN, "the fetched entries begin too late");
    return 0;
}

/* Sets *first to the part's first entry, or to 0 if no source has its last one. */
static int complete_copy(struct attempt *t, const struct history_part *p, uint64_t *first,
                         struct store_why *why)
{
    struct log_store *copy;
    *first = 0;
    if (history_sources_reach(&t->sources, p->range) > p->range.last &&
        history_parts_stored(t->dir, &p->config).last == 0)
        return 0;
    int rv = log_store_open(&copy, t->dir, LOG_STORE_WRITE, &p->config, why);
    if (rv)
        return rv;
    rv = check_start(t, p, copy, why);
    if (rv == 0)
        rv = copy_entries(t, p, copy, why);
    if (rv == 0)
        rv = check_end(t, p, copy, why);
    *first = log_store_first(copy);
    log_store_close(copy);
    return rv;
}

/* A source may end before the node's log begins, so it is compared with the kept entries, too. */
static int look_at_kept(struct attempt *t, const struct history_part *p, struct store_why *why)
{
    struct log_store *log = NULL;
    crash_mark_begin("log");
    int rv = log_kept_open(&log, t->dir, p->range.first, why);
    if (rv == 0)
        rv = check_end(t, p, log, why);
    if (rv == 0 && p > t->parts.part && !p[-1].is_kept)
        history_sources_compare(&t->sources, log);
    log_store_close(log);
    crash_mark_end();
    return rv;
}

/* Goes back from the node's log, as far as the parts join. */
static int complete_parts(struct attempt *t, struct store_why *why)
{
    t->first = t->end + 1;
    t->oldest = t->parts.n;
    while (t->oldest > 0 && t->parts.part[t->oldest - 1].range.last + 1 == t->first) {
        const struct history_part *p = &t->parts.part[t->oldest - 1];
        uint64_t first = p->range.first;
        const int rv = p->is_kept ? look_at_kept(t, p, why) : complete_copy(t, p, &first, why);
        if (rv || first == 0)
            return rv;
        t->first = first;
        t->oldest--;
    }
    return 0;
}

/* ---- 2. check ---- */

static int execute(const struct attempt *t, struct replayer *r, struct log_store *log,
                   uint64_t last, struct store_why *why)
{
    const struct core_position *at = &r->machine.at;
    int rv = 0;
    r->log.log = log;
    while (rv == 0 && at->index < last) {
        rv = check_room(t, why);
        if (rv == 0)
            rv = replayer_run(r, MIN(at->index + CHECK_STEP, last), why);
        if (rv == 0)
            rv = report(t, "check", at->index, t->config->applied.index, why);
    }
    /* This node has executed all of its history's levels, so such an entry is not part of it. */
    return rv == -ENOTSUP ? -EUCLEAN : rv;
}

/* A kept segment that has become damaged is set aside, so that the next attempt copies it. */
static int execute_part(const struct attempt *t, struct replayer *r, const struct history_part *p,
                        struct store_why *why)
{
    struct log_store *log = NULL;
    struct store_why ignored;
    if (p->is_kept)
        crash_mark_begin("log");
    int rv = log_store_open(&log, t->dir, LOG_STORE_COPY, &p->config, why);
    if (rv == 0)
        rv = execute(t, r, log, p->range.last, why);
    log_store_close(log);
    if (rv == -EUCLEAN && p->is_kept)
        (void)log_kept_check(t->dir, p->range.first, &ignored);
    crash_mark_end();
    return rv;
}

static int compare_chain(const struct attempt *t, struct replayer *r, struct store_why *why)
{
    const struct core_position *applied = &t->config->applied, *at = &r->machine.at;
    if (at->index > applied->index)
        return store_why_set(why, -EAGAIN, "it has not caught up since its start");
    if (memcmp(&at->chain, &applied->chain, sizeof at->chain) != 0)
        return store_why_set(why, -EUCLEAN, "the fetched entries do not give its chain");
    return disk_machine_sweep(&r->machine, why); /* The move may need another attempt. */
}

/* `start` has the entries before the parts. It is NULL if they begin at entry 1. */
static int check_chain(const struct attempt *t, struct archive *start, struct store_why *why)
{
    char dir[PATH_MAX];
    const struct history_config *c = t->config;
    struct replayer r = {.log.archive = start, .cache_records = c->cache_records};
    int rv = replayer_open(&r, state_path(t, t->parts.names, dir), why);
    if (rv) { /* A crash can leave a new store incomplete. */
        replayer_close(&r);
        files_remove(dir);
        return -EIO;
    }
    (void)core_machine_expect_migration(r.machine.core, c->migration.last, c->migration.id);
    for (unsigned i = t->oldest; rv == 0 && i < t->parts.n; i++)
        rv = execute_part(t, &r, &t->parts.part[i], why);
    if (rv == 0)
        rv = execute(t, &r, c->log, c->applied.index, why);
    if (rv == 0)
        rv = compare_chain(t, &r, why);
    replayer_close(&r);
    return rv;
}

/* ---- 3. move ---- */

static int move_parts(const struct attempt *t, struct store_why *why)
{
    const unsigned n = t->parts.n - t->oldest;
    CHECK(n > 0);
    struct log_store_config *older = calloc(n, sizeof *older);
    if (!older)
        return store_why_set(why, -ENOMEM, "no memory for the parts of the history");
    for (unsigned i = 0; i < n; i++)
        older[i] = t->parts.part[t->oldest + i].config;
    const int rv = log_store_prepend(t->config->log, older, n, why);
    free(older);
    return rv;
}

/* ---- the whole ---- */

static int extend_log(struct attempt *t, struct store_why *why)
{
    drop_needless_copy(t);
    int rv = make_work_folder(t, why);
    if (rv == 0)
        rv = complete_parts(t, why);
    if (rv || t->first > t->end)
        return rv;
    struct archive *start = NULL;
    if (t->first > 1)
        start = history_sources_start(&t->sources, t->first - 1);
    if (t->first == 1 || start)
        rv = check_chain(t, start, why);
    if (rv == 0)
        rv = move_parts(t, why);
    if (rv == 0)
        base_log(BASE_LOG_INFO, "history_fetched", BASE_I("first", t->first),
                 BASE_I("last", t->end), NULL);
    return rv;
}

/* A resumed copy can begin later than the log of a node that has come back meanwhile. */
static int check_complete(const struct attempt *t, struct store_why *why)
{
    const uint64_t first = log_store_first(t->config->log);
    if (first == 1)
        return 0;
    if (first > 1 &&
        history_sources_reach(&t->sources, (struct log_range){t->config->gap, first - 1}) < first)
        return store_why_set(why, -EAGAIN, "older entries remain");
    if (t->sources.silence.text[0] != '\0')
        return store_why_set(why, -EAGAIN, "%s", t->sources.silence.text);
    return 0;
}

static bool has_work(const struct attempt *t)
{
    char path[PATH_MAX];
    const struct history_part *newest = &t->parts.part[t->parts.n - 1];
    return newest->is_kept || history_sources_reach(&t->sources, newest->range) <= t->end ||
           access(path_of(t, t->parts.names->work, path), F_OK) == 0;
}

/* Sets the damaged ones among the kept segments aside, and divides the entries anew. */
static int check_kept(struct attempt *t, struct store_why *why)
{
    for (const struct history_part *p = t->parts.part; p < t->parts.part + t->parts.n; p++) {
        if (!p->is_kept)
            continue;
        int rv = report(t, "copy", 0, t->end, why);
        crash_mark_begin("log");
        if (rv == 0)
            rv = log_kept_check(t->dir, p->range.first, why);
        crash_mark_end();
        if (rv)
            return rv;
    }
    t->facts.trusts_kept = true;
    history_parts_close(&t->parts);
    return history_parts_open(&t->parts, t->config, t->end, why);
}

static int fetch(struct attempt *t, struct store_why *why)
{
    int rv = history_parts_open(&t->parts, t->config, t->end, why);
    if (rv)
        return rv;
    history_sources_open(&t->sources, t->config, t->end);
    t->facts.lacking = has_work(t);
    if (!t->facts.lacking)
        return check_complete(t, why);
    if (t->config->adopts_kept && !t->config->trusts_kept)
        rv = check_kept(t, why);
    if (rv)
        return rv;
    rv = extend_log(t, why);
    const struct copied copied = look_at_copies(t);
    if (rv == 0) {
        if (!copied.is_unique) /* An older patch may still wait for a newer one. */
            retire_copies(t, t->parts.names, NULL);
        if (t->config->once && log_store_term(t->config->log, t->end) > 0)
            return 0;
        return check_complete(t, why);
    }
    if (rv == -EUCLEAN ||
        (copied.last > 0 && free_bytes(t) < t->config->yield_bytes && !copied.is_unique))
        discard(t, copied);
    return rv;
}

int history_fetch(const struct history_config *config, struct history_facts *out,
                  struct store_why *why)
{
    char path[PATH_MAX];
    const uint64_t first = log_store_first(config->log);
    struct attempt t = {.config = config, .end = first > 0 ? first - 1 : config->applied.index};
    (void)path_of(&t, "log", t.dir);
    t.facts.trusts_kept = config->trusts_kept;
    const int rv = t.end > 0 ? fetch(&t, why) : 0;
    history_parts_close(&t.parts);
    history_sources_close(&t.sources);
    if (rv == 0)
        files_remove(path_of(&t, HISTORY_FOLDER, path));
    *out = t.facts;
    return rv;
}
