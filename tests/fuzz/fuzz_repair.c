/* SPDX-License-Identifier: Apache-2.0
 * What the edge changes for a provider's or a client's sake. Each input is taken as:
 *   an error     it asks for a bounded wait, and its restatement is events of JSON
 *   a request    with every repair, it stays a request for the same output
 *   an embedding as a request and as a response, it is refused or becomes JSON
 */
#include "edge/dialect/amend.h"
#include "edge/dialect/odd_error.h"
#include "edge/dialect/sse.h"
#include "edge/target/breaker.h"
#include "edge/target/cause.h"
#include "edge/translate/embedding.h"
#include "edge/translate/hints.h"
#include "edge/translate/history.h"
#include "edge/translate/litellm_fields.h"
#include "tests/fuzz/fuzz.h"

static bool check_json(void *arg, const char *text, size_t n)
{
    yyjson_doc *doc = edge_json_parse(text, n);
    (void)arg;
    FUZZ_HOLDS(doc != NULL);
    yyjson_doc_free(doc);
    return true;
}

static void as_error(const struct edge_dialect *dialect, struct proto_str text)
{
    const struct edge_call call = {.dialect = dialect};
    char words[EDGE_WORDS_BYTES];
    struct base_buf events = {0}, rest = {0};
    struct edge_sse sse;
    edge_error_words(text, words);
    (void)edge_history_refused(&call, words);
    (void)edge_hints_named(words);
    FUZZ_HOLDS(edge_retry_delay_ms(text.p, text.n) <= EDGE_BREAKER_PAUSE_MAX_MS);
    if (!edge_odd_error_restate(&call, text, "id", &events))
        return;
    edge_sse_init(&sse, check_json, NULL);
    FUZZ_HOLDS(edge_sse_feed(&sse, base_buf_at(&events), base_buf_len(&events), &rest) == 0);
    FUZZ_HOLDS(base_buf_len(&rest) == 0 && edge_sse_unjudged(&sse) == 0);
    edge_sse_close(&sse);
    base_buf_close(&events);
}

static void repair(struct edge_call *call, unsigned history)
{
    struct edge_call again = {.dialect = call->dialect};
    struct edge_losses losses = {0};
    struct edge_error error;
    size_t n;
    yyjson_mut_doc *copy = yyjson_doc_mut_copy(call->doc, NULL);
    call->amends.repairs.history = history;
    call->amends.repairs.hints = edge_hints_of(call);
    if (edge_litellm_fields_found(call))
        edge_litellm_fields_remove(call, copy, &losses);
    edge_hints_apply(call, copy, &losses);
    (void)edge_history_apply(call, copy, &losses);
    char *text = yyjson_mut_write(copy, 0, &n);
    FUZZ_HOLDS(text != NULL);
    if (edge_call_read(&again, text, n, &error))
        FUZZ_HOLDS(again.max_output == call->max_output && again.choices == call->choices &&
                   again.stores == call->stores);
    else /* An added field may pass a limit. */
        FUZZ_HOLDS(again.doc != NULL || strstr(error.message, "limit") != NULL);
    edge_call_close(&again);
    free(text);
    yyjson_mut_doc_free(copy);
}

static void as_request(const struct edge_dialect *dialect, struct proto_str text)
{
    struct edge_call call = {.dialect = dialect};
    struct edge_error error;
    if (edge_call_read(&call, text.p, text.n, &error)) {
        repair(&call, ~0U);
        repair(&call, EDGE_HISTORY_PLAIN_CALL_IDS | EDGE_HISTORY_NO_ODD_ITEM_IDS);
    }
    edge_call_close(&call);
}

static void as_embedding(struct proto_str text)
{
    static const struct edge_route route;
    struct edge_call call = {.dialect = &edge_dialect_embeddings};
    struct edge_losses losses = {0};
    struct edge_error error;
    struct base_buf b = {0};
    if (edge_call_read(&call, text.p, text.n, &error) &&
        edge_embedding_request(&call, &route, &b, &losses, &error))
        check_json(NULL, base_buf_at(&b), base_buf_len(&b));
    edge_call_close(&call);
    for (int base64 = 0; base64 < 2; base64++) {
        base_buf_clear(&b);
        FUZZ_HOLDS(base_buf_add(&b, text.p, text.n) == 0);
        if (edge_embedding_answer("m", base64, 1, &b))
            check_json(NULL, base_buf_at(&b), base_buf_len(&b));
    }
    base_buf_close(&b);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    const struct edge_dialect *const dialects[] = {&edge_dialect_chat, &edge_dialect_messages,
                                                   &edge_dialect_responses};
    if (n == 0)
        return 0;
    char *exact = (char *)fuzz_copy(data, n);
    const struct proto_str text = {exact, (uint32_t)n};
    for (size_t i = 0; i < sizeof dialects / sizeof dialects[0]; i++) {
        as_error(dialects[i], text);
        as_request(dialects[i], text);
    }
    as_embedding(text);
    free(exact);
    return 0;
}
