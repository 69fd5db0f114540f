/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/format.h"

#include "ledger/copy/manifest.h"
#include "ledger/copy/migrated.h"
#include "ledger/core/record.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/files.h"
#include "proto/message/batch.h"
#include "proto/wire/level.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

enum {
    FIRST_GROUP_BYTES = 144, /* of the group record of the first format */
    PAGE_ENTRIES = 256,
    PAGE_BYTES = 1 << 20,
};

static int first_format(const char *name, struct store_why *why)
{
    return store_why_set(why, -ENOEXEC,
                         "%.300s holds data of the first format: 'holdfast-ledger migrate --config "
                         "NODE.conf' brings it over. First stop all edges and nodes, and take a "
                         "backup: see docs/operate/upgrade.md",
                         name);
}

/* The verdict on two parts; `next` and its cause are of the second. Newer data comes first, because
 * this version cannot migrate it. */
static int worse(int rv, int next, const struct store_why *cause, struct store_why *why)
{
    if (rv == -ENOTSUP || (next != -ENOTSUP && next != -ENOEXEC))
        return rv;
    *why = *cause;
    return next;
}

/* ---- the state ---- */

/* A later group record may be longer, but its level stays in its place. */
static int check_group(struct state_reader *view, const char *name, struct store_why *why)
{
    struct core_key k;
    struct core_group group = {0};
    const void *value;
    size_t n;
    core_key_group(&k);
    if (state_reader_get(view, k.b, k.n, &value, &n) != 0)
        return 0;
    memcpy(&group, value, n < sizeof group ? n : sizeof group);
    if (n == FIRST_GROUP_BYTES)
        return first_format(name, why);
    if (group.level <= proto_level_known())
        return 0;
    return store_why_set(why, -ENOTSUP,
                         "%.300s was written by a newer version (level %u; this version knows "
                         "level %" PRIu32 "): the feature level in force is above what this "
                         "program knows: run a newer version",
                         name, group.level, proto_level_known());
}

int format_check_state(struct state_store *state, const char *name, struct store_why *why)
{
    struct state_reader view;
    struct store_why ignored;
    if (state_reader_open(&view, state, &ignored) != 0)
        return 0;
    int rv = state_reader_format(&view, why);
    if (rv == 0)
        rv = check_group(&view, name, why);
    state_reader_close(&view);
    return rv;
}

/* ---- entries ---- */

/* Every batch begins with its format and the version of its machine. */
int format_check_entry(const struct log_entry *e, struct store_why *why)
{
    char name[64];
    uint32_t n;
    uint64_t format, machine;
    if (e->kind != ENTRY_COMMAND || e->len == 0)
        return 0;
    struct proto_reader r = proto_reader_over(e->data, e->len);
    if (!proto_get_array(&r, &n, UINT8_MAX) || !proto_get_array(&r, &n, UINT8_MAX) ||
        !proto_get_uint(&r, &format, UINT8_MAX))
        return 0;
    const bool newer = format > PROTO_LOG_FORMAT;
    if (!newer && (!proto_get_uint(&r, &machine, UINT16_MAX) || machine <= PROTO_MACHINE_VERSION))
        return 0;
    (void)snprintf(name, sizeof name, "entry %" PRIu64 " of the log", e->index);
    return newer ? store_why_newer(why, name, format, PROTO_LOG_FORMAT)
                 : store_why_newer(why, name, machine, PROTO_MACHINE_VERSION);
}

enum age { AGE_UNKNOWN, AGE_FIRST, AGE_LATER };

static enum age age_of_command(struct proto_str command)
{
    /* For each command that has gained fields, the number of fields that it had at first. */
    static const uint8_t first_fields[PROTO_CMD_MAX] = {
        [PROTO_CMD_org_create] = 5, [PROTO_CMD_org_set] = 5,     [PROTO_CMD_key_create] = 7,
        [PROTO_CMD_key_rotate] = 3, [PROTO_CMD_budget_put] = 12, [PROTO_CMD_reserve] = 11,
        [PROTO_CMD_extend] = 4};
    struct proto_reader r = proto_reader_over(command.p, command.n);
    struct proto_command_head head;
    uint32_t fields;
    if (!proto_get_array_of(&r, 2) || !proto_command_head_get(&r, &head) ||
        head.kind >= PROTO_CMD_MAX || first_fields[head.kind] == 0 ||
        !proto_get_array(&r, &fields, UINT8_MAX))
        return AGE_UNKNOWN;
    return fields == first_fields[head.kind] ? AGE_FIRST : AGE_LATER;
}

static enum age age_of_entry(const struct log_entry *e)
{
    struct proto_batch batch;
    struct proto_str command;
    enum age age = AGE_UNKNOWN;
    if (e->kind == ENTRY_COMMAND && proto_batch_open(&batch, e->data, e->len))
        while (age == AGE_UNKNOWN && proto_batch_next(&batch, &command))
            age = age_of_command(command);
    return age;
}

/* ---- logs and archives ---- */

struct entries {
    struct log_store *log; /* NULL: they are in the archive */
    struct archive *archive;
    uint64_t first, last; /* 0: there are none */
    struct log_page page;
};

static bool read_page(struct entries *s, uint64_t from, unsigned max)
{
    struct store_why ignored;
    return (s->log ? log_store_read(s->log, from, max, PAGE_BYTES, &s->page, &ignored)
                   : archive_read(s->archive, from, max, PAGE_BYTES, &s->page, &ignored)) > 0;
}

/* Formats never fall along a log, so its last batch has the highest. */
static int check_end(struct entries *s, struct store_why *why)
{
    for (uint64_t index = s->last; index > 0 && read_page(s, index, 1); index--)
        if (s->page.entries[0].kind == ENTRY_COMMAND)
            return format_check_entry(&s->page.entries[0], why);
    return 0;
}

static int check_entries(struct entries *s, const char *name, struct store_why *why)
{
    enum age age = AGE_UNKNOWN;
    log_page_init(&s->page);
    const int rv = check_end(s, why);
    for (uint64_t next = s->first;
         rv == 0 && age == AGE_UNKNOWN && next > 0 && read_page(s, next, PAGE_ENTRIES);
         next += s->page.n)
        for (unsigned i = 0; i < s->page.n && age == AGE_UNKNOWN; i++)
            age = age_of_entry(&s->page.entries[i]);
    log_page_close(&s->page);
    return age == AGE_FIRST ? first_format(name, why) : rv;
}

int format_check_archive(struct archive *a, const char *name, struct store_why *why)
{
    struct entries s = {.archive = a, .first = archive_first(a), .last = archive_last(a)};
    return check_entries(&s, name, why);
}

/* ---- a directory ---- */

static int part_vote(const char *dir, struct store_why *why)
{
    char path[PATH_MAX];
    struct node_identity id;
    struct node_vote vote;
    return vote_store_peek(files_path(dir, "vote", path), &id, &vote, why);
}

static int part_texts(const char *dir, struct store_why *why)
{
    struct backup_manifest m;
    int rv = files_check_format(dir, "ORIGIN", why);
    if (rv == 0)
        rv = files_check_format(dir, "seed/progress", why);
    return rv ? rv : backup_manifest_read(dir, &m, why);
}

static int part_state(const char *dir, void *live, struct store_why *why)
{
    char path[PATH_MAX];
    struct state_store *state;
    int rv = state_store_open(&state, files_path(dir, "state", path),
                              *(bool *)live ? STATE_STORE_LIVE : STATE_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    rv = format_check_state(state, dir, why);
    state_store_close(state);
    return rv;
}

static int part_log(const char *dir, bool live, struct store_why *why)
{
    char path[PATH_MAX];
    struct log_store *log;
    int rv = log_store_open(&log, files_path(dir, "log", path),
                            live ? LOG_STORE_LIVE : LOG_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    struct entries s = {.log = log, .first = log_store_first(log), .last = log_store_last(log)};
    rv = check_entries(&s, dir, why);
    log_store_close(log);
    return rv;
}

/* The log files of a backup, or of an archive. */
static int part_files(const char *dir, struct store_why *why)
{
    char path[PATH_MAX];
    struct archive *a;
    const bool inner = access(files_path(dir, "log", path), F_OK) == 0;
    int rv = archive_open(&a, inner ? path : dir, ARCHIVE_READ, why);
    if (rv)
        return rv;
    rv = format_check_archive(a, dir, why);
    archive_close(a);
    return rv;
}

static int check_others(const char *dir, void *live, struct store_why *why)
{
    struct store_why cause = {0};
    int rv = worse(0, part_texts(dir, &cause), &cause, why);
    rv = worse(rv, part_files(dir, &cause), &cause, why);
    rv = worse(rv, part_vote(dir, &cause), &cause, why);
    return rv == -ENOTSUP ? rv : worse(rv, part_log(dir, *(bool *)live, &cause), &cause, why);
}

/* ---- a migrated directory ---- */

/* A node that joins has neither records nor a chain until it has reached the migration. */
static int state_is_migrated(const char *dir, void *live, struct store_why *why)
{
    const uint8_t key = CORE_TABLE_migration;
    char path[PATH_MAX];
    struct state_store *state;
    struct state_reader view = {0};
    struct state_meta meta;
    const void *value;
    size_t n;
    int rv = state_store_open(&state, files_path(dir, "state", path),
                              *(bool *)live ? STATE_STORE_LIVE : STATE_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    const bool migrated =
        state_reader_open(&view, state, why) == 0 && state_reader_meta(&view, &meta) == 0 &&
        meta.applied_index > 0 &&
        (proto_hash_none(&meta.chain) || state_reader_get(&view, &key, 1, &value, &n) == 0);
    state_reader_close(&view);
    state_store_close(state);
    return migrated ? 0 : -ENOENT;
}

/* Not if `migrate` was interrupted. A node would add entries, and the next run could not go on. */
static int log_is_migrated(const char *dir, void *live, struct store_why *why)
{
    char path[PATH_MAX];
    struct whole_log w = {0};
    struct migrated found;
    struct core_position old;
    int rv = log_store_open(&w.log, files_path(dir, "log", path),
                            *(bool *)live ? LOG_STORE_LIVE : LOG_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    rv = migrated_find(&w, &found, why);
    const bool interrupted =
        access(files_path(dir, "migrate", path), F_OK) == 0 && migrated_ends_log(w.log, &old);
    log_store_close(w.log);
    return rv == 0 && found.migration.last > 0 && !interrupted ? 0 : -ENOENT;
}

static bool may_be_live(const char *dir)
{
    char path[PATH_MAX];
    return access(files_path(dir, "vote/lock.mdb", path), W_OK) == 0;
}

bool format_is_migrated(const char *dir, bool copy)
{
    struct store_why ignored;
    bool live = !copy && may_be_live(dir);
    return data_dir_apart(dir, state_is_migrated, &live, &ignored) == 0 ||
           data_dir_apart(dir, log_is_migrated, &live, &ignored) == 0;
}

/* In two processes: a state whose pages crash LMDB must not hide what the log tells. */
static int check(const char *dir, bool live, struct store_why *why)
{
    struct store_why cause = {0};
    int rv = worse(0, data_dir_apart(dir, check_others, &live, &cause), &cause, why);
    if (rv == -ENOEXEC && format_is_migrated(dir, !live)) /* its log keeps the old entries */
        rv = 0;
    return worse(rv, data_dir_apart(dir, part_state, &live, &cause), &cause, why);
}

/* A node may be running where LMDB has its lock files. A backup has none, and gets none. */
int format_check(const char *dir, struct store_why *why)
{
    return check(dir, may_be_live(dir), why);
}

int format_check_copy(const char *dir, struct store_why *why)
{
    return check(dir, false, why);
}
