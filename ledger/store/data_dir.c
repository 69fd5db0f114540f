/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/data_dir.h"

#include "ledger/store/files.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define TRAIL_ENTRIES_DEFAULT UINT64_C(4000000)

/* ---- open ---- */

int data_dir_lock(const char *dir, int flags, int *fd, struct store_why *why)
{
    *fd = files_lock(dir, "LOCK", flags);
    if (*fd >= 0)
        return 0;
    int rv = *fd;
    if (rv == -ENOENT)
        return store_why_set(why, rv,
                             "%s is not a node's directory: 'holdfast-ledger init' makes one for a "
                             "new cluster, 'holdfast-ledger seed' fills one that was lost",
                             dir);
    if (rv == -EBUSY)
        return store_why_set(why, rv, "%s is in use by another process", dir);
    return store_why_set(why, rv, "open %s/LOCK: %s", dir, strerror(-rv));
}

static int check_parts(const char *dir, struct store_why *why)
{
    static const char reseed[] = "Otherwise, move the data directory away, and seed the node. "
                                 "Restore a backup only if no other node has the ledger";
    static const struct {
        const char *name, *advice;
    } parts[] = {{"vote", reseed}, {"log", reseed}, {"state", DATA_DIR_REBUILD_ADVICE}};
    struct stat st;
    char path[PATH_MAX];
    if (stat(files_path(dir, "vote", path), &st) != 0 &&
        stat(files_path(dir, "seed", path), &st) == 0)
        return store_why_set(why, -EUCLEAN,
                             "%s is being seeded, or that was interrupted: run "
                             "holdfast-ledger seed again",
                             dir);
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        if (stat(files_path(dir, parts[i].name, path), &st) != 0 || !S_ISDIR(st.st_mode))
            return store_why_set(why, -EUCLEAN,
                                 "%s is missing. If it is on a disk that is not mounted, mount "
                                 "that. %s",
                                 path, parts[i].advice);
    return 0;
}

static int read_meta(struct data_dir *d, struct state_meta *meta, struct store_why *why)
{
    struct state_reader r;
    int rv = state_reader_open(&r, d->state, why);
    if (rv)
        return rv;
    rv = state_reader_meta(&r, meta);
    state_reader_close(&r);
    return rv ? store_why_set(why, rv, "state: its position cannot be read") : 0;
}

/* Only entries that are in the log were ever applied, so the log reaches at least to the state. */
static int check_fit(struct data_dir *d, struct store_why *why)
{
    struct state_meta m;
    int rv = read_meta(d, &m, why);
    if (rv)
        return rv;
    uint64_t first = log_store_first(d->log), last = log_store_last(d->log);
    if (last == 0 && m.applied_index > 0)
        return 0; /* seeded, and the log has no entry yet */
    if (last < m.applied_index || first > m.applied_index + 1)
        return store_why_set(why, -EUCLEAN,
                             "the state stands at entry %" PRIu64 " but the log holds %" PRIu64
                             " to %" PRIu64 ": parts of different copies%s",
                             m.applied_index, first, last,
                             last < m.applied_index ? "" : ". " DATA_DIR_REBUILD_ADVICE);
    uint64_t term = log_store_term(d->log, m.applied_index);
    if (term > 0 && term != m.applied_term)
        return store_why_set(why, -EUCLEAN,
                             "entry %" PRIu64 " has term %" PRIu64 " in the log and %" PRIu64
                             " in the state: parts of different copies",
                             m.applied_index, term, m.applied_term);
    return 0;
}

int data_dir_open(struct data_dir *d, const char *dir, const struct node_identity *want,
                  const struct data_dir_config *config, struct store_why *why)
{
    char path[PATH_MAX];
    *d = (struct data_dir){.lock_fd = -1};
    int rv = data_dir_lock(dir, 0, &d->lock_fd, why);
    if (rv)
        return rv;
    if ((rv = check_parts(dir, why)) != 0 || (rv = data_dir_probe(dir, why)) != 0 ||
        (rv = vote_store_open(&d->vote, files_path(dir, "vote", path), want, why)) != 0 ||
        (rv = log_store_open(&d->log, files_path(dir, "log", path), LOG_STORE_WRITE,
                             config ? &config->log : NULL, why)) != 0 ||
        (rv = state_store_open(&d->state, files_path(dir, "state", path), STATE_STORE_WRITE,
                               config ? &config->state : NULL, why)) != 0 ||
        (rv = check_fit(d, why)) != 0)
        data_dir_close(d);
    return rv;
}

void data_dir_close(struct data_dir *d)
{
    state_store_close(d->state);
    log_store_close(d->log);
    vote_store_close(d->vote);
    if (d->lock_fd >= 0)
        (void)close(d->lock_fd);
    *d = (struct data_dir){.lock_fd = -1};
}

int data_dir_replace_store(const char *from, const char *to, struct store_why *why)
{
    char source[PATH_MAX], target[PATH_MAX];
    const int rv = files_make_dir(to, why);
    if (rv && rv != -EEXIST)
        return rv;
    (void)unlink(files_path(to, "lock.mdb", target)); /* It describes the old file. */
    return files_move(files_path(from, "data.mdb", source), files_path(to, "data.mdb", target),
                      why);
}

/* ---- recover ---- */

int data_dir_recover(struct data_dir *d, const struct data_dir_config *config,
                     struct log_recovered *out, struct store_why *why)
{
    const struct node_vote *vote = vote_store_vote(d->vote);
    struct state_meta m;
    *out = (struct log_recovered){
        .term = vote->term, .voted_for = vote->voted_for, .incarnation = vote->incarnation};
    int rv = read_meta(d, &m, why);
    if (rv)
        return rv;
    out->applied_index = m.applied_index;
    out->applied_term = m.applied_term;
    out->applied_conf = m.conf;
    if (log_store_runs(d->log, &out->runs) != 0)
        return store_why_set(why, -ENOMEM, "no memory for the log's terms");
    rv = log_store_confs(d->log, &out->confs, &out->n_confs, why);
    if (rv) {
        log_recovered_close(out);
        return rv;
    }
    uint64_t trail =
        config && config->trail_entries ? config->trail_entries : TRAIL_ENTRIES_DEFAULT;
    uint64_t last = out->runs.last, from = last > trail ? last - trail + 1 : 1;
    if (from > m.applied_index + 1)
        from = m.applied_index + 1;
    term_runs_trim(&out->runs, from);
    return 0;
}
