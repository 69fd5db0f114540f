/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/prefix.h"

#include "edge/dialect/body.h"
#include "edge/dialect/size.h"
#include "proto/text/each.h"

enum { VALUE_TOKENS = 2 }; /* quotes and commas, should the provider show them to the model */
enum { BRACKET_TOKENS = 3 }; /* The brackets of an object or a list, and a comma. */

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
                                           "prompt_cache_options",
                                           "prompt_cache_retention",
                                           "diagnostics",
                                           "safety_identifier",
                                           "max_completion_tokens",
                                           "max_output_tokens",
                                           "max_tool_calls",
                                           "stop_sequences",
                                           "client_metadata",
                                           "safeguards",
                                           "server_timeout_minutes",
                                           "storage_routing",
                                           "labels",
                                           "serviceTier",
                                           NULL};
/* Of a request: those that may. They must be the same. */
static const char *const fixed_members[] = {"tools",
                                            "tool_choice",
                                            "functions",
                                            "function_call",
                                            "provider",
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
                                            "speed",
                                            "inference_geo",
                                            "personality",
                                            NULL};

/* Of the free ones: those by which a provider may choose a cache, or use none. */
static const char *const steering_members[] = {
    "cache_control", "prompt_cache_key", "prompt_cache_options", "prompt_cache_retention",
    "user",          "metadata",         "safety_identifier",    "storage_routing",
    "service_tier",  "serviceTier",      "store",                "safeguards",
    "max_tool_calls", NULL};
/* Of the free ones: those that choose no host. Agents change them from turn to turn. */
static const char *const passing_members[] = {"client_metadata", "diagnostics", NULL};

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

/* A provider may ignore a mark of another type. */
static void note_mark(struct edge_prefix *p, yyjson_val *mark)
{
    if (yyjson_equals_str(yyjson_obj_get(mark, "type"), "ephemeral"))
        p->marked = p->blocks;
}

/* In Anthropic's API, a string is short for one text block. Claude Code writes the block only while
 * it carries the cache mark. Returns the text of such a block, or else `content`. */
static yyjson_val *shortest_form(yyjson_val *content)
{
    yyjson_val *block = yyjson_arr_get_first(content);
    if (yyjson_arr_size(content) != 1 || !yyjson_equals_str(yyjson_obj_get(block, "type"), "text"))
        return content;
    yyjson_val *text = yyjson_obj_get(block, "text");
    JSON_EACH_FIELD (name, value, block)
        if (value != text && !yyjson_equals_str(name, "type") && !is_cache_mark(name, value))
            return content;
    return yyjson_is_str(text) ? text : content;
}

/* marks: the provider takes cache marks here: in a message, and in its content. They are left out.
 * Anywhere else, as in a tool's schema, the model may read them. The body is nested
 * EDGE_JSON_DEPTH_MAX deep at most. */
static void add_value(struct edge_prefix *p, yyjson_val *value, bool marks)
{
    if (yyjson_is_obj(value)) {
        add_word(p, '{');
        JSON_EACH_FIELD (name, item, value) {
            if (marks && is_cache_mark(name, item)) {
                note_mark(p, item);
                continue;
            }
            add_text(p, 'k', yyjson_get_str(name), yyjson_get_len(name));
            const bool is_content = marks && yyjson_equals_str(name, "content");
            if (is_content) /* The shortest form has no mark. */
                note_mark(p, yyjson_obj_get(yyjson_arr_get_first(item), "cache_control"));
            if (is_content && p->schema == EDGE_SCHEMA_MESSAGES)
                add_value(p, shortest_form(item), true);
            else
                add_value(p, item, is_content);
        }
        add_word(p, '}');
        p->size += BRACKET_TOKENS;
    } else if (yyjson_is_arr(value)) {
        add_word(p, '[');
        JSON_EACH_ITEM (item, value) {
            if (marks)
                p->blocks++;
            add_value(p, item, marks);
        }
        add_word(p, ']');
        p->size += BRACKET_TOKENS;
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

/* Providers show a model its thinking while it works with tools. They drop it when the user writes
 * again, unless the request keeps all thinking. `bytes` is the thinking of the last message. */
static void follow_thinking(struct edge_prefix *p, int64_t bytes)
{
    p->unanswered += bytes;
    if (p->keeps_thinking || p->last.only_results) {
        p->shown += p->unanswered;
        p->unanswered = 0;
    } else if (!p->last.by_model) {
        p->shown = p->unanswered = 0;
    }
}

bool edge_prefix_next(struct edge_prefix *p)
{
    yyjson_val *message = yyjson_arr_iter_next(&p->messages);
    if (message == NULL || p->last.outside)
        return false;
    const int64_t before = p->size;
    p->last = edge_turn_read(message, p->schema);
    if (p->last.obstacle.place != NULL)
        p->obstacle = p->last.obstacle;
    p->blocks++;
    if (p->last.by_model && p->schema == EDGE_SCHEMA_CHAT) /* Each is a block for Claude. */
        p->blocks += yyjson_arr_size(yyjson_obj_get(message, "tool_calls"));
    add_value(p, message, true);
    p->size += EDGE_MESSAGE_OVERHEAD_TOKENS;
    if (p->last.adds_tools)
        p->size += EDGE_TOOLS_OVERHEAD_TOKENS;
    const int64_t bytes = p->size - before;
    const bool steady = !p->last.thinking && !p->last.unsteady;
    if (!steady)
        p->unsteady += bytes;
    if (!steady || p->last.opaque)
        p->size = before;
    else
        p->size -= p->last.image_bytes;
    const int64_t shown = p->shown;
    follow_thinking(p, steady || p->last.unsteady ? 0 : bytes);
    p->rewrites = p->last.replaces || p->shown < shown;
    return true;
}

/* Only new messages are searched for escapes, so a long conversation is read once. */
int64_t edge_prefix_rest(const struct edge_call *call, size_t known)
{
    int64_t tokens = 0;
    size_t place = 0;
    JSON_EACH_ITEM (message, yyjson_obj_get(call->root, call->dialect->turns)) {
        if (place++ < known)
            continue;
        const struct edge_turn turn = edge_turn_read(message, call->dialect->schema);
        tokens += edge_json_size(message) - turn.image_bytes + EDGE_MESSAGE_OVERHEAD_TOKENS;
        if (turn.adds_tools)
            tokens += EDGE_TOOLS_OVERHEAD_TOKENS;
    }
    return tokens;
}

/* ---- the settings ---- */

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

static bool keeps_all_thinking(yyjson_val *management)
{
    yyjson_val *edits = yyjson_obj_get(management, "edits");
    yyjson_val *keep = yyjson_obj_get(yyjson_arr_get_first(edits), "keep");
    if (yyjson_is_obj(keep))
        keep = yyjson_obj_get(keep, "type");
    return yyjson_arr_size(edits) == 1 && yyjson_equals_str(keep, "all");
}

/* Returns whether the effect of this field of the request is known. If not, sets p->obstacle. */
static bool read_setting(struct edge_prefix *p, yyjson_val *name, yyjson_val *value)
{
    bool known = edge_json_among(name, fixed_members);
    if (yyjson_equals_str(name, "context_management")) {
        known = clears_thinking_only(value);
        p->keeps_thinking = p->schema == EDGE_SCHEMA_MESSAGES && keeps_all_thinking(value);
    } else if (yyjson_equals_str(name, "systemInstruction")) {
        known = !edge_turn_read(value, p->schema).outside;
    }
    if (!known)
        p->obstacle = (struct edge_obstacle){"", name};
    return known;
}

void edge_prefix_add_setting(struct edge_prefix *p, const void *bytes, size_t n)
{
    const int64_t size = p->size;
    add_text(p, 'e', bytes, n);
    p->size = size;
}

bool edge_prefix_ignores(yyjson_val *name)
{
    return edge_json_among(name, free_members);
}

static bool steers(yyjson_val *name, bool chooses_hosts)
{
    if (chooses_hosts)
        return edge_prefix_ignores(name) && !edge_json_among(name, passing_members);
    return edge_json_among(name, steering_members);
}

uint64_t edge_prefix_steering(const struct edge_prefix *p, const struct edge_call *call,
                              const char *const *headers, bool chooses_hosts)
{
    struct edge_prefix steering = *p;
    steering.tag = 0;
    JSON_EACH_FIELD (name, value, call->root) {
        if (!steers(name, chooses_hosts))
            continue;
        add_text(&steering, 'k', yyjson_get_str(name), yyjson_get_len(name));
        add_value(&steering, value, false);
    }
    for (; headers != NULL && *headers != NULL; headers++)
        add_text(&steering, 'h', *headers, strlen(*headers));
    return steering.tag;
}

bool edge_prefix_first(struct edge_prefix *p, const struct edge_call *call,
                       const struct proto_hash *key)
{
    uint64_t point;
    const char *turns = call->dialect->turns;
    yyjson_val *messages = turns != NULL ? yyjson_obj_get(call->root, turns) : NULL;
    *p = (struct edge_prefix){.schema = call->dialect->schema, .keeps_thinking = call->all_turns};
    if (!yyjson_arr_iter_init(messages, &p->messages) || call->parts.unbounded != NULL ||
        call->kept_item[0] != '\0')
        return false;
    memcpy(&p->tag, key->b, sizeof p->tag);
    memcpy(&point, key->b + sizeof p->tag, sizeof point);
    p->tag >>= 4;
    set_point(p, point >> 4);
    JSON_EACH_FIELD (name, value, call->root) {
        if (value == messages || edge_prefix_ignores(name))
            continue;
        if (!read_setting(p, name, value))
            return false;
        add_text(p, 'k', yyjson_get_str(name), yyjson_get_len(name));
        add_value(p, value, yyjson_equals_str(name, "system"));
    }
    return true;
}
