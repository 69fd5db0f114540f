/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/spool.h"

#include "ledger/store/checksum.h"
#include "ledger/store/files.h"
#include "proto/base/bytes.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

enum {
    WEIGHT = 16384,
    DRAIN_BYTES = 4 * USAGE_BATCH_BYTES, /* of a transaction; each one writes all busy orgs' sums */
};

/* Of a file; its facts follow. */
struct head {
    struct usage_span span;
    uint32_t bytes, checksum;
};

/* A file of format 1 has no number; it begins with an index. A later one begins with these bytes,
 * which are no index, and then with its number in four bytes. */
[[gnu::nonstring]] static const char later_magic[8] = "HFFACTS\n";
enum { LATER_BYTES = sizeof later_magic + 4 };

/* Of an open file. */
static uint64_t format_of(int fd)
{
    uint8_t b[LATER_BYTES];
    const bool later = pread(fd, b, sizeof b, 0) == (ssize_t)sizeof b &&
                       memcmp(b, later_magic, sizeof later_magic) == 0;
    return later ? base_get_le(b + sizeof later_magic, 4) : 1;
}

static uint32_t checksum_of(const struct head *h, void *facts)
{
    return entry_checksum(&(struct log_entry){.index = h->span.last.index,
                                              .term = h->span.after.index,
                                              .kind = USAGE_FORMAT,
                                              .data = facts,
                                              .len = h->bytes});
}

/* What a file counts towards the backlog: a multiple of WEIGHT, so their number has a bound, too. */
static int64_t weight_of(const char *path)
{
    struct stat st;
    return stat(path, &st) == 0 ? (st.st_size / WEIGHT + 1) * WEIGHT : 0;
}

static int is_spooled(const struct dirent *e)
{
    return strcmp(strchrnul(e->d_name, '.'), ".facts") == 0;
}

static void free_list(struct dirent **files, int n)
{
    for (int i = 0; i < n; i++)
        free(files[i]);
    free(files);
}

void usage_spool_init(struct usage_spool *s, const struct usage_spool_config *config,
                      struct usage_mark at)
{
    char path[PATH_MAX];
    struct dirent **files = NULL;
    *s = (struct usage_spool){.config = *config,
                              .memory = PTHREAD_MUTEX_INITIALIZER,
                              .writer = PTHREAD_MUTEX_INITIALIZER,
                              .facts.limit = USAGE_SPOOL_MEMORY,
                              .writing.limit = USAGE_SPOOL_MEMORY,
                              .reading.limit = USAGE_SPOOL_MEMORY,
                              .span = {at, at},
                              .written = at};
    const int n = scandir(config->dir, &files, is_spooled, NULL);
    for (int i = 0; i < n; i++)
        s->bytes += weight_of(files_path(config->dir, files[i]->d_name, path));
    free_list(files, n);
}

void usage_spool_close(struct usage_spool *s)
{
    base_buf_close(&s->facts);
    base_buf_close(&s->writing);
    base_buf_close(&s->reading);
}

size_t usage_spool_hand(struct usage_spool *s, struct usage_notes *notes, struct usage_mark at)
{
    pthread_mutex_lock(&s->memory);
    if (notes->lost || base_buf_add(&s->facts, notes->facts.base, notes->facts.end) != 0) {
        base_buf_clear(&s->facts);
        s->span.after = at;
    }
    s->span.last = at;
    const size_t held = s->facts.end;
    pthread_mutex_unlock(&s->memory);
    base_buf_clear(&notes->facts);
    notes->lost = false;
    return held;
}

/* ---- into files ---- */

static bool disk_is_short(const struct usage_spool *s)
{
    struct statvfs disk;
    return statvfs(s->config.dir, &disk) == 0 &&
           (uint64_t)disk.f_bavail * disk.f_frsize < s->config.leave_bytes;
}

/* Why there is no room for a file; NULL: there is. One without facts may use the last of the disk. */
static const char *lack_of_room(const struct usage_spool *s, bool needs_free_disk)
{
    if (s->bytes >= s->config.backlog_bytes)
        return "the store is too far behind";
    if (needs_free_disk && disk_is_short(s))
        return "the disk is nearly full";
    return NULL;
}

/* Returns why not; NULL: done. */
static const char *write_file(struct usage_spool *s, const struct usage_span *span)
{
    const char *dir = s->config.dir;
    char fresh[PATH_MAX], path[PATH_MAX], name[64];
    struct head h = {.span = *span, .bytes = (uint32_t)s->writing.end};
    const unsigned format = usage_facts_format((struct proto_str){s->writing.base, h.bytes});
    uint8_t later[LATER_BYTES];
    const struct iovec parts[] = {{later, format > USAGE_FORMAT ? sizeof later : 0},
                                  {&h, sizeof h},
                                  {s->writing.base, h.bytes}};
    struct store_why why;
    base_put_le(mempcpy(later, later_magic, sizeof later_magic), format, 4);
    h.checksum = checksum_of(&h, s->writing.base);
    (void)snprintf(name, sizeof name, "%016" PRIx64 "-%016" PRIx64 ".facts", span->after.index,
                   span->last.index);
    const int fd =
        open(files_path(dir, "new", fresh), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0)
        return "their file cannot be made";
    const bool written = writev(fd, parts, 3) == (ssize_t)(parts[0].iov_len + sizeof h + h.bytes) &&
                         fdatasync(fd) == 0;
    (void)close(fd);
    const int64_t added = weight_of(fresh) - weight_of(files_path(dir, name, path));
    if (!written || rename(fresh, path) != 0)
        return "their file cannot be written";
    s->bytes += added;
    return files_sync_dir(dir, &why) == 0 ? NULL : "their folder cannot be synced";
}

static bool has_unwritten(const struct usage_spool *s)
{
    return s->unwritten.last.index > s->unwritten.after.index;
}

/* Moves the facts that were handed behind those that wait. If that fails, the latter are lost. */
static void take_handed(struct usage_spool *s)
{
    pthread_mutex_lock(&s->memory);
    if (has_unwritten(s) && s->unwritten.last.index == s->span.after.index &&
        base_buf_add(&s->writing, s->facts.base, s->facts.end) == 0) {
        s->unwritten.last = s->span.last;
    } else {
        const struct base_buf spare = s->writing;
        s->writing = s->facts;
        s->facts = spare;
        s->unwritten = s->span;
    }
    base_buf_clear(&s->facts);
    s->span.after = s->span.last;
    pthread_mutex_unlock(&s->memory);
}

/* Returns why the facts were not written; NULL: they were. *may_wait: they are tried again. */
static const char *write_unwritten(struct usage_spool *s, bool *may_wait)
{
    const size_t bytes = s->writing.end;
    const bool in_reserve = bytes == 0 || s->reserve_used + bytes <= USAGE_SPOOL_RESERVE;
    const char *why_not = lack_of_room(s, !in_reserve);
    if (why_not)
        return why_not;
    why_not = write_file(s, &s->unwritten);
    if (why_not)
        *may_wait = bytes <= USAGE_SPOOL_RESERVE;
    else if (disk_is_short(s))
        s->reserve_used += bytes;
    else
        s->reserve_used = 0;
    return why_not;
}

void usage_spool_write(struct usage_spool *s)
{
    const char *why_not = NULL;
    bool may_wait = false;
    pthread_mutex_lock(&s->writer);
    take_handed(s);
    if (has_unwritten(s))
        why_not = write_unwritten(s, &may_wait);
    s->dropping = why_not ? why_not : lack_of_room(s, true);
    if (!may_wait) {
        s->written = s->unwritten.last;
        s->unwritten.after = s->unwritten.last;
    }
    pthread_mutex_unlock(&s->writer);
    if (may_wait)
        base_log_seldom(BASE_LOG_WARN, "facts about usage wait in memory", why_not, NULL);
    else if (why_not)
        base_log_seldom(BASE_LOG_ERROR, "facts about usage are dropped", why_not, NULL);
}

/* ---- into the store ---- */

/* Returns the bytes that were taken. A damaged file becomes a gap. A newer one fails the
 * transaction, so that it stays. */
static size_t take_file(struct usage_spool *s, struct usage_store *store, const char *path)
{
    struct head h;
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        usage_db_fail(&store->db, strerror(errno));
        return 0;
    }
    const uint64_t format = format_of(fd);
    if (format > USAGE_FORMAT_ZONES) {
        struct store_why why;
        (void)store_why_newer(&why, path, format, USAGE_FORMAT_ZONES);
        usage_db_fail(&store->db, why.text);
        (void)close(fd);
        return 0;
    }
    const bool sound = lseek(fd, format > USAGE_FORMAT ? LATER_BYTES : 0, SEEK_SET) >= 0 &&
                       read(fd, &h, sizeof h) == sizeof h &&
                       base_buf_reserve(&s->reading, h.bytes) == 0 &&
                       read(fd, s->reading.base, h.bytes) == h.bytes &&
                       h.checksum == checksum_of(&h, s->reading.base);
    (void)close(fd);
    if (sound)
        usage_store_take(store, &h.span, (struct proto_str){s->reading.base, h.bytes});
    else
        base_log(BASE_LOG_ERROR, "a file of facts is damaged", BASE_S("file", path), NULL);
    return sound ? h.bytes : 0;
}

bool usage_spool_drain(struct usage_spool *s, struct usage_store *store)
{
    char path[PATH_MAX];
    struct dirent **files = NULL;
    int taken = 0;
    pthread_mutex_lock(&s->writer); /* the files are all that was written up to `written` */
    const int n = scandir(s->config.dir, &files, is_spooled, alphasort);
    const struct usage_mark written = s->written;
    pthread_mutex_unlock(&s->writer);
    if (n < 0) {
        store->failing = true;
        (void)store_why_set(&store->db.why, -errno, "its folder cannot be read");
        return false;
    }
    if (n == 0 && store->at.index >= written.index) {
        free(files);
        return false;
    }
    usage_store_begin(store, base_wall_us());
    for (size_t bytes = 0; taken < n && bytes < DRAIN_BYTES && !store->db.failed; taken++)
        bytes += take_file(s, store, files_path(s->config.dir, files[taken]->d_name, path));
    if (taken == n) /* what is missing now is a gap */
        usage_store_take(store, &(struct usage_span){written, written}, (struct proto_str){0});
    const bool done = usage_store_commit(store);
    if (!done)
        base_log_seldom(BASE_LOG_ERROR, "usage cannot be written", store->db.why.text, NULL);
    for (int i = 0; done && i < taken; i++) {
        s->bytes -= weight_of(files_path(s->config.dir, files[i]->d_name, path));
        (void)unlink(path);
    }
    free_list(files, n);
    return done && taken < n;
}
