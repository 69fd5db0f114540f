/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/archive_state.h"

#include "ledger/store/files.h"
#include "proto/base/check.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
    NAME_DIGITS = 20,
    PAGE_ENTRIES = 4096,
    PAGE_BYTES = 4 << 20,
};
#define SUFFIX ".hflog"

void archive_name(const struct archive *a, unsigned i, char out[32])
{
    (void)snprintf(out, 32, "%0*" PRIu64 SUFFIX, NAME_DIGITS, a->files[i].facts.first);
}

static void path_of(const char *dir, uint64_t first, const char *suffix, char out[PATH_MAX])
{
    (void)snprintf(out, PATH_MAX, "%s/%0*" PRIu64 SUFFIX "%s", dir, NAME_DIGITS, first, suffix);
}

/* ---- open ---- */

static int no_memory(struct store_why *why)
{
    return store_why_set(why, -ENOMEM, "no memory for the archive's files");
}

static int make_room(struct archive *a, unsigned more, struct store_why *why)
{
    if (a->n + more <= a->cap)
        return 0;
    const unsigned cap = 2 * (a->n + more);
    struct archive_file *files = realloc(a->files, cap * sizeof *files);
    if (!files)
        return no_memory(why);
    a->files = files;
    a->cap = cap;
    return 0;
}

static int add_facts(struct archive *a, const struct log_file_facts *f, struct store_why *why)
{
    const int rv = make_room(a, 1, why);
    if (rv == 0)
        a->files[a->n++] = (struct archive_file){.facts = *f};
    return rv;
}

int archive_put_before(struct archive *a, const struct archive *from, unsigned first, unsigned n,
                       struct store_why *why)
{
    int rv = make_room(a, n, why);
    if (rv)
        return rv;
    memmove(a->files + n, a->files, a->n * sizeof *a->files);
    a->n += n;
    a->open += n;
    for (unsigned i = 0; i < n; i++) {
        a->files[i] = (struct archive_file){from->files[first + i].facts, strdup(from->dir)};
        if (!a->files[i].dir)
            rv = no_memory(why);
    }
    return rv;
}

static bool is_ours(const char *name, const char *suffix)
{
    return strspn(name, "0123456789") == NAME_DIGITS && strcmp(name + NAME_DIGITS, suffix) == 0;
}

bool archive_is_file_name(const char *name)
{
    return is_ours(name, SUFFIX);
}

static int find_file(struct archive *a, const char *name, struct store_why *why)
{
    char path[PATH_MAX];
    struct log_file_facts f;
    (void)snprintf(path, sizeof path, "%s/%.48s", a->dir, name);
    if (a->lock_fd >= 0 && is_ours(name, SUFFIX ".new"))
        (void)unlink(path); /* of a write that was interrupted */
    if (!archive_is_file_name(name))
        return 0;
    const int rv = log_file_peek(path, &f, why);
    if (rv)
        return rv;
    if (f.first != strtoull(name, NULL, 10))
        return store_why_set(why, -EUCLEAN, "%s begins at entry %" PRIu64, path, f.first);
    return add_facts(a, &f, why);
}

static int by_first(const void *x, const void *y)
{
    const struct archive_file *a = x, *b = y;
    return a->facts.first < b->facts.first ? -1 : a->facts.first > b->facts.first;
}

int archive_find_files(struct archive *a, struct store_why *why)
{
    DIR *d = opendir(a->dir);
    if (!d)
        return store_why_set(why, -errno, "open %s: %s", a->dir, strerror(errno));
    int rv = 0;
    for (const struct dirent *e; (e = readdir(d)) != NULL;) {
        struct store_why cause;
        const int found = find_file(a, e->d_name, &cause);
        if (found && rv == 0)
            rv = store_why_set(why, found, "%s", cause.text);
    }
    (void)closedir(d);
    if (a->n > 1)
        qsort(a->files, a->n, sizeof *a->files, by_first);
    return rv;
}

static int check_chain(const struct archive *a, struct store_why *why)
{
    for (unsigned i = 1; i < a->n; i++) {
        const struct log_file_facts *f = &a->files[i].facts, *before = &a->files[i - 1].facts;
        if (!proto_uuid_eq(&f->cluster, &before->cluster) || f->group != before->group)
            return store_why_set(why, -EUCLEAN,
                                 "%s: the file of entry %" PRIu64 " is of another cluster", a->dir,
                                 f->first);
        if (f->first != before->last + 1)
            return store_why_set(why, -EUCLEAN,
                                 "%s: entries %" PRIu64 " to %" PRIu64 " are missing", a->dir,
                                 before->last + 1, f->first - 1);
        if (memcmp(&f->previous, &before->link, sizeof f->previous) != 0 ||
            f->first_term < before->last_term)
            return store_why_set(why, -EUCLEAN,
                                 "%s: the file of entry %" PRIu64
                                 " does not belong to the one before it: one of them was "
                                 "replaced",
                                 a->dir, f->first);
    }
    return 0;
}

static int take_lock(struct archive *a, struct store_why *why)
{
    struct stat st;
    if (stat(a->dir, &st) != 0 && errno == ENOENT) {
        int rv = files_make_dir(a->dir, why);
        if (rv)
            return rv;
    }
    a->lock_fd = files_lock(a->dir, "LOCK", O_CREAT);
    if (a->lock_fd == -EBUSY)
        return store_why_set(why, -EBUSY, "%s is being written by another process", a->dir);
    if (a->lock_fd < 0)
        return store_why_set(why, a->lock_fd, "open %s/LOCK: %s", a->dir, strerror(-a->lock_fd));
    if (access(a->dir, W_OK) != 0) /* The next file may be days away. */
        return store_why_set(why, -errno, "write to %s: %s", a->dir, strerror(errno));
    return 0;
}

int archive_new(struct archive **out, const char *dir, struct store_why *why)
{
    struct archive *a = calloc(1, sizeof *a);
    if (!a || snprintf(a->dir, sizeof a->dir, "%s", dir) >= (int)sizeof a->dir) {
        free(a);
        (void)store_why_set(why, 0, "no memory, or path too long: %s", dir);
        return -ENOMEM;
    }
    a->lock_fd = -1;
    *out = a;
    return 0;
}

int archive_open(struct archive **out, const char *dir, enum archive_mode mode,
                 struct store_why *why)
{
    struct archive *a;
    int rv = archive_new(&a, dir, why);
    if (rv)
        return rv;
    if (mode == ARCHIVE_WRITE)
        rv = take_lock(a, why);
    if (rv == 0)
        rv = archive_find_files(a, why);
    if (rv == 0)
        rv = check_chain(a, why);
    if (rv) {
        archive_close(a);
        return rv;
    }
    *out = a;
    return 0;
}

void archive_close(struct archive *a)
{
    if (!a)
        return;
    log_file_close(a->file);
    if (a->lock_fd >= 0)
        (void)close(a->lock_fd);
    for (unsigned i = 0; i < a->n; i++)
        free(a->files[i].dir);
    free(a->files);
    free(a);
}

uint64_t archive_first(const struct archive *a)
{
    return a->n > 0 ? a->files[0].facts.first : 0;
}

uint64_t archive_last(const struct archive *a)
{
    return a->n > 0 ? a->files[a->n - 1].facts.last : 0;
}

unsigned archive_files(const struct archive *a)
{
    return a->n;
}

const struct log_file_facts *archive_facts(const struct archive *a, unsigned i)
{
    return &a->files[i].facts;
}

/* ---- read ---- */

static int open_file(struct archive *a, unsigned i, struct store_why *why)
{
    char path[PATH_MAX];
    if (a->file && a->open == i)
        return 0;
    log_file_close(a->file);
    a->file = NULL;
    const struct archive_file *file = &a->files[i];
    path_of(file->dir ? file->dir : a->dir, file->facts.first, "", path);
    int rv = log_file_open(&a->file, path, why);
    if (rv) {
        a->file = NULL;
        return rv;
    }
    a->open = i;
    const struct log_file_facts *f = log_file_facts(a->file);
    if (memcmp(&f->link, &file->facts.link, sizeof f->link) != 0)
        return store_why_set(why, -EUCLEAN, "%s was replaced while it was read", path);
    return 0;
}

int archive_read(struct archive *a, uint64_t first, unsigned max, size_t max_bytes,
                 struct log_page *page, struct store_why *why)
{
    page->n = 0;
    page->used = 0;
    for (unsigned i = 0; i < a->n; i++) {
        if (first < a->files[i].facts.first || first > a->files[i].facts.last)
            continue;
        const uint64_t left = a->files[i].facts.last - first + 1; /* The file may have more. */
        if (left < max)
            max = (unsigned)left;
        int rv = open_file(a, i, why);
        return rv ? rv : log_file_read(a->file, first, max, max_bytes, page, why);
    }
    return 0;
}

int archive_reread(struct archive *a, uint64_t first, uint64_t last, struct store_why *why)
{
    struct log_page page;
    int got = 1;
    log_page_init(&page);
    for (uint64_t at = first; at <= last && got > 0; at += page.n)
        got = archive_read(a, at, PAGE_ENTRIES, PAGE_BYTES, &page, why);
    log_page_close(&page);
    if (got == 0)
        return store_why_set(why, -EUCLEAN, "entries up to %" PRIu64 " are missing", last);
    return got < 0 ? got : 0;
}

int archive_verify(struct archive *a, const struct archive_watch *watch, struct store_why *why)
{
    struct log_page page;
    uint64_t next = archive_first(a), bytes = 0, term = 0;
    int got = 0;
    log_page_init(&page);
    while (next <= archive_last(a) && next > 0 &&
           (got = archive_read(a, next, PAGE_ENTRIES, PAGE_BYTES, &page, why)) > 0) {
        for (int i = 0; i < got; i++) {
            if (page.entries[i].term < term) {
                got = store_why_set(why, -EUCLEAN,
                                    "%s: entry %" PRIu64 " has a lower term than the one before",
                                    a->dir, page.entries[i].index);
                break;
            }
            term = page.entries[i].term;
        }
        if (got < 0)
            break;
        next += (uint64_t)got;
        bytes += page.used;
        if (watch && watch->on_entries && !watch->on_entries(watch->ctx, next - 1, bytes)) {
            got = store_why_set(why, -ECANCELED, "interrupted");
            break;
        }
    }
    log_page_close(&page);
    return got < 0 ? got : 0;
}

/* ---- write ---- */

/* The archive's last entry must be in the log with the same term, or be the one before the log's
 * first. */
static int check_owner(const struct archive *a, struct log_store *log,
                       const struct archive_owner *owner, struct store_why *why)
{
    if (a->n == 0)
        return 0;
    const struct log_file_facts *end = &a->files[a->n - 1].facts;
    if (!proto_uuid_eq(&end->cluster, &owner->cluster) || end->group != owner->group)
        return store_why_set(why, -EXDEV, "%s is the archive of another cluster", a->dir);
    uint64_t first = log_store_first(log);
    if (first > end->last + 1)
        return store_why_set(why, -ERANGE,
                             "%s ends at entry %" PRIu64 ", the log begins at %" PRIu64
                             ": archive into another directory, or bring the archive up to date "
                             "from a node that has the entries between",
                             a->dir, end->last, first);
    uint64_t term = log_store_term(log, end->last);
    if (term != 0 && term != end->last_term)
        return store_why_set(why, -EXDEV,
                             "%s is of another history: entry %" PRIu64 " has term %" PRIu64
                             " there, %" PRIu64 " in the log",
                             a->dir, end->last, end->last_term, term);
    return 0;
}

static int copy_entries(struct log_file_writer *w, struct log_store *log, uint64_t first,
                        uint64_t last, const struct archive_watch *watch, struct store_why *why)
{
    struct log_page page;
    uint64_t bytes = 0;
    int rv = 0;
    log_page_init(&page);
    while (rv == 0 && first <= last) {
        uint64_t left = last - first + 1;
        int got = log_store_read(log, first, left < PAGE_ENTRIES ? (unsigned)left : PAGE_ENTRIES,
                                 PAGE_BYTES, &page, why);
        if (got <= 0)
            rv = got < 0 ? got
                         : store_why_set(why, -EUCLEAN, "entry %" PRIu64 " is missing in the log",
                                         first);
        for (int i = 0; i < got && rv == 0; i++)
            rv = log_file_add(w, &page.entries[i], why);
        first += got > 0 ? (uint64_t)got : 0;
        bytes += page.used;
        if (rv == 0 && watch && watch->on_entries &&
            !watch->on_entries(watch->ctx, first - 1, bytes))
            rv = store_why_set(why, -ECANCELED, "interrupted");
    }
    log_page_close(&page);
    return rv;
}

/* Writes the file that *f begins, under its temporary name, and completes *f. */
static int write_fresh(const struct archive *a, struct log_store *log, struct log_file_facts *f,
                       uint64_t last, const struct archive_watch *watch, struct store_why *why)
{
    char fresh[PATH_MAX];
    struct log_file_writer *w;
    path_of(a->dir, f->first, ".new", fresh);
    int rv = log_file_create(&w, fresh, f, why);
    if (rv)
        return rv;
    rv = copy_entries(w, log, f->first, last, watch, why);
    if (rv) {
        log_file_abandon(w);
        return rv;
    }
    return log_file_finish(w, f, why);
}

static int name_fresh(const struct archive *a, uint64_t first, struct store_why *why)
{
    char fresh[PATH_MAX], path[PATH_MAX];
    path_of(a->dir, first, ".new", fresh);
    path_of(a->dir, first, "", path);
    if (rename(fresh, path) != 0)
        return store_why_set(why, -errno, "rename %s: %s", fresh, strerror(errno));
    return files_sync_dir(a->dir, why);
}

int archive_add(struct archive *a, struct log_store *log, const struct archive_owner *owner,
                uint64_t last, const struct archive_watch *watch, struct store_why *why)
{
    CHECK(a->lock_fd >= 0);
    int rv = check_owner(a, log, owner, why);
    if (rv)
        return rv;
    struct log_file_facts f = {.cluster = owner->cluster,
                               .group = owner->group,
                               .first = a->n > 0 ? archive_last(a) + 1 : log_store_first(log)};
    if (a->n > 0)
        f.previous = a->files[a->n - 1].facts.link;
    if (f.first == 0 || last < f.first)
        return 0; /* the archive has all of it */
    rv = write_fresh(a, log, &f, last, watch, why);
    if (rv == 0)
        rv = name_fresh(a, f.first, why);
    return rv ? rv : add_facts(a, &f, why);
}

int archive_rewrite(struct archive *a, unsigned i, struct log_store *log,
                    const struct archive_watch *watch, struct store_why *why)
{
    CHECK(a->lock_fd >= 0);
    struct log_file_facts *old = &a->files[i].facts, f = *old;
    if (f.first < log_store_first(log) || f.last > log_store_last(log))
        return store_why_set(why, -ERANGE, "the log lacks some of its entries");
    int rv = write_fresh(a, log, &f, old->last, watch, why);
    if (rv)
        return rv;
    /* Another version of zstd may give other bytes. The next archive_open deletes the new file. */
    if (i + 1 < a->n && memcmp(&f.link, &old->link, sizeof f.link) != 0)
        return store_why_set(why, -EXDEV, "a new copy does not fit to the next file");
    rv = name_fresh(a, f.first, why);
    if (rv)
        return rv;
    *old = f;
    log_file_close(a->file);
    a->file = NULL;
    return 0;
}
