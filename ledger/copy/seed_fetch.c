/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/seed_fetch.h"

#include "ledger/copy/restore_usage.h"
#include "ledger/copy/state_copy.h"
#include "ledger/store/files.h"
#include "proto/text/text.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
    SYNC_BYTES = 64 << 20, /* after so many the file is synced, so that the last sync is short */
    TRIES = 5,             /* with a new copy each time, when the last one is gone or damaged */
    PROGRESS_MAX = 256,    /* bytes of DIR/seed/progress */
    USAGE_ROUNDS = 40,     /* of waiting for a checkpoint, which writes a node's spool */
};

/* ---- DIR/seed/progress ---- */

int seed_fetch_resume(struct seed_run *r, struct store_why *why)
{
    char path[PATH_MAX], sum[80] = "";
    int installed = 0;
    FILE *f = fopen(files_path(r->config->data, "seed/progress", path), "re");
    if (!f)
        return errno == ENOENT ? 0
                               : store_why_set(why, -errno, "open %s: %s", path, strerror(errno));
    int n = fscanf(f, "source %" SCNu64 " copy %" SCNu64 " size %" SCNu64 " sum %64s installed %d",
                   &r->facts.source, &r->copy, &r->size, sum, &installed);
    (void)fclose(f);
    if (n != 5 || !proto_hex_parse(proto_str_of(sum), r->sum.b, sizeof r->sum.b))
        return store_why_set(why, -EEXIST, "%s is damaged: delete the whole data directory", path);
    r->installed = installed != 0;
    r->facts.resumed = true;
    return 0;
}

static int save_progress(const struct seed_run *r, struct store_why *why)
{
    char dir[PATH_MAX], sum[PROTO_HASH_TEXT], text[PROGRESS_MAX];
    (void)snprintf(text, sizeof text,
                   "source %" PRIu64 " copy %" PRIu64 " size %" PRIu64 " sum %s installed %d\n",
                   r->facts.source, r->copy, r->size, proto_hash_print(&r->sum, sum), r->installed);
    return files_write_text(files_path(r->config->data, "seed", dir), "progress", text, why);
}

/* ---- DIR/seed/data.mdb ---- */

/* Asks the source for a new copy, and deletes the part of an older one. */
static int begin_copy(struct seed_run *r, struct store_why *why)
{
    struct proto_seed_ask ask = {.kind = SEED_OPEN};
    struct proto_seed_answer a;
    char path[PATH_MAX];
    if (unlink(files_path(r->config->data, "seed/data.mdb", path)) != 0 && errno != ENOENT)
        return store_why_set(why, -errno, "delete %s: %s", path, strerror(errno));
    int rv = seed_run_ask(r, r->facts.source, &ask, &a, why);
    if (rv)
        return rv == -ESTALE ? -EAGAIN : rv;
    if (a.index == 0 || a.size == 0)
        return store_why_set(why, -EUCLEAN, "node %" PRIu64 " offers an empty copy",
                             r->facts.source);
    r->copy = a.index;
    r->size = a.size;
    r->sum = a.sum;
    return save_progress(r, why);
}

static int write_chunk(int fd, const struct proto_str *b, uint64_t at, struct store_why *why)
{
    errno = ENOSPC; /* the cause of a short write */
    return pwrite(fd, b->p, b->n, (off_t)at) == (ssize_t)b->n
               ? 0
               : store_why_set(why, -errno, "write the copy: %s", strerror(errno));
}

static int sync_copy(int fd, struct store_why *why)
{
    return fdatasync(fd) == 0 ? 0
                              : store_why_set(why, -errno, "sync the copy: %s", strerror(errno));
}

static uint32_t chunk_bytes(const struct seed_run *r)
{
    uint32_t n = r->config->chunk_bytes;
    return n > 0 && n < SEED_CHUNK_MAX ? n : SEED_CHUNK_MAX;
}

static int fetch_chunks(struct seed_run *r, int fd, uint64_t at, struct store_why *why)
{
    uint64_t synced = at;
    while (at < r->size) {
        struct proto_seed_ask ask = {
            .kind = SEED_CHUNK, .copy = r->copy, .at = at, .max = chunk_bytes(r)};
        struct proto_seed_answer a;
        int rv = seed_run_ask(r, r->facts.source, &ask, &a, why);
        if (rv)
            return rv;
        if (a.bytes.n == 0 || a.bytes.n > r->size - at)
            return store_why_set(why, -EUCLEAN,
                                 "node %" PRIu64 " sends a copy of another length than it said",
                                 r->facts.source);
        rv = write_chunk(fd, &a.bytes, at, why);
        at += a.bytes.n;
        if (rv == 0 && at - synced >= SYNC_BYTES) {
            rv = sync_copy(fd, why);
            synced = at;
        }
        if (rv)
            return rv;
        if (!seed_run_report(r, r->copy == SEED_USAGE_COPY ? "usage" : "state", at, r->size))
            return store_why_set(why, -ECANCELED, "interrupted: run it again to continue");
    }
    return 0;
}

static int fetch_rest(struct seed_run *r, const char *part, struct store_why *why)
{
    char path[PATH_MAX];
    struct stat st;
    int fd = open(files_path(r->config->data, part, path), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0)
        return store_why_set(why, -errno, "create %s: %s", path, strerror(errno));
    int rv = fstat(fd, &st) != 0 ? store_why_set(why, -errno, "stat %s", path) : 0;
    /* A crash may have cut the last chunk: it is fetched again. */
    uint64_t at = rv == 0 ? (uint64_t)st.st_size / chunk_bytes(r) * chunk_bytes(r) : 0;
    if (rv == 0)
        rv = fetch_chunks(r, fd, at < r->size ? at : 0, why);
    if (rv == 0)
        rv = sync_copy(fd, why); /* also what an interrupted run has written */
    (void)close(fd);
    return rv;
}

/* Makes the complete copy DIR/state. */
static int install(struct seed_run *r, struct store_why *why)
{
    char from[PATH_MAX], dir[PATH_MAX], to[PATH_MAX];
    int rv =
        state_copy_check(files_path(r->config->data, "seed/data.mdb", from), r->size, &r->sum, why);
    if (rv == -EUCLEAN) {
        (void)unlink(from);
        return store_why_set(why, -ESTALE, "the copy was damaged on its way");
    }
    if (rv)
        return rv;
    rv = files_make_dir(files_path(r->config->data, "state", dir), why);
    if (rv == -EEXIST)
        rv = 0;
    if (rv == 0)
        rv = files_move(from, files_path(r->config->data, "state/data.mdb", to), why);
    r->installed = rv == 0;
    return rv ? rv : save_progress(r, why);
}

/* ---- the whole ---- */

static int close_copy(struct seed_run *r)
{
    struct proto_seed_ask ask = {.kind = SEED_CLOSE, .copy = r->copy};
    struct proto_seed_answer a;
    struct store_why ignored; /* without this question, the source deletes the copy later */
    return seed_run_ask(r, r->facts.source, &ask, &a, &ignored) == -ECANCELED ? -ECANCELED : 0;
}

int seed_fetch(struct seed_run *r, struct store_why *why)
{
    int rv = -ESTALE;
    for (unsigned tries = 0; rv == -ESTALE && tries < TRIES; tries++) {
        rv = r->copy == 0 ? begin_copy(r, why) : 0;
        if (rv == 0)
            rv = fetch_rest(r, "seed/data.mdb", why);
        if (rv == 0)
            rv = install(r, why);
        if (rv == -ESTALE)
            r->copy = 0; /* gone or damaged: begin another one */
    }
    return rv ? rv : close_copy(r);
}

/* ---- the usage store ---- */

static int fetch_usage_from(const struct seed_run *r, uint64_t node, uint32_t gaps_max,
                            struct store_why *why)
{
    struct seed_run usage = {.config = r->config, .facts.source = node, .copy = SEED_USAGE_COPY};
    struct proto_seed_ask ask = {.kind = SEED_USAGE, .at = r->facts.index, .max = gaps_max};
    struct proto_seed_answer a;
    char dir[PATH_MAX], file[PATH_MAX];
    files_remove(files_path(r->config->data, RESTORED_USAGE, dir)); /* of an interrupted run */
    int rv = seed_run_ask(&usage, node, &ask, &a, why);
    if (rv)
        return rv;
    usage.size = a.size;
    rv = files_make_dir(dir, why);
    if (rv == 0)
        rv = fetch_rest(&usage, RESTORED_USAGE "/usage.sqlite", why);
    if (rv == 0)
        rv = state_copy_check(files_path(dir, "usage.sqlite", file), a.size, &a.sum, why);
    if (rv == 0)
        rv = files_sync_dir(dir, why);
    if (rv)
        files_remove(dir);
    return close_copy(&usage) ? -ECANCELED : rv;
}

int seed_fetch_usage(const struct seed_run *r, uint32_t gaps_max, struct store_why *why)
{
    for (unsigned round = 1;; round++) {
        bool is_behind = false;
        for (unsigned i = 0; i < r->n_there; i++) {
            const int rv = fetch_usage_from(r, r->there[i], gaps_max, why);
            if (rv == 0 || rv == -ECANCELED)
                return rv;
            is_behind |= rv == -ESTALE;
        }
        if (!is_behind || round == USAGE_ROUNDS)
            return -ENODATA;
        r->config->link.pause(r->config->link.ctx);
    }
}
