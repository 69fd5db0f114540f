/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/journal/leftover.h"

#include "edge/journal/file.h"
#include "proto/base/log.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

/* ---- one file ---- */

static int fail(char *error, int rc, const char *path, const char *why)
{
    snprintf(error, BASE_CONF_ERROR, "%.380s: %s", path, why);
    return rc;
}

static int lock(struct edge_leftover *l, struct stat *st, char *error)
{
    l->fd = open(l->path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (l->fd < 0)
        return fail(error, -errno, l->path, strerror(errno));
    if (flock(l->fd, LOCK_EX | LOCK_NB) < 0)
        return fail(error, errno == EWOULDBLOCK ? -EBUSY : -errno, l->path,
                    "a running process uses this file");
    if (fstat(l->fd, st) < 0)
        return fail(error, -errno, l->path, strerror(errno));
    if (st->st_nlink == 0)
        return fail(error, -ENOENT, l->path, "another process has just worked this file off");
    if (!S_ISREG(st->st_mode))
        return fail(error, -EINVAL, l->path, "this is not a journal of an edge");
    if (!journal_is_private(st))
        return fail(error, -EPERM, l->path,
                    "it must belong to the edge's user, and nobody else may use it (mode 0600)");
    return 0;
}

static int read_records(struct edge_leftover *l, const struct stat *st, char *error)
{
    struct journal_start start = {0};
    char boot_id[JOURNAL_BOOT_ID];
    const ssize_t got = pread(l->fd, &start, sizeof start, 0);
    const struct journal_head head = start.head;
    const bool ours = got >= (ssize_t)offsetof(struct journal_head, records) &&
                      memcmp(head.magic, JOURNAL_MAGIC, sizeof head.magic) == 0;
    if (ours && head.format > JOURNAL_FORMAT)
        return fail(error, -ENOTSUP, l->path,
                    "it was written by a newer version, and is left as it is: run a newer version");
    if (!ours || got != (ssize_t)sizeof start || head.format != JOURNAL_FORMAT)
        return fail(error, -EINVAL, l->path, "this is not a journal of an edge");
    size_t bytes = (size_t)head.records * sizeof *l->records;
    if (st->st_size != (off_t)(JOURNAL_HEAD_BYTES + bytes))
        return fail(error, -EINVAL, l->path, "it does not have the length that its head says");
    l->records = malloc(bytes + 1);
    if (l->records == NULL)
        return fail(error, -ENOMEM, l->path, "out of memory");
    for (size_t at = 0; at < bytes;) {
        ssize_t n =
            pread(l->fd, (char *)l->records + at, bytes - at, (off_t)(JOURNAL_HEAD_BYTES + at));
        if (n <= 0)
            return fail(error, n < 0 ? -errno : -EIO, l->path, "it cannot be read");
        at += (size_t)n;
    }
    l->n_records = head.records;
    journal_boot_id(boot_id);
    l->same_boot = boot_id[0] != '\0' && memcmp(boot_id, head.boot_id, sizeof boot_id) == 0;
    l->is_copy = start.inode != 0 && start.inode != st->st_ino;
    return 0;
}

int edge_leftover_open(struct edge_leftover **out, const char *path, char error[BASE_CONF_ERROR])
{
    struct stat st;
    struct edge_leftover *l = calloc(1, sizeof *l);
    if (l == NULL)
        return fail(error, -ENOMEM, path, "out of memory");
    l->fd = -1;
    l->path = strdup(path);
    int rc = l->path != NULL ? lock(l, &st, error) : fail(error, -ENOMEM, path, "out of memory");
    if (rc == 0)
        rc = read_records(l, &st, error);
    if (rc < 0) {
        edge_leftover_free(l);
        return rc;
    }
    *out = l;
    return 0;
}

void edge_leftover_delete(const struct edge_leftover *l)
{
    if (unlink(l->path) < 0)
        base_log(BASE_LOG_WARN, "journal_not_deleted", BASE_S("file", l->path),
                 BASE_S("cause", strerror(errno)), NULL);
}

void edge_leftover_free(struct edge_leftover *l)
{
    if (l == NULL)
        return;
    if (l->records != NULL)
        explicit_bzero(l->records, l->n_records * sizeof *l->records);
    free(l->records);
    if (l->fd >= 0)
        close(l->fd);
    free(l->path);
    free(l);
}

/* ---- a directory ---- */

static bool is_journal(const char *name)
{
    size_t n = strlen(name), suffix = sizeof JOURNAL_SUFFIX - 1;
    return n > suffix && strcmp(name + n - suffix, JOURNAL_SUFFIX) == 0;
}

/* The original of a copy may belong to a running edge, whose calls have gone on since. */
static int open_own(struct edge_leftover **out, const char *path, char *error)
{
    struct edge_leftover *l;
    const int rc = edge_leftover_open(&l, path, error);
    if (rc < 0)
        return rc;
    if (l->is_copy && l->same_boot) {
        edge_leftover_free(l);
        return fail(error, -EINVAL, path,
                    "it is a copy, and its edge may still run: delete it, or use --recover if "
                    "that edge has died");
    }
    *out = l;
    return 0;
}

struct edge_leftover *edge_leftover_find(const char *dir)
{
    struct edge_leftover *list = NULL, *one;
    char path[PATH_MAX], error[BASE_CONF_ERROR];
    struct dirent *entry;
    DIR *d = opendir(dir);
    while (d != NULL && (entry = readdir(d)) != NULL) {
        if (!is_journal(entry->d_name) ||
            snprintf(path, sizeof path, "%s/%s", dir, entry->d_name) >= (int)sizeof path)
            continue;
        int rc = open_own(&one, path, error);
        if (rc == 0) {
            one->next = list;
            list = one;
        } else if (rc != -EBUSY && rc != -ENOENT) {
            base_log(BASE_LOG_WARN, "journal_not_read", BASE_S("cause", error), NULL);
        }
    }
    if (d != NULL)
        closedir(d);
    return list;
}

/* ---- a record ---- */

/* The record's checksum is right, but a sum finds no mistake of the program that wrote it. */
static bool is_sane(const struct journal_record *r)
{
    return r->state <= JOURNAL_COST && !proto_uuid_none(&r->hold) &&
           (r->state == JOURNAL_UNSENT || !proto_uuid_none(&r->org));
}

static void write_settle(const struct journal_record *r, struct proto_settle *s)
{
    *s = (struct proto_settle){.hold = r->hold,
                               .token = r->token,
                               .source = r->source,
                               .cost = r->cost_nanos,
                               .class = r->class,
                               .factor_ppm = r->factor_ppm};
    const char *option = (const char *)r->cred.b;
    s->option = (struct proto_str){option, (uint32_t)strnlen(option, PROTO_OPTION_MAX)};
    for (uint8_t unit = 0; unit < PROTO_UNIT_COUNT; unit++)
        if (r->units[unit] > 0)
            s->units.e[s->units.n++] = (struct proto_usage){unit, r->units[unit]};
}

enum edge_leftover_kind edge_leftover_read(const struct edge_leftover *l, uint32_t i,
                                           struct proto_command *command, struct proto_hash *cred)
{
    static const struct journal_record none;
    const struct journal_record *r = &l->records[i];
    if (memcmp(r, &none, sizeof none) == 0)
        return EDGE_LEFTOVER_NOTHING;
    if (r->check != journal_check(r) || !is_sane(r))
        return EDGE_LEFTOVER_TORN;
    if (!l->same_boot || r->state == JOURNAL_SENT)
        return EDGE_LEFTOVER_UNCONFIRMED;
    *command = (struct proto_command){.head.org = r->org};
    *cred = proto_uuid_none(&r->org) ? r->cred : (struct proto_hash){{0}};
    if (r->state == JOURNAL_COST) {
        command->head.kind = PROTO_CMD_settle;
        write_settle(r, &command->body.settle);
        return EDGE_LEFTOVER_SETTLE;
    }
    command->head.kind = PROTO_CMD_release;
    command->body.release = (struct proto_release){.hold = r->hold, .token = r->token};
    return EDGE_LEFTOVER_RELEASE;
}
