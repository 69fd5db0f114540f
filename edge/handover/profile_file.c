/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/handover/profile_file.h"

#include "edge/cost/profile_format.h"
#include "proto/base/atomic_file.h"
#include "proto/base/clock.h"
#include "proto/base/file.h"
#include "proto/base/log.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

enum { LOCK_TRIES = 100, LOCK_PAUSE_US = 10000 }; /* Another process may be stopped for long. */

struct edge_profile_file {
    struct edge_profile_table *table;
    pthread_mutex_t mutex;
    char path[PATH_MAX], draft[PATH_MAX], lock[PATH_MAX];
    struct stat known;      /* The file that was last read or written. */
    bool is_newer;          /* That file has a higher format number. */
    uint64_t saved_changes; /* edge_profile_table_changes at the last save. */
    uint64_t next_save_ms;
    bool has_failed; /* The last save has failed, which was logged. */
};

static struct edge_profile_clock clock_now(void)
{
    return (struct edge_profile_clock){.wall_us = base_wall_us(), .loop_ms = base_mono_ms()};
}

static bool is_same_file(const struct stat *a, const struct stat *b)
{
    return a->st_ino == b->st_ino && a->st_size == b->st_size &&
           a->st_mtim.tv_sec == b->st_mtim.tv_sec && a->st_mtim.tv_nsec == b->st_mtim.tv_nsec;
}

/* Returns NULL, or why the file was not read. */
static const char *read_rows(struct edge_profile_file *f)
{
    size_t n;
    if (!S_ISREG(f->known.st_mode))
        return "it is not a regular file";
    char *bytes = base_file_read(f->path, PROFILE_FORMAT_BYTES_MAX, &n);
    if (bytes == NULL)
        return strerror(errno);
    const enum edge_profile_decoding result = edge_profile_decode(f->table, bytes, n, clock_now());
    free(bytes);
    f->is_newer = result == EDGE_PROFILES_NEWER;
    if (f->is_newer)
        return "a newer version has written it: run that version, or delete the file";
    return result == EDGE_PROFILES_DAMAGED ? "it is damaged" : NULL;
}

/* Reads the file if it has changed. Returns false if there is none. */
static bool load(struct edge_profile_file *f)
{
    struct stat now = {0};
    const bool exists = lstat(f->path, &now) == 0;
    if (is_same_file(&now, &f->known))
        return exists;
    f->known = now;
    f->is_newer = false;
    const char *cause = exists ? read_rows(f) : NULL;
    if (cause != NULL)
        base_log(BASE_LOG_WARN, "profiles_not_read", BASE_S("file", f->path),
                 BASE_S("cause", cause), NULL);
    return exists;
}

/* Returns a descriptor that holds the lock, or a negative errno. */
static int lock_file(const struct edge_profile_file *f)
{
    const int fd = open(f->lock, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (fd < 0)
        return -errno;
    for (unsigned tries = 1; flock(fd, LOCK_EX | LOCK_NB) != 0; tries++) {
        const int rc = -errno;
        if (rc != -EWOULDBLOCK || tries == LOCK_TRIES) {
            (void)close(fd);
            return rc;
        }
        (void)usleep(LOCK_PAUSE_US);
    }
    return fd;
}

static int write_rows(struct edge_profile_file *f)
{
    const struct base_atomic_file file = {.path = f->path, .draft = f->draft, .reuses_draft = true};
    enum base_atomic_step step;
    struct base_buf bytes;
    base_buf_init(&bytes, PROFILE_FORMAT_BYTES_MAX);
    int rc = edge_profile_encode(f->table, clock_now(), &bytes);
    if (rc == 0)
        rc = base_atomic_write(&file, base_buf_at(&bytes), base_buf_len(&bytes), &step);
    if (rc == 0)
        (void)lstat(f->path, &f->known);
    base_buf_close(&bytes);
    return rc;
}

/* The file is read under the lock, so that no row of another process is lost. */
static int save(struct edge_profile_file *f)
{
    const int fd = lock_file(f);
    if (fd < 0)
        return fd;
    (void)load(f);
    const int rc = f->is_newer ? 0 : write_rows(f);
    (void)close(fd);
    return rc;
}

static void save_changes(struct edge_profile_file *f)
{
    const uint64_t changes = edge_profile_table_changes(f->table);
    if (changes == f->saved_changes)
        return;
    const int rc = save(f);
    if (rc == 0)
        f->saved_changes = changes;
    else if (!f->has_failed)
        base_log(BASE_LOG_WARN, "profiles_not_saved", BASE_S("file", f->path),
                 BASE_S("cause", strerror(-rc)), NULL);
    f->has_failed = rc < 0;
    f->next_save_ms = base_mono_ms() + PROFILE_FILE_PAUSE_MS;
}

static void synchronise(struct edge_profile_file *f, bool is_urgent)
{
    if (f == NULL)
        return;
    pthread_mutex_lock(&f->mutex);
    (void)load(f);
    if (is_urgent || base_mono_ms() >= f->next_save_ms)
        save_changes(f);
    pthread_mutex_unlock(&f->mutex);
}

void edge_profile_file_sync(struct edge_profile_file *f)
{
    synchronise(f, true);
}

void edge_profile_file_refresh(struct edge_profile_file *f)
{
    synchronise(f, false);
}

struct edge_profile_file *edge_profile_file_new(struct edge_profile_table *table, const char *dir)
{
    struct edge_profile_file *f = calloc(1, sizeof *f);
    if (f == NULL)
        return NULL;
    f->table = edge_profile_table_take(table);
    pthread_mutex_init(&f->mutex, NULL);
    (void)snprintf(f->path, sizeof f->path, "%s/profiles", dir);
    (void)snprintf(f->draft, sizeof f->draft, "%s/profiles.new", dir);
    (void)snprintf(f->lock, sizeof f->lock, "%s/profiles.lock", dir);
    if (!load(f))
        base_log(BASE_LOG_INFO, "no_profiles_yet", BASE_S("file", f->path), NULL);
    return f;
}

void edge_profile_file_free(struct edge_profile_file *f)
{
    if (f == NULL)
        return;
    edge_profile_file_sync(f);
    edge_profile_table_release(f->table);
    pthread_mutex_destroy(&f->mutex);
    free(f);
}
