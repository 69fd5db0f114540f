/* SPDX-License-Identifier: Apache-2.0
 * A walk over the document. A value inherits what is known of the one that contains it. The name of
 * a member adds to that, and so do `role` and `type` of an object.
 */
#include "edge/guard/texts.h"

#include "edge/dialect/dialect.h"
#include "edge/dialect/lift.h"
#include "edge/dialect/unsigned.h"
#include "edge/guard/encoded.h"
#include "proto/text/each.h"

#include <stdlib.h>

/* A shorter number is not read. Outside a user's data, short numbers are settings and indexes. */
enum { DATA_NUMBER_BYTES = 3, NUMBER_BYTES = 7 };

/* Traits that only the walk needs. */
enum {
    SCHEMA = 1 << 14,      /* It is in a JSON schema. */
    TALK = 1 << 15,        /* It is in a list whose items have a role or a type. */
    CONTENT = 1 << 17,     /* It is in a tool's result, or in the documents of a rerank. */
    BLOB = 1 << 29,        /* It is the data or the address of an attachment. */
    SKIP = 1 << 16,        /* nothing in it is a text */
    DATA = EDGE_TEXT_DATA, /* the names in it mean nothing */
    ATTACHED = 1 << 18,    /* it is in an attachment */
    SPOKEN = 1 << 19,      /* it is in a message with a role */
    TOP = 1 << 20,         /* it is a member of the document itself */
    ID = 1 << 21,          /* a string that is no text, if it has the shape of an id */
    SERVER = 1 << 22,      /* It describes a service that the provider calls. */
    SPELLING = 1 << 23,    /* it lists the tokens of an answer */
    ANSWER = 1 << 24,
    STRING = 1 << 25,
    OBJECT = 1 << 26,
    PART = 1 << 27, /* it is in the parts of one of Gemini's candidates */
    SEALED = 1 << 28, /* It is in a part with ciphertext, or with a chat model's text instead. */
    RESUMPTION = 1 << 30, /* It is in Anthropic's `resumption`, whose token is ciphertext. */
};

/* A value with this name, all traits of `when` and none of `unless` gets these traits and this place
 * (0: it stays). The first row that fits counts. */
struct rule {
    const char *name;
    uint32_t n, when, unless, traits;
    enum proto_place place;
};
#define RULE(text, ...)                                                                            \
    {                                                                                              \
        .name = text, .n = sizeof(text) - 1, __VA_ARGS__                                           \
    }
#undef ECHO /* The precompiled headers include termios.h. */

#define WORD(text) RULE(text, .when = STRING, .traits = ID)   /* of the API, or an id */
#define ECHO(text) RULE(text, .when = ANSWER, .traits = SKIP) /* from the request, or figures */
#define STAMP(text) RULE(text, .when = ANSWER | STRING, .traits = ID) /* by the provider */
#define BYTES(text) RULE(text, .when = ATTACHED | STRING, .traits = BLOB)
#define AT(text, where)                                                                            \
    RULE(text, .when = TOP, .unless = ANSWER, .traits = TALK, .place = PROTO_PLACE_##where)
#define OWN(text, what) RULE(text, .unless = ANSWER, .traits = DATA | (what)) /* a user's data */
#define RESULT(text) RULE(text, .unless = ANSWER, .traits = CONTENT, .place = PROTO_PLACE_tool_result)
#define IS(text, what) RULE(text, .traits = (what))
#define SERVICE(text) RULE(text, .unless = SPOKEN | CONTENT | ANSWER, .traits = SERVER)
#define ACCESS(text) RULE(text, .when = SERVER, .traits = SKIP)
#define THINKING(text) RULE(text, .when = EDGE_TEXT_MODELS, .traits = EDGE_TEXT_FIXED)
#define ATTACHMENT(text) RULE(text, .unless = ATTACHED, .traits = ATTACHED | EDGE_TEXT_ATTACHMENT)

/* clang-format off */
static const struct rule by_member[] = {
    /* The usual ones come first. */
    RULE("content", .when = CONTENT | OBJECT, .traits = DATA),
    IS("content", 0), WORD("role"), WORD("type"), AT("text", tools),
    RULE("text", .when = PART, .traits = EDGE_TEXT_DELTA), IS("text", 0),
    RULE("model", .when = TOP | STRING, .traits = SKIP), IS("messages", TALK), WORD("id"),
    IS("name", 0), IS("function", 0), IS("description", 0),
    IS("tool_calls", EDGE_TEXT_TOOL), IS("function_call", EDGE_TEXT_TOOL),
    RULE("arguments", .when = STRING, .traits = EDGE_TEXT_TOOL | EDGE_TEXT_JSON),
    IS("arguments", EDGE_TEXT_TOOL | DATA),
    WORD("call_id"), WORD("tool_call_id"), WORD("tool_use_id"), WORD("item_id"),
    WORD("object"), IS("choices", EDGE_TEXT_DELTA), IS("delta", EDGE_TEXT_DELTA), IS("message", 0),
    RULE("finish_reason", .when = ANSWER | STRING, .traits = EDGE_TEXT_END | SKIP),
    ECHO("usage"), WORD("service_tier"), WORD("system_fingerprint"),
    RULE("annotations", .when = OBJECT, .traits = DATA), IS("annotations", 0),
    WORD("model"), WORD("status"), WORD("approval_request_id"), WORD("encrypted_stdout"),
    WORD("previous_response_id"), WORD("comparison_response_id"), WORD("obfuscation"),
    WORD("previous_message_id"),
    IS("resumption", RESUMPTION), RULE("token", .when = RESUMPTION | STRING, .traits = ID),
    WORD("stop_reason"), WORD("media_type"), WORD("b64_json"),
    WORD("tool_choice"), WORD("reasoning_effort"), WORD("effort"), WORD("voice"),
    WORD("signature"), WORD("thought_signature"), WORD("encrypted_content"), WORD("encrypted_index"),
    RULE("logprobs", .when = ANSWER, .traits = SKIP | SPELLING),
    RULE("token_ids", .when = ANSWER, .traits = SKIP | SPELLING),
    ECHO("embedding"), ECHO("instructions"), ECHO("tools"),
    ECHO("metadata"), ECHO("user"), ECHO("format"), ECHO("prompt"),
    BYTES("data"), BYTES("file_data"), BYTES("url"), BYTES("image_url"), BYTES("file_url"),
    RULE("file_id", .when = ATTACHED | STRING, .traits = ID), BYTES("result"), BYTES("audio_url"),
    /* Some providers take these without a type. */
    ATTACHMENT("image_url"), ATTACHMENT("input_audio"), ATTACHMENT("audio_url"),
    ATTACHMENT("video_url"), ATTACHMENT("document_url"), ATTACHMENT("file_data"),
    IS("known_speaker_references[]", ID),
    AT("system", system), AT("instructions", system),
    AT("tools", tools), AT("functions", tools), AT("response_format", tools),
    AT("output_config", tools),
    RULE("user", .when = TOP, .traits = EDGE_TEXT_LABEL),
    RULE("safety_identifier", .when = TOP, .traits = EDGE_TEXT_LABEL),
    RULE("prompt_cache_key", .when = TOP, .traits = EDGE_TEXT_LABEL),
    RULE("metadata", .when = TOP, .traits = EDGE_TEXT_LABEL | DATA),
    RULE("input", .when = OBJECT, .traits = DATA), RULE("input", .when = TOP, .traits = TALK),
    RULE("input", .when = EDGE_TEXT_TOOL, .unless = STRING, .traits = DATA),
    RULE("output", .when = CONTENT | OBJECT, .traits = DATA),
    IS("parameters", DATA | SCHEMA), IS("input_schema", DATA | SCHEMA), IS("schema", DATA | SCHEMA),
    IS("variables", DATA), OWN("output_schema", SCHEMA), OWN("guided_json", SCHEMA),
    OWN("documents", CONTENT), RULE("query", .when = TOP | OBJECT, .traits = DATA | CONTENT),
    OWN("metadata", 0), OWN("input_examples", 0), OWN("attributes", 0), OWN("env", 0),
    OWN("json", 0), OWN("structuredContent", 0), OWN("structured_content", 0),
    OWN("chat_template_kwargs", 0), OWN("filters", 0), OWN("configs", 0), OWN("customConfigs", 0),
    OWN("custom_configs", 0),
    RULE("error", .when = EDGE_TEXT_TOOL, .unless = ANSWER, .traits = DATA),
    IS("partial_json", EDGE_TEXT_TOOL | EDGE_TEXT_JSON),
    RULE("audio", .when = EDGE_TEXT_MODELS, .traits = ATTACHED),
    THINKING("reasoning_details"), THINKING("thinking_blocks"),
    RULE("data", .when = EDGE_TEXT_FIXED | STRING, .traits = ID),
    /* The provider needs them to reach the client's MCP server, or another service of a tool. */
    SERVICE("mcp_servers"), SERVICE("mcpServers"), SERVICE("domain_secrets"),
    SERVICE("exaAiSearch"), SERVICE("exa_ai_search"),
    SERVICE("parallelAiSearch"), SERVICE("parallel_ai_search"),
    ACCESS("url"), ACCESS("server_url"), ACCESS("headers"), ACCESS("authorization"),
    ACCESS("authorization_token"), ACCESS("apiKey"), ACCESS("api_key"), ACCESS("value"),
    /* Gemini's API. Its requests have two spellings. */
    RULE("parts", .when = ANSWER, .traits = PART), ECHO("usageMetadata"), ECHO("safetyRatings"),
    RULE("finishReason", .when = ANSWER | STRING, .traits = EDGE_TEXT_END | SKIP),
    RULE("logprobsResult", .when = ANSWER, .traits = SKIP | SPELLING),
    RULE("stringValue", .when = PART, .traits = EDGE_TEXT_DELTA),
    WORD("modelVersion"), WORD("responseId"), WORD("createTime"), WORD("thoughtSignature"),
    WORD("mimeType"), WORD("mime_type"), WORD("serviceTier"),
    WORD("continuationToken"), WORD("continuation_token"),
    ATTACHMENT("inlineData"), ATTACHMENT("inline_data"), ATTACHMENT("fileData"),
    BYTES("fileUri"), BYTES("file_uri"),
    AT("systemInstruction", system), AT("system_instruction", system),
    AT("generationConfig", tools), AT("generation_config", tools),
    AT("toolConfig", tools), AT("tool_config", tools),
    AT("safetySettings", tools), AT("safety_settings", tools),
    RULE("labels", .when = TOP, .traits = EDGE_TEXT_LABEL | DATA),
    IS("functionCall", EDGE_TEXT_TOOL), IS("args", DATA), IS("contents", TALK),
    RULE("functionResponse", .unless = ANSWER, .place = PROTO_PLACE_tool_result),
    RULE("function_response", .unless = ANSWER, .place = PROTO_PLACE_tool_result),
    OWN("response", 0),
    IS("partMetadata", DATA), IS("part_metadata", DATA),
    IS("parametersJsonSchema", DATA | SCHEMA), IS("parameters_json_schema", DATA | SCHEMA),
    IS("responseSchema", DATA | SCHEMA), IS("response_schema", DATA | SCHEMA),
    IS("responseJsonSchema", DATA | SCHEMA), IS("response_json_schema", DATA | SCHEMA),
    /* Gemini's Interactions API. */
    WORD("previous_interaction_id"), STAMP("interaction_id"), STAMP("event_type"), STAMP("event_id"),
    STAMP("created"), STAMP("updated"), ECHO("system_instruction"), BYTES("uri"),
    RULE("step", .when = ANSWER | TOP | OBJECT, .traits = EDGE_TEXT_DELTA),
    RULE("result", .when = CONTENT | OBJECT, .traits = DATA),
    {0}};

/* Inside DATA, no name hides a text. A schema is not valid with a placeholder for its URLs. */
#define LINK(text) RULE(text, .when = SCHEMA | STRING, .traits = EDGE_TEXT_LINK)
#define SHOWN(text) RULE(text, .when = CONTENT, .traits = EDGE_TEXT_ATTACHMENT)
static const struct rule by_keyword[] = {
    LINK("$schema"), LINK("$ref"), LINK("$id"),
    SHOWN("image_url"), SHOWN("video_url"), SHOWN("audio_url"), SHOWN("input_audio"),
    SHOWN("file_data"), {0}};

static const struct rule by_role[] = {
    IS("assistant", EDGE_TEXT_MODELS), IS("model", EDGE_TEXT_MODELS),
    RESULT("tool"), RESULT("function"),
    RULE("system", .place = PROTO_PLACE_system),
    RULE("developer", .place = PROTO_PLACE_system),
    {0}};

/* These names fit any part of a type, and all rows that fit count. */
static const struct rule by_type[] = {
    THINKING("thinking"), THINKING("reasoning"),
    RULE("reasoning", .unless = SPOKEN, .traits = EDGE_TEXT_FIXED),
    RULE("tool_result", .unless = ANSWER, .place = PROTO_PLACE_tool_result),
    RULE("_call_output", .unless = ANSWER, .place = PROTO_PLACE_tool_result),
    IS("tool_use", EDGE_TEXT_TOOL), IS("_call", EDGE_TEXT_TOOL),
    IS("_arguments.delta", EDGE_TEXT_JSON),
    ECHO("audio.delta"), ECHO("partial_image"),
    RULE("_stop", .when = ANSWER, .traits = EDGE_TEXT_END),
    RULE(".done", .when = ANSWER, .traits = EDGE_TEXT_END),
    {0}};

/* A document can be plain text, so the type of its source decides. */
static const struct rule by_whole_type[] = {
    RESULT("tool_result"), RESULT("mcp_tool_result"), RESULT("function_call_output"),
    RESULT("custom_tool_call_output"),
    RULE("encrypted_content", .unless = ANSWER, .traits = SEALED),
    SERVICE("mcp"), SERVICE("mcp_server"),
    ATTACHMENT("image_url"), ATTACHMENT("image"), ATTACHMENT("input_image"),
    ATTACHMENT("input_audio"), ATTACHMENT("audio_url"), ATTACHMENT("video_url"),
    ATTACHMENT("file"), ATTACHMENT("input_file"), ATTACHMENT("container_upload"),
    ATTACHMENT("computer_screenshot"), ATTACHMENT("image_generation_call"), ATTACHMENT("base64"),
    RULE("url", .when = SPOKEN, .unless = ATTACHED, .traits = ATTACHED | EDGE_TEXT_ATTACHMENT),
    RULE("audio", .when = ANSWER, .traits = ATTACHED), RULE("video", .when = ANSWER, .traits = ATTACHED),
    {0}};

/* The steps and content in an interaction's input. A step has a type in place of a role. */
static const struct rule by_step[] = {
    IS("model_output", EDGE_TEXT_MODELS), IS("thought", EDGE_TEXT_MODELS),
    RESULT("function_result"), RESULT("mcp_server_tool_result"), RESULT("code_execution_result"),
    RULE("system_input", .place = PROTO_PLACE_system),
    ATTACHMENT("image"), ATTACHMENT("audio"), ATTACHMENT("video"), ATTACHMENT("document"),
    {0}};
/* clang-format on */

static bool apply(const struct rule *r, struct edge_text *t)
{
    if ((t->traits & r->when) != r->when || (t->traits & r->unless) != 0)
        return false;
    t->traits |= r->traits;
    t->place = r->place != 0 ? r->place : t->place;
    return true;
}

static void apply_first(const struct rule *r, struct proto_str name, struct edge_text *t)
{
    for (; r->name != NULL; r++)
        if (r->n == name.n && r->name[0] == name.p[0] && memcmp(r->name, name.p, name.n) == 0 &&
            apply(r, t))
            return;
}

/* It cannot contain a sentence or an e-mail address. Base64 fits. */
static bool is_word(struct proto_str s)
{
    for (const unsigned char *p = (const unsigned char *)s.p, *end = p + s.n; p < end; p++)
        if (*p <= ' ' || *p > '~' || *p == '@')
            return false;
    return true;
}

static bool is_id(yyjson_val *string)
{
    return is_word(edge_json_str(string));
}

bool edge_text_is_written(const struct edge_text *t)
{
    static const char *const names[] = {"content",           "text",       "delta",    "arguments",
                                        "partial_json",      "input",      "refusal",  "reasoning",
                                        "reasoning_content", "transcript", "thinking", "summary",
                                        "stringValue"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (strcmp(t->member, names[i]) == 0)
            return true;
    return false;
}

/* Members of requests whose value is one of a few words, as "24h" or "us". */
static bool is_setting(const struct edge_text *t)
{
    /* clang-format off */
    static const char *const names[] = {
        "ttl", "prompt_cache_retention", "inference_geo", "speed", "verbosity", "modalities",
        "include", "truncation", "summary", "display", "phase", "detail", "format",
        "encoding_format", "search_context_size", "size", "quality", "style", "background",
        "output_format", "moderation", "stream_format", "input_fidelity"};
    /* clang-format on */
    for (size_t i = 0; (t->traits & DATA) == 0 && i < sizeof names / sizeof *names; i++)
        if (strcmp(t->member, names[i]) == 0)
            return true;
    return false;
}

bool edge_text_is_name(const struct edge_text *t)
{
    if (!is_word(t->text))
        return false;
    if ((t->traits & EDGE_TEXT_TOOL) != 0)
        return (t->traits & DATA) == 0 && strcmp(t->member, "name") == 0;
    if (t->place == PROTO_PLACE_output)
        return (t->traits & DATA) == 0 && !edge_text_is_written(t);
    if (t->place == PROTO_PLACE_tool_result && (t->traits & DATA) == 0 &&
        (strcmp(t->top, "contents") == 0 || strcmp(t->top, "input") == 0))
        return strcmp(t->member, "name") == 0;
    return t->place == PROTO_PLACE_tools || strcmp(t->top, "tool_choice") == 0 || is_setting(t);
}

/* ---- the walk ---- */

struct walk {
    struct edge_texts *out;
    uint32_t strings, depth;
    yyjson_val *object; /* whose member is being read */
    bool failed, encoded;
    bool is_image_edit, is_interaction;
};

static void add(struct walk *w, const struct edge_text *t, struct proto_str text)
{
    struct edge_texts *out = w->out;
    if (out->n == out->room) {
        struct edge_text *e = reallocarray(out->e, 2 * out->room + 8, sizeof *e);
        w->failed |= e == NULL;
        if (e == NULL)
            return;
        out->e = e;
        out->room = 2 * out->room + 8;
    }
    out->e[out->n] = *t;
    out->e[out->n].text = text;
    out->e[out->n++].nth = w->strings;
}

/* *last: 1 + the entry of the list's last part; 0: none so far. */
static void link_part(struct edge_texts *out, size_t *last)
{
    struct edge_text *t = &out->e[out->n - 1], *before = *last > 0 ? &out->e[*last - 1] : NULL;
    if (before != NULL && before->place == t->place &&
        ((before->traits ^ t->traits) & EDGE_TEXT_FIXED) == 0) {
        before->next = (uint32_t)(t - before);
        t->traits |= EDGE_TEXT_LATER;
    }
    *last = out->n;
}

/* Adds an entry that is no text, if the value is one. What is in the value does not inherit that. */
static void add_sign(struct walk *w, struct edge_text *t)
{
    const uint32_t signs = EDGE_TEXT_ATTACHMENT | EDGE_TEXT_TOKENS | EDGE_TEXT_END;
    if ((t->traits & signs) != 0)
        add(w, t, proto_str_of(""));
    t->traits &= ~signs;
}

/* Returns whether a signature covers the summary of this reasoning. A provider's ciphertext does not.
 * But the edge gives Claude's signed thinking to a client of Responses as a summary. */
static bool signs_summary(yyjson_val *reasoning)
{
    struct proto_str signature = edge_json_text(reasoning, "signature");
    (void)edge_seal_untag(yyjson_obj_get(reasoning, "encrypted_content"), EDGE_TAG_THINKING,
                          &signature);
    return signature.n > 0;
}

static bool has_seal(yyjson_val *reasoning)
{
    return edge_json_text(reasoning, "signature").n > 0 ||
           edge_json_text(reasoning, "encrypted_content").n > 0 ||
           edge_json_text(reasoning, "data").n > 0;
}

/* Returns whether nothing signs this reasoning. `outer` has the traits of what contains it. In an
 * answer, the signature of a block may still follow in a later event. */
static bool is_unsigned(yyjson_val *reasoning, uint32_t outer)
{
    const bool is_whole =
        (outer & (ANSWER | EDGE_TEXT_FIXED)) == 0 || edge_json_is(reasoning, "reasoning");
    return edge_is_unsigned(reasoning) || (is_whole && !has_seal(reasoning));
}

/* A client may keep a stream's pieces of reasoning apart. Only the last one has their signature. */
static bool has_signed_piece(yyjson_val *list)
{
    JSON_EACH_ITEM (piece, list)
        if (edge_json_text(piece, "signature").n > 0 && !edge_is_unsigned(piece))
            return true;
    return false;
}

/* Returns whether nothing signs this field, which is in reasoning or is a chat's list of that. */
static bool is_unsigned_field(yyjson_val *object, yyjson_val *name, yyjson_val *value,
                              uint32_t outer)
{
    if ((outer & (ANSWER | EDGE_TEXT_FIXED)) == 0)
        return !has_signed_piece(value);
    return yyjson_equals_str(name, "summary") && !signs_summary(object);
}

static void mark_unsigned(struct edge_text *t)
{
    t->traits = (t->traits & ~(uint32_t)EDGE_TEXT_FIXED) | EDGE_TEXT_MODELS;
}

static void read_indexes(yyjson_val *object, struct edge_text *t)
{
    static const char *const names[] = {"index", "output_index", "content_index", "summary_index"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        yyjson_val *index = yyjson_obj_get(object, names[i]);
        if (index != NULL)
            (void)edge_json_count(index, &t->index[t->index[0] >= 0]);
    }
    /* Gemini may leave out an index of 0. Its thinking is a text of its own. */
    if (t->index[0] < 0 && t->top != NULL && strcmp(t->top, "candidates") == 0)
        t->index[0] = 0;
    if ((t->traits & PART) != 0 && yyjson_is_true(yyjson_obj_get(object, "thought")))
        t->index[1] = 0;
}

static void read_object(yyjson_val *object, uint32_t depth, struct edge_text *t)
{
    yyjson_val *role;
    if ((t->traits & ANSWER) != 0) {
        read_indexes(object, t);
        if (depth == 0 && yyjson_equals_str(yyjson_obj_get(object, "event_type"), "step.stop"))
            t->traits |= EDGE_TEXT_END;
    } else if (t->item < 0 || (t->traits & TALK) == 0) {
        return; /* only items of lists are messages or their parts */
    } else if (depth == 2 && (role = yyjson_obj_get(object, "role")) != NULL) {
        t->traits |= SPOKEN;
        apply_first(by_role, edge_json_str(role), t);
        return; /* a provider may ignore the type of a message */
    } else if (strcmp(t->member, "tools") == 0) {
        t->traits &= ~(uint32_t)SPOKEN; /* A message's tools are no parts of what it says. */
    }
    const struct proto_str type = edge_json_str(yyjson_obj_get(object, "type"));
    if (type.n == 0 || proto_str_eq(type, proto_str_of("text")))
        return;
    if (proto_str_eq(type, proto_str_of("reasoning_deadline")))
        return; /* It is not signed thinking, though its name fits that rule. */
    if (proto_str_eq(type, proto_str_of("reasoning_text")))
        return; /* It is signed only if its item is. */
    const uint32_t outer = t->traits;
    apply_first(by_whole_type, type, t);
    for (const struct rule *r = by_type; r->name != NULL; r++)
        if (strstr(type.p, r->name) != NULL)
            (void)apply(r, t);
    if ((t->traits & EDGE_TEXT_FIXED) != 0 && is_unsigned(object, outer))
        mark_unsigned(t);
}

/* A tool's result may list its own records in place of content. */
static bool is_record(yyjson_val *object, const struct edge_text *t)
{
    static const char *const content[] = {"text",     "image",    "audio", "video",
                                          "document", "function", NULL};
    return (t->traits & CONTENT) != 0 && strcmp(t->member, "result") == 0 &&
           !edge_json_among(yyjson_obj_get(object, "type"), content);
}

/* The input of an interaction may be a single object, which is content and not a user's data. */
static void read_step(yyjson_val *object, uint32_t depth, struct edge_text *t)
{
    if (depth == 0 || strcmp(t->top, "input") != 0)
        return;
    if (depth == 1)
        t->traits &= ~(uint32_t)DATA;
    else if (is_record(object, t))
        t->traits |= DATA;
    if ((t->traits & (DATA | SKIP)) == 0)
        apply_first(by_step, edge_json_text(object, "type"), t);
}

/* Changes *t. parts: not NULL if the value is a part of a message; see link_part. */
static void walk(struct walk *w, yyjson_val *value, struct edge_text *t, size_t *parts);

/* Only counts the strings. yyjson keeps all that is in a value directly behind it. */
static void skip(struct walk *w, yyjson_val *value, const struct edge_text *t)
{
    for (yyjson_val *end = unsafe_yyjson_get_next(value); value < end; value++) {
        w->strings += yyjson_is_str(value);
        w->out->spelled |= (t->traits & SPELLING) != 0 && yyjson_is_raw(value);
    }
}

/* Returns the traits of an image edit's own field. An input may be a bare URL, or a list of those. */
static uint32_t traits_in_image_edit(yyjson_val *name, yyjson_val *value)
{
    static const char *const inputs[] = {"images", "image", "mask", "markup", NULL};
    static const char *const schemes[] = {"data:", "https:", "http:", NULL};
    if (!edge_json_among(name, inputs))
        return 0;
    yyjson_val *first = yyjson_is_arr(value) ? yyjson_arr_get_first(value) : value;
    return ATTACHED | EDGE_TEXT_ATTACHMENT | (edge_json_begins(first, schemes) ? BLOB : 0u);
}

static void walk_object(struct walk *w, yyjson_val *object, struct edge_text *t, size_t *parts)
{
    const bool named = (t->traits & DATA) == 0;
    JSON_EACH_FIELD (name, value, object) {
        const bool plain = named && ((t->traits & ANSWER) != 0 || is_id(name));
        w->strings += plain;
        if (plain && !yyjson_is_str(value) && !yyjson_is_ctn(value) &&
            ((t->traits & ANSWER) != 0 || yyjson_get_len(value) < NUMBER_BYTES))
            continue;
        struct edge_text in = *t;
        in.member = yyjson_get_str(name);
        in.top = t->top != NULL ? t->top : plain ? in.member : "the body";
        if (!plain)
            walk(w, name, &in, NULL);
        in.traits |= (t->top == NULL ? TOP : 0u) | (yyjson_is_str(value) ? STRING : 0u) |
                     (yyjson_is_obj(value) ? OBJECT : 0u);
        if (named || (t->traits & CONTENT) != 0 || in.member[0] == '$')
            apply_first(named ? by_member : by_keyword, edge_json_str(name), &in);
        if (w->is_image_edit && t->top == NULL)
            in.traits |= traits_in_image_edit(name, value);
        if ((in.traits & EDGE_TEXT_FIXED) != 0 && is_unsigned_field(object, name, value, t->traits))
            mark_unsigned(&in);
        w->object = object;
        in.traits &= ~(uint32_t)(TOP | STRING | OBJECT);
        walk(w, value, &in, named && yyjson_equals_str(name, "text") ? parts : NULL);
    }
}

/* Returns whether a model reads the texts in a list of this name as one text. */
static bool lists_parts(const struct walk *w, const char *name)
{
    if (w->is_interaction && (strcmp(name, "input") == 0 || strcmp(name, "result") == 0))
        return true;
    return strcmp(name, "content") == 0 || strcmp(name, "system") == 0 ||
           strcmp(name, "output") == 0 || strcmp(name, "parts") == 0;
}

static void walk_list(struct walk *w, yyjson_val *list, struct edge_text *t)
{
    size_t i, n, last = 0;
    yyjson_val *value;
    if (yyjson_is_raw(yyjson_arr_get_first(list)) && t->member == t->top &&
        (strcmp(t->top, "input") == 0 || strcmp(t->top, "prompt") == 0))
        t->traits |= EDGE_TEXT_TOKENS;
    add_sign(w, t);
    const bool has_parts = lists_parts(w, t->member);
    yyjson_arr_foreach(list, i, n, value)
    {
        struct edge_text in = *t;
        in.item = w->depth == 2 ? (int32_t)i : t->item;
        walk(w, value, &in, has_parts ? &last : NULL);
    }
}

/* Returns whether the string is a file or its address. A file of text is added. */
static bool take_file(struct walk *w, struct proto_str string, struct edge_text *t)
{
    if ((t->traits & ANSWER) != 0)
        return (t->traits & BLOB) != 0;
    const enum edge_encoded is = edge_encoded_kind(&string, (t->traits & BLOB) != 0 ? w->object : NULL);
    if (is == EDGE_ENCODED_TEXT) {
        struct edge_text file = *t;
        file.traits = (t->traits | EDGE_TEXT_BASE64) & ~(uint32_t)EDGE_TEXT_JSON;
        add(w, &file, string);
        w->encoded = true;
    }
    return is != EDGE_ENCODED_NOT;
}

static void walk_string(struct walk *w, yyjson_val *string, struct edge_text *t, size_t *parts)
{
    const struct proto_str s = {yyjson_get_str(string), (uint32_t)yyjson_get_len(string)};
    const bool file = ((t->traits & BLOB) != 0 || (s.n > 5 && s.p[4] == ':')) && take_file(w, s, t);
    if (s.n > 0 && !file &&
        ((t->traits & ID) == 0 || !is_word(s) ||
         ((t->traits & SEALED) != 0 && strcmp(t->member, "encrypted_content") == 0 &&
          !edge_is_ciphertext(s)))) {
        add(w, t, s);
        if (parts != NULL && !w->failed)
            link_part(w->out, parts);
    }
    w->strings++;
}

/* Programs that keep numbers as floats write a whole one with ".0". */
static struct proto_str without_zero(const char *p, size_t n)
{
    return (struct proto_str){p, (uint32_t)(n > 2 && memcmp(p + n - 2, ".0", 2) == 0 ? n - 2 : n)};
}

/* The body's own numbers are settings, and so are those of an answer outside a tool's input. */
static void walk_number(struct walk *w, yyjson_val *number, struct edge_text *t)
{
    const struct proto_str digits = without_zero(yyjson_get_raw(number), yyjson_get_len(number));
    const bool data = (t->traits & (DATA | EDGE_TEXT_LABEL)) != 0;
    const bool setting = (t->traits & ANSWER) != 0
                             ? !data || (t->traits & EDGE_TEXT_TOOL) == 0
                             : !data && (w->depth == 2 || t->place == PROTO_PLACE_tools);
    if (setting || digits.n < (data ? DATA_NUMBER_BYTES : NUMBER_BYTES))
        return;
    t->traits = (t->traits | EDGE_TEXT_NUMBER) & ~(uint32_t)(EDGE_TEXT_DELTA | EDGE_TEXT_JSON);
    char whole[EDGE_DIGITS_MAX];
    w->encoded |= edge_encoded_digits(digits, whole) > 0;
    add(w, t, digits);
}

static void walk(struct walk *w, yyjson_val *value, struct edge_text *t, size_t *parts)
{
    w->failed |= w->depth > EDGE_JSON_DEPTH_MAX;
    if (w->failed)
        return;
    if (w->is_interaction && yyjson_is_obj(value))
        read_step(value, w->depth, t);
    if (yyjson_is_obj(value) && (t->traits & (DATA | SKIP)) == 0)
        read_object(value, w->depth, t);
    if (yyjson_get_len(value) > 0)
        add_sign(w, t);
    w->depth++;
    if ((t->traits & SKIP) != 0)
        skip(w, value, t);
    else if (yyjson_is_str(value))
        walk_string(w, value, t, parts);
    else if (yyjson_is_obj(value))
        walk_object(w, value, t, parts);
    else if (yyjson_is_arr(value))
        walk_list(w, value, t);
    else if (yyjson_is_raw(value))
        walk_number(w, value, t);
    w->depth--;
}

static bool find(struct walk w, yyjson_val *root, bool answer)
{
    w.failed = !yyjson_is_obj(root);
    struct edge_text all = {.traits = answer ? ANSWER | EDGE_TEXT_MODELS : 0,
                            .place = answer ? PROTO_PLACE_output : PROTO_PLACE_user,
                            .item = -1,
                            .index = {-1, -1}};
    walk(&w, root, &all, NULL);
    return !w.failed && (!w.encoded || edge_encoded_decode(w.out));
}

bool edge_texts_find(struct edge_texts *out, yyjson_val *root, bool answer)
{
    return find((struct walk){.out = out}, root, answer);
}

bool edge_texts_of_call(struct edge_texts *out, const struct edge_call *call)
{
    const struct walk w = {.out = out,
                           .is_image_edit = call->dialect->upload == EDGE_UPLOAD_IMAGES,
                           .is_interaction = call->dialect->schema == EDGE_SCHEMA_INTERACTIONS};
    return find(w, call->root, false);
}

bool edge_text_stays_number(const struct edge_text *t)
{
    return (t->traits & (SCHEMA | EDGE_TEXT_NUMBER)) == (SCHEMA | EDGE_TEXT_NUMBER) &&
           strcmp(t->member, "default") != 0 && strncmp(t->member, "example", 7) != 0;
}

/* Returns a place behind the document, where every edit fails. */
static struct edge_span nowhere(const struct edge_text_cursor *c)
{
    return (struct edge_span){c->json.n + 1, c->json.n + 1};
}

/* The number stands before the next string. Equal numbers there are all replaced, in their order. */
static struct edge_span number_span(struct edge_text_cursor *c, const struct edge_text *t)
{
    static const char digits[] = "0123456789+-.eE";
    for (; c->nth < t->nth; c->nth++)
        c->at = edge_string_next(c->json.p, c->json.n, c->at).end;
    while (c->at < c->json.n) {
        const size_t at = c->at++;
        while (c->at < c->json.n && strchr(digits, c->json.p[at]) != NULL &&
               strchr(digits, c->json.p[c->at]) != NULL)
            c->at++;
        char whole[EDGE_DIGITS_MAX];
        const struct proto_str number = without_zero(c->json.p + at, c->at - at);
        const uint32_t n = (uint32_t)edge_encoded_digits(number, whole);
        if (proto_str_eq(t->text, n > 0 ? (struct proto_str){whole, n} : number))
            return (struct edge_span){at, c->at};
    }
    return nowhere(c);
}

struct edge_span edge_text_span(struct edge_text_cursor *c, const struct edge_text *t)
{
    struct edge_span s;
    if ((t->traits & EDGE_TEXT_NUMBER) != 0)
        return number_span(c, t);
    if ((t->traits & EDGE_TEXT_BASE64) == 0 && edge_lift_span(c->doc, t->text.p, &s)) {
        c->at = s.end + 1;
        c->nth = t->nth + 1;
        return s;
    }
    do {
        s = edge_string_next(c->json.p, c->json.n, c->at);
        c->at = s.end;
    } while (c->nth++ < t->nth);
    if (s.end - s.at < 2)
        return nowhere(c);
    return (struct edge_span){s.at + 1, s.end - 1};
}
