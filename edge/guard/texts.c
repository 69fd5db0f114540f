/* SPDX-License-Identifier: Apache-2.0
 * A walk over the document. A value inherits what is known of the one that contains it. The name of
 * a member adds to that, and so do `role` and `type` of an object.
 */
#include "edge/guard/texts.h"

#include <stdlib.h>

enum {                     /* traits that only the walk needs */
       SKIP = 1 << 8,      /* nothing in it is a text */
       DATA = 1 << 9,      /* the client or the model chose the names in it, so they mean nothing */
       ATTACHED = 1 << 10, /* it is in an attachment */
       SPOKEN = 1 << 11,   /* it is in a message with a role */
       TOP = 1 << 12,      /* it is a member of the document itself */
       ANSWER = 1 << 13,
       STRING = 1 << 14,
       OBJECT = 1 << 15,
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
#define WORD(text) RULE(text, .when = STRING, .traits = SKIP) /* of the API, or an id */
#define ECHO(text) RULE(text, .when = ANSWER, .traits = SKIP) /* from the request, or figures */
#define BYTES(text) RULE(text, .when = ATTACHED | STRING, .traits = SKIP)
#define AT(text, where) RULE(text, .when = TOP, .unless = ANSWER, .place = PROTO_PLACE_##where)
#define IS(text, what) RULE(text, .traits = (what))

/* clang-format off */
static const struct rule by_member[] = {
    IS("content", 0), IS("messages", 0), IS("message", 0), /* the usual ones, found at once */
    WORD("role"), WORD("type"), WORD("model"), WORD("id"), WORD("object"), WORD("status"),
    WORD("call_id"), WORD("tool_call_id"), WORD("tool_use_id"), WORD("item_id"),
    WORD("previous_response_id"), WORD("system_fingerprint"), WORD("obfuscation"),
    WORD("stop_reason"), WORD("service_tier"), WORD("media_type"), WORD("b64_json"),
    WORD("tool_choice"), WORD("reasoning_effort"), WORD("effort"), WORD("voice"),
    WORD("signature"), WORD("thought_signature"), WORD("encrypted_content"), WORD("encrypted_index"),
    ECHO("usage"), ECHO("logprobs"), ECHO("embedding"), ECHO("instructions"), ECHO("tools"),
    ECHO("metadata"), ECHO("user"), ECHO("format"), ECHO("prompt"),
    BYTES("data"), BYTES("file_data"), BYTES("url"), BYTES("image_url"), BYTES("file_url"),
    BYTES("file_id"), BYTES("result"),
    AT("system", system), AT("instructions", system),
    AT("tools", tools), AT("functions", tools), AT("response_format", tools), AT("text", tools),
    AT("output_config", tools),
    RULE("user", .when = TOP, .traits = EDGE_TEXT_LABEL),
    RULE("safety_identifier", .when = TOP, .traits = EDGE_TEXT_LABEL),
    RULE("prompt_cache_key", .when = TOP, .traits = EDGE_TEXT_LABEL),
    RULE("metadata", .when = TOP, .traits = EDGE_TEXT_LABEL | DATA),
    RULE("input", .when = OBJECT, .traits = DATA),
    IS("parameters", DATA), IS("input_schema", DATA), IS("schema", DATA), IS("variables", DATA),
    IS("tool_calls", EDGE_TEXT_TOOL), IS("function_call", EDGE_TEXT_TOOL),
    RULE("arguments", .when = STRING, .traits = EDGE_TEXT_TOOL | EDGE_TEXT_JSON),
    IS("arguments", EDGE_TEXT_TOOL | DATA),
    IS("partial_json", EDGE_TEXT_TOOL | EDGE_TEXT_JSON),
    IS("delta", EDGE_TEXT_DELTA), IS("choices", EDGE_TEXT_DELTA),
    RULE("finish_reason", .when = ANSWER | STRING, .traits = EDGE_TEXT_END | SKIP),
    RULE("audio", .when = EDGE_TEXT_MODELS, .traits = ATTACHED),
    RULE("reasoning_details", .when = EDGE_TEXT_MODELS, .traits = SKIP),
    RULE("thinking_blocks", .when = EDGE_TEXT_MODELS, .traits = SKIP),
    /* The provider needs them to reach the client's MCP server. */
    RULE("authorization_token", .when = STRING, .unless = SPOKEN | ANSWER, .traits = SKIP),
    RULE("authorization", .when = STRING, .unless = SPOKEN | ANSWER, .traits = SKIP),
    RULE("Authorization", .when = STRING, .unless = SPOKEN | ANSWER, .traits = SKIP),
    {0}};

static const struct rule by_role[] = {
    IS("assistant", EDGE_TEXT_MODELS),
    RULE("tool", .place = PROTO_PLACE_tool_result),
    RULE("function", .place = PROTO_PLACE_tool_result),
    RULE("system", .place = PROTO_PLACE_system),
    RULE("developer", .place = PROTO_PLACE_system),
    {0}};

#define ATTACHMENT(text) RULE(text, .unless = ATTACHED, .traits = ATTACHED | EDGE_TEXT_ATTACHMENT)
#define THINKING(text) RULE(text, .when = EDGE_TEXT_MODELS, .traits = SKIP)

/* These names fit any part of a type, and all rows that fit count. */
static const struct rule by_type[] = {
    THINKING("thinking"), THINKING("reasoning"),
    RULE("reasoning", .unless = SPOKEN, .traits = SKIP),
    RULE("tool_result", .unless = ANSWER, .place = PROTO_PLACE_tool_result),
    RULE("_call_output", .unless = ANSWER, .place = PROTO_PLACE_tool_result),
    IS("tool_use", EDGE_TEXT_TOOL), IS("_call", EDGE_TEXT_TOOL),
    IS("_arguments.delta", EDGE_TEXT_JSON),
    ECHO("audio.delta"), ECHO("partial_image"),
    RULE("_stop", .when = ANSWER, .traits = EDGE_TEXT_END),
    RULE(".done", .when = ANSWER, .traits = EDGE_TEXT_END),
    {0}};

/* By the whole type. A document can be plain text, so the type of its source decides. */
static const struct rule attachments[] = {
    ATTACHMENT("image_url"), ATTACHMENT("image"), ATTACHMENT("input_image"),
    ATTACHMENT("input_audio"), ATTACHMENT("audio_url"), ATTACHMENT("video_url"),
    ATTACHMENT("file"), ATTACHMENT("input_file"), ATTACHMENT("container_upload"),
    ATTACHMENT("computer_screenshot"), ATTACHMENT("image_generation_call"), ATTACHMENT("base64"),
    RULE("url", .when = SPOKEN, .unless = ATTACHED, .traits = ATTACHED | EDGE_TEXT_ATTACHMENT),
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

/* ---- the walk ---- */

struct walk {
    struct edge_texts *out;
    uint32_t strings, depth;
    bool failed;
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

/* Adds an entry that is no text, if the value is one. What is in the value does not inherit that. */
static void add_sign(struct walk *w, struct edge_text *t)
{
    const uint32_t signs = EDGE_TEXT_ATTACHMENT | EDGE_TEXT_TOKENS | EDGE_TEXT_END;
    if ((t->traits & signs) != 0)
        add(w, t, proto_str_of(""));
    t->traits &= ~signs;
}

static void read_indexes(yyjson_val *object, struct edge_text *t)
{
    static const char *const names[] = {"index", "output_index", "content_index"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        (void)edge_json_count(yyjson_obj_get(object, names[i]), &t->index[t->index[0] >= 0]);
}

static void read_object(yyjson_val *object, struct edge_text *t)
{
    yyjson_val *role;
    if ((t->traits & ANSWER) != 0) {
        read_indexes(object, t);
    } else if (t->item < 0) {
        return; /* only items of lists are messages or their parts */
    } else if ((t->traits & SPOKEN) == 0 && (role = yyjson_obj_get(object, "role")) != NULL) {
        t->traits |= SPOKEN;
        apply_first(by_role, edge_json_str(role), t);
        return; /* a provider may ignore the type of a message */
    }
    const struct proto_str type = edge_json_str(yyjson_obj_get(object, "type"));
    if (type.n == 0 || proto_str_eq(type, proto_str_of("text")))
        return;
    apply_first(attachments, type, t);
    for (const struct rule *r = by_type; r->name != NULL; r++)
        if (strstr(type.p, r->name) != NULL)
            (void)apply(r, t);
}

static void walk(struct walk *w, yyjson_val *value, struct edge_text t);

static void walk_object(struct walk *w, yyjson_val *object, struct edge_text *t)
{
    const bool named = (t->traits & (DATA | SKIP)) == 0;
    size_t i, n;
    yyjson_val *name, *value;
    if (named)
        read_object(object, t);
    add_sign(w, t);
    yyjson_obj_foreach(object, i, n, name, value)
    {
        if (named && !yyjson_is_str(value) && !yyjson_is_ctn(value)) {
            w->strings++; /* the name of a number, or the like */
            continue;
        }
        struct edge_text in = *t;
        in.member = yyjson_get_str(name);
        in.top = t->top != NULL ? t->top : in.member;
        in.parts = named && yyjson_equals_str(name, "text") ? t->parts : NULL;
        in.traits |= (t->top == NULL ? TOP : 0u) | (yyjson_is_str(value) ? STRING : 0u) |
                     (yyjson_is_obj(value) ? OBJECT : 0u);
        if (named) {
            apply_first(by_member, edge_json_str(name), &in);
            w->strings++;
        } else {
            walk(w, name, in);
        }
        in.traits &= ~(uint32_t)(TOP | STRING | OBJECT);
        walk(w, value, in);
    }
}

static void walk_list(struct walk *w, yyjson_val *list, struct edge_text *t)
{
    size_t i, n;
    yyjson_val *value;
    if (yyjson_is_raw(yyjson_arr_get_first(list)) && t->member == t->top &&
        (strcmp(t->top, "input") == 0 || strcmp(t->top, "prompt") == 0))
        t->traits |= EDGE_TEXT_TOKENS;
    add_sign(w, t);
    t->parts = strcmp(t->member, "content") == 0 || strcmp(t->member, "system") == 0 ? list : NULL;
    yyjson_arr_foreach(list, i, n, value)
    {
        t->item = w->depth == 2 ? (int32_t)i : t->item;
        walk(w, value, *t);
    }
}

static void walk(struct walk *w, yyjson_val *value, struct edge_text t)
{
    if (yyjson_is_str(value)) {
        if (yyjson_get_len(value) > 0)
            add_sign(w, &t);
        if (yyjson_get_len(value) > 0 && (t.traits & SKIP) == 0)
            add(w, &t, edge_json_str(value));
        w->strings++;
        return;
    }
    w->failed |= w->depth++ > EDGE_JSON_DEPTH_MAX;
    if (!w->failed && yyjson_is_obj(value))
        walk_object(w, value, &t);
    else if (!w->failed && yyjson_is_arr(value))
        walk_list(w, value, &t);
    w->depth--;
}

bool edge_texts_find(struct edge_texts *out, yyjson_val *root, bool answer)
{
    struct walk w = {.out = out, .failed = !yyjson_is_obj(root)};
    walk(&w, root,
         (struct edge_text){.traits = answer ? ANSWER | EDGE_TEXT_MODELS : 0,
                            .place = answer ? PROTO_PLACE_output : PROTO_PLACE_user,
                            .item = -1,
                            .index = {-1, -1}});
    return !w.failed;
}

struct edge_span edge_text_span(struct edge_text_cursor *c, const struct edge_text *t)
{
    struct edge_span s;
    do {
        s = edge_string_next(c->json.p, c->json.n, c->at);
        c->at = s.end;
    } while (c->nth++ < t->nth);
    return (struct edge_span){s.at + 1, s.end - 1};
}
