/* SPDX-License-Identifier: Apache-2.0
 * The content of a file, and the results of Anthropic's batch. Each piece from the provider goes to a
 * checker thread, which passes its lines (answers.h), and then to the client. The provider is paused
 * meanwhile, and while the client is slow. If it breaks off, the client's connection is cut.
 */
#include "edge/batch/job.h"

#include "edge/batch/answers.h"
#include "edge/batch/split.h"
#include "proto/http/response.h"
#include "proto/http/server.h"

#include <sys/param.h>

enum { LINE_BYTES_MAX = 64 << 20, USUAL_MEMORY = 2 << 20 /* of all its buffers */ };

struct download {
    struct batch_answers answers; /* the checker's while `busy`, as are the next four */
    struct batch_split split;
    struct base_buf out;
    bool last, failed;
    struct edge_check check;
    bool began, busy;
    size_t most; /* `split` has held at most so many bytes. */
};

static void end(struct batch_job *j, bool whole)
{
    if (whole)
        http_end(j->request.http, NULL, 0);
    else
        http_abort(j->request.http);
    batch_job_free(j);
}

static void pass_lines(void *arg, struct edge_scanner *scanner)
{
    struct download *d = ((struct batch_job *)arg)->own;
    struct proto_str line;
    enum batch_cut cut;
    while ((cut = batch_split_peek(&d->split, d->last, &line)) == BATCH_CUT_ITEM &&
           batch_answers_pass(&d->answers, scanner, line, &d->out))
        batch_split_pass(&d->split);
    d->failed = cut != BATCH_CUT_MORE && cut != BATCH_CUT_END;
}

static bool has_news(const struct fetch_call *up)
{
    return base_buf_len(&up->in) > 0 || up->end != FETCH_RUNNING || up->timed_out;
}

/* A line stands in `split`, in `out` and in a parsed document. The buffers keep their largest size. */
static bool fits(struct batch_job *j, struct download *d)
{
    d->most = MAX(d->most, base_buf_len(&d->split.in));
    return batch_job_fits(j, USUAL_MEMORY + 3 * d->most);
}

static void take_piece(struct batch_job *j, struct download *d)
{
    struct fetch_call *up = j->fetch;
    d->last = up->end == FETCH_COMPLETE;
    const bool is_sound = d->last || (up->end == FETCH_RUNNING && !up->timed_out);
    d->busy = is_sound &&
              base_buf_add(&d->split.in, base_buf_at(&up->in), base_buf_len(&up->in)) == 0 &&
              fits(j, d) && edge_checker_start(j->ctx->checker, &d->check);
    base_buf_clear(&up->in);
    fetch_pause(up, true);
    if (!d->busy)
        end(j, false);
}

static void go_on(struct batch_job *j)
{
    struct download *d = j->own;
    j->on_writable = NULL;
    if (d->last)
        end(j, true);
    else if (has_news(j->fetch))
        take_piece(j, d);
    else
        fetch_pause(j->fetch, false); /* j may be gone afterwards */
}

static void on_passed(void *arg)
{
    struct batch_job *j = arg;
    struct download *d = j->own;
    d->busy = false;
    const size_t queued = http_write(j->request.http, base_buf_at(&d->out), base_buf_len(&d->out));
    base_buf_clear(&d->out);
    if (d->failed || batch_job_is_gone(j))
        end(j, false);
    else if (queued >= HTTP_HIGH_WATER)
        j->on_writable = go_on;
    else
        go_on(j);
}

static void on_progress(void *arg, struct fetch_call *up)
{
    static const struct http_header headers[] = {{"content-type", "application/octet-stream"},
                                                 {"cache-control", "no-store"}};
    struct batch_job *j = arg;
    struct download *d = j->own;
    if (up->status != 200) {
        batch_call_collect(j, up);
        return;
    }
    if (!d->began) {
        edge_metrics_answer(j->ctx->metrics, up->status, NULL, NULL);
        http_begin(j->request.http, up->status, headers, 2, HTTP_LENGTH_UNKNOWN, NULL);
        d->began = true;
    }
    if (!d->busy && j->on_writable == NULL && has_news(up))
        take_piece(j, d);
}

static void on_gone(struct batch_job *j)
{
    const struct download *d = j->own;
    batch_call_stop(j, FETCH_UNKNOWN);
    if (!d->busy)
        end(j, false);
}

static void close_download(struct batch_job *j)
{
    struct download *d = j->own;
    for (unsigned i = 0; i < PROTO_DETECTOR_COUNT; i++)
        if (d->answers.done[i] > PROTO_ACTION_off)
            edge_metrics_add(&j->ctx->metrics->findings[i][d->answers.done[i]], 1);
    base_buf_close(&d->split.in);
    base_buf_close(&d->out);
    explicit_bzero(&d->answers.salt, sizeof d->answers.salt);
}

static void begin(struct batch_job *j)
{
    const bool guarded = j->policy != NULL && j->policy->at[PROTO_PLACE_output].actions != 0 &&
                         j->id.kind != BATCH_INPUT;
    if (guarded && j->policy->moderates_answers != PROTO_ACTION_off) {
        edge_error_set(&j->error, 400, "guardrail_blocked", "guardrail_blocked",
                       "A moderator checks the answers of this key, and moderators do not read "
                       "batches. Use another key.");
        batch_job_fail(j);
        return;
    }
    struct download *d = batch_job_own(j, sizeof *d, close_download);
    if (d == NULL || !batch_job_has_room(j, USUAL_MEMORY))
        return;
    d->answers = (struct batch_answers){.provider = j->id.provider,
                                        .policy = guarded ? j->policy : NULL,
                                        .salt = j->request.cred,
                                        .api = j->api};
    d->split.item_max = LINE_BYTES_MAX;
    d->check = (struct edge_check){.org = j->who.org,
                                   .key = j->request.caller,
                                   .bytes = FETCH_IN_HIGH,
                                   .work = pass_lines,
                                   .done = on_passed,
                                   .arg = j};
    j->on_gone = on_gone;
    j->on_progress = on_progress;
    batch_call(j, "GET", j->api->has_files ? "/content" : "/results", batch_call_refuse);
}

static void read_rules(struct batch_job *j)
{
    batch_job_read_rules(j, begin);
}

void batch_download(struct batch_job *j)
{
    batch_use_id(j, read_rules);
}
