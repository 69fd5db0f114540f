/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/prefix.h"

#include "edge/dialect/body.h"
#include "edge/dialect/data.h"
#include "edge/dialect/find.h"
#include "proto/each.h"

enum { VALUE_TOKENS = 2 }; /* quotes and commas, should the provider show them to the model */

/* Of a request: those that do not change its input. */
static const char *const free_members[] = {"model",
                                           "stream",
                                           "stream_options",
                                           "max_tokens",
                                           "stop",
                                           "temperature",
                                           "top_p",
                                           "top_k",
                                           "min_p",
                                           "seed",
                                           "logit_bias",
                                           "presence_penalty",
                                           "frequency_penalty",
                                           "repetition_penalty",
                                           "logprobs",
                                           "top_logprobs",
                                           "user",
                                           "metadata",
                                           "store",
                                           "service_tier",
                                           "cache_control",
                                           "prompt_cache_key",
                                           "safety_identifier",
                                           "max_completion_tokens",
                                           "max_output_tokens",
                                           "max_tool_calls",
                                           "stop_sequences",
                                           "client_metadata",
                                           "safeguards",
                                           "labels",
                                           "serviceTier",
                                           NULL};
/* Of a request: those that may. They must be the same. */
static const char *const fixed_members[] = {"tools",
                                            "tool_choice",
                                            "functions",
                                            "function_call",
                                            "parallel_tool_calls",
                                            "response_format",
                                            "reasoning_effort",
                                            "reasoning",
                                            "thinking",
                                            "verbosity",
                                            "modalities",
                                            "audio",
                                            "n",
                                            "system",
                                            "instructions",
                                            "output_config",
                                            "output_format",
                                            "text",
                                            "include",
                                            "systemInstruction",
                                            "toolConfig",
                                            "generationConfig",
                                            "safetySettings",
                                            NULL};
/* Of a message: those that count in every later turn, too. */
static const char *const steady_members[] = {"role",
                                             "content",
                                             "name",
                                             "tool_calls",
                                             "tool_call_id",
                                             "function_call",
                                             "refusal",
                                             "cache_control",
                                             "type",
                                             "id",
                                             "status",
                                             "call_id",
                                             "arguments",
                                             "input",
                                             "output",
                                             "parts",
                                             "internal_chat_message_metadata_passthrough",
                                             /* Codex's */ NULL};

/* ---- the tag ---- */

/* The text is a polynomial modulo 2^61 - 1, 7 bytes a coefficient, and its tag is the value at a
 * secret point, as in Poly1305. Tags are never shown. So two texts of n bytes have the same tag by
 * chance only, of n in 2^63, whoever wrote them (Carter and Wegman, 1979). A few times faster than
 * SHA-256. */
#define PRIME ((UINT64_C(1) << 61) - 1)
enum { WORD_BYTES = 7, STEP_BYTES = EDGE_PREFIX_POWERS * WORD_BYTES };

/* The same modulo PRIME. Below 2^63, if x is below 2^123. */
static uint64_t fold(unsigned __int128 x)
{
    return (uint64_t)(x & PRIME) + (uint64_t)(x >> 61);
}

static void set_point(struct edge_prefix *p, uint64_t point)
{
    p->powers[0] = point;
    for (size_t i = 1; i < EDGE_PREFIX_POWERS; i++)
        p->powers[i] = fold((unsigned __int128)p->powers[i - 1] * point) % PRIME;
}

static void add_word(struct edge_prefix *p, uint64_t word)
{
    p->tag = fold((unsigned __int128)(p->tag + word) * p->powers[0]);
}

/* Reads one byte more than it uses. */
static uint64_t word_at(const char *text)
{
    uint64_t word;
    memcpy(&word, text, sizeof word);
    return word << 8 >> 8;
}

/* As add_word for each word, but no product waits for the one before it. */
static void add_step(struct edge_prefix *p, const char *text)
{
    unsigned __int128 sum = 0;
#pragma GCC unroll 16
    for (size_t i = 0; i < EDGE_PREFIX_POWERS; i++)
        sum += (unsigned __int128)word_at(text + i * WORD_BYTES) *
               p->powers[EDGE_PREFIX_POWERS - 1 - i];
    p->tag = fold(sum + (unsigned __int128)fold(p->tag) * p->powers[EDGE_PREFIX_POWERS - 1]);
}

/* A text stands behind its type and length, so that no two sequences of values are alike. */
static void add_text(struct edge_prefix *p, char type, const char *text, size_t n)
{
    uint64_t word = 0;
    size_t i = 0;
    add_word(p, (uint64_t)(unsigned char)type << 40 | n);
    for (; i + STEP_BYTES < n; i += STEP_BYTES)
        add_step(p, text + i);
    for (; i + WORD_BYTES < n; i += WORD_BYTES)
        add_word(p, word_at(text + i));
    for (size_t k = n; k > i; k--)
        word = word << 8 | (unsigned char)text[k - 1];
    if (i < n)
        add_word(p, word);
    p->size += (int64_t)n + VALUE_TOKENS;
}

/* A mark for the provider's cache, which moves from turn to turn. */
static bool is_cache_mark(yyjson_val *name, yyjson_val *value)
{
    enum { WORD_MAX = 16 }; /* "ephemeral", "1h" */
    if (!yyjson_equals_str(name, "cache_control") || !yyjson_is_obj(value))
        return false;
    JSON_EACH_FIELD (key, word, value)
        if ((!yyjson_equals_str(key, "type") && !yyjson_equals_str(key, "ttl")) ||
            !yyjson_is_str(word) || yyjson_get_len(word) > WORD_MAX)
            return false;
    return true;
}

/* marks: the provider takes cache marks here: in a message, and in its content. They are left out.
 * Anywhere else, as in a tool's schema, the model may read them. The body is nested
 * EDGE_JSON_DEPTH_MAX deep at most. */
static void add_value(struct edge_prefix *p, yyjson_val *value, bool marks)
{
    if (yyjson_is_obj(value)) {
        add_word(p, '{');
        JSON_EACH_FIELD (name, item, value) {
            if (marks && is_cache_mark(name, item))
                continue;
            add_text(p, 'k', yyjson_get_str(name), yyjson_get_len(name));
            add_value(p, item, marks && yyjson_equals_str(name, "content"));
        }
        add_word(p, '}');
    } else if (yyjson_is_arr(value)) {
        add_word(p, '[');
        JSON_EACH_ITEM (item, value)
            add_value(p, item, marks);
        add_word(p, ']');
    } else if (yyjson_is_str(value)) {
        add_text(p, 's', yyjson_get_str(value), yyjson_get_len(value));
    } else if (yyjson_is_raw(value)) { /* a number */
        add_text(p, 'n', yyjson_get_raw(value), yyjson_get_len(value));
    } else {
        const char *word = yyjson_is_true(value)    ? "true"
                           : yyjson_is_false(value) ? "false"
                                                    : "null";
        add_text(p, 'w', word, strlen(word));
    }
}

/* ---- the messages ---- */

/* A data URL, or base64 alone. Providers also take a URL there, and fetch what it names now. */
static bool is_data(yyjson_val *text)
{
    struct proto_str s = edge_json_str(text);
    return s.n > 0 && (edge_data_url(s).n > 0 || edge_text_is_base64(s.p, s.n));
}

/* Whether the object has members of `data`, which all pass the test, and else only those of `about`.
 * Any member that is not known may refer to content elsewhere, as `file_id` does. */
static bool has_only(yyjson_val *object, const char *const *data, const char *const *about,
                     bool (*test)(yyjson_val *value))
{
    bool found = false;
    JSON_EACH_FIELD (name, item, object) {
        if (edge_json_among(name, about))
            continue;
        if (!edge_json_among(name, data) || !test(item))
            return false;
        found = true;
    }
    return found;
}

/* The value of `image_url`, `input_audio`, `file` or `source`. */
static bool holds_data(yyjson_val *value)
{
    static const char *const data[] = {"url", "data", "file_data", NULL};
    static const char *const about[] = {"detail", "format", "filename", "type", "media_type", NULL};
    return yyjson_is_str(value) ? is_data(value) : has_only(value, data, about, is_data);
}

/* All content of the part stands in it. */
static bool has_data(yyjson_val *part)
{
    static const char *const data[] = {"image_url", "input_audio", "file", "source", NULL};
    static const char *const about[] = {"type", "cache_control", "detail", NULL};
    return has_only(part, data, about, holds_data);
}

/* Some templates leave out the thinking that is marked in an earlier answer's text. */
static bool has_thinking(yyjson_val *text)
{
    struct proto_str s = edge_json_str(text);
    return edge_text_has(s.p, s.n, "</think");
}

/* These return whether what they read counts in every later turn, too. */

static bool read_content(struct edge_prefix *p, yyjson_val *content);

static bool read_part(struct edge_prefix *p, yyjson_val *part)
{
    static const char *const texts[] = {"text", "refusal", "input_text", "output_text", NULL};
    static const char *const thinking[] = {"thinking", "redacted_thinking", NULL};
    yyjson_val *type = yyjson_obj_get(part, "type");
    if (yyjson_is_str(part))
        return !has_thinking(part);
    if (edge_json_among(type, texts))
        return !has_thinking(yyjson_obj_get(part, "text"));
    if (edge_json_among(type, thinking))
        return false;
    if (yyjson_equals_str(type, "tool_use"))
        return true;
    if (yyjson_equals_str(type, "tool_result"))
        return read_content(p, yyjson_obj_get(part, "content"));
    if (has_data(part))
        p->opaque = true;
    else
        p->outside = true;
    return true;
}

/* The body is nested EDGE_JSON_DEPTH_MAX deep at most. */
static bool read_content(struct edge_prefix *p, yyjson_val *content)
{
    bool steady = true;
    if (yyjson_is_obj(content) || yyjson_is_str(content))
        return read_part(p, content);
    JSON_EACH_ITEM (part, content)
        steady = read_part(p, part) && steady;
    return steady;
}

/* Gemini's parts have no type: their members tell what they are. */
static bool read_gemini_parts(struct edge_prefix *p, yyjson_val *parts)
{
    static const char *const whole[] = {"text", "functionCall", "functionResponse", NULL};
    static const char *const thinking[] = {"thought", "thoughtSignature", NULL};
    bool steady = true;
    p->outside |= parts != NULL && !yyjson_is_arr(parts);
    JSON_EACH_ITEM (part, parts) {
        JSON_EACH_FIELD (name, value, part) {
            if (edge_json_among(name, thinking))
                steady = false;
            else if (yyjson_equals_str(name, "inlineData"))
                p->opaque = true;
            else if (!edge_json_among(name, whole) || yyjson_obj_get(value, "parts") != NULL)
                p->outside = true;
        }
    }
    return steady;
}

/* An item of OpenAI's responses has a type, which other messages have not. */
static bool read_type(struct edge_prefix *p, yyjson_val *item)
{
    static const char *const whole[] = {"message",
                                        "function_call",
                                        "custom_tool_call",
                                        "function_call_output",
                                        "local_shell_call",
                                        "custom_tool_call_output",
                                        NULL};
    yyjson_val *type = yyjson_obj_get(item, "type");
    bool known = type == NULL || edge_json_among(type, whole);
    /* Without its content, the provider keeps it. */
    p->outside =
        p->outside || (!known && (!yyjson_equals_str(type, "reasoning") ||
                                  !yyjson_is_str(yyjson_obj_get(item, "encrypted_content"))));
    return known;
}

static bool read_message(struct edge_prefix *p, yyjson_val *message)
{
    p->opaque = false;
    bool steady = read_type(p, message);
    JSON_EACH_FIELD (name, value, message)
        steady = steady && edge_json_among(name, steady_members);
    steady = read_gemini_parts(p, yyjson_obj_get(message, "parts")) && steady;
    steady = read_content(p, yyjson_obj_get(message, "content")) && steady;
    return read_content(p, yyjson_obj_get(message, "output")) && steady;
}

bool edge_prefix_next(struct edge_prefix *p)
{
    yyjson_val *message = yyjson_arr_iter_next(&p->messages);
    if (message == NULL || p->outside)
        return false;
    int64_t before = p->size;
    bool steady = read_message(p, message);
    add_value(p, message, true);
    p->size += EDGE_MESSAGE_OVERHEAD_TOKENS;
    if (!steady)
        p->unsteady += p->size - before;
    if (!steady || p->opaque)
        p->size = before;
    return true;
}

/* Anthropic may leave out text that is too much. It then counts in one turn, and not in another. Only
 * thinking is added to what is known in any case. */
static bool clears_thinking_only(yyjson_val *management)
{
    static const char *const thinking[] = {"clear_thinking_", NULL};
    yyjson_val *edits = yyjson_obj_get(management, "edits");
    if (!yyjson_is_arr(edits) || yyjson_obj_size(management) != 1)
        return false;
    JSON_EACH_ITEM (edit, edits)
        if (!edge_json_begins(yyjson_obj_get(edit, "type"), thinking))
            return false;
    return true;
}

bool edge_prefix_first(struct edge_prefix *p, const struct edge_call *call,
                       const struct proto_hash *key)
{
    uint64_t point;
    const char *turns = call->dialect->turns;
    yyjson_val *messages = turns != NULL ? yyjson_obj_get(call->root, turns) : NULL;
    *p = (struct edge_prefix){0};
    if (!yyjson_arr_iter_init(messages, &p->messages) || call->parts.unbounded != NULL ||
        call->kept_item[0] != '\0')
        return false;
    memcpy(&p->tag, key->b, sizeof p->tag);
    memcpy(&point, key->b + sizeof p->tag, sizeof point);
    p->tag >>= 4;
    set_point(p, point >> 4);
    JSON_EACH_FIELD (name, value, call->root) {
        if (value == messages || edge_json_among(name, free_members))
            continue;
        if (!edge_json_among(name, fixed_members) &&
            (!yyjson_equals_str(name, "context_management") || !clears_thinking_only(value)))
            return false;
        add_text(p, 'k', yyjson_get_str(name), yyjson_get_len(name));
        add_value(p, value, yyjson_equals_str(name, "system"));
    }
    (void)read_gemini_parts(
        p, yyjson_obj_get(yyjson_obj_get(call->root, "systemInstruction"), "parts"));
    return !p->outside;
}
