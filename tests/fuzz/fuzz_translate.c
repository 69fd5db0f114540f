/* SPDX-License-Identifier: Apache-2.0
 * The translation between chat completions and messages. Each input is taken as a request, as an
 * answer and as a stream.
 *
 *   a request   is refused, or becomes one that asks for no more than was held
 *   an answer   becomes JSON, or stays as it is
 *   a stream    becomes events of JSON: the same ones, wherever it is cut
 */
#include "edge/dialect/sse.h"
#include "edge/translate/translate.h"
#include "tests/fuzz/fuzz.h"

enum { OUTPUT = 100 };

static bool is_json(const char *text, size_t n)
{
    const char *why;
    size_t at;
    yyjson_doc *doc = edge_json_read(text, n, &why, &at);
    const bool valid = doc != NULL;
    yyjson_doc_free(doc);
    return valid;
}

static bool has_bytes(struct base_buf *b, const char *p, size_t n)
{
    return base_buf_len(b) == n && (n == 0 || memcmp(base_buf_at(b), p, n) == 0);
}

static void request(const char *p, size_t n)
{
    static const struct edge_route route;
    struct edge_call chat = {.dialect = &edge_dialect_chat},
                     sent = {.dialect = &edge_dialect_messages};
    struct edge_error error = {0};
    struct base_buf out;
    base_buf_init(&out, 0);
    if (!edge_call_read(&chat, p, n, &error) ||
        !edge_translate_request(&chat, &route, OUTPUT, &out, &error)) {
        FUZZ_HOLDS(error.status == 400);
    } else if (!edge_call_read(&sent, base_buf_at(&out), base_buf_len(&out), &error)) {
        FUZZ_HOLDS(sent.doc != NULL && strcmp(error.code, "duplicate_key") != 0 &&
                   strcmp(error.code, "not_served") != 0);
    } else {
        FUZZ_HOLDS(strcmp(sent.model, chat.model) == 0 && strcmp(sent.option, chat.option) == 0);
        FUZZ_HOLDS(sent.max_output == OUTPUT && sent.stream == chat.stream && chat.choices == 1);
        FUZZ_HOLDS(sent.parts.hosted == 0 && sent.parts.unbounded == NULL);
        FUZZ_HOLDS(chat.parts.windows > 0 ||
                   (sent.parts.windows == 0 && sent.parts.images <= chat.parts.images));
        FUZZ_HOLDS((int64_t)base_buf_len(&out) + chat.parts.tokens > 0);
    }
    edge_call_close(&chat);
    edge_call_close(&sent);
    base_buf_close(&out);
}

static void answer(const char *p, size_t n)
{
    const struct edge_call call = {.dialect = &edge_dialect_chat};
    struct edge_meter meter = {0};
    struct base_buf b;
    base_buf_init(&b, 0);
    FUZZ_HOLDS(base_buf_add(&b, p, n) == 0);
    edge_dialect_messages.answer(&call, &meter, p, n);
    FUZZ_HOLDS(edge_translate_answer(&b, &meter.usage, 1)
                   ? is_json(base_buf_at(&b), base_buf_len(&b))
                   : has_bytes(&b, p, n));
    base_buf_close(&b);
}

static bool on_event(void *arg, const char *data, size_t n)
{
    struct edge_meter *meter = arg;
    FUZZ_HOLDS(!meter->done);
    edge_translated_event(NULL, meter, data, n);
    FUZZ_HOLDS(meter->done || is_json(data, n));
    return false;
}

static bool stream(const char *p, size_t n, size_t piece, struct base_buf *out)
{
    const struct edge_call call = {.dialect = &edge_dialect_chat, .wants_usage = true};
    struct edge_meter meter = {0};
    struct edge_translator *t = edge_translator_new(&call, &meter, 1);
    struct edge_sse client;
    struct base_buf b;
    bool ok = true;
    edge_sse_init(&client, on_event, &meter);
    base_buf_init(&b, 0);
    base_buf_init(out, 0);
    for (size_t at = 0; ok && at < n; at += piece) {
        const bool last = at + piece >= n;
        FUZZ_HOLDS(base_buf_add(&b, p + at, last ? n - at : piece) == 0);
        ok = edge_translator_feed(t, &b, last);
        FUZZ_HOLDS(edge_sse_feed(&client, base_buf_at(&b), base_buf_len(&b), out) == 0);
        FUZZ_HOLDS(edge_sse_unjudged(&client) == 0);
        base_buf_clear(&b);
    }
    base_buf_close(&b);
    edge_sse_close(&client);
    edge_translator_free(t);
    return ok;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    struct base_buf whole, cut;
    if (n == 0)
        return 0;
    char *exact = (char *)fuzz_copy(data, n);
    request(exact, n);
    answer(exact, n);
    const bool ok = stream(exact, n, n, &whole);
    FUZZ_HOLDS(stream(exact, n, 1 + n % 23, &cut) == ok);
    FUZZ_HOLDS(!ok || has_bytes(&cut, base_buf_at(&whole), base_buf_len(&whole)));
    base_buf_close(&whole);
    base_buf_close(&cut);
    free(exact);
    return 0;
}
