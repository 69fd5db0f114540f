/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/manifest.h"

#include "proto/base/conf.h"
#include "proto/text/text.h"
#include "proto/wire/hash.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { TEXT_MAX = 4096 };
static const char end_line[] = "[end]\nsha256 = ";

/* ---- write ---- */

static void line_uint(struct proto_text *t, const char *key, uint64_t v)
{
    proto_text_put(t, key);
    proto_text_put(t, " = ");
    proto_text_uint(t, v);
    proto_text_put(t, "\n");
}

static void line_hash(struct proto_text *t, const char *key, const struct proto_hash *h)
{
    proto_text_put(t, key);
    proto_text_put(t, " = ");
    proto_text_hex(t, h->b, sizeof h->b);
    proto_text_put(t, "\n");
}

static void put_text(struct proto_text *t, const struct backup_manifest *m)
{
    proto_text_put(t, "; A backup of a Holdfast ledger: holdfast-ledger restore reads it.\n"
                      "[backup]\n");
    line_uint(t, "format", BACKUP_FORMAT);
    proto_text_put(t, "version = " HOLDFAST_VERSION "\ncluster = ");
    proto_text_uuid(t, &m->taken_from.cluster);
    proto_text_put(t, "\n");
    line_uint(t, "group", m->taken_from.group);
    line_uint(t, "node", m->taken_from.node);
    proto_text_put(t, "; taken ");
    proto_text_time(t, m->taken_us);
    proto_text_put(t, "\n");
    line_uint(t, "taken_us", (uint64_t)m->taken_us);
    proto_text_put(t, "[position]\n");
    line_uint(t, "index", m->index);
    line_uint(t, "term", m->term);
    line_uint(t, "clock_us", (uint64_t)m->clock_us);
    line_uint(t, "time_us", (uint64_t)m->time_us);
    line_hash(t, "chain", &m->chain);
    proto_text_put(t, "[state]\n");
    line_uint(t, "records", m->records);
    line_uint(t, "bytes", m->state_bytes);
    line_hash(t, "sha256", &m->state_sum);
    proto_text_put(t, "[log]\n");
    line_uint(t, "first", m->log_first);
    line_uint(t, "files", m->log_files);
    line_uint(t, "bytes", m->log_bytes);
    line_hash(t, "link", &m->log_link);
    if (m->roster_bytes > 0) {
        proto_text_put(t, "[roster]\n");
        line_uint(t, "bytes", m->roster_bytes);
        line_hash(t, "sha256", &m->roster_sum);
    }
    if (m->usage_bytes == 0)
        return;
    proto_text_put(t, "[usage]\n");
    line_uint(t, "index", m->usage_index);
    line_uint(t, "gaps", m->usage_gaps);
    line_uint(t, "bytes", m->usage_bytes);
    line_hash(t, "sha256", &m->usage_sum);
}

static int write_file(const char *path, const char *text, size_t n, struct store_why *why)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0)
        return store_why_set(why, -errno, "create %s: %s", path, strerror(errno));
    int rv = 0;
    ssize_t put = write(fd, text, n);
    if (put != (ssize_t)n || fsync(fd) != 0)
        rv = store_why_set(why, put < 0 ? -errno : -EIO, "write %s: %s", path,
                           put < 0 ? strerror(errno) : "cut short");
    (void)close(fd);
    return rv;
}

int backup_manifest_write(const char *dir, const struct backup_manifest *m, struct store_why *why)
{
    char path[PATH_MAX], text[TEXT_MAX];
    struct proto_hash sum;
    struct proto_text t = proto_text_over(text, sizeof text);
    put_text(&t, m);
    proto_sha256_of(text, t.n, &sum);
    proto_text_put(&t, end_line);
    proto_text_hex(&t, sum.b, sizeof sum.b);
    proto_text_put(&t, "\n");
    if (t.full || snprintf(path, sizeof path, "%s/MANIFEST", dir) >= (int)sizeof path)
        return store_why_set(why, -ENAMETOOLONG, "path too long: %s", dir);
    return write_file(path, text, t.n, why);
}

/* ---- read ---- */

static int damaged(struct store_why *why, const char *path)
{
    return store_why_set(why, -EUCLEAN, "%s is damaged", path);
}

/* Every later format has the line "format = N" in its first TEXT_MAX bytes. 0: there is none. */
static uint64_t format_of(const char *text)
{
    static const char line[] = "\nformat = ";
    const char *at = strstr(text, line);
    return at ? strtoull(at + strlen(line), NULL, 10) : 0;
}

/* The last line must be the hash of the text before it. */
static int check_sum(const char *path, struct store_why *why)
{
    char text[TEXT_MAX + 1];
    struct proto_hash want, have;
    FILE *f = fopen(path, "rbe");
    if (!f)
        return store_why_set(why, -errno, "%s: %s: %s", path, strerror(errno),
                             errno == EACCES ? "this user may not read the backup"
                                             : "not a backup, or an interrupted one");
    size_t n = fread(text, 1, TEXT_MAX, f);
    (void)fclose(f);
    text[n] = '\0';
    if (format_of(text) > BACKUP_FORMAT)
        return store_why_newer(why, path, format_of(text), BACKUP_FORMAT);
    const char *end = strstr(text, end_line);
    size_t mark = sizeof end_line - 1;
    if (!end || strlen(end) != mark + 2 * sizeof want.b + 1 ||
        end[mark + 2 * sizeof want.b] != '\n')
        return damaged(why, path);
    const struct proto_str hex = {end + mark, 2 * sizeof want.b};
    proto_sha256_of(text, (size_t)(end - text), &have);
    if (!proto_hex_parse(hex, want.b, sizeof want.b) || memcmp(&want, &have, sizeof want) != 0)
        return damaged(why, path);
    return 0;
}

static bool get_uint(struct base_conf *f, const char *section, const char *key, int64_t max,
                     uint64_t *out)
{
    char error[BASE_CONF_ERROR];
    int64_t v = -1;
    bool ok = base_conf_int(f, section, key, 0, max, &v, error) == 0 && v >= 0;
    *out = ok ? (uint64_t)v : 0;
    return ok;
}

static bool get_hash(struct base_conf *f, const char *section, const char *key,
                     struct proto_hash *out)
{
    const char *text = base_conf_get(f, section, key);
    return text && proto_hex_parse(proto_str_of(text), out->b, sizeof out->b);
}

static bool get_fields(struct base_conf *f, struct backup_manifest *m)
{
    uint64_t group, files, taken, clock, time;
    const char *cluster = base_conf_get(f, "backup", "cluster");
    /* The first release wrote no time_us: its clock was the time. */
    const char *time_key = base_conf_get(f, "position", "time_us") ? "time_us" : "clock_us";
    bool ok = cluster && proto_uuid_parse(proto_str_of(cluster), &m->taken_from.cluster) &&
              get_uint(f, "backup", "group", UINT16_MAX, &group) &&
              get_uint(f, "backup", "node", INT64_MAX, &m->taken_from.node) &&
              get_uint(f, "backup", "taken_us", INT64_MAX, &taken) &&
              get_uint(f, "position", "index", INT64_MAX, &m->index) &&
              get_uint(f, "position", "term", INT64_MAX, &m->term) &&
              get_uint(f, "position", "clock_us", INT64_MAX, &clock) &&
              get_uint(f, "position", time_key, INT64_MAX, &time) &&
              get_hash(f, "position", "chain", &m->chain) &&
              get_uint(f, "state", "records", INT64_MAX, &m->records) &&
              get_uint(f, "state", "bytes", INT64_MAX, &m->state_bytes) &&
              get_hash(f, "state", "sha256", &m->state_sum) &&
              get_uint(f, "log", "first", INT64_MAX, &m->log_first) &&
              get_uint(f, "log", "files", INT32_MAX, &files) &&
              get_uint(f, "log", "bytes", INT64_MAX, &m->log_bytes) &&
              get_hash(f, "log", "link", &m->log_link);
    if (ok && base_conf_get(f, "usage", "bytes"))
        ok = get_uint(f, "usage", "index", (int64_t)m->index, &m->usage_index) &&
             get_uint(f, "usage", "gaps", INT64_MAX, &m->usage_gaps) &&
             get_uint(f, "usage", "bytes", INT64_MAX, &m->usage_bytes) &&
             get_hash(f, "usage", "sha256", &m->usage_sum);
    if (ok && base_conf_get(f, "roster", "bytes"))
        ok = get_uint(f, "roster", "bytes", INT64_MAX, &m->roster_bytes) &&
             get_hash(f, "roster", "sha256", &m->roster_sum);
    if (!ok)
        return false;
    m->taken_from.group = (uint16_t)group;
    m->taken_us = (int64_t)taken;
    m->clock_us = (int64_t)clock;
    m->time_us = (int64_t)time;
    m->log_files = (unsigned)files;
    return m->index > 0 && m->term > 0 && m->log_first > 0 && m->log_first <= m->index;
}

int backup_manifest_read(const char *dir, struct backup_manifest *m, struct store_why *why)
{
    char path[PATH_MAX], error[BASE_CONF_ERROR];
    struct base_conf *f;
    uint64_t format;
    *m = (struct backup_manifest){0};
    if (snprintf(path, sizeof path, "%s/MANIFEST", dir) >= (int)sizeof path)
        return store_why_set(why, -ENAMETOOLONG, "path too long: %s", dir);
    int rv = check_sum(path, why);
    if (rv)
        return rv;
    if (base_conf_load(&f, path, error) != 0)
        return damaged(why, path);
    if (!get_uint(f, "backup", "format", INT32_MAX, &format) || format != BACKUP_FORMAT ||
        !get_fields(f, m))
        rv = damaged(why, path);
    base_conf_free(f);
    return rv;
}

bool backup_manifest_has_log(const struct backup_manifest *m, const struct archive *log)
{
    const unsigned n = archive_files(log);
    if (n == 0 || n != m->log_files || archive_first(log) != m->log_first)
        return false;
    const struct log_file_facts *end = archive_facts(log, n - 1);
    return end->last == m->index && end->last_term == m->term &&
           proto_uuid_eq(&end->cluster, &m->taken_from.cluster) &&
           memcmp(&end->link, &m->log_link, sizeof end->link) == 0;
}
