/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/archive_history.h"

#include "ledger/store/archive_state.h"
#include "ledger/store/files.h"
#include "proto/text/printed.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- folders ---- */

static bool is_taken_by_another(const char *dir, const struct proto_uuid *cluster)
{
    struct log_file_facts f;
    struct store_why ignored; /* Whoever opens the folder reports the damage. */
    bool has_own = false, has_other = false;
    DIR *d = opendir(dir);
    if (!d)
        return false;
    for (const struct dirent *e; !has_own && (e = readdir(d)) != NULL;) {
        char path[PATH_MAX];
        if (!archive_is_file_name(e->d_name) ||
            log_file_peek(files_path(dir, e->d_name, path), &f, &ignored) != 0)
            continue;
        if (proto_uuid_eq(&f.cluster, cluster))
            has_own = true;
        else
            has_other = true;
    }
    (void)closedir(d);
    return has_other && !has_own;
}

const char *archive_history_folder(const char *dir, const struct proto_uuid *cluster,
                                   char out[PATH_MAX])
{
    (void)files_path(dir, proto_uuid_string(cluster).text, out);
    if (access(out, F_OK) != 0 && !is_taken_by_another(dir, cluster))
        (void)snprintf(out, PATH_MAX, "%s", dir);
    return out;
}

static int may_be_folder(const struct dirent *e)
{
    return e->d_name[0] != '.' && !archive_is_file_name(e->d_name);
}

int archive_history_each_folder(const char *dir,
                                int (*visit)(void *ctx, const char *folder, struct store_why *why),
                                void *ctx, struct store_why *why)
{
    struct dirent **names = NULL;
    int rv = visit(ctx, dir, why);
    const int n = scandir(dir, &names, may_be_folder, alphasort);
    for (int i = 0; i < n; i++) {
        char folder[PATH_MAX];
        DIR *d = opendir(files_path(dir, names[i]->d_name, folder));
        free(names[i]);
        if (!d)
            continue;
        (void)closedir(d);
        if (rv == 0)
            rv = visit(ctx, folder, why);
    }
    free((void *)names);
    return rv;
}

/* ---- the file before ---- */

/* How well a file fits before the history. A higher value wins. */
enum fit {
    FIT_NONE,
    FIT_POSSIBLE, /* Its entries end just there, or the entry to compare cannot be read. */
    FIT_SAME_ENTRY,
    FIT_LINKED,
};

/* One step back: looks in all folders for the file with the entry before `first`. */
struct step {
    const char *own; /* This folder has no such file. */
    uint64_t first;
    struct proto_hash link; /* of the wanted file; all zero: not known */
    struct log_page page;   /* It has entry `first`, unless that cannot be read. */
    enum fit fit;
    struct archive *best; /* the files of the best folder so far */
    unsigned file;
};

static bool is_same_entry(const struct log_entry *a, const struct log_entry *b)
{
    return a->term == b->term && a->kind == b->kind && a->len == b->len &&
           (a->len == 0 || memcmp(a->data, b->data, a->len) == 0);
}

/* The bytes count, because the clusters of a fork use the same indexes and terms. */
static enum fit fit_of(const struct step *s, struct archive *folder, unsigned file)
{
    struct log_page page;
    struct store_why ignored;
    if (memcmp(&folder->files[file].facts.link, &s->link, sizeof s->link) == 0)
        return FIT_LINKED;
    enum fit fit = FIT_POSSIBLE;
    log_page_init(&page);
    if (s->page.n > 0 && archive_read(folder, s->first, 1, 1, &page, &ignored) > 0)
        fit = is_same_entry(page.entries, s->page.entries) ? FIT_SAME_ENTRY : FIT_NONE;
    log_page_close(&page);
    return fit;
}

static int look_in(void *ctx, const char *dir, struct store_why *why)
{
    struct step *s = ctx;
    struct archive *folder;
    struct store_why damage;
    if (strcmp(dir, s->own) == 0)
        return 0;
    const int rv = archive_new(&folder, dir, why);
    if (rv)
        return rv;
    if (archive_find_files(folder, &damage) == -ENOMEM) {
        archive_close(folder);
        return store_why_set(why, -ENOMEM, "%s", damage.text);
    }
    for (unsigned i = 0; i < folder->n; i++) {
        const struct log_file_facts *f = &folder->files[i].facts;
        if (f->first >= s->first || f->last + 1 < s->first)
            continue;
        const enum fit fit = fit_of(s, folder, i);
        if (fit <= s->fit)
            break;
        archive_close(s->best);
        s->best = folder;
        s->file = i;
        s->fit = fit;
        return 0;
    }
    archive_close(folder);
    return 0;
}

static bool follows(const struct log_file_facts *f, const struct log_file_facts *before)
{
    return f->first == before->last + 1 &&
           memcmp(&f->previous, &before->link, sizeof f->previous) == 0;
}

/* Takes the file that was found, and the unbroken chain before it. Later entries stay out, because
 * they may be from after the fork. */
static int take_files(struct archive *a, const struct step *s, struct store_why *why)
{
    struct archive_file *files = s->best->files;
    unsigned oldest = s->file;
    while (oldest > 0 && follows(&files[oldest].facts, &files[oldest - 1].facts))
        oldest--;
    files[s->file].facts.last = s->first - 1;
    return archive_put_before(a, s->best, oldest, s->file - oldest + 1, why);
}

static void read_start(struct step *s, struct archive *a, const struct archive_search *search)
{
    struct store_why ignored;
    int got = 0;
    if (a->n > 0) {
        s->first = archive_first(a);
        s->link = a->files[0].facts.previous;
        if (s->first > 1)
            got = archive_read(a, s->first, 1, 1, &s->page, &ignored);
    } else if (search->log) {
        s->first = log_store_first(search->log);
        if (s->first > 1)
            got = log_store_read(search->log, s->first, 1, 1, &s->page, &ignored);
    } else if (search->backup) {
        s->first = archive_first(search->backup);
        got = archive_read(search->backup, s->first, 1, 1, &s->page, &ignored);
    }
    if (got <= 0)
        s->page.n = 0;
}

/* Returns 1 if the history has become longer. */
static int step_back(struct archive *a, const struct archive_search *search, struct store_why *why)
{
    struct step s = {.own = a->dir};
    int rv = 0;
    log_page_init(&s.page);
    read_start(&s, a, search);
    for (unsigned i = 0; rv == 0 && s.first > 1 && i < search->n_dirs; i++)
        rv = archive_history_each_folder(search->dirs[i], look_in, &s, why);
    if (rv == 0 && s.best)
        rv = take_files(a, &s, why);
    const bool found = s.best != NULL;
    archive_close(s.best);
    log_page_close(&s.page);
    return rv ? rv : found;
}

int archive_history_extend(struct archive *a, const struct archive_search *s, struct store_why *why)
{
    int rv;
    do
        rv = step_back(a, s, why);
    while (rv > 0);
    return rv;
}

static int check_file_before(void *ctx, const char *folder, struct store_why *why)
{
    const uint64_t *first = ctx;
    char name[32] = "", path[PATH_MAX];
    struct log_file *file;
    struct store_why cause;
    DIR *d = opendir(folder);
    if (!d)
        return 0;
    for (const struct dirent *e; (e = readdir(d)) != NULL;)
        if (archive_is_file_name(e->d_name) && strtoull(e->d_name, NULL, 10) < *first &&
            strcmp(e->d_name, name) > 0)
            (void)snprintf(name, sizeof name, "%.31s", e->d_name);
    (void)closedir(d);
    if (!name[0])
        return 0;
    const int rv = log_file_open(&file, files_path(folder, name, path), &cause);
    if (rv == 0)
        log_file_close(file);
    if (rv == -EUCLEAN || rv == -EIO)
        return store_why_set(why, rv, "%s", cause.text);
    return 0;
}

int archive_history_check_start(const char *dir, uint64_t first, struct store_why *why)
{
    return archive_history_each_folder(dir, check_file_before, &first, why);
}

/* ---- open ---- */

static int prefer_older(struct archive **a, const struct archive_search *s, struct store_why *why)
{
    struct archive *older;
    uint64_t start = 0;
    if (s->log)
        start = log_store_first(s->log);
    else if (s->backup)
        start = archive_first(s->backup);
    if (start <= 1 || archive_first(*a) <= start)
        return 0;
    int rv = archive_new(&older, (*a)->dir, why);
    if (rv)
        return rv;
    rv = archive_history_extend(older, s, why);
    if (rv || older->n == 0) {
        archive_close(older);
        return rv;
    }
    archive_close(*a);
    *a = older;
    return 0;
}

static int open_own(struct archive **out, const char *dir, const struct proto_uuid *cluster,
                    struct store_why *why)
{
    char folder[PATH_MAX];
    (void)archive_history_folder(dir, cluster, folder);
    if (strcmp(folder, dir) != 0 && access(folder, F_OK) != 0)
        return archive_new(out, folder, why);
    return archive_open(out, folder, ARCHIVE_READ, why);
}

int archive_history_open(struct archive **out, const struct archive_search *s,
                         struct store_why *why)
{
    struct archive *newest;
    int rv = open_own(&newest, s->dirs[0], &s->cluster, why);
    if (rv)
        return rv;
    for (unsigned i = 1; rv == 0 && i < s->n_dirs; i++) {
        struct archive *a = NULL;
        rv = open_own(&a, s->dirs[i], &s->cluster, why);
        if (rv == 0 && archive_last(a) >= archive_last(newest)) {
            archive_close(newest);
            newest = a;
        } else {
            archive_close(a);
        }
    }
    if (rv == 0)
        rv = archive_history_extend(newest, s, why);
    if (rv == 0 && s->completes)
        rv = prefer_older(&newest, s, why);
    if (rv) {
        archive_close(newest);
        return rv;
    }
    *out = newest;
    return 0;
}

int archive_history_of(struct archive **out, const char *dir, const struct proto_uuid *cluster,
                       struct log_store *log, struct store_why *why)
{
    const struct archive_search s = {
        .dirs = &dir, .n_dirs = 1, .cluster = *cluster, .log = log, .completes = true};
    return archive_history_open(out, &s, why);
}
