/* SPDX-License-Identifier: Apache-2.0
 * Writes a prompt as a request of Anthropic's messages. The conversation is in turns.c.
 *
 * `reasoning_effort` and a `json_schema` go into `output_config`, and `minimal` effort becomes
 * `low`. A reasoning summary becomes `thinking.display: summarized`. A format that Claude cannot
 * enforce becomes an instruction at the end of the system prompt. `verbosity` and unknown efforts
 * are dropped.
 *
 * Most models reject `temperature` together with `top_p`. The edge drops `top_p` if it is 1 or the
 * temperature is 0, and otherwise drops a temperature of 1.
 *
 * Tool parameters without a type become an object. A `user` that contains '@', starts with '+' or
 * exceeds 256 bytes is replaced by its SHA-256 hash.
 */
#include "edge/translate/prompt.h"
#include "proto/rules/money.h"
#include "proto/text/each.h"
#include "proto/text/text.h"
#include "proto/wire/hash.h"

/* ---- tools ---- */

static void put_open_schema(struct draft *d, yyjson_val *schema)
{
    if (edge_json_given(yyjson_obj_get(schema, "type"))) {
        edge_write(&d->w, ",'input_schema':%v", schema);
        return;
    }
    edge_write(&d->w, ",'input_schema':{'type':'object'");
    JSON_EACH_FIELD (name, value, schema)
        if (!yyjson_equals_str(name, "type"))
            edge_write(&d->w, ",%v:%v", name, value);
    edge_write(&d->w, "}");
}

/* Claude refuses these keywords at the top of a tool's schema. */
static bool is_combined(yyjson_val *schema)
{
    return yyjson_obj_get(schema, "allOf") != NULL || yyjson_obj_get(schema, "anyOf") != NULL ||
           yyjson_obj_get(schema, "oneOf") != NULL;
}

/* The provider wants to read that the arguments are an object, also where the schema is silent. */
static void put_schema(struct draft *d, yyjson_val *schema, bool is_strict)
{
    if (!yyjson_is_obj(schema) && yyjson_get_len(schema) > 0)
        draft_refuse(d, "function.", "parameters");
    const struct draft_schema arguments = {
        .place = "function.parameters.", .schema = schema, .is_arguments = true};
    if (is_strict && draft_schema(d, ",'input_schema':", &arguments)) {
        edge_write(&d->w, ",'strict':true");
        return;
    }
    if (is_strict)
        draft_unenforce(d, "function.", proto_str_of("strict"));
    yyjson_doc *merged = NULL;
    if (d->for_claude && is_combined(schema))
        merged = draft_merge_schema(d, &arguments);
    if (merged != NULL)
        schema = yyjson_doc_get_root(merged);
    put_open_schema(d, schema);
    yyjson_doc_free(merged);
}

static void put_tool(struct prompt *p, const struct prompt_tool *tool, bool is_marked)
{
    struct draft *d = &p->d;
    const size_t merge_steps = d->merge_steps;
    d->list = "tools";
    d->item = tool->item;
    edge_write(&d->w, ",{'name':%s", tool->name);
    prompt_put_description(p, tool);
    if (tool->is_custom)
        edge_write(&d->w, ",'input_schema':" PROMPT_CUSTOM_SCHEMA);
    else
        put_schema(d, tool->schema, tool->is_strict);
    if (tool->late)
        edge_write(&d->w, ",'defer_loading':true");
    prompt_put_mark(p, tool->mark);
    edge_write(&d->w, is_marked ? DRAFT_CACHE_MARK "}" : "}");
    d->list = NULL;
    /* A merged schema can be far longer than the client's. No earlier bill includes a new tool. */
    d->losses->told |= d->merge_steps > merge_steps && strcmp(tool->list, "tools") != 0;
}

static bool chooses(const struct prompt_settings *s, const char *choice)
{
    return s->choice != NULL && strcmp(s->choice, choice) == 0;
}

static void put_choice(struct edge_writer *w, const struct prompt_settings *s)
{
    if (s->chosen.n > 0)
        edge_write(w, ",'tool_choice':{'type':'tool','name':%s", s->chosen);
    else if (chooses(s, "required"))
        edge_write(w, ",'tool_choice':{'type':'any'");
    else if (chooses(s, "none"))
        edge_write(w, ",'tool_choice':{'type':'none'");
    else
        edge_write(w, ",'tool_choice':{'type':'auto'");
    edge_write(w, s->one_call && !chooses(s, "none") ? ",'disable_parallel_tool_use':true}" : "}");
}

/* A deferred tool is not part of the cached prompt, and cannot have a mark. */
static void put_tools(struct prompt *p)
{
    const struct prompt_settings *s = &p->settings;
    const struct prompt_tool *marked = NULL;
    if (!prompt_has_tools(p))
        return;
    for (size_t i = 0; i < prompt_count_tools(p) && p->marked.tools; i++)
        if (prompt_tool_at(p, i)->offered && !prompt_tool_at(p, i)->late)
            marked = prompt_tool_at(p, i);
    edge_write(&p->d.w, ",'tools':[");
    for (size_t i = 0; i < prompt_count_tools(p); i++) {
        const struct prompt_tool *tool = prompt_tool_at(p, i);
        if (tool->offered)
            put_tool(p, tool, tool == marked);
    }
    edge_write(&p->d.w, "]");
    if (s->chosen.n > 0 || s->choice != NULL || s->one_call)
        put_choice(&p->d.w, s);
}

/* ---- settings ---- */

/* Claude refuses to think beside these settings. */
static bool forbids_thinking(const struct prompt_settings *s)
{
    return edge_json_given(s->temperature) || edge_json_given(s->top_p) || s->chosen.n > 0 ||
           chooses(s, "required");
}

/* Some models of Claude think only if `thinking` is set, and show it only with `display`. */
static void put_thinking(struct prompt *p)
{
    const struct prompt_settings *s = &p->settings;
    if (edge_json_given(s->thinking)) {
        edge_write_member(&p->d.w, "thinking", s->thinking);
    } else if (yyjson_equals_str(s->effort, "none")) {
        edge_write(&p->d.w, ",'thinking':{'type':'disabled'}");
    } else if (s->wants_thinking && !forbids_thinking(s)) {
        const bool shows = s->wants_summary && prompt_takes_hint(p, EDGE_HINT_SUMMARY);
        edge_write(&p->d.w, ",'thinking':{'type':'adaptive'");
        edge_write(&p->d.w, shows ? ",'display':'summarized'}" : "}");
    }
}

/* Returns Claude's effort, or NULL. Its lowest one is `low`. */
static const char *effort_of(struct prompt *p)
{
    yyjson_val *effort = p->settings.effort;
    if (yyjson_equals_str(effort, "minimal"))
        return "low";
    if (edge_json_among(effort, DRAFT_NAMES("low", "medium", "high", "xhigh", "max")))
        return yyjson_get_str(effort);
    if (edge_json_given(effort) &&
        (!yyjson_equals_str(effort, "none") || edge_json_given(p->settings.thinking)))
        draft_drop(&p->d, "", proto_str_of("reasoning_effort"));
    return NULL;
}

/* Claude has no mode for JSON without a schema, and cannot enforce every schema. turns.c then asks
 * for the format in words. */
static void put_output(struct prompt *p)
{
    struct draft *d = &p->d;
    const struct prompt_settings *s = &p->settings;
    const struct draft_schema answer = {.place = "response_format.json_schema.schema.",
                                        .schema = s->output.schema,
                                        .purpose = edge_json_str(s->output.description)};
    const char *effort = effort_of(p);
    const char *before = ",'output_config':{'format':{'type':'json_schema','schema':";
    if (s->format == FORMAT_SCHEMA && !yyjson_is_obj(answer.schema))
        draft_refuse(d, "", "response_format");
    if (effort != NULL) {
        edge_write(&d->w, ",'output_config':{'effort':%s", proto_str_of(effort));
        before = ",'format':{'type':'json_schema','schema':";
    }
    const bool is_enforced = s->format == FORMAT_SCHEMA && draft_schema(d, before, &answer);
    if (is_enforced)
        edge_write(&d->w, "}");
    if (is_enforced || effort != NULL)
        edge_write(&d->w, "}");
    p->asks_for_format = s->format == FORMAT_OBJECT || (s->format == FORMAT_SCHEMA && !is_enforced);
    if (p->asks_for_format)
        draft_unenforce(d, "", proto_str_of("response_format"));
}

enum { ONE = 1000000 };

/* In millionths, rounded up; -1: it is no number from 0 up. */
static int64_t millionths(yyjson_val *value)
{
    int64_t n;
    const struct proto_str text = {yyjson_get_raw(value), (uint32_t)yyjson_get_len(value)};
    return text.p != NULL && proto_decimal_scale(text, 6, &n) == 0 ? n : -1;
}

/* A temperature above 1 counts as 1, as in Anthropic's own endpoint for chat completions. Most models
 * refuse a temperature together with top_p, so one that has no effect is left out. */
static void put_sampling(struct draft *d, yyjson_val *temperature, yyjson_val *top_p)
{
    const int64_t heat = millionths(temperature), share = millionths(top_p);
    if (heat == 0 || (heat > 0 && share == ONE))
        top_p = NULL;
    if (heat < ONE)
        edge_write_member(&d->w, "temperature", temperature);
    else if (!edge_json_given(top_p))
        edge_write(&d->w, ",'temperature':1");
    edge_write_member(&d->w, "top_p", top_p);
}

/* The provider refuses a sequence of white space, so the edge applies that. */
static void put_sequence(struct prompt *p, yyjson_val *sequence)
{
    if (draft_trimmed(edge_json_str(sequence)).n > 0)
        edge_write(&p->d.w, ",%v", sequence);
    else if (yyjson_is_str(sequence))
        prompt_cut_at(p, sequence);
    else
        draft_refuse(&p->d, "", "stop");
}

static void put_stop(struct prompt *p, yyjson_val *stop)
{
    if (!edge_json_given(stop))
        return;
    edge_write(&p->d.w, ",'stop_sequences':[");
    if (!yyjson_is_arr(stop))
        put_sequence(p, stop);
    JSON_EACH_ITEM (sequence, stop)
        put_sequence(p, sequence);
    edge_write(&p->d.w, "]");
}

/* The provider refuses a long id, a mail address or a telephone number, and asks for a hash. */
static void put_user(struct draft *d, struct proto_str user)
{
    enum { USER_MAX = 256 };
    struct proto_hash hash;
    char hex[PROTO_HASH_TEXT];
    if (user.n == 0)
        return;
    if (user.n > USER_MAX || user.p[0] == '+' || memchr(user.p, '@', user.n) != NULL) {
        proto_sha256_of(user.p, user.n, &hash);
        user = proto_str_of(proto_hash_print(&hash, hex));
    }
    edge_write(&d->w, ",'metadata':{'user_id':%s}", user);
}

static void put_settings(struct prompt *p)
{
    struct draft *d = &p->d;
    const struct prompt_settings *s = &p->settings;
    const struct proto_str safety = edge_json_str(s->safety_identifier);
    prompt_put_stream(p);
    if (edge_json_given(s->verbosity))
        draft_drop(d, "", proto_str_of("verbosity"));
    edge_write_member(&d->w, "top_k", s->top_k);
    prompt_put_mark(p, s->mark);
    edge_write_member(&d->w, "speed", s->speed);
    edge_write_member(&d->w, "inference_geo", s->region);
    put_thinking(p);
    put_sampling(d, s->temperature, s->top_p);
    put_stop(p, s->stop);
    if (yyjson_equals_str(s->tier, "default"))
        edge_write(&d->w, ",'service_tier':'standard_only'");
    else if (edge_json_given(s->tier) && !yyjson_equals_str(s->tier, "auto"))
        draft_refuse(d, "", "service_tier");
    put_user(d, safety.n > 0 ? safety : edge_json_str(s->user));
}

void prompt_to_messages(struct prompt *p, const struct edge_route *route, struct edge_marks *marks)
{
    /* OpenAI caches by itself, so its clients set no marks. A client of responses cannot. */
    const bool may_mark =
        p->call->dialect->schema == EDGE_SCHEMA_RESPONSES || route->provider->adds_cache_marks;
    if (may_mark && !p->has_marks)
        prompt_choose_marks(p, marks);
    put_settings(p);
    put_output(p);
    put_tools(p);
    prompt_put_turns(p);
}
