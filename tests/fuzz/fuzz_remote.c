/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes a provider's batch object, or a page of its list of batches. Each input is parsed in both
 * OpenAI's and Anthropic's format.
 *
 * - The batch shown to a client contains neither the provider's key nor the edge's metadata.
 * - A batch object that was sealed for the ledger can be unsealed, and valid JSON stays valid.
 * - After each page, the search for a lost batch takes exactly one action, so it never stalls.
 */
#include "edge/batch/job.h"
#include "edge/batch/poller/job.h"
#include "edge/batch/poller/kept.h"
#include "tests/fuzz/provider.h"
#include "tests/fuzz/wrap.h"

static unsigned steps;

/* NOLINTBEGIN: The linker chooses these names, and the callers choose their parameters. */
WRAP(void, poller_job_fetch, struct poller_job *j, bool post, const char *rest, poller_read *read)
{
    FUZZ_HOLDS(strpbrk(rest, " /#\r\n") == NULL);
    j->read = read;
    steps++;
}

WRAP(void, poller_job_send, struct poller_job *j, struct proto_command *c, poller_told *told)
{
    FUZZ_HOLDS(c->head.kind == PROTO_CMD_batch_find && poller_is_id(proto_str_of(j->remote.id)));
    steps++;
}

WRAP(void, poller_job_ask, struct poller_job *j, struct proto_query *q, poller_told *told)
{
    FUZZ_HOLDS(poller_is_id(q->head.name));
    steps++;
}

WRAP(void, poller_job_fail, struct poller_job *j, const char *why, ...)
{
    steps++;
}

WRAP(void, poller_job_settle, struct poller_job *j)
{
    steps++;
}

WRAP(const char *, http_request_header, const struct http_request *req, const char *name)
{
    return "https";
}
/* NOLINTEND */

static void search(const struct edge_provider *provider, const struct batch_api *api,
                   yyjson_val *page)
{
    static struct poller poller;
    const int64_t created_us = INT64_C(1800000000000000);
    struct poller_job j = {
        .poller = &poller,
        .provider = provider,
        .api = api,
        .begun_us = created_us,
        .row = {.hold = {{1}}, .lines = 2, .created_us = created_us, .create_by_us = created_us}};
    poller_search(&j);
    steps = 0;
    j.read(&j, page);
    FUZZ_HOLDS(steps == 1);
    base_buf_close(&j.candidates);
}

static void show(const struct edge_provider *provider, const struct batch_api *api,
                 struct proto_str text)
{
    static const struct edge_config config = {.web.api_url = "https://example.com/llm"};
    static struct edge_context context = {.config = &config};
    struct batch_job j = {.ctx = &context, .id = {.provider = provider, .kind = api->kind}};
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    FUZZ_HOLDS(base_buf_add(&j.answer, text.p, text.n) == 0);
    yyjson_mut_val *batch = batch_shown(&j, &j.answer, doc);
    if (batch != NULL) {
        char *shown = yyjson_mut_val_write(batch, 0, NULL);
        FUZZ_HOLDS(shown != NULL && strstr(shown, PROVIDER_KEY) == NULL);
        FUZZ_HOLDS(!api->has_metadata ||
                   yyjson_mut_ptr_get(batch, "/metadata/" PROTO_BATCH_METADATA) == NULL);
        free(shown);
    }
    yyjson_mut_doc_free(doc);
    base_buf_close(&j.answer);
}

static void keep(const struct edge_provider *provider, yyjson_val *batch, bool is_valid)
{
    uint8_t room[PROTO_BATCH_OBJECT_MAX];
    struct base_buf opened = {0};
    const struct proto_str sealed = poller_kept_seal(provider, "batch_1", batch, room);
    FUZZ_HOLDS(poller_kept_open(provider, "batch_1", sealed, &opened) == (sealed.n > 0));
    FUZZ_HOLDS(sealed.n == 0 || !is_valid || is_json(edge_buf_str(&opened)));
    base_buf_close(&opened);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    const struct batch_api *const apis[] = {batch_api_of(&edge_dialect_chat),
                                            batch_api_of(&edge_dialect_messages), NULL};
    const struct edge_provider provider = provider_of("other");
    const struct proto_str text = rest_of(data, n, 0);
    yyjson_doc *doc = edge_json_read_answer(text.p, text.n);
    for (const struct batch_api *const *api = apis; *api != NULL; api++) {
        struct poller_remote remote;
        if ((*api)->read(&remote, yyjson_doc_get_root(doc)))
            keep(&provider, yyjson_doc_get_root(doc), is_json(text));
        show(&provider, *api, text);
        search(&provider, *api, yyjson_doc_get_root(doc));
    }
    yyjson_doc_free(doc);
    return 0;
}
