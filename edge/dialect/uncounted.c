/* SPDX-License-Identifier: Apache-2.0
 * The counts that reports are known to have, as a tree, and the walk that compares a report with it.
 */
#include "edge/dialect/uncounted.h"

#include "edge/base/novelty.h"
#include "edge/dialect/json.h"
#include "proto/base/log.h"
#include "proto/base/str.h"
#include "proto/text/each.h"

#include <stdio.h>

enum { DEPTH_MAX = 8 }; /* a deeper object or list is named as a whole */

/* A field of a report. A list of them ends with a NULL name. */
struct known {
    const char *name;           /* A leading * stands for any text. */
    const struct known *fields; /* of an object; NULL: it is a number */
};

/* clang-format off */
#define NUMBER(name) {name, NULL}
#define END {NULL, NULL}

static const struct known any[] = {END}; /* nothing in such an object is a count */

static const struct known writes[] = {
    NUMBER("ephemeral_5m_input_tokens"), NUMBER("ephemeral_1h_input_tokens"),
    NUMBER("ttl_30m_tokens"), NUMBER("ttl_12h_tokens"), END};

static const struct known input[] = {
    NUMBER("cached_tokens"), NUMBER("text_tokens"), NUMBER("audio_tokens"), NUMBER("image_tokens"),
    NUMBER("video_tokens"), NUMBER("cache_write_tokens"), NUMBER("cache_creation_tokens"),
    NUMBER("cached_creation_tokens"), NUMBER("cache_creation_input_tokens"),
    {"cache_creation_token_details", writes}, {"cache_creation", writes},
    {"cache_write_tokens_details", writes}, NUMBER("cache_read_input_tokens"), END};

/* Predicted tokens are a part of the completion. */
static const struct known output[] = {
    NUMBER("reasoning_tokens"), NUMBER("thinking_tokens"), NUMBER("text_tokens"),
    NUMBER("audio_tokens"), NUMBER("image_tokens"), NUMBER("accepted_prediction_tokens"),
    NUMBER("rejected_prediction_tokens"), END};

/* A fetch and a search for tools cost only their tokens. */
static const struct known server_tools[] = {
    NUMBER("web_search_requests"), NUMBER("web_fetch_requests"), NUMBER("tool_search_requests"),
    END};

static const struct known xai_tools[] = {NUMBER("web_search_calls"), END};

static const struct known perplexity_tools[] = {{"search_web", any}, {"web_search", any}, END};

static const struct known attempt[] = {
    NUMBER("input_tokens"), NUMBER("output_tokens"), NUMBER("cache_read_input_tokens"),
    NUMBER("cache_creation_input_tokens"), {"cache_creation", writes},
    {"output_tokens_details", output}, END};

static const struct known iterations[] = {
    {"message", attempt}, {"fallback_message", attempt}, {"compaction", attempt},
    {"advisor_message", attempt}, END};

/* The usual fields stand first, because the search is linear. */
static const struct known usage[] = {
    NUMBER("prompt_tokens"), NUMBER("completion_tokens"), NUMBER("total_tokens"),
    NUMBER("input_tokens"), NUMBER("output_tokens"), NUMBER("cache_read_input_tokens"),
    NUMBER("cache_creation_input_tokens"), {"cache_creation", writes},
    {"prompt_tokens_details", input}, {"completion_tokens_details", output},
    {"input_tokens_details", input}, {"output_tokens_details", output},
    {"prompt_token_details", input}, {"input_token_details", input},
    {"server_tool_use", server_tools}, {"server_tool_use_details", server_tools},
    {"server_side_tool_usage_details", xai_tools}, {"iterations", iterations},
    NUMBER("prompt_cache_hit_tokens"), NUMBER("cached_tokens"), NUMBER("num_cached_tokens"),
    NUMBER("cache_write_tokens"), NUMBER("reasoning_tokens"), NUMBER("seconds"),
    NUMBER("prompt_audio_seconds"), NUMBER("search_units"), {"cost", any},
    {"tool_calls_details", perplexity_tools},
    /* These repeat other counts, or are times and sums of money. */
    NUMBER("prompt_cache_miss_tokens"), NUMBER("num_server_side_tools_used"), NUMBER("queue_time"),
    NUMBER("prompt_time"), NUMBER("completion_time"), NUMBER("total_time"),
    NUMBER("cost_in_usd_ticks"), NUMBER("estimated_cost"), {"cost_details", any},
    {"pydantic_ai_gateway", any}, {"context_details", any}, {"latency_checkpoint", any}, END};

static const struct known searches[] = {NUMBER("num_requests"), END};
static const struct known image_tool[] = {
    NUMBER("input_tokens"), NUMBER("output_tokens"), NUMBER("total_tokens"),
    {"input_tokens_details", input}, {"output_tokens_details", output}, END};
static const struct known tools[] = {{"web_search", searches}, {"image_gen", image_tool}, END};

static const struct known tokens[] = {NUMBER("tokenCount"), END};
static const struct known read_kinds[] = {
    {"TEXT", tokens}, {"IMAGE", tokens}, {"AUDIO", tokens}, {"VIDEO", tokens}, {"DOCUMENT", tokens},
    {"MODALITY_UNSPECIFIED", tokens}, {"", tokens}, END};
static const struct known written_kinds[] = {
    {"TEXT", tokens}, {"IMAGE", tokens}, {"AUDIO", tokens}, {"MODALITY_UNSPECIFIED", tokens},
    {"", tokens}, END};
static const struct known gemini[] = {
    NUMBER("promptTokenCount"), NUMBER("candidatesTokenCount"), NUMBER("totalTokenCount"),
    NUMBER("thoughtsTokenCount"), NUMBER("cachedContentTokenCount"),
    NUMBER("toolUsePromptTokenCount"), {"promptTokensDetails", read_kinds},
    {"promptTokenDetails", read_kinds}, {"cacheTokensDetails", read_kinds},
    {"toolUsePromptTokensDetails", read_kinds}, {"candidatesTokensDetails", written_kinds}, END};

static const struct known read_modalities[] = {
    {"text", any}, {"image", any}, {"audio", any}, {"video", any}, {"document", any}, END};
static const struct known written_modalities[] = {{"text", any}, {"image", any}, {"audio", any}, END};
static const struct known groundings[] = {{"google_search", any}, {"google_maps", any}, END};
static const struct known interaction[] = {
    NUMBER("total_input_tokens"), NUMBER("total_output_tokens"), NUMBER("total_tokens"),
    NUMBER("total_thought_tokens"), NUMBER("total_cached_tokens"), NUMBER("total_tool_use_tokens"),
    {"input_tokens_by_modality", read_modalities}, {"cached_tokens_by_modality", read_modalities},
    {"tool_use_tokens_by_modality", read_modalities},
    {"output_tokens_by_modality", written_modalities}, {"grounding_tool_count", groundings},
    /* These repeat other counts, or include Google's own prompt, which is in no total. */
    NUMBER("initial_input_tokens"), NUMBER("raw_prompt_token"),
    {"*model_invocation_token_counts", any}, END};
/* clang-format on */

/* ---- names ---- */

void edge_uncounted_add(struct edge_uncounted *u, const char *first, const char *second)
{
    char name[EDGE_UNCOUNTED_NAME_BYTES + 2];
    (void)snprintf(name, sizeof name - 1, "%s%s", first, second);
    size_t n = strlen(name);
    for (size_t i = 0; i < n; i++)
        name[i] = (char)(name[i] > ' ' && name[i] <= '~' ? name[i] : '?');
    name[n++] = ' ';
    char *at = u->names;
    for (; *at != '\0'; at += strcspn(at, " ") + 1)
        if (strncmp(at, name, n) == 0)
            return;
    if (n < (size_t)(u->names + sizeof u->names - at)) {
        memcpy(at, name, n);
        at[n] = '\0';
    }
}

/* Copies the name at *at, and moves *at to the next one. False: there is none. */
static bool next_name(const char **at, char name[EDGE_UNCOUNTED_NAME_BYTES + 1])
{
    if (**at == '\0')
        return false;
    const size_t n = strcspn(*at, " ");
    memcpy(name, *at, n);
    name[n] = '\0';
    *at += n + 1;
    return true;
}

void edge_uncounted_merge(struct edge_uncounted *u, const struct edge_uncounted *more)
{
    char name[EDGE_UNCOUNTED_NAME_BYTES + 1];
    for (const char *at = more->names; next_name(&at, name);)
        edge_uncounted_add(u, name, "");
}

void edge_uncounted_tell(const struct edge_uncounted *u, const char *provider, const char *model)
{
    char name[EDGE_UNCOUNTED_NAME_BYTES + 1];
    for (const char *at = u->names; next_name(&at, name);)
        if (edge_novelty_count(EDGE_NOVELTY_UNCOUNTED, provider, name))
            base_log(BASE_LOG_WARN, "uncounted", BASE_S("provider", provider), BASE_S("name", name),
                     BASE_S("model", model),
                     BASE_S("hint", "the provider may bill more for this than was charged"), NULL);
}

/* ---- the walk ---- */

/* The way from a value up to its report. */
struct step {
    const struct step *above;
    const char *name;
    unsigned depth;
    bool any_spelling; /* Google's token_count is tokenCount, too */
};

/* NULL: the step's name is not among the fields. */
static const struct known *find(const struct known *fields, const struct step *s)
{
    for (; fields != NULL && fields->name != NULL; fields++) {
        if (fields->name[0] == '*' && base_ends_with(s->name, fields->name + 1))
            return fields;
        if (fields->name[0] == s->name[0] &&
            (strcmp(fields->name, s->name) == 0 ||
             (s->any_spelling && edge_key_is_snake_case(proto_str_of(s->name), fields->name))))
            return fields;
    }
    return NULL;
}

static void add_path(struct edge_uncounted *u, const struct step *last)
{
    char path[EDGE_UNCOUNTED_NAME_BYTES + 1] = "";
    for (unsigned depth = 0; depth <= last->depth; depth++) {
        const struct step *s = last;
        const size_t n = strlen(path);
        while (s->depth > depth)
            s = s->above;
        if (s->name[0] != '\0')
            (void)snprintf(path + n, sizeof path - n, "%s%s", n > 0 ? "." : "", s->name);
    }
    edge_uncounted_add(u, path, "");
}

/* Numbers are raw text. A digit of the exponent does not make one more than zero. */
static bool is_above_zero(const char *number)
{
    while (*number == '0' || *number == '.')
        number++;
    return *number >= '1' && *number <= '9';
}

/* An item of a list goes by its type or its modality, as if that were its name. */
static const char *name_of_item(yyjson_val *item)
{
    const char *name = yyjson_get_str(yyjson_obj_get(item, "type"));
    name = name != NULL ? name : yyjson_get_str(yyjson_obj_get(item, "modality"));
    return name != NULL ? name : "";
}

static void walk(struct edge_uncounted *u, const struct known *fields, const struct step *s,
                 yyjson_val *container);

/* among: the known fields of the object or list that has this value; NULL: it has none. */
static inline void visit(struct edge_uncounted *u, const struct known *among, const struct step *s,
                         yyjson_val *value)
{
    const bool counts = yyjson_is_raw(value) && is_above_zero(yyjson_get_raw(value));
    if (!counts && !yyjson_is_ctn(value))
        return;
    const struct known *known = find(among, s);
    const struct known *fields = known != NULL ? known->fields : NULL;
    if (fields == any || (counts && known != NULL && fields == NULL))
        return;
    if (counts || s->depth == DEPTH_MAX)
        add_path(u, s);
    else
        walk(u, fields, s, value);
}

static void walk(struct edge_uncounted *u, const struct known *fields, const struct step *s,
                 yyjson_val *container)
{
    struct step next = {s, "", s->depth + 1, s->any_spelling};
    JSON_EACH_FIELD (key, item, container) {
        next.name = yyjson_get_str(key);
        visit(u, fields, &next, item);
    }
    JSON_EACH_ITEM (item, container) {
        next.name = name_of_item(item);
        visit(u, fields, &next, item);
    }
}

void edge_uncounted_find(struct edge_uncounted *u, enum edge_report kind, yyjson_val *report)
{
    static const struct known reports[] = {[EDGE_REPORT_USAGE] = {"usage", usage},
                                           [EDGE_REPORT_TOOLS] = {"tool_usage", tools},
                                           [EDGE_REPORT_GEMINI] = {"usageMetadata", gemini},
                                           [EDGE_REPORT_INTERACTION] = {"usage", interaction},
                                           END};
    if (yyjson_is_obj(report))
        walk(u, reports[kind].fields,
             &(struct step){NULL, reports[kind].name, 0, kind == EDGE_REPORT_GEMINI}, report);
}
