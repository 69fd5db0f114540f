/* SPDX-License-Identifier: Apache-2.0
 * Replaces all outbound HTTP. Each request is checked, and gets a fixed response for its path.
 */
#include "edge/dialect/json.h"
#include "edge/fetch/fetch_state.h"
#include "tests/fuzz/edge/rig.h"
#include "tests/fuzz/fuzz.h"

/* The first row whose text is part of the path answers. */
static const struct response {
    const char *path, *body;
} responses[] = {
    {"/messages/batches", "{\"id\":\"msgbatch_1\",\"processing_status\":\"ended\",\"results_url\":"
                          "\"x\",\"created_at\":\"2026-01-01T00:00:00Z\"}"},
    {"/batches", "{\"id\":\"batch_1\",\"status\":\"validating\",\"created_at\":1}"},
    {"/files", "{\"id\":\"file-1\",\"object\":\"file\"}"},
    {"/analyze", "[{\"entity_type\":\"PERSON\",\"start\":0,\"end\":3,\"score\":1}]"},
    {"/moderations", "{\"results\":[{\"flagged\":false}]}"},
    {"okens" /* the counters of all APIs */,
     "{\"input_tokens\":3,\"totalTokens\":3,\"inputTokens\":3}"},
    {"/responses", "{\"id\":\"resp_1\",\"object\":\"response\",\"status\":\"completed\",\"output\":"
                   "[{\"id\":\"msg_1\",\"type\":\"message\",\"content\":[]},"
                   "{\"id\":\"ws_1\",\"type\":\"web_search_call\"}],"
                   "\"usage\":{\"input_tokens\":3,\"output_tokens\":1}}"},
    {"/interactions", "{\"id\":\"v1_a\",\"status\":\"completed\",\"steps\":[],"
                      "\"usage\":{\"total_input_tokens\":3,\"total_output_tokens\":1}}"},
    {"completions", "{\"choices\":[{\"message\":{\"content\":\"<EMAIL_1>\"},\"finish_reason\":"
                    "\"stop\"}],\"usage\":{\"prompt_tokens\":3,\"completion_tokens\":1}}"},
    {"Content", "{\"candidates\":[{\"finishReason\":\"STOP\"}],"
                "\"usageMetadata\":{\"promptTokenCount\":3,\"candidatesTokenCount\":1}}"},
    {"", "{\"id\":\"msg_1\",\"type\":\"message\",\"content\":[],\"stop_reason\":\"end_turn\","
         "\"text\":\"\",\"data\":[],\"usage\":{\"input_tokens\":3,\"output_tokens\":1}}"},
};

struct call {
    struct fetch_call fetch; /* It comes first, so that both have the same address. */
    const struct response *response;
};

static TAILQ_HEAD(, fetch_call) waiting = TAILQ_HEAD_INITIALIZER(waiting);

/* A client can neither add a header nor leave the provider's base URL, and JSON stays JSON. */
static void check_request(const struct fetch_request *r)
{
    FUZZ_HOLDS(strpbrk(r->path, " \r\n#") == NULL);
    FUZZ_HOLDS(memmem(r->path, strcspn(r->path, "?"), "/../", 4) == NULL);
    for (size_t i = 0; i < FETCH_FIELDS_MAX && r->fields[i] != NULL; i++)
        FUZZ_HOLDS(strpbrk(r->fields[i], "\r\n") == NULL);
    if (r->body == NULL || r->pieces != NULL || r->body_len == 0 || *(const char *)r->body != '{')
        return;
    yyjson_doc *doc = yyjson_read(r->body, r->body_len, YYJSON_READ_NUMBER_AS_RAW);
    FUZZ_HOLDS(doc != NULL);
    yyjson_doc_free(doc);
}

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names. */
__typeof__(fetch_start) __wrap_fetch_start;
__typeof__(fetch_free) __wrap_fetch_free, __wrap_fetch_call_withdraw;
__typeof__(fetch_pause) __wrap_fetch_pause;
__typeof__(fetch_silent_ms) __wrap_fetch_silent_ms;
__typeof__(fetch_was_sent) __wrap_fetch_was_sent, __wrap_fetch_body_sent;
/* NOLINTEND(bugprone-reserved-identifier) */

int __wrap_fetch_start(struct fetcher *f, const struct fetch_request *request,
                       fetch_progress *on_progress, void *arg, struct fetch_call **out)
{
    struct call *c = malloc(sizeof *c);
    FUZZ_HOLDS(c != NULL);
    check_request(request);
    c->fetch = (struct fetch_call){.fetcher = f,
                                   .server = request->server,
                                   .on_progress = on_progress,
                                   .on_sending = request->on_sending,
                                   .arg = arg,
                                   .is_waiting = true};
    c->response = responses;
    while (strstr(request->path, c->response->path) == NULL)
        c->response++;
    TAILQ_INSERT_TAIL(&waiting, &c->fetch, waiting);
    *out = &c->fetch;
    return 0;
}

void __wrap_fetch_call_withdraw(struct fetch_call *call)
{
    if (call->is_waiting)
        TAILQ_REMOVE(&waiting, call, waiting);
    call->is_waiting = false;
}

void __wrap_fetch_free(struct fetch_call *call)
{
    if (call == NULL)
        return;
    __wrap_fetch_call_withdraw(call);
    base_buf_close(&call->head);
    base_buf_close(&call->in);
    free(call);
}

void __wrap_fetch_pause(struct fetch_call *call, bool paused)
{
    call->pause_asked = paused;
}

int64_t __wrap_fetch_silent_ms(const struct fetch_call *call)
{
    (void)call;
    return 0;
}

bool __wrap_fetch_was_sent(const struct fetch_call *call)
{
    return call->status != 0;
}

bool __wrap_fetch_body_sent(const struct fetch_call *call)
{
    return call->status != 0;
}

bool rig_provider_answer(void)
{
    static const char head[] = "content-type\0application/json";
    struct fetch_call *call = TAILQ_FIRST(&waiting);
    if (call == NULL)
        return false;
    __wrap_fetch_call_withdraw(call);
    if (call->on_sending != NULL)
        call->on_sending(call->arg);
    FUZZ_HOLDS(base_buf_add(&call->head, head, sizeof head) == 0);
    FUZZ_HOLDS(edge_buf_put(&call->in, ((struct call *)call)->response->body));
    call->status = 200;
    call->end = FETCH_COMPLETE;
    call->on_progress(call->arg, call);
    return true;
}
