/* SPDX-License-Identifier: Apache-2.0
 * Reads the JSON of a request: what a provider needs of it, and the overrides in `metadata`.
 */
#include "tools/mock/mock.h"

#include "proto/text/text.h"
#include "tools/mock/strict.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <yyjson.h>

enum { BYTES_PER_TOKEN = 4 };

/* A text's size is its bytes. With --tokenize, each of its tokens counts as BYTES_PER_TOKEN. */
static uint64_t size_of(const struct mock_options *options, const char *text, size_t len)
{
    return options->tokenize ? mock_tokens_of(text, len) * BYTES_PER_TOKEN : len;
}

/* The size of a text, or of all texts in an array of strings, parts or messages. */
static uint64_t text_size(const struct mock_options *options, yyjson_val *v)
{
    size_t i, max;
    yyjson_val *item;
    uint64_t sum = 0;
    if (yyjson_is_str(v))
        return size_of(options, yyjson_get_str(v), yyjson_get_len(v));
    if (yyjson_is_obj(v)) {
        yyjson_val *content = yyjson_obj_get(v, "content");
        return text_size(options, content ? content : yyjson_obj_get(v, "text"));
    }
    if (yyjson_is_arr(v)) {
        yyjson_arr_foreach(v, i, max, item)
        {
            sum += text_size(options, item);
        }
    }
    return sum;
}

static bool number(yyjson_val *v, uint64_t max, uint64_t *out)
{
    uint64_t n;
    if (yyjson_is_str(v)) {
        const char *text = yyjson_get_str(v);
        char *end;
        if (*text < '0' || *text > '9')
            return false;
        errno = 0;
        n = strtoull(text, &end, 10);
        if (*end || errno)
            return false;
    } else if (yyjson_is_uint(v)) {
        n = yyjson_get_uint(v);
    } else {
        return false;
    }
    if (n > max)
        return false;
    *out = n;
    return true;
}

static uint64_t field(yyjson_val *object, const char *name, uint64_t max, uint64_t otherwise)
{
    uint64_t n;
    return number(yyjson_obj_get(object, name), max, &n) ? n : otherwise;
}

/* A part of the prompt: no more than the others leave. */
static uint32_t part(const struct mock_ask *ask, yyjson_val *metadata, const char *name)
{
    uint64_t left = ask->prompt_tokens - ask->cached_tokens - ask->written_tokens;
    uint64_t n = field(metadata, name, UINT32_MAX / 2, 0);
    return (uint32_t)(n < left ? n : left);
}

static void read_overrides(struct mock_ask *ask, const struct mock_options *options,
                           yyjson_val *metadata, uint64_t *tokens, uint64_t *max_tokens)
{
    ask->latency_ms = field(metadata, "mock_latency_ms", UINT32_MAX, ask->latency_ms);
    ask->interval_ms = field(metadata, "mock_interval_ms", UINT32_MAX, ask->interval_ms);
    ask->prompt_tokens =
        (uint32_t)field(metadata, "mock_prompt_tokens", UINT32_MAX / 2, ask->prompt_tokens);
    ask->cached_tokens = part(ask, metadata, "mock_cached_tokens");
    ask->written_tokens = part(ask, metadata, "mock_written_tokens");
    ask->written_1h_tokens = part(ask, metadata, "mock_written_1h_tokens");
    ask->searches = (uint32_t)field(metadata, "mock_searches", 100, 0);
    ask->status = (int)field(metadata, "mock_status", 599, 0);
    ask->piece = (uint32_t)field(metadata, "mock_piece", 65536, 0);
    ask->hang = field(metadata, "mock_hang", 1, 0) == 1;
    ask->extras = (struct mock_extras){
        .maps = (uint32_t)field(metadata, "mock_maps", 1, 0),
        .video_tokens = (uint32_t)field(metadata, "mock_video_tokens", ask->prompt_tokens, 0),
        .images = (uint32_t)field(metadata, "mock_images", CHOICES_MAX, 0),
        .fallback = (uint32_t)field(metadata, "mock_fallback", 2, 0),
        .refusal = (uint32_t)field(metadata, "mock_refusal", 2, 0),
        .speed = (uint32_t)field(metadata, "mock_speed", 2, 0),
        .compaction = (uint32_t)field(metadata, "mock_compaction", 1, 0)};
    ask->no_usage = field(metadata, "mock_no_usage", 1, 0) == 1;
    ask->echo = field(metadata, "mock_echo", 1, 0) == 1;
    ask->stamp = field(metadata, "mock_stamp", 1, 0) == 1;
    ask->cut_in_order = field(metadata, "mock_cut_in_order", 1, 0) == 1;
    ask->cut_after =
        (int64_t)field(metadata, "mock_cut_after", INT32_MAX, (uint64_t)options->cut_after);
    ask->hang_after = (int64_t)field(metadata, "mock_hang_after", INT32_MAX, UINT64_MAX);
    *tokens = field(metadata, "mock_tokens", TOKENS_MAX, *tokens);
    ask->generation.pace = (uint32_t)field(metadata, "mock_pace", TOKENS_MAX, 0);
    if (ask->generation.pace)
        ask->generation.hidden = (uint32_t)field(metadata, "mock_hidden_tokens", TOKENS_MAX, 0);
    ask->cut_tokens = (int64_t)field(metadata, "mock_cut_tokens", TOKENS_MAX, UINT64_MAX);
    if (options->tokenize)
        ask->generation.sample = mock_sample(yyjson_get_str(yyjson_obj_get(metadata, "mock_text")));
    if (field(metadata, "mock_ignore_max", 1, 0))
        *max_tokens = TOKENS_MAX;
    yyjson_val *script = yyjson_obj_get(metadata, "mock_script");
    if (yyjson_is_str(script))
        (void)snprintf(ask->script, sizeof ask->script, "%s", yyjson_get_str(script));
    yyjson_val *cost = yyjson_obj_get(metadata, "mock_cost");
    int64_t nanos;
    if (yyjson_is_str(cost) && proto_money_parse(proto_str_of(yyjson_get_str(cost)), &nanos) == 0)
        ask->cost_nanos = nanos;
}

static void count_cost(struct mock_ask *ask, const struct mock_options *options)
{
    if (ask->cost_nanos >= 0 || !options->cost_header)
        return;
    if (options->cost_nanos >= 0) {
        ask->cost_nanos = options->cost_nanos;
        return;
    }
    uint64_t completion = mock_output(ask);
    ask->cost_nanos = (int64_t)ask->prompt_tokens * options->price_in_nanos +
                      (int64_t)completion * options->price_out_nanos;
}

/* Who made the call, by what an edge passes on. */
static void read_caller(struct mock_ask *ask, yyjson_val *root)
{
    yyjson_val *caller = yyjson_obj_get(yyjson_obj_get(root, "metadata"), "customer_id");
    if (!yyjson_is_str(caller))
        caller = yyjson_obj_get(root, "user");
    if (!yyjson_is_str(caller))
        caller = yyjson_obj_get(yyjson_obj_get(root, "metadata"), "user_id");
    struct proto_text t = proto_text_over(ask->caller, sizeof ask->caller);
    proto_text_json(&t, proto_str_of(yyjson_is_str(caller) ? yyjson_get_str(caller) : ""));
    if (t.full)
        memcpy(ask->caller, "\"\"", 3);
}

static const char *const INPUTS[MOCK_ENDPOINTS] = {
    "messages", "prompt",   "input",  "messages", "messages", "input",
    "input",    "input",    "prompt", "input",    "input",    [MOCK_TRANSCRIPTIONS] = "prompt",
    "prompt",   "documents", "prompt"};

static void moderate(struct mock_ask *ask, yyjson_val *input)
{
    memset(ask->flagged, 0, sizeof ask->flagged);
    for (uint32_t i = 0; i < ask->inputs; i++) {
        yyjson_val *item = yyjson_is_arr(input) ? yyjson_arr_get(input, i) : input;
        const char *text =
            yyjson_get_str(yyjson_is_obj(item) ? yyjson_obj_get(item, "text") : item);
        if (text == NULL)
            continue;
        if (strstr(text, "mock_flag") != NULL)
            ask->flagged[i / 8] |= (uint8_t)(1u << i % 8);
        if (strstr(text, "mock_fail") != NULL)
            ask->status = 500;
        if (strstr(text, "mock_hang") != NULL)
            ask->hang = true;
    }
}

/* Returns false if the edit has no image. */
static bool read_images(struct mock_ask *ask, yyjson_val *root)
{
    ask->seen = (uint32_t)yyjson_arr_size(yyjson_obj_get(root, "images")) * MOCK_INPUT_IMAGE_TOKENS;
    ask->prompt_tokens += ask->seen;
    return ask->seen > 0;
}

/* Results of tools in the request. */
static size_t count_results(yyjson_val *input)
{
    size_t i, max, j, parts, n = 0;
    yyjson_val *item, *part;
    yyjson_arr_foreach(input, i, max, item)
    {
        const char *type = yyjson_get_str(yyjson_obj_get(item, "type"));
        yyjson_val *content = yyjson_obj_get(item, "content");
        n += yyjson_equals_str(yyjson_obj_get(item, "role"), "tool") ||
             (type && strstr(type, "call_output"));
        yyjson_arr_foreach(content, j, parts, part)
        {
            n += yyjson_equals_str(yyjson_obj_get(part, "type"), "tool_result");
        }
    }
    return n;
}

static void write_tool_input(struct mock_ask *ask, const char *input, size_t turn)
{
    const char *mark = strstr(input, "{n}");
    if (mark)
        (void)snprintf(ask->tool_input, sizeof ask->tool_input, "%.*s%zu%s", (int)(mark - input),
                       input, turn, mark + 3);
    else
        (void)snprintf(ask->tool_input, sizeof ask->tool_input, "%s", input);
}

static void choose_tool(struct mock_ask *ask, const struct mock_options *options, yyjson_val *root,
                        yyjson_val *input)
{
    size_t i, max;
    yyjson_val *tool;
    yyjson_val *tools = yyjson_obj_get(root, "tools");
    if (!options->tool || count_results(input) >= options->tool_calls)
        return;
    yyjson_arr_foreach(tools, i, max, tool)
    {
        yyjson_val *named = ask->endpoint == MOCK_CHAT ? yyjson_obj_get(tool, "function") : tool;
        if (yyjson_equals_str(yyjson_obj_get(named, "name"), options->tool)) {
            ask->tool = options->tool;
            write_tool_input(ask, options->tool_input, count_results(input) + 1);
        }
    }
}

static uint64_t json_size(const struct mock_options *options, yyjson_val *v)
{
    size_t len = 0;
    char *json = v ? yyjson_val_write(v, 0, &len) : NULL;
    const uint64_t size = size_of(options, json, len);
    free(json);
    return size;
}

static void use_cache(struct mock_ask *ask, const struct mock_options *options,
                      yyjson_val *messages)
{
    size_t i, max;
    yyjson_val *message;
    uint64_t fresh = (uint64_t)ask->prompt_tokens * BYTES_PER_TOKEN;
    yyjson_arr_foreach(messages, i, max, message)
    {
        if (yyjson_equals_str(yyjson_obj_get(message, "role"), "assistant"))
            fresh = 0;
        fresh += text_size(options, message);
    }
    fresh /= BYTES_PER_TOKEN;
    ask->written_tokens = fresh < ask->prompt_tokens ? (uint32_t)fresh : ask->prompt_tokens;
    ask->written_1h_tokens = 0;
    ask->cached_tokens = ask->prompt_tokens - ask->written_tokens;
}

static uint64_t least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* Takes on the habits of --strict. Returns the most tokens that the answer can have. */
static uint64_t read_strictly(struct mock_ask *ask, const struct mock_options *options,
                              yyjson_val *root)
{
    const struct mock_kind *kind = options->kind;
    const bool chat = ask->endpoint == MOCK_CHAT;
    ask->bound = field(root, ask->endpoint == MOCK_RESPONSES ? "max_output_tokens" : "max_tokens",
                       INT64_MAX, 0);
    if (chat && !kind->only_max_tokens)
        ask->bound = field(root, "max_completion_tokens", INT64_MAX, ask->bound);
    if (chat && kind->reasoning_beside && strstr(ask->model, "non-reasoning") == NULL)
        ask->beside = options->reasoning_tokens;
    ask->include_usage = ask->include_usage || kind->usage_unasked;
    const uint64_t room = options->window - least(ask->prompt_tokens, options->window);
    return least(ask->bound > 0 ? ask->bound : options->longest, least(room, TOKENS_MAX));
}

static int read_root(struct mock_ask *ask, const struct mock_options *options, yyjson_val *root,
                     const char **message)
{
    yyjson_val *model = yyjson_obj_get(root, "model");
    yyjson_val *input =
        yyjson_obj_get(root, INPUTS[ask->endpoint] ? INPUTS[ask->endpoint] : "messages");
    if (!yyjson_is_str(model) || !yyjson_get_len(model)) {
        *message = "you must provide a model parameter";
        return 400;
    }
    if (!input || (ask->endpoint == MOCK_CHAT && !yyjson_is_arr(input))) {
        *message = "the input of the call (messages, prompt or input) is missing or malformed";
        return 400;
    }
    struct proto_text t = proto_text_over(ask->model, sizeof ask->model);
    proto_text_json(&t, proto_str_of(yyjson_get_str(model)));
    if (t.full) {
        *message = "the model's name is too long";
        return 400;
    }
    ask->stream =
        mock_shapes[ask->endpoint].events && yyjson_get_bool(yyjson_obj_get(root, "stream"));
    yyjson_val *stream_options = yyjson_obj_get(root, "stream_options");
    ask->include_usage = yyjson_get_bool(yyjson_obj_get(stream_options, "include_usage"));
    ask->base64 = yyjson_equals_str(yyjson_obj_get(root, "encoding_format"), "base64");
    ask->inputs = yyjson_is_arr(input) ? (uint32_t)yyjson_arr_size(input) : 1;
    ask->n = (uint32_t)field(root, "n", CHOICES_MAX, 1);
    ask->n = ask->n ? ask->n : 1;
    if ((ask->endpoint == MOCK_EMBEDDINGS || ask->endpoint == MOCK_MODERATIONS) &&
        ask->inputs > INPUTS_MAX) {
        *message = "too many inputs";
        return 400;
    }
    uint64_t bytes = text_size(options, input) +
                     text_size(options, yyjson_obj_get(root, "system")) +
                     text_size(options, yyjson_obj_get(root, "instructions")) +
                     json_size(options, yyjson_obj_get(root, "tools"));
    choose_tool(ask, options, root, input);
    ask->prompt_tokens = (uint32_t)((bytes + BYTES_PER_TOKEN - 1) / BYTES_PER_TOKEN);
    if (ask->endpoint == MOCK_IMAGE_EDITS && !read_images(ask, root)) {
        *message = "an edit needs an image";
        return 400;
    }
    uint64_t tokens = options->tokens;
    uint64_t max_tokens = field(root, "max_tokens", TOKENS_MAX, TOKENS_MAX);
    max_tokens = field(root, "max_completion_tokens", TOKENS_MAX, max_tokens);
    max_tokens = field(root, "max_output_tokens", TOKENS_MAX, max_tokens);
    if (options->kind)
        max_tokens = read_strictly(ask, options, root);
    read_overrides(ask, options, yyjson_obj_get(root, "metadata"), &tokens, &max_tokens);
    if (options->cache && ask->endpoint == MOCK_MESSAGES)
        use_cache(ask, options, input);
    ask->limited = tokens >= max_tokens;
    ask->tokens = (uint32_t)(tokens < max_tokens ? tokens : max_tokens);
    read_caller(ask, root);
    if (ask->endpoint == MOCK_RERANK)
        mock_rerank_read(ask, root);
    if (ask->endpoint == MOCK_MODERATIONS)
        moderate(ask, input);
    if (ask->extras.refusal)
        ask->tokens = ask->generation.pace = 0;
    else if ((options->generate || ask->generation.pace) && ask->n == 1 &&
             mock_writes(ask->endpoint))
        mock_generation_draw(ask, options->seed, (uint32_t)tokens, (uint32_t)max_tokens);
    count_cost(ask, options);
    return 0;
}

int mock_ask_read(struct mock_ask *ask, const struct mock_options *options,
                  enum mock_endpoint endpoint, char *body, size_t len, const char **message)
{
    memset(ask, 0, offsetof(struct mock_ask, script) + 1);
    ask->endpoint = endpoint;
    ask->cost_nanos = -1;
    ask->latency_ms = options->latency_ms;
    ask->interval_ms = options->interval_ms;
    const char *as_if = options->as_if;
    yyjson_doc *doc = as_if ? yyjson_read(as_if, strlen(as_if), 0) : yyjson_read(body, len, 0);
    if (!doc) {
        *message = "we could not parse the JSON body of your request";
        return 400;
    }
    int status = 400;
    *message = "the body is not a JSON object";
    if (yyjson_is_obj(yyjson_doc_get_root(doc)))
        status = read_root(ask, options, yyjson_doc_get_root(doc), message);
    if (as_if)
        ask->prompt_tokens = (uint32_t)(len / BYTES_PER_TOKEN);
    yyjson_doc_free(doc);
    return status;
}
