/* SPDX-License-Identifier: Apache-2.0
 * Moves the segments of another log to the front of a running one. The newest segment moves first,
 * and each rename is durable before the next. So neither log has a gap after a crash.
 * Both logs share a directory, because Landlock can forbid a rename between directories.
 */
#include "ledger/store/files.h"
#include "ledger/store/log_segment.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Sets *out to the terms of `older` from entry `first` on, followed by those of `newer`. */
static int join_runs(const struct term_runs *older, uint64_t first, const struct term_runs *newer,
                     struct term_runs *out)
{
    int rv = term_runs_copy(older, out);
    if (rv)
        return rv;
    term_runs_trim(out, first);
    for (size_t i = 0; rv == 0 && i < newer->n; i++) {
        out->last = newer->run[i].first - 1;
        rv = term_runs_append(out, newer->run[i].first, newer->run[i].term);
        out->last = newer->last;
    }
    return rv;
}

static void swap_runs(struct term_runs *a, struct term_runs *b)
{
    const struct term_runs was = *a;
    *a = *b;
    *b = was;
}

static int check_border(struct log_store *s, const struct log_store *older, struct store_why *why)
{
    const uint64_t last = older->runs.last;
    if (s->work.n == 0)
        return log_begin_at(s, last + 1, why);
    if (s->segment[0]->first != last + 1)
        return store_why_set(why, -ERANGE, "%s does not begin after entry %" PRIu64, s->dir, last);
    if (term_runs_of(&older->runs, last) > s->work.run[0].term)
        return store_why_set(why, -EUCLEAN, "entry %" PRIu64 " has a higher term than the next one",
                             last);
    return 0;
}

/* All memory is taken before the rename, because the list must never differ from the directory. */
static int move_newest(struct log_store *s, struct log_store *older, struct store_why *why)
{
    char from[PATH_MAX], to[PATH_MAX];
    struct log_segment *g = older->segment[older->n - 1];
    struct term_runs runs = {0}, work = {0};
    struct log_segment **list =
        (struct log_segment **)calloc(s->n + 1, sizeof(struct log_segment *));
    int rv = 0;
    segment_path(older, g->first, "", from);
    segment_path(s, g->first, "", to);
    if (!list || join_runs(&older->runs, g->first, &s->work, &runs) != 0 ||
        term_runs_copy(&runs, &work) != 0) {
        rv = store_why_set(why, -ENOMEM, "no memory for the log's segments");
        goto out;
    }
    if (rename(from, to) != 0) {
        rv = store_why_set(why, -errno, "rename %s: %s", from, strerror(errno));
        goto out;
    }
    older->n--;
    term_runs_truncate(&older->runs, g->first);
    list[0] = g;
    memcpy((void *)(list + 1), (const void *)s->segment, s->n * sizeof(struct log_segment *));
    swap_runs(&s->work, &work);
    pthread_mutex_lock(&s->mutex);
    swap_runs(&s->runs, &runs);
    free((void *)s->segment);
    s->segment = list;
    s->cap = ++s->n;
    s->refuses_trims = true;
    pthread_mutex_unlock(&s->mutex);
    list = NULL;
out:
    free((void *)list);
    term_runs_close(&runs);
    term_runs_close(&work);
    return rv;
}

static int prepend_one(struct log_store *s, struct log_store *older, struct store_why *why)
{
    struct log_segment *g = older->segment[older->n - 1];
    if (g->last < g->first)
        return store_why_set(why, -EUCLEAN, "%s ends with an empty segment", older->dir);
    segment_close(older, g);
    pthread_mutex_lock(&s->writing);
    int rv = log_ahead_end(s, why);
    if (rv == 0)
        rv = check_border(s, older, why);
    if (rv == 0)
        rv = move_newest(s, older, why);
    pthread_mutex_unlock(&s->writing);
    return rv ? rv : files_sync_dir(s->dir, why);
}

static int prepend_log(struct log_store *s, const struct log_store_config *config,
                       struct store_why *why)
{
    struct log_store *older = NULL;
    int rv = log_store_open(&older, s->dir, LOG_STORE_COPY, config, why);
    while (rv == 0 && older->n > 0)
        rv = prepend_one(s, older, why);
    log_store_close(older);
    return rv;
}

int log_store_prepend(struct log_store *s, const struct log_store_config *older, unsigned n,
                      struct store_why *why)
{
    const int fd = log_exclude_holders(s, why);
    if (fd < 0)
        return fd;
    int rv = 0;
    while (rv == 0 && n > 0)
        rv = prepend_log(s, &older[--n], why);
    (void)close(fd);
    return rv;
}

void log_store_allow_trims(struct log_store *s, uint64_t first)
{
    pthread_mutex_lock(&s->mutex);
    if (s->refuses_trims && s->segment[0]->first == first)
        s->refuses_trims = false;
    pthread_mutex_unlock(&s->mutex);
}
