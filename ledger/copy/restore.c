/* SPDX-License-Identifier: Apache-2.0
 * The vote is made last (data_dir_end). Until then no node starts on the directory.
 */
#include "ledger/copy/restore.h"

#include "ledger/copy/disk_machine.h"
#include "ledger/copy/format.h"
#include "ledger/copy/restore_usage.h"
#include "ledger/copy/state_copy.h"
#include "ledger/core/restores.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/files.h"
#include "ledger/store/origin.h"
#include "proto/client/recall.h"
#include "proto/text/text.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <unistd.h>

enum { PAGE_ENTRIES = 4096, PAGE_BYTES = 4 << 20 };

struct restoring {
    const char *from;
    const struct restore_config *config;
    const struct copy_watch *watch;
    struct backup_manifest m;
    uint64_t copied; /* bytes of the state */
    struct log_store *log;
    struct state_store *state;
    struct disk_machine machine;
};

static int interrupted(struct store_why *why)
{
    return store_why_set(why, -ECANCELED, "interrupted");
}

/* ---- the state ---- */

static bool on_copied(void *ctx, size_t n)
{
    struct restoring *k = ctx;
    k->copied += n;
    return copy_watch_report(k->watch, "state", k->copied, k->m.state_bytes);
}

static int copy_state(struct restoring *k, struct store_why *why)
{
    char from[PATH_MAX], to[PATH_MAX];
    int rv = files_make_dir(files_path(k->config->data, "state", to), why);
    if (rv)
        return rv;
    rv = files_copy_while(files_path(k->from, "state/data.mdb", from),
                          files_path(k->config->data, "state/data.mdb", to), on_copied, k, why);
    if (rv == -ENOENT) /* the backup is incomplete */
        return -EUCLEAN;
    if (rv == 0)
        rv = state_copy_check(to, k->m.state_bytes, &k->m.state_sum, why);
    if (rv == -EUCLEAN)
        rv = store_why_set(why, rv, "%s is damaged: its hash is not the one in the manifest", from);
    return rv;
}

static int open_machine(struct restoring *k, struct store_why *why)
{
    char dir[PATH_MAX];
    int rv = state_store_open(&k->state, files_path(k->config->data, "state", dir),
                              STATE_STORE_WRITE, NULL, why);
    if (rv)
        return rv;
    const struct disk_machine_config config = {
        .store = k->state, .position_only = format_check_state(k->state, dir, why) == -ENOEXEC};
    return disk_machine_open(&k->machine, &config, why);
}

/* The cluster that the genesis names. In every format the group record begins with it. */
static int write_origin(struct restoring *k, struct store_why *why)
{
    struct core_key key;
    struct proto_uuid cluster = {0};
    const void *group;
    size_t n;
    core_key_group(&key);
    if (state_reader_get(&k->machine.view, key.b, key.n, &group, &n) == 0 && n >= sizeof cluster)
        memcpy(&cluster, group, sizeof cluster);
    return origin_write(k->config->data, &cluster, why);
}

static int check_position(const struct restoring *k, struct store_why *why)
{
    const struct core_position *at = &k->machine.at;
    const struct backup_manifest *m = &k->m;
    bool same = at->index == m->index && at->term == m->term && at->clock_us == m->clock_us &&
                memcmp(&at->chain, &m->chain, sizeof m->chain) == 0 &&
                state_store_records(k->state) == m->records;
    return same ? 0
                : store_why_set(why, -EUCLEAN, "%s: the state is not the one in the manifest",
                                k->from);
}

/* ---- the log ---- */

static int check_archive(const struct restoring *k, const struct archive *a, struct store_why *why)
{
    const bool same = backup_manifest_has_log(&k->m, a);
    return same ? 0
                : store_why_set(why, -EUCLEAN,
                                "%s/log: files are missing, or are not those of the manifest",
                                k->from);
}

/* The log store relies on terms that never fall. */
static int check_terms(const struct log_page *page, uint64_t *term, struct store_why *why)
{
    for (unsigned i = 0; i < page->n; i++) {
        const struct log_entry *e = &page->entries[i];
        if (e->term < *term)
            return store_why_set(why, -EUCLEAN,
                                 "entry %" PRIu64 " has a lower term than the entry before it",
                                 e->index);
        *term = e->term;
    }
    return 0;
}

static int copy_entries(struct restoring *k, struct archive *a, struct store_why *why)
{
    struct log_page page;
    uint64_t next = k->m.log_first, total = k->m.index - next + 1, term = 0;
    int rv = 0;
    log_page_init(&page);
    while (rv == 0 && next <= k->m.index) {
        int got = archive_read(a, next, PAGE_ENTRIES, PAGE_BYTES, &page, why);
        if (got <= 0) {
            rv = got < 0 ? got : store_why_set(why, -EUCLEAN, "entry %" PRIu64 " is missing", next);
            break;
        }
        const struct log_append append = {page.entries, (unsigned)got};
        rv = check_terms(&page, &term, why);
        if (rv == 0)
            rv = log_store_append(k->log, &append, 1, why);
        next += (uint64_t)got;
        if (rv == 0 && !copy_watch_report(k->watch, "log", next - k->m.log_first, total))
            rv = interrupted(why);
    }
    log_page_close(&page);
    return rv;
}

static int copy_log(struct restoring *k, struct store_why *why)
{
    char path[PATH_MAX];
    struct archive *a;
    const struct log_store_config config = {.segment_bytes = k->config->segment_bytes};
    int rv = archive_open(&a, files_path(k->from, "log", path), ARCHIVE_READ, why);
    if (rv)
        return rv;
    rv = check_archive(k, a, why);
    if (rv == 0)
        rv = log_store_open(&k->log, files_path(k->config->data, "log", path), LOG_STORE_WRITE,
                            &config, why);
    if (rv == 0)
        rv = copy_entries(k, a, why);
    archive_close(a);
    return rv;
}

/* The new cluster ignores the roster's addresses, but must not forget its revocations. */
static int copy_roster(const struct restoring *k, struct store_why *why)
{
    char from[PATH_MAX], to[PATH_MAX];
    if (k->m.roster_bytes == 0 || access(files_path(k->from, RECALL_FILE, from), F_OK) != 0)
        return 0;
    int rv = files_copy(from, files_path(k->config->data, RECALL_FILE, to), why);
    if (rv == 0)
        rv = state_copy_check(to, k->m.roster_bytes, &k->m.roster_sum, why);
    if (rv == -EUCLEAN)
        return store_why_set(why, rv,
                             "%s is damaged: to restore without it, delete it, and then repeat "
                             "each 'holdfastctl certs revoke'",
                             from);
    return rv;
}

/* ---- the new cluster's configuration ---- */

static int add_configuration(struct restoring *k, struct store_why *why)
{
    struct core_outcome none;
    const unsigned terms = k->config->survivor ? CORE_SURVIVOR_TERMS : CORE_RESTORE_TERMS;
    const struct log_entry e = {.index = k->machine.at.index + 1,
                                .term = k->machine.at.term + terms,
                                .data = k->config->conf,
                                .len = (uint32_t)k->config->conf_len,
                                .kind = ENTRY_CHANGE};
    const struct log_append append = {&e, 1};
    int rv = log_store_append(k->log, &append, 1, why);
    if (rv == 0)
        rv = disk_machine_apply(&k->machine, &e, &none, why);
    return rv ? rv : disk_machine_checkpoint(&k->machine, why);
}

/* ---- the whole ---- */

static int fill(struct restoring *k, struct store_why *why)
{
    if (!copy_watch_report(k->watch, "state", 0, k->m.state_bytes))
        return interrupted(why);
    int rv = copy_state(k, why);
    if (rv == 0)
        rv = open_machine(k, why);
    if (rv == 0)
        rv = check_position(k, why);
    if (rv == 0)
        rv = copy_log(k, why);
    if (rv == 0)
        rv = add_configuration(k, why);
    const struct restore_usage usage = {.from = k->from,
                                        .data = k->config->data,
                                        .archive = k->config->archive,
                                        .manifest = &k->m,
                                        .log = k->log,
                                        .watch = k->watch};
    if (rv == 0 && k->config->usage && !k->machine.position_only)
        rv = restore_usage(&usage, why);
    if (rv == 0)
        rv = copy_roster(k, why);
    return rv ? rv : write_origin(k, why);
}

static int check_target(const struct restoring *k, struct store_why *why)
{
    const struct node_identity *id = &k->config->id;
    if (proto_uuid_eq(&id->cluster, &k->m.taken_from.cluster)) {
        char uuid[PROTO_UUID_TEXT];
        proto_uuid_print(&id->cluster, uuid);
        return store_why_set(why, -EINVAL,
                             "cluster.conf has the uuid of the cluster that was backed up, %s. A "
                             "restored cluster needs a new one (holdfastctl uuid), the same in "
                             "every cluster.conf",
                             uuid);
    }
    if (id->group != k->m.taken_from.group)
        return store_why_set(why, -EINVAL, "the backup is of group %u, cluster.conf says %u",
                             k->m.taken_from.group, id->group);
    if (k->config->conf_len == 0 || k->config->conf_len > ENTRY_CONF_MAX)
        return store_why_set(why, -EINVAL,
                             "the configuration of the new cluster is empty, or "
                             "too long");
    return strlen(k->config->data) < PATH_MAX - 128 && strlen(k->from) < PATH_MAX - 128
               ? 0
               : store_why_set(why, -ENAMETOOLONG, "path too long: %s", k->from);
}

int restore_make(const char *from, const struct restore_config *config,
                 const struct copy_watch *watch, struct backup_manifest *out, struct store_why *why)
{
    struct restoring k = {.from = from, .config = config, .watch = watch};
    int lock;
    if (format_check(from, why) == -ENOTSUP)
        return -ENOTSUP;
    int rv = backup_manifest_read(from, &k.m, why);
    if (rv == 0)
        rv = check_target(&k, why);
    if (rv == 0 && config->again)
        data_dir_abandon_unused(config->data, &config->id);
    if (rv == 0)
        rv = data_dir_begin_anew(config->data, &lock, why);
    if (rv)
        return rv;
    rv = fill(&k, why);
    const struct node_vote vote = {.term = k.machine.at.term};
    disk_machine_close(&k.machine);
    state_store_close(k.state);
    log_store_close(k.log);
    rv = data_dir_end(config->data, lock, rv == 0 ? &config->id : NULL, &vote, rv, why);
    if (rv == 0)
        *out = k.m;
    return rv;
}
