/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/files.h"
#include "ledger/store/log_segment.h"

#include "proto/base/check.h"
#include "proto/base/str.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#define SEGMENT_BYTES_DEFAULT (UINT64_C(1) << 30)
#define SLACK_BYTES (UINT64_C(1) << 30)

enum { LOADS_MAX = 8 }; /* After so many different faults, a reader reports the last one. */

static int by_first(const void *a, const void *b)
{
    const struct log_segment *x = *(struct log_segment *const *)a;
    const struct log_segment *y = *(struct log_segment *const *)b;
    return x->first < y->first ? -1 : x->first > y->first;
}

/* The index of a name like "00000000000000000001"; 0: it is not such a name. */
static uint64_t index_of_name(const char *name, const char *suffix)
{
    if (strspn(name, "0123456789") != SEGMENT_NAME_DIGITS ||
        strcmp(name + SEGMENT_NAME_DIGITS, suffix) != 0)
        return 0;
    return strtoull(name, NULL, 10);
}

static int find_segments(struct log_store *s, struct store_why *why)
{
    DIR *d = opendir(s->dir);
    if (!d)
        return store_why_set(why, -errno, "open %s: %s", s->dir, strerror(errno));
    int rv = 0;
    struct dirent *e;
    while (rv == 0 && (e = readdir(d)) != NULL) {
        const char *name = base_after(e->d_name, s->prefix);
        if (!name)
            continue;
        uint64_t first = index_of_name(name, "");
        const bool is_wanted = first >= s->from && (s->until == 0 || first <= s->until);
        if (first > 0 && is_wanted && !segment_add(s, first))
            rv = store_why_set(why, -ENOMEM, "no memory for the log's segments");
        /* Left by a crash while a segment was made or deleted; not part of the log. */
        if (s->mode == LOG_STORE_WRITE &&
            (index_of_name(name, ".new") || index_of_name(name, ".drop")))
            rv = segment_sweep(s, name, why);
    }
    (void)closedir(d);
    if (s->n > 1)
        qsort(s->segment, s->n, sizeof(struct log_segment *), by_first);
    return rv;
}

static void drop_all(struct log_store *s)
{
    while (s->n > 0)
        segment_drop(s, s->n - 1);
    term_runs_close(&s->runs);
    term_runs_close(&s->work);
    log_ahead_drop(&s->ahead);
}

static int load_segments(struct log_store *s, struct store_why *why)
{
    int rv = find_segments(s, why);
    for (unsigned i = 0; rv == 0 && i < s->n; i++) {
        struct log_segment *g = s->segment[i];
        if (i > 0 && g->first != s->segment[i - 1]->last + 1)
            return store_why_set(why, -EUCLEAN,
                                 "%s: entries %" PRIu64 " to %" PRIu64 " are missing: a segment "
                                 "was removed or not copied",
                                 s->dir, s->segment[i - 1]->last + 1, g->first - 1);
        rv = segment_load(s, g, &s->runs, why);
        if (rv == 0 && i + 1 < s->n) {
            if (g->last < g->first)
                return store_why_set(why, -EUCLEAN, "%s: segment %" PRIu64 " is empty", s->dir,
                                     g->first);
            if (s->n_open > s->open_max)
                segment_close(s, g);
        }
    }
    return rv;
}

static int load_once(struct log_store *s, struct store_why *why)
{
    int rv = load_segments(s, why);
    if (rv)
        return rv;
    rv = log_ahead_load(s, why);
    if (rv != -EAGAIN)
        return rv;
    drop_all(s);
    return load_segments(s, why);
}

/* A running node may replace segments while a reader loads them, and the reader then finds a gap or
 * misses a file. Such a fault does not repeat, so a reader believes only one that it meets twice. */
static int load(struct log_store *s, struct store_why *why)
{
    struct store_why earlier = {""};
    for (unsigned attempt = 1;; attempt++) {
        const int rv = load_once(s, why);
        if ((rv != -EUCLEAN && rv != -ENOENT) || s->mode == LOG_STORE_WRITE ||
            strcmp(why->text, earlier.text) == 0 || attempt == LOADS_MAX)
            return rv;
        earlier = *why;
        drop_all(s);
    }
}

static int prepare_writer(struct log_store *s, struct store_why *why)
{
    if (s->n == 0) {
        const uint64_t first = MAX(s->from, 1);
        int rv = segment_create(s, first, why);
        if (rv)
            return rv;
        struct log_segment *g = segment_add(s, first);
        if (!g)
            return store_why_set(why, -ENOMEM, "no memory for the log's segments");
        rv = segment_open(s, g, why);
        if (rv)
            return rv;
    }
    if (term_runs_copy(&s->runs, &s->work) != 0)
        return store_why_set(why, -ENOMEM, "no memory for the log's terms");
    term_runs_truncate(&s->work, s->segment[s->n - 1]->last + 1);
    /* A new generation also disowns what a torn write has left in the write-ahead file. */
    return log_ahead_end(s, why);
}

static int start(struct log_store *s, struct store_why *why)
{
    DIR *d = opendir(s->dir);
    if (d)
        (void)closedir(d);
    int rv = 0;
    if (!d && errno == ENOENT && s->mode == LOG_STORE_WRITE)
        rv = files_make_dir(s->dir, why);
    if (rv == 0)
        rv = load(s, why);
    if (rv == 0 && s->mode == LOG_STORE_WRITE)
        rv = prepare_writer(s, why);
    return rv;
}

/* Under a limit of the address space, the open segments take about a sixth of it. */
static void fit_address_space(struct log_store *s)
{
    const uint64_t limit = env_address_limit();
    s->slack_bytes = SLACK_BYTES;
    s->open_max = SEGMENTS_OPEN_MAX;
    if (limit == 0 || limit / 6 >= (s->open_max + 1) * (s->segment_bytes + s->slack_bytes))
        return;
    s->open_max = 2;
    if (s->segment_bytes > limit / 64)
        s->segment_bytes = limit / 64;
    if (s->slack_bytes > limit / 24)
        s->slack_bytes = limit / 24;
}

int log_store_open(struct log_store **out, const char *dir, enum log_store_mode mode,
                   const struct log_store_config *config, struct store_why *why)
{
    struct log_store *s = calloc(1, sizeof *s);
    if (!s)
        return store_why_set(why, -ENOMEM, "no memory to open %s", dir);
    s->mode = mode;
    if (config && (mode != LOG_STORE_WRITE || config->prefix)) {
        s->from = config->from;
        s->until = config->until;
    }
    if (config && mode != LOG_STORE_WRITE)
        s->skips_bad_frames = config->skips_bad_frames;
    if (config && config->prefix)
        (void)snprintf(s->prefix, sizeof s->prefix, "%s", config->prefix);
    s->segment_bytes =
        config && config->segment_bytes ? config->segment_bytes : SEGMENT_BYTES_DEFAULT;
    fit_address_space(s);
    if (snprintf(s->dir, sizeof s->dir, "%s", dir) >= (int)sizeof s->dir) {
        free(s);
        return store_why_set(why, -ENAMETOOLONG, "path too long: %s", dir);
    }
    (void)pthread_mutex_init(&s->mutex, NULL);
    (void)pthread_mutex_init(&s->writing, NULL);
    int rv = start(s, why);
    if (rv) {
        log_store_close(s);
        return rv;
    }
    *out = s;
    return 0;
}

void log_store_close(struct log_store *s)
{
    if (!s)
        return;
    log_ahead_close(s);
    drop_all(s);
    CHECK(s->n_open == 0); /* nobody may be reading */
    free(s->segment);
    (void)pthread_mutex_destroy(&s->mutex);
    (void)pthread_mutex_destroy(&s->writing);
    free(s);
}

int log_store_append(struct log_store *s, const struct log_append *appends, unsigned n,
                     struct store_why *why)
{
    CHECK(s->mode == LOG_STORE_WRITE);
    int rv;
    pthread_mutex_lock(&s->writing);
    if (s->broken.text[0] != '\0')
        rv = store_why_set(why, -EIO, "%s", s->broken.text);
    else
        rv = log_ahead_append(s, appends, n, why);
    if (rv == 0)
        rv = log_write_appends(s, appends, n, why);
    pthread_mutex_unlock(&s->writing);
    return rv < 0 ? rv : 0;
}

static int rename_segment(struct log_store *s, uint64_t first, const char *prefix,
                          struct store_why *why)
{
    char from[PATH_MAX], to[PATH_MAX];
    segment_path(s, first, "", from);
    (void)snprintf(to, sizeof to, "%s/%.32s%020" PRIu64, s->dir, prefix, first);
    if (rename(from, to) != 0)
        return store_why_set(why, -errno, "rename %s: %s", from, strerror(errno));
    return files_sync_dir(s->dir, why);
}

int log_store_retire(const char *dir, const char *prefix, const char *new_prefix,
                     struct store_why *why)
{
    struct log_store s = {.mode = LOG_STORE_WRITE};
    CHECK(prefix[0] != '\0');
    (void)snprintf(s.prefix, sizeof s.prefix, "%s", prefix);
    if (snprintf(s.dir, sizeof s.dir, "%s", dir) >= (int)sizeof s.dir)
        return store_why_set(why, -ENAMETOOLONG, "path too long: %s", dir);
    int rv = find_segments(&s, why);
    for (unsigned i = s.n; rv == 0 && i > 0; i--) {
        if (new_prefix)
            rv = rename_segment(&s, s.segment[i - 1]->first, new_prefix, why);
        else
            rv = segment_unlink(&s, s.segment[i - 1]->first, why);
    }
    drop_all(&s);
    free(s.segment);
    return rv;
}

int log_store_refresh(struct log_store *s, struct store_why *why)
{
    pthread_mutex_lock(&s->mutex);
    drop_all(s);
    int rv = load(s, why);
    pthread_mutex_unlock(&s->mutex);
    return rv;
}

uint64_t log_store_first(struct log_store *s)
{
    pthread_mutex_lock(&s->mutex);
    uint64_t first = term_runs_first(&s->runs);
    pthread_mutex_unlock(&s->mutex);
    return first;
}

uint64_t log_store_last(struct log_store *s)
{
    pthread_mutex_lock(&s->mutex);
    uint64_t last = s->runs.n > 0 ? s->runs.last : 0;
    pthread_mutex_unlock(&s->mutex);
    return last;
}

uint64_t log_store_term(struct log_store *s, uint64_t index)
{
    pthread_mutex_lock(&s->mutex);
    uint64_t term = term_runs_of(&s->runs, index);
    pthread_mutex_unlock(&s->mutex);
    return term;
}

uint64_t log_store_bytes(struct log_store *s)
{
    uint64_t bytes = 0;
    pthread_mutex_lock(&s->mutex);
    for (unsigned i = 0; i < s->n; i++)
        bytes += s->segment[i]->bytes;
    pthread_mutex_unlock(&s->mutex);
    return bytes;
}

unsigned log_store_segments(struct log_store *s)
{
    pthread_mutex_lock(&s->mutex);
    unsigned n = s->n;
    pthread_mutex_unlock(&s->mutex);
    return n;
}

bool log_store_span(struct log_store *s, unsigned i, struct log_span *out)
{
    char path[PATH_MAX];
    struct stat st;
    pthread_mutex_lock(&s->mutex);
    bool found = i < s->n;
    if (found)
        *out = (struct log_span){.first = s->segment[i]->first,
                                 .last = s->segment[i]->last,
                                 .bytes = s->segment[i]->bytes,
                                 .sealed = i + 1 < s->n};
    if (found && !out->sealed && s->ahead.unfolded.n > 0)
        out->last = s->runs.last;
    pthread_mutex_unlock(&s->mutex);
    if (!found)
        return false;
    segment_path(s, out->first, "/data.mdb", path);
    if (stat(path, &st) == 0)
        out->written_s = st.st_mtim.tv_sec;
    return true;
}

int log_store_runs(struct log_store *s, struct term_runs *out)
{
    pthread_mutex_lock(&s->mutex);
    int rv = term_runs_copy(&s->runs, out);
    pthread_mutex_unlock(&s->mutex);
    return rv;
}
