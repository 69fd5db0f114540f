/* SPDX-License-Identifier: Apache-2.0
 * Names, finds and deletes the job's own backups. job.h shows their names.
 */
#include "ledger/daily/job.h"

#include "ledger/store/files.h"
#include "proto/base/clock.h"
#include "proto/text/printed.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <libgen.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define TIME_FORMAT "%Y-%m-%dT%H%M%SZ"
#define TIME_PATTERN "+([0-9])-[0-9][0-9]-[0-9][0-9]T+([0-9])Z"
enum { TAG_DIGITS = 8 };

/* The end of a UUID is random, and its beginning is a time. */
static struct proto_printed cluster_tag(const struct daily_job *j)
{
    struct proto_printed tag = proto_uuid_string(&j->config->cluster.uuid);
    memmove(tag.text, tag.text + strlen(tag.text) - TAG_DIGITS, TAG_DIGITS + 1);
    return tag;
}

/* ---- listing ---- */

struct listing {
    const char *folder;
    char pattern[128];
    struct dirent **names;
    int left;
};

static struct listing list(const struct daily_job *j, const char *suffix)
{
    struct listing l = {.folder = j->folder};
    (void)snprintf(l.pattern, sizeof l.pattern, TIME_PATTERN "-%.8s%.64s", cluster_tag(j).text,
                   suffix);
    l.left = scandir(j->folder, &l.names, NULL, alphasort);
    return l;
}

/* Gives the next folder, the newest first. Call it until it returns false, which frees the list. */
static bool next(struct listing *l, char path[DAILY_PATH_MAX])
{
    struct stat st;
    while (l->left > 0) {
        struct dirent *e = l->names[--l->left];
        const bool is_own =
            fnmatch(l->pattern, e->d_name, FNM_EXTMATCH) == 0 &&
            snprintf(path, DAILY_PATH_MAX, "%s/%s", l->folder, e->d_name) < DAILY_PATH_MAX;
        free(e);
        if (is_own && lstat(path, &st) == 0 && S_ISDIR(st.st_mode))
            return true;
    }
    free((void *)l->names);
    return false;
}

static int read_manifest(const struct daily_job *j, struct daily_backup *b, struct store_why *why)
{
    const int rv = backup_manifest_read(b->path, &b->m, why);
    if (rv)
        return rv;
    if (!proto_uuid_eq(&b->m.taken_from.cluster, &j->config->cluster.uuid) ||
        b->m.taken_from.node != j->config->id)
        return store_why_set(why, -EXDEV, "%s is the backup of another node", b->path);
    return 0;
}

/* The record and the folder may name one backup by different paths. */
static bool is_same(const struct daily_backup *a, const struct daily_backup *b)
{
    return a->m.taken_us == b->m.taken_us && a->m.index == b->m.index;
}

/* ---- reading ---- */

/* The backup of the record comes first, even if it is in a folder that was used before. */
static void find_earlier(struct daily_job *j)
{
    struct daily_backup b;
    struct store_why why;
    memcpy(b.path, j->record.backup, sizeof b.path);
    if (access(b.path, F_OK) == 0 && read_manifest(j, &b, &j->flaw) == 0)
        j->earlier[j->n_earlier++] = b;
    for (struct listing l = list(j, ""); next(&l, b.path);)
        if (j->n_earlier < DAILY_STARTS && read_manifest(j, &b, &why) == 0 &&
            !is_same(&b, &j->earlier[0]))
            j->earlier[j->n_earlier++] = b;
}

static bool is_taken(const struct daily_job *j, const char *stamp)
{
    char path[DAILY_PATH_MAX];
    bool taken = false;
    for (struct listing l = list(j, "*"); next(&l, path);)
        taken = taken || strstr(strrchr(path, '/'), stamp) != NULL;
    return taken;
}

void daily_folder_read(struct daily_job *j)
{
    char stamp[32];
    struct tm utc;
    time_t second = (time_t)(base_wall_us() / 1000000);
    find_earlier(j);
    do {
        (void)strftime(stamp, sizeof stamp, TIME_FORMAT, gmtime_r(&second, &utc));
        second++;
    } while (is_taken(j, stamp));
    (void)snprintf(j->fresh.path, sizeof j->fresh.path, "%s/%s-%s" DAILY_UNAUDITED, j->folder,
                   stamp, cluster_tag(j).text);
}

void daily_folder_visit(struct daily_job *j,
                        void (*visit)(struct daily_job *j, const struct daily_backup *b))
{
    struct daily_backup b;
    struct store_why why;
    struct listing l = list(j, "");
    (void)snprintf(l.pattern, sizeof l.pattern, "!(.|..|*.partial|*.deleting)");
    while (next(&l, b.path))
        if (read_manifest(j, &b, &why) == 0)
            visit(j, &b);
}

/* ---- deleting ---- */

/* A file that somebody has added to the backup stays, and so does its folder. */
static void remove_backup(const char *backup)
{
    static const struct {
        const char *folder, *files;
    } parts[] = {{"log", "+([0-9]).hflog"},
                 {"state", "@(data|lock).mdb"},
                 {"usage", "usage.sqlite"},
                 {"", "@(MANIFEST|roster|" DAILY_REPORT ")"}};
    char path[PATH_MAX], file[PATH_MAX];
    struct stat st;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        if (lstat(files_path(backup, parts[i].folder, path), &st) != 0 || !S_ISDIR(st.st_mode))
            continue;
        DIR *d = opendir(path);
        if (!d)
            continue;
        for (const struct dirent *e; (e = readdir(d)) != NULL;)
            if (fnmatch(parts[i].files, e->d_name, FNM_EXTMATCH) == 0)
                (void)unlink(files_path(path, e->d_name, file));
        (void)closedir(d);
        (void)rmdir(path);
    }
}

static bool is_needless(const struct daily_job *j, const struct daily_backup *b)
{
    if (is_same(b, &j->fresh) || is_same(b, &j->earlier[j->kept]))
        return false;
    if (b->m.usage_bytes > 0 && j->fresh.m.no_usage.text[0])
        return false; /* It may have the last sound usage store. */
    return daily_log_is_copied(j, b);
}

static bool delete_backup(const struct daily_job *j, const struct daily_backup *b)
{
    char doomed[PATH_MAX];
    struct store_why why;
    (void)snprintf(doomed, sizeof doomed, "%s.deleting", b->path);
    if (rename(b->path, doomed) != 0 || files_sync_dir(j->folder, &why) != 0)
        return false;
    remove_backup(doomed);
    return true;
}

void daily_folder_prune(const struct daily_job *j, const char *suffix)
{
    struct daily_backup b;
    struct store_why why;
    for (struct listing l = list(j, suffix); next(&l, b.path);)
        if (read_manifest(j, &b, &why) == 0 && is_needless(j, &b))
            (void)delete_backup(j, &b);
}

bool daily_folder_make_room(const struct daily_job *j)
{
    struct daily_backup b;
    struct store_why why;
    bool made = false;
    for (struct listing l = list(j, DAILY_UNAUDITED); next(&l, b.path);)
        if (!made && read_manifest(j, &b, &why) == 0 && daily_room_check(j, b.path, &why) == 0 &&
            daily_log_is_at_hand(j, &b))
            made = delete_backup(j, &b);
    return made;
}

const char *daily_folder_scratch(const struct daily_job *j, char out[PATH_MAX])
{
    (void)snprintf(out, PATH_MAX, "%s/.scratch-%s", j->folder, cluster_tag(j).text);
    return out;
}

void daily_folder_clean(const struct daily_job *j)
{
    char path[PATH_MAX];
    for (struct listing l = list(j, DAILY_UNAUDITED ".partial"); next(&l, path);)
        files_remove(path);
    for (struct listing l = list(j, "?(" DAILY_UNAUDITED ").deleting"); next(&l, path);)
        remove_backup(path);
    files_remove(daily_folder_scratch(j, path));
}

/* ---- writing ---- */

static int make_if_missing(const char *dir, struct store_why *why)
{
    if (access(dir, F_OK) == 0)
        return 0;
    const int rv = files_make_dir(dir, why);
    if (rv == -EACCES || rv == -ENOENT)
        return store_why_set(why, rv,
                             "create %s: %s. Mount its disk, and create the directory with "
                             "'holdfastctl backup --daily on'",
                             dir, strerror(-rv));
    return rv == -EEXIST ? 0 : rv;
}

int daily_folder_open(const struct daily_job *j, struct store_why *why)
{
    char path[PATH_MAX];
    daily_folder_clean(j);
    memcpy(path, j->folder, sizeof j->folder);
    int rv = make_if_missing(dirname(path), why);
    if (rv == 0)
        rv = make_if_missing(j->folder, why);
    if (rv == 0)
        rv = files_make_dir(daily_folder_scratch(j, path), why);
    return rv;
}

int daily_folder_rename(struct daily_job *j, const char *suffix, struct store_why *why)
{
    char path[DAILY_PATH_MAX];
    const size_t n = strlen(j->fresh.path) - strlen(DAILY_UNAUDITED);
    memcpy(path, j->fresh.path, n);
    (void)snprintf(path + n, sizeof path - n, "%s", suffix);
    if (rename(j->fresh.path, path) != 0)
        return store_why_set(why, -errno, "rename %s: %s", j->fresh.path, strerror(errno));
    memcpy(j->fresh.path, path, strlen(path) + 1);
    return files_sync_dir(j->folder, why);
}
