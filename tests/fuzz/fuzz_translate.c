/* SPDX-License-Identifier: Apache-2.0
 * The translations between chat completions, messages and responses, in all six directions. Each
 * input is taken as a request, as an answer and as a stream.
 *
 *   a request   is refused, or becomes one that asks for no more than was held
 *   an answer   becomes JSON, or stays as it is
 *   a stream    becomes events of JSON: the same ones, wherever it is cut. Except in a chat, they
 *               open and close one item after the other
 */
#include "edge/dialect/body.h"
#include "edge/translate/answers.h"
#include "edge/translate/reshape.h"
#include "edge/translate/to_chat.h"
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

/* The names must fit in a header. A body with losses is held by its own parts. */
static bool has_losses(const struct edge_losses *losses)
{
    for (const char *p = losses->names; *p != '\0'; p++)
        FUZZ_HOLDS(*p >= ' ' && *p <= '~' && *p != '"' && *p != '\\');
    return edge_losses_any(losses) || losses->recast;
}

static void request(const char *p, size_t n)
{
    static struct edge_provider provider = {.adds_cache_marks = true};
    static const struct edge_route route = {.provider = &provider};
    provider.kind = edge_kind_named("anthropic");
    struct edge_losses losses = {0};
    struct edge_call chat = {.dialect = &edge_dialect_chat},
                     sent = {.dialect = &edge_dialect_messages};
    struct edge_error error = {0};
    struct base_buf out;
    const struct edge_translation t = {&chat, sent.dialect, &route, OUTPUT, NULL, &losses, 0, NULL};
    base_buf_init(&out, 0);
    if (!edge_call_read(&chat, p, n, &error) || !edge_translate_request(&t, &out, &error)) {
        FUZZ_HOLDS(error.status == 400);
    } else if (!edge_call_read(&sent, base_buf_at(&out), base_buf_len(&out), &error)) {
        FUZZ_HOLDS(sent.doc != NULL && strcmp(error.code, "duplicate_key") != 0 &&
                   strcmp(error.code, "not_served") != 0);
    } else {
        const bool lossy = has_losses(&losses);
        FUZZ_HOLDS(strcmp(sent.model, chat.model) == 0 && strcmp(sent.option, chat.option) == 0);
        FUZZ_HOLDS(sent.max_output == OUTPUT && sent.stream == chat.stream);
        FUZZ_HOLDS(lossy || chat.choices == 1);
        FUZZ_HOLDS(sent.parts.hosted == 0 && sent.parts.unbounded == NULL);
        FUZZ_HOLDS(lossy || chat.parts.windows > 0 ||
                   (sent.parts.windows == 0 && sent.parts.images <= chat.parts.images));
        FUZZ_HOLDS(lossy || (int64_t)base_buf_len(&out) + chat.parts.tokens > 0);
    }
    edge_call_close(&chat);
    edge_call_close(&sent);
    base_buf_close(&out);
}

/* ---- to chat completions ---- */

static const struct edge_route *chat_route(void)
{
    static struct edge_provider provider;
    static const struct edge_route route = {.provider = &provider};
    provider.kind = edge_kind_named("other");
    provider.cache_marks = true;
    return &route;
}

/* The hold counts the bytes that are sent, less the data that the client's request has. */
static void check_chat(const struct edge_call *asked, struct base_buf *out, bool lossy)
{
    struct edge_call sent = {.dialect = &edge_dialect_chat};
    struct edge_error error = {0};
    if (!edge_call_read(&sent, base_buf_at(out), base_buf_len(out), &error)) {
        FUZZ_HOLDS(sent.doc != NULL && strcmp(error.code, "not_served") != 0);
    } else {
        const int64_t turns = (int64_t)yyjson_arr_size(yyjson_obj_get(sent.root, "messages"));
        FUZZ_HOLDS(strcmp(sent.model, asked->model) == 0 && sent.option[0] == '\0');
        FUZZ_HOLDS(sent.max_output == OUTPUT && sent.stream == asked->stream && sent.choices == 1);
        FUZZ_HOLDS(sent.parts.unbounded == NULL && (lossy || asked->parts.hosted == 0));
        FUZZ_HOLDS(lossy || asked->parts.windows > 0 ||
                   (sent.parts.windows == 0 && sent.parts.images == asked->parts.images &&
                    sent.parts.tokens <= asked->parts.tokens + EDGE_TOOLS_OVERHEAD_TOKENS +
                                             turns * EDGE_MESSAGE_OVERHEAD_TOKENS));
    }
    edge_call_close(&sent);
}

/* Without a translation, reasoning from a chat is removed. */
static void check_edited(const struct edge_call *asked)
{
    struct edge_error error = {0};
    struct base_buf out = {0};
    FUZZ_HOLDS(edge_call_edit(asked, chat_route(), OUTPUT, &out, &error));
    FUZZ_HOLDS(base_buf_len(&out) == 0 || is_json(base_buf_at(&out), base_buf_len(&out)));
    base_buf_close(&out);
}

static void request_to_chat(const struct edge_dialect *dialect, const char *p, size_t n,
                            struct base_buf *tools)
{
    struct edge_call asked = {.dialect = dialect};
    struct edge_error error = {0};
    struct base_buf out = {0};
    struct edge_losses losses = {0};
    const struct edge_translation t = {&asked, &edge_dialect_chat, chat_route(), OUTPUT, tools, &losses, 0, NULL};
    const bool valid = edge_call_read(&asked, p, n, &error);
    if (valid)
        check_edited(&asked);
    if (valid && edge_translate_request(&t, &out, &error))
        check_chat(&asked, &out, has_losses(&losses));
    else
        FUZZ_HOLDS(error.status == 400);
    edge_call_close(&asked);
    base_buf_close(&out);
}

/* ---- answers and streams ---- */

static void answer(struct edge_answer_source source, int status, const char *p, size_t n)
{
    struct edge_meter meter = {0};
    struct base_buf b = {0};
    source.meter = &meter;
    FUZZ_HOLDS(base_buf_add(&b, p, n) == 0);
    source.upstream->answer(source.call, &meter, p, n);
    FUZZ_HOLDS(edge_translate_answer(&source, status, &b)
                   ? is_json(base_buf_at(&b), base_buf_len(&b))
                   : has_bytes(&b, p, n));
    base_buf_close(&b);
}

struct client {
    int64_t closed; /* items */
    bool open, ended;
};

static bool meter_event(void *arg, const char *data, size_t n)
{
    const struct edge_answer_source *source = arg;
    return source->upstream->event(source->call, source->meter, data, n);
}

static bool check_chunk(void *arg, const char *data, size_t n)
{
    struct client *c = arg;
    FUZZ_HOLDS(!c->ended);
    c->ended = edge_is_done_mark(data, n);
    FUZZ_HOLDS(c->ended || is_json(data, n));
    return false;
}

static bool check_event(void *arg, const char *data, size_t n)
{
    static const char *const opens[] = {"content_block_start", "response.output_item.added", NULL};
    static const char *const closes[] = {"content_block_stop", "response.output_item.done", NULL};
    static const char *const ends[] = {"message_stop", "response.completed", "response.incomplete",
                                       NULL};
    struct client *c = arg;
    const char *why;
    size_t at;
    int64_t index;
    yyjson_doc *doc = edge_json_read(data, n, &why, &at);
    yyjson_val *root = yyjson_doc_get_root(doc), *type = yyjson_obj_get(root, "type");
    FUZZ_HOLDS(yyjson_is_str(type) && !c->ended);
    if (edge_json_count(yyjson_obj_get(root, "index"), &index) ||
        edge_json_count(yyjson_obj_get(root, "output_index"), &index)) {
        FUZZ_HOLDS(index == c->closed && c->open != edge_json_among(type, opens));
        c->open = !edge_json_among(type, closes);
        c->closed += !c->open;
    }
    c->ended = edge_json_among(type, ends);
    FUZZ_HOLDS(!c->ended || !c->open);
    yyjson_doc_free(doc);
    return false;
}

static bool stream(struct edge_answer_source source, const char *p, size_t n, size_t piece,
                   struct base_buf *out)
{
    struct client c = {0};
    struct edge_meter meter = {0};
    struct edge_sse sse;
    struct base_buf b = {0};
    bool ok = true;
    source.meter = &meter;
    struct edge_translator *t = edge_translator_new(&source, meter_event, &source);
    edge_sse_init(&sse, source.call->dialect == &edge_dialect_chat ? check_chunk : check_event, &c);
    for (size_t at = 0; ok && at < n; at += piece) {
        const bool last = at + piece >= n;
        FUZZ_HOLDS(base_buf_add(&b, p + at, last ? n - at : piece) == 0);
        ok = edge_translator_feed(t, &b, last);
        FUZZ_HOLDS(edge_sse_feed(&sse, base_buf_at(&b), base_buf_len(&b), out) == 0);
        FUZZ_HOLDS(edge_sse_unjudged(&sse) == 0);
        base_buf_clear(&b);
    }
    FUZZ_HOLDS(!ok || !c.ended || edge_translator_ended(t));
    base_buf_close(&b);
    edge_sse_close(&sse);
    edge_translator_free(t);
    return ok;
}

static void compare_cuts(const struct edge_answer_source *source, const char *p, size_t n)
{
    struct base_buf whole = {0}, cut = {0};
    const bool ok = stream(*source, p, n, n, &whole);
    FUZZ_HOLDS(stream(*source, p, n, 1 + n % 23, &cut) == ok);
    FUZZ_HOLDS(!ok || has_bytes(&cut, base_buf_at(&whole), base_buf_len(&whole)));
    base_buf_close(&whole);
    base_buf_close(&cut);
}

/* The input is taken as an answer and as a stream of each other API. */
static void answers_for(const struct edge_dialect *dialect, const char *p, size_t n)
{
    static const char asked[] =
        "{\"model\":\"m\",\"input\":\"a\",\"tools\":[{\"type\":\"custom\",\"name\":\"c\"},"
        "{\"type\":\"tool_search\",\"execution\":\"client\"},{\"type\":\"namespace\","
        "\"name\":\"n\",\"tools\":[{\"type\":\"function\",\"name\":\"f\"}]}]}";
    static const struct edge_dialect *const apis[] = {&edge_dialect_chat, &edge_dialect_messages,
                                                      &edge_dialect_responses};
    const struct edge_call call = {.dialect = dialect, .wants_usage = true};
    struct base_buf tools = {0};
    if (dialect != &edge_dialect_chat)
        request_to_chat(dialect, p, n, &tools);
    if (dialect == &edge_dialect_responses) /* the answers may call these tools */
        request_to_chat(dialect, asked, sizeof asked - 1, &tools);
    for (size_t i = 0; i < sizeof apis / sizeof apis[0]; i++) {
        const struct edge_answer_source source = {
            .call = &call, .upstream = apis[i], .tools = &tools, .has_format = n % 2 == 0};
        if (apis[i] == dialect)
            continue;
        answer(source, 200, p, n);
        answer(source, 400, p, n);
        compare_cuts(&source, p, n);
    }
    base_buf_close(&tools);
}

/* ---- requests that are read again before they are held ---- */

/* What is sent names nothing that the provider keeps, and lets it keep nothing. */
static void request_onward(const struct edge_dialect *dialect, const struct edge_dialect *upstream,
                           const char *p, size_t n)
{
    struct edge_call asked = {.dialect = dialect}, sent = {.dialect = upstream};
    struct edge_error error = {0};
    struct base_buf out = {0}, tools = {0};
    struct edge_losses losses = {0};
    const struct edge_provider provider = {.kind = edge_kind_named("openai")};
    const struct edge_route route = {.provider = &provider};
    const struct edge_translation t = {&asked, upstream, &route, OUTPUT, &tools, &losses, 1, NULL};
    if (!edge_call_read(&asked, p, n, &error) || !edge_translate_request(&t, &out, &error)) {
        FUZZ_HOLDS(error.status == 400);
    } else if (edge_call_read(&sent, base_buf_at(&out), base_buf_len(&out), &error)) {
        (void)has_losses(&losses);
        FUZZ_HOLDS(strcmp(sent.model, asked.model) == 0 && strcmp(sent.option, asked.option) == 0);
        FUZZ_HOLDS(sent.max_output == OUTPUT && sent.stream == asked.stream && sent.choices == 1);
        FUZZ_HOLDS(sent.parts.hosted == 0 && sent.parts.unbounded == NULL);
        FUZZ_HOLDS(!sent.stores && sent.previous[0] == '\0' && sent.kept_item[0] == '\0');
    } else {
        FUZZ_HOLDS(is_json(base_buf_at(&out), base_buf_len(&out)));
    }
    edge_call_close(&asked);
    edge_call_close(&sent);
    base_buf_close(&out);
    base_buf_close(&tools);
}

static void reshape(const char *p, size_t n)
{
    struct edge_call call = {.dialect = &edge_dialect_chat};
    struct edge_error error = {0};
    struct base_buf out = {0};
    struct edge_losses losses = {0};
    if (edge_needs_reshaping(&call, edge_call_read(&call, p, n, &error)))
        FUZZ_HOLDS(edge_reshape(&call, &out, &losses, &error)
                       ? is_json(base_buf_at(&out), base_buf_len(&out))
                       : error.status == 400);
    edge_call_close(&call);
    base_buf_close(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    if (n == 0)
        return 0;
    char *exact = (char *)fuzz_copy(data, n);
    request(exact, n);
    request_onward(&edge_dialect_chat, &edge_dialect_responses, exact, n);
    request_onward(&edge_dialect_messages, &edge_dialect_responses, exact, n);
    request_onward(&edge_dialect_responses, &edge_dialect_messages, exact, n);
    reshape(exact, n);
    answers_for(&edge_dialect_chat, exact, n);
    answers_for(&edge_dialect_messages, exact, n);
    answers_for(&edge_dialect_responses, exact, n);
    free(exact);
    return 0;
}
