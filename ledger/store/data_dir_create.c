/* SPDX-License-Identifier: Apache-2.0
 * Making a node's directory.
 */
#include "ledger/store/data_dir.h"

#include "ledger/store/files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static int make_empty(const char *dir, struct store_why *why)
{
    int rv = files_make_dir(dir, why);
    if (rv && rv != -EEXIST)
        return rv;
    DIR *d = opendir(dir);
    if (!d)
        return store_why_set(why, -errno, "open %s: %s", dir, strerror(errno));
    bool empty = true;
    struct dirent *e;
    while ((e = readdir(d)) != NULL)
        if (strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0)
            empty = false;
    (void)closedir(d);
    return empty ? 0 : store_why_set(why, -EEXIST, "%s is not empty: nothing was changed", dir);
}

static int write_entry_one(const char *dir, const void *conf, size_t len, struct store_why *why)
{
    struct log_store *log;
    int rv = log_store_open(&log, dir, LOG_STORE_WRITE, NULL, why);
    if (rv)
        return rv;
    struct log_entry e = {
        .index = 1, .term = 1, .data = conf, .len = (uint32_t)len, .kind = ENTRY_CHANGE};
    struct log_append a = {&e, 1};
    if (len > 0)
        rv = log_store_append(log, &a, 1, why);
    log_store_close(log);
    return rv;
}

int data_dir_begin(const char *dir, int *lock_fd, struct store_why *why)
{
    int rv = make_empty(dir, why);
    return rv ? rv : data_dir_lock(dir, O_CREAT | O_EXCL, lock_fd, why);
}

static void remove_contents(const char *dir)
{
    static const char *const parts[] = {"vote",           "log",    "state",      "state.new",
                                        "usage.restored", "ORIGIN", "ORIGIN.new", "roster"};
    char path[PATH_MAX];
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        files_remove(files_path(dir, parts[i], path));
}

static void remove_begun(const char *dir)
{
    char path[PATH_MAX];
    remove_contents(dir);
    files_remove(files_path(dir, "LOCK", path));
    files_remove(files_path(dir, "vote.new", path));
}

static bool has_part(const char *dir, const char *name)
{
    char path[PATH_MAX];
    return access(files_path(dir, name, path), F_OK) == 0;
}

/* vote.new is made first, and finally becomes the vote. So no node has run on a directory that has
 * it. A node's directory that has lost its vote lacks it, and is refused. */
int data_dir_begin_anew(const char *dir, int *lock_fd, struct store_why *why)
{
    char mark[PATH_MAX];
    int rv = 0;
    if (!has_part(dir, "vote.new") || has_part(dir, "seed")) {
        rv = make_empty(dir, why);
        if (rv == 0)
            rv = files_make_dir(files_path(dir, "vote.new", mark), why);
    }
    if (rv == 0)
        rv = data_dir_lock(dir, O_CREAT, lock_fd, why);
    if (rv)
        return rv;
    if (has_part(dir, "vote")) {
        data_dir_release(*lock_fd);
        return store_why_set(why, -EEXIST, "%s is not empty: nothing was changed", dir);
    }
    remove_contents(dir);
    return 0;
}

void data_dir_abandon_unused(const char *dir, const struct node_identity *id)
{
    char path[PATH_MAX], mark[PATH_MAX];
    struct node_identity found;
    struct node_vote vote;
    struct store_why ignored;
    int lock;
    if (data_dir_lock(dir, 0, &lock, &ignored) != 0)
        return;
    if (vote_store_peek(files_path(dir, "vote", path), &found, &vote, &ignored) == 0 &&
        proto_uuid_eq(&found.cluster, &id->cluster) && found.node == id->node &&
        vote.incarnation == 0)
        (void)rename(path, files_path(dir, "vote.new", mark));
    data_dir_release(lock);
}

/* After a crash the vote is there completely, or not at all. */
static int make_vote(const char *dir, const struct node_identity *id, const struct node_vote *vote,
                     struct store_why *why)
{
    char fresh[PATH_MAX], path[PATH_MAX];
    files_remove(files_path(dir, "vote.new", fresh)); /* left by a crash */
    int rv = vote_store_create(files_path(dir, "vote.new", fresh), id, vote, why);
    if (rv == 0 && rename(fresh, files_path(dir, "vote", path)) != 0)
        rv = store_why_set(why, -errno, "rename %s: %s", fresh, strerror(errno));
    return rv;
}

/* The vote is made last. So a directory without it was not finished. */
static int make_node(const char *dir, const struct node_identity *id, const struct node_vote *vote,
                     struct store_why *why)
{
    int rv = files_sync_dir(dir, why);
    if (rv == 0)
        rv = make_vote(dir, id, vote, why);
    return rv == 0 ? files_sync_dir(dir, why) : rv;
}

int data_dir_end(const char *dir, int lock_fd, const struct node_identity *id,
                 const struct node_vote *vote, int rv, struct store_why *why)
{
    if (rv == 0)
        rv = make_node(dir, id, vote, why);
    if (rv)
        remove_begun(dir);
    (void)close(lock_fd);
    return rv;
}

int data_dir_end_or_keep(const char *dir, int lock_fd, const struct node_identity *id,
                         const struct node_vote *vote, struct store_why *why)
{
    int rv = make_node(dir, id, vote, why);
    (void)close(lock_fd);
    return rv;
}

int data_dir_resume(const char *dir, int *lock_fd, struct store_why *why)
{
    char path[PATH_MAX];
    struct stat st;
    if (stat(files_path(dir, "vote", path), &st) == 0)
        return store_why_set(why, -EEXIST, "%s is a node's directory: nothing was changed", dir);
    return data_dir_lock(dir, O_CREAT, lock_fd, why);
}

void data_dir_release(int lock_fd)
{
    if (lock_fd >= 0)
        (void)close(lock_fd);
}

int data_dir_create(const char *dir, const struct node_identity *id, const void *conf,
                    size_t conf_len, struct store_why *why)
{
    char path[PATH_MAX];
    struct state_store *state = NULL;
    /* Other nodes may remember an earlier node of this id, and ignore messages of a lower
     * incarnation. So a node that joins begins with the time. */
    const struct node_vote vote = {.term = conf_len > 0,
                                   .incarnation = conf_len > 0 ? 0 : (uint64_t)time(NULL)};
    if (id->node == 0 || conf_len > ENTRY_CONF_MAX)
        return store_why_set(why, -EINVAL, "node id 0, or no configuration");
    int fd, rv = data_dir_begin(dir, &fd, why);
    if (rv)
        return rv;
    rv = write_entry_one(files_path(dir, "log", path), conf, conf_len, why);
    if (rv == 0)
        rv = state_store_open(&state, files_path(dir, "state", path), STATE_STORE_WRITE, NULL, why);
    state_store_close(state);
    return data_dir_end(dir, fd, id, &vote, rv, why);
}
