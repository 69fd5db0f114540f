/* SPDX-License-Identifier: Apache-2.0
 * The fields that LiteLLM adds to each call of a deployment, or removes from it. They become
 * `parameters` and `drop_parameters` of its targets. What a route cannot take stays in the tree, so
 * the plan names it.
 */
#include "tools/ctl/litellm/config.h"

#include "proto/base/conf.h"

#include <stdlib.h>

#define OF_CHATS                                                                                   \
    "temperature top_p presence_penalty frequency_penalty seed stop reasoning_effort verbosity "   \
    "service_tier response_format logit_bias logprobs top_logprobs parallel_tool_calls "           \
    "max_completion_tokens dimensions"
#define OF_PROVIDERS                                                                               \
    "thinking top_k min_p repetition_penalty reasoning enable_thinking chat_template_kwargs"
#define COUNTS "max_tokens max_completion_tokens seed top_logprobs dimensions top_k"
#define FRACTIONS_AND_SWITCHES                                                                     \
    "temperature top_p presence_penalty frequency_penalty min_p repetition_penalty logprobs "      \
    "parallel_tool_calls enable_thinking"
/* The edge does not start with a route that sets or removes one of these. */
#define RESERVED                                                                                   \
    "model messages input prompt system instructions contents stream stream_options tools "        \
    "functions n user safety_identifier metadata store fallbacks previous_response_id api_key"
/* With one of these, each call of the route would count as unbounded, or be refused. */
#define UNBOUNDED                                                                                  \
    "web_search_options search_parameters enable_search data_sources plugins mcp_servers models "  \
    "provider providerOptions route preset extra_body deferred"

/* The tree holds each scalar as a string. This gives numbers and booleans their types again. */
static void restore_types(yyjson_mut_doc *doc, yyjson_mut_val *v)
{
    const char *text = yyjson_mut_get_str(v);
    JSON_EACH (each, v)
        restore_types(doc, each);
    JSON_KEYS (key, v)
        restore_types(doc, JSON_VALUE(key));
    if (!text || v->tag & TREE_QUOTED || strlen(text) > PROTO_NAME_MAX)
        return;
    const bool yes = tree_among(text, "true True TRUE yes Yes YES on On ON");
    const char *number = tree_print(doc, *text == '.' ? "0%s" : "%s", text);
    if (yes || tree_among(text, "false False FALSE no No NO off Off OFF"))
        (void)yyjson_mut_set_bool(v, yes);
    else if (tree_matches(number, "?(-)@(0|[1-9]*([0-9]))?(.+([0-9]))?([eE]?([-+])+([0-9]))"))
        (void)yyjson_mut_set_raw(v, number, strlen(number));
}

/* A field that takes a number or a boolean gets one, even if it is quoted. A count loses its ".0". */
static void restore_field(yyjson_mut_doc *doc, const char *name, yyjson_mut_val *v)
{
    const char *text = yyjson_mut_get_str(v);
    if (text && tree_among(name, COUNTS) && tree_matches(text, "?(-)+([0-9]).*(0)"))
        (void)yyjson_mut_set_str(v, tree_print(doc, "%.*s", (int)strcspn(text, "."), text));
    if (text && tree_among(name, COUNTS " " FRACTIONS_AND_SWITCHES))
        v->tag &= ~(uint64_t)TREE_QUOTED;
    restore_types(doc, v);
}

/* Returns JSON for edge.conf, in which ';' and '#' could begin a comment. */
static const char *print_json(yyjson_mut_doc *doc, yyjson_mut_val *object)
{
    size_t n = 0;
    char *json = yyjson_mut_val_write(object, YYJSON_WRITE_ESCAPE_UNICODE, &n);
    char *line = tree_alloc(doc, n * strlen("\\u003b") + 1), *end = line;
    for (size_t i = 0; i < n; i++)
        end += sprintf(end, strchr(";#", json[i]) ? "\\u%04x" : "%c", json[i]);
    free(json);
    return line;
}

/* With drop_params, LiteLLM removes the fields that OpenAI's reasoning models refuse. */
static const char *refused_by(const struct config_deployment *d, const char *effort)
{
    if (!tree_among(d->family, "openai azure") || strstr(d->named, "gpt-5-chat") ||
        !tree_matches(d->named, "@(?(*/)o[134]?(-*)|*gpt-5*|@(o|gpt5)_series/*)"))
        return "";
    return strstr(d->named, "gpt-5.") && (!effort || strcmp(effort, "none") == 0)
               ? "presence_penalty frequency_penalty"
               : "temperature top_p presence_penalty frequency_penalty logprobs top_logprobs";
}

static const char *take_drops(struct config *k, const struct config_deployment *d,
                              yyjson_mut_val *params)
{
    const char *named =
        tree_join(k->doc, yyjson_mut_obj_get(params, "additional_drop_params"), " ");
    bool good = *named && !tree_matches(named, "*[!a-z0-9_ ]*");
    JSON_EACH (name, yyjson_mut_obj_get(params, "additional_drop_params"))
        good &= !admin_litellm_among(admin_text(name), RESERVED);
    if (good)
        (void)config_take(params, "additional_drop_params");
    const bool all = tree_says(config_take(params, "drop_params")) ||
                     tree_says(yyjson_mut_obj_get(yyjson_mut_obj_get(k->root, "litellm_settings"),
                                                  "drop_params"));
    const char *known = all ? refused_by(d, tree_text(params, "reasoning_effort")) : "";
    return tree_print(k->doc, "%s%s%s", known, *known && good ? " " : "", good ? named : "");
}

/* `names` lists the fields to move; NULL moves all that a route can take. A field stays if it has a
 * variable, which may hold a secret. */
static void move_fields(yyjson_mut_doc *doc, yyjson_mut_val *from, yyjson_mut_val *to,
                        const char *names, const char *drops)
{
    JSON_KEYS (key, yyjson_mut_val_mut_copy(doc, from)) {
        const char *name = yyjson_mut_get_str(key);
        if ((names ? !tree_among(name, names) : tree_among(name, RESERVED " " UNBOUNDED)) ||
            strstr(print_json(doc, JSON_VALUE(key)), "os.environ/"))
            continue;
        restore_field(doc, name, JSON_VALUE(key));
        if (!yyjson_mut_is_null(config_take(from, name)) && !tree_among(name, drops))
            tree_put(doc, to, name, JSON_VALUE(key));
    }
}

/* Returns LiteLLM's thinking budget for an effort, or 0. Claude takes no less than 1024 tokens. */
static int budget_of(const char *effort)
{
    if (tree_among(effort, "minimal low"))
        return 1024;
    return strcmp(effort, "medium") == 0 ? 2048 : strcmp(effort, "high") == 0 ? 4096 : 0;
}

/* In LiteLLM, reasoning_effort makes Claude think: with a budget, or adaptively from 4.6 on. A
 * wildcard may stand for both kinds. Such an effort goes back into `params`, and is refused. */
static void convert_effort(struct config *k, const struct config_deployment *d,
                           yyjson_mut_val *params, yyjson_mut_val *fields)
{
    const bool adaptive =
        tree_matches(d->named, "*claude-@(+([a-z])-@(4[-.][6-9]|[5-9])?([!0-9]*)|mythos*)");
    const char *effort = yyjson_mut_get_str(config_take(fields, "reasoning_effort"));
    if (!effort || strcmp(effort, "none") == 0)
        return;
    yyjson_mut_val *thinking = yyjson_mut_obj(k->doc);
    (void)yyjson_mut_obj_add_str(k->doc, thinking, "type", adaptive ? "adaptive" : "enabled");
    if (adaptive)
        (void)yyjson_mut_obj_add_str(k->doc, fields, "reasoning_effort",
                                     strcmp(effort, "minimal") == 0 ? "low" : effort);
    else if (budget_of(effort) > 0 && !strchr(d->named, '*'))
        (void)yyjson_mut_obj_add_int(k->doc, thinking, "budget_tokens", budget_of(effort));
    else
        (void)yyjson_mut_obj_add_str(k->doc, params, "reasoning_effort", effort);
    if (!yyjson_mut_obj_get(fields, "thinking") && !tree_text(params, "reasoning_effort"))
        tree_put(k->doc, fields, "thinking", thinking);
    if (!adaptive || tree_among(d->family, "bedrock vertex_ai"))
        plan_tell(k->plan, (struct plan_subject){"model", d->group}, PLAN_note, "%s",
                  adaptive ? "the edge sends its effort to this cloud. LiteLLM 1.82.6 does not"
                           : "a client's own reasoning_effort becomes no thinking budget, and "
                             "Claude before 4.6 may refuse it. Clients should send thinking");
}

const char *config_read_parameters(struct config *k, struct config_deployment *d,
                                   yyjson_mut_val *params)
{
    /* LiteLLM calls these in their own APIs. Their path for chats lacks the fields of those. */
    const bool own_api =
        tree_among(d->family, "gemini ollama vertex_ai") && !strstr(d->model, "claude");
    const char *drops = take_drops(k, d, params);
    yyjson_mut_val *fields = yyjson_mut_obj(k->doc);
    move_fields(k->doc, params, fields, own_api ? OF_CHATS : OF_CHATS " " OF_PROVIDERS, drops);
    if (!own_api)
        move_fields(k->doc, yyjson_mut_obj_get(params, "extra_body"), fields, NULL, drops);
    if (config_is(d, "dialects", "messages"))
        convert_effort(k, d, params, fields);
    JSON_KEYS (key, fields) {
        const char *name = yyjson_mut_get_str(key);
        if (tree_among(name, COUNTS " " FRACTIONS_AND_SWITCHES) &&
            yyjson_mut_is_str(JSON_VALUE(key)))
            plan_tell(k->plan, (struct plan_subject){"model", d->group}, PLAN_note,
                      "%s is text, which the provider may refuse", name);
    }
    size_t bytes = 0;
    if (*drops) {
        d->drop_parameters = drops;
        bytes += sizeof "drop_parameters = " + strlen(drops);
    }
    if (tree_says(fields)) {
        d->parameters = print_json(k->doc, fields);
        bytes += sizeof "parameters = " + strlen(d->parameters);
    }
    const bool fits =
        bytes < BASE_CONF_LINE_MAX && yyjson_mut_obj_size(fields) <= CONFIG_PARAMETERS_MAX;
    return fits ? NULL
                : tree_print(k->doc, "a route takes %d parameters in %d bytes",
                             CONFIG_PARAMETERS_MAX, BASE_CONF_LINE_MAX);
}
