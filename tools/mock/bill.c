/* SPDX-License-Identifier: Apache-2.0
 * What the provider would put on its invoice: a line of JSON for each call that it worked on,
 * written to --bill when the work ends. Answers and headers have no influence on it, so a test can
 * compare the ledger with it. A call that ended with an error before any text costs nothing.
 *
 * `extras` tells what has other prices than the model's tokens, or none. `cost_nanos` leaves it out.
 *
 * `work` tells what a generated call would have cost if its caller had left at any time T of
 * CLOCK_MONOTONIC: its input, and from started_ms on the tokens that `pace` makes until
 * T + notice_ms, at most `output`.
 */
#include "tools/mock/account.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

static int file = -1; /* opened before the workers start; a line is one write() */

int mock_bill_open(const char *path)
{
    file = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
    return file < 0 ? -errno : 0;
}

void mock_bill_write(const struct mock_worker *worker, const struct mock_answer *answer,
                     uint64_t output, const char *end)
{
    const struct mock_ask *ask = answer->ask;
    const struct mock_generation *g = &ask->generation;
    struct base_buf line;
    if ((file < 0 && !worker->options->admin_key) || mock_is_free(ask->endpoint))
        return;
    const uint64_t cost = mock_account_charge(worker->options, ask, output);
    if (file < 0)
        return;
    base_buf_init(&line, 0);
    int rv =
        mock_printf(&line,
                    "{\"id\":\"%s\",\"caller\":%s,\"model\":%s,\"input\":%u,\"cached\":%u,"
                    "\"output\":%llu,\"hidden\":%u,\"cost_nanos\":%llu,\"end\":\"%s\"",
                    answer->id, ask->caller, ask->model, ask->prompt_tokens, ask->cached_tokens,
                    (unsigned long long)output, g->hidden, (unsigned long long)cost, end);
    const struct mock_extras *e = &ask->extras;
    if (rv == 0 && (ask->searches > 0 || memcmp(e, &(struct mock_extras){0}, sizeof *e) != 0))
        rv = mock_printf(&line,
                         ",\"extras\":{\"searches\":%u,\"maps\":%u,\"video\":%u,"
                         "\"image_input\":%u,\"image_output\":%u,\"fallback\":%u,"
                         "\"refusal\":%u,\"speed\":%u,\"summary\":%u}",
                         ask->searches, e->maps, e->video_tokens, e->images * MOCK_IMAGE_PROMPT,
                         e->images * MOCK_IMAGE_TOKENS, e->fallback, e->refusal, e->speed,
                         e->summary_tokens);
    if (rv == 0 && ask->batch)
        rv = mock_printf(&line, ",\"batch\":\"%s\"", ask->batch);
    if (rv == 0)
        rv = mock_printf(&line,
                         ",\"units\":%u,\"written\":%u,\"work\":{\"started_ms\":%llu,\"pace\":%u,"
                         "\"notice_ms\":%u}}\n",
                         ask->units, ask->written_tokens, (unsigned long long)g->started_ms,
                         g->pace, g->notice_ms);
    ssize_t n = rv == 0 ? write(file, base_buf_at(&line), base_buf_len(&line)) : -1;
    if (n != (ssize_t)base_buf_len(&line))
        base_log(BASE_LOG_ERROR, "bill_not_written", BASE_S("call", answer->id), NULL);
    base_buf_close(&line);
}
