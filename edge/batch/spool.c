/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/spool.h"

#include "proto/base/log.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { RETRY_S = 10 };

/* Bytes in use. The last byte of an org's id chooses its counter, so a few orgs share one. */
static _Atomic size_t of_all, of_org[UINT8_MAX + 1];

static _Atomic size_t *org_counter(const struct batch_spool *s)
{
    return &of_org[s->org.b[sizeof s->org.b - 1]];
}

static bool count(struct batch_spool *s, size_t n, struct edge_error *error)
{
    const size_t most = (size_t)s->config->spool_max;
    const size_t all = atomic_fetch_add(&of_all, n), org = atomic_fetch_add(org_counter(s), n);
    s->bytes += n;
    if (all + n <= most && org + n <= most / 2)
        return true;
    const bool alone = s->bytes > most / 2;
    edge_error_set(error, alone ? 413 : 503, alone ? "invalid_request_error" : "server_error",
                   alone ? "batch_too_large" : "overloaded",
                   "The edge has no room for this batch%s: the limit is %zu bytes for the uploads "
                   "of an organisation, and %zu for all (spool_max).",
                   alone ? "" : " now", most / 2, most);
    error->retry_after_s = alone ? 0 : RETRY_S;
    return false;
}

static bool open_in(struct batch_spool *s, const char *dir)
{
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s/holdfast-batch-XXXXXX", dir);
    s->file = mkostemp(path, O_CLOEXEC);
    s->open = s->file >= 0;
    return s->open && unlink(path) == 0;
}

/* /tmp is in memory on many systems. But containers often have no other place. */
static bool open_file(struct batch_spool *s)
{
    if (s->config->spool_dir != NULL)
        return open_in(s, s->config->spool_dir);
    if (open_in(s, access("/var/tmp", W_OK) == 0 ? "/var/tmp" : "/tmp"))
        return true;
    /* The sandbox of `holdfastctl run` closes that folder if Holdfast is installed in it. */
    return !s->open && errno == EACCES && s->config->state_dir && open_in(s, s->config->state_dir);
}

bool batch_spool_write(struct batch_spool *s, const char *bytes, size_t n, struct edge_error *error)
{
    if (!count(s, n, error))
        return false;
    bool ok = s->open || open_file(s);
    for (size_t at = 0; ok && at < n;) {
        const ssize_t written = write(s->file, bytes + at, n - at);
        ok = written >= 0 || errno == EINTR;
        at += written > 0 ? (size_t)written : 0;
    }
    if (ok)
        return true;
    const char *why = uv_strerror(-errno);
    base_log_seldom(BASE_LOG_ERROR, "spool_failed", why, BASE_S("hint", "see spool_dir in [edge]"),
                    NULL);
    edge_error_set(error, 503, "server_error", "spool_failed",
                   "The edge cannot write the batch to its spool_dir: %s.", why);
    return false;
}

static void on_closed(uv_fs_t *request)
{
    uv_fs_req_cleanup(request);
    free(request);
}

void batch_spool_close(struct batch_spool *s, uv_loop_t *loop)
{
    atomic_fetch_sub(&of_all, s->bytes);
    atomic_fetch_sub(org_counter(s), s->bytes);
    s->bytes = 0;
    if (!s->open)
        return;
    s->open = false;
    uv_fs_t *request = malloc(sizeof *request);
    if (request != NULL && uv_fs_close(loop, request, s->file, on_closed) == 0)
        return;
    free(request);
    (void)close(s->file);
}
