/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes the response to a test call of holdfast-edge --check --probe, and to the check of a new
 * provider key. The first three bytes select the API, the HTTP status and the options. Each retry
 * gets the same response.
 *
 * - Every request is valid JSON.
 * - The test call ends exactly once, after a bounded number of requests.
 * - The message of the key check never contains the key.
 */
#include "edge/probe/call.h"
#include "edge/providers/job.h"
#include "tests/fuzz/provider.h"
#include "tests/fuzz/wrap.h"

enum { SELECTORS = 3 };

enum option {
    STREAMS = 1 << 0,
    BREAKS = 1 << 1, /* The connection breaks after the last byte. */
    FRAMED = 1 << 2, /* The response has the Content-Type of Bedrock's streams. */
};

static fetch_progress *on_progress; /* NULL: no request is open. */

/* NOLINTBEGIN: The linker chooses these names, and the callers choose their parameters. */
WRAP(int, edge_provider_fetch, const struct edge_provider *provider, struct fetcher *fetcher,
     const struct fetch_request *request, fetch_progress *progress, void *arg,
     struct fetch_call **out)
{
    FUZZ_HOLDS(request->method != NULL || is_json(rest_of(request->body, request->body_len, 0)));
    *out = calloc(1, sizeof **out);
    FUZZ_HOLDS(*out != NULL && on_progress == NULL);
    on_progress = progress;
    return 0;
}

WRAP(void, fetch_free, struct fetch_call *call)
{
    on_progress = NULL;
    base_buf_close(&call->in);
    base_buf_close(&call->head);
    free(call);
}
/* NOLINTEND */

/* For each request, the first step delivers the response, and the second ends the transfer. */
static void step(struct probe_call *c, int status, unsigned options, struct proto_str body)
{
    static const char framed[] = "content-type\0" EDGE_FRAMES_TYPE, cost[] = "x-cost\0.01";
    struct fetch_call *fetch = c->fetch;
    if (fetch->status == 0) {
        fetch->status = status;
        FUZZ_HOLDS(base_buf_add(&fetch->head, cost, sizeof cost) == 0);
        if ((options & FRAMED) != 0)
            FUZZ_HOLDS(base_buf_add(&fetch->head, framed, sizeof framed) == 0);
        FUZZ_HOLDS(base_buf_add(&fetch->in, body.p, body.n) == 0);
    } else if ((options & BREAKS) != 0) {
        fetch->end = FETCH_UNKNOWN;
        (void)snprintf(fetch->why, sizeof fetch->why, "the connection broke");
    } else {
        fetch->end = FETCH_COMPLETE;
    }
    on_progress(c, fetch);
}

static void on_end(void *arg)
{
    unsigned *ends = arg;
    ++*ends;
}

static void on_checked(struct provider_job *j)
{
    FUZZ_HOLDS(strstr(j->check.message, PROVIDER_KEY) == NULL);
}

static void check_key(const struct edge_provider *provider, int status, struct proto_str body)
{
    static struct edge_context context;
    struct admin_call call = {.doc = yyjson_mut_doc_new(NULL)};
    struct provider_job j = {.ctx = &context, .call = &call};
    call.out = yyjson_mut_obj(call.doc);
    provider_key_check(&j, provider, on_checked);
    while (on_progress != NULL) {
        *j.check.fetch = (struct fetch_call){.end = FETCH_COMPLETE, .status = status};
        FUZZ_HOLDS(base_buf_add(&j.check.fetch->in, body.p, body.n) == 0);
        on_progress(&j, j.check.fetch);
    }
    yyjson_mut_doc_free(call.doc);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    static const struct edge_dialect *const dialects[] = {
        &edge_dialect_chat,        &edge_dialect_messages,   &edge_dialect_responses,
        &edge_dialect_completions, &edge_dialect_embeddings, NULL /* the list of models */};
    static const int statuses[] = {200, 400, 401, 500};
    static const struct edge_config config;
    static const struct probe_context context = {.config = &config};
    if (n < SELECTORS)
        return 0;
    unsigned ends = 0;
    const struct edge_provider provider = provider_of("other");
    const struct edge_route route = {.provider = &provider};
    const struct edge_dialect *dialect = ROW_OF(dialects, data[0]);
    struct probe_call c = {.ctx = &context, .route = &route, .on_end = on_end, .arg = &ends};
    if (dialect != NULL)
        probe_call_start(&c, dialect, "m", NULL, (data[2] & STREAMS) != 0);
    else
        probe_call_list(&c);
    for (unsigned steps = 0; on_progress != NULL; steps++) {
        FUZZ_HOLDS(steps < 2 * (EDGE_AMENDS_MAX + 1));
        step(&c, ROW_OF(statuses, data[1]), data[2], rest_of(data, n, SELECTORS));
    }
    const bool is_refused = probe_call_ran_out(&c) || probe_call_locked_out(&c);
    FUZZ_HOLDS(ends == 1 && !(probe_call_served(&c) && is_refused));
    check_meter(&c.meter);
    probe_call_close(&c);
    if (dialect == NULL)
        check_key(&provider, ROW_OF(statuses, data[1]), rest_of(data, n, SELECTORS));
    return 0;
}
