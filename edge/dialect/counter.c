/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/counter.h"

#include "edge/dialect/counted_content.h"
#include "edge/dialect/embeddings.h"
#include "edge/dialect/gemini.h"
#include "edge/dialect/prefix.h"
#include "edge/target/path.h"
#include "proto/text/each.h"

#include <sodium.h>
#include <sys/param.h>

#define FIELDS(...) ((const char *const[]){__VA_ARGS__, NULL})

static const struct edge_token_counter anthropic = {
    .path = "/messages/count_tokens",
    .fields = FIELDS("messages", "system", "tools", "tool_choice", "thinking", "output_config",
                     "output_format", "context_management", "anthropic_version"),
    .open = "{",
    .close = "}",
    .model_prefix = "",
    .result = "input_tokens",
    .refuses_search = true,
};
static const struct edge_token_counter openai = {
    .path = "/responses/input_tokens",
    .fields = FIELDS("input", "instructions", "tools", "tool_choice", "parallel_tool_calls",
                     "personality", "previous_response_id", "reasoning", "text", "truncation"),
    .open = "{",
    .close = "}",
    .model_prefix = "",
    .result = "input_tokens",
};
static const struct edge_token_counter openai_content = {
    .path = "/responses/input_tokens",
    .open = "{",
    .close = "}",
    .model_prefix = "",
    .result = "input_tokens",
    .is_partial = true,
};
static const struct edge_token_counter gemini = {
    .action = ":countTokens",
    .fields = FIELDS("contents", "systemInstruction", "tools", "toolConfig", "generationConfig"),
    .open = "{\"generateContentRequest\":{",
    .close = "}}",
    .model_prefix = "models/",
    .result = "totalTokens",
};
static const struct edge_token_counter vertex = {
    .action = ":countTokens",
    .fields = FIELDS("contents", "systemInstruction", "tools", "generationConfig"),
    .open = "{",
    .close = "}",
    .result = "totalTokens",
};
static const struct edge_token_counter gemini_content = {
    .action = ":countTokens",
    .open = "{",
    .close = "}",
    .result = "totalTokens",
    .is_partial = true,
};
static const struct edge_token_counter gemini_embeddings = {
    .action = ":countTokens",
    .open = "{",
    .close = "}",
    .result = "totalTokens",
    .of_embeddings = true,
};
static const struct edge_token_counter bedrock = {
    .open = "{\"input\":{\"invokeModel\":{\"body\":\"",
    .close = "\"}}}",
    .result = "inputTokens",
};

/* ---- the choice ---- */

/* Returns whether a count can bound the input of the first round. Searches and stored context
 * keep their own bounds. */
static bool is_countable(const struct edge_call *call)
{
    const struct edge_parts *parts = &call->parts;
    if (!call->bounds_output || call->unbounded != NULL)
        return false;
    if (parts->hosted > parts->searches || parts->by_search || parts->by_maps ||
        parts->n_others > 0)
        return false;
    return !parts->outside;
}

/* Gemini's counter is in its own API, which Google serves beside Chat Completions. Vertex's counter
 * refuses the models for embeddings. */
static const struct edge_token_counter *counter_of_embeddings(const struct edge_provider *p)
{
    if (p->kind->gemini_apart && edge_provider_speaks(p, "/gemini/"))
        return &gemini_embeddings;
    return NULL;
}

static const struct edge_token_counter *counter_of_chat(const struct edge_provider *p)
{
    if (p->kind->gemini_apart && (p->counters & EDGE_COUNTS_GEMINI) != 0)
        return edge_provider_speaks(p, "/gemini/") ? &gemini_content : NULL;
    if ((p->counters & EDGE_COUNTS_RESPONSES) != 0 && edge_provider_speaks(p, openai_content.path))
        return &openai_content;
    return NULL;
}

const struct edge_token_counter *edge_counter_of(const struct edge_call *call,
                                                 const struct edge_route *route)
{
    const struct edge_provider *p = route->provider;
    if (p->counters == 0)
        return NULL;
    if (edge_call_embeds_text(call) && call->unbounded == NULL)
        return counter_of_embeddings(p);
    if (!is_countable(call))
        return NULL;
    const struct edge_dialect *upstream = edge_call_upstream(call, route);
    if (upstream->action != NULL && (p->counters & EDGE_COUNTS_GEMINI) != 0)
        return p->kind->layout == EDGE_LAYOUT_VERTEX ? &vertex : &gemini;
    if (upstream->schema == EDGE_SCHEMA_INTERACTIONS && (p->counters & EDGE_COUNTS_GEMINI) != 0)
        return &gemini_content;
    const bool names_stored = call->previous[0] != '\0' || call->kept_item[0] != '\0';
    if (upstream->schema == EDGE_SCHEMA_RESPONSES && (p->counters & EDGE_COUNTS_RESPONSES) != 0)
        return names_stored && !call->counts_ids ? &openai_content : &openai;
    if (upstream->schema == EDGE_SCHEMA_CHAT)
        return counter_of_chat(p);
    if (upstream->schema != EDGE_SCHEMA_MESSAGES || (p->counters & EDGE_COUNTS_MESSAGES) == 0)
        return NULL;
    if (p->layout != EDGE_LAYOUT_BEDROCK)
        return &anthropic;
    /* The host bedrock-runtime counts only requests for InvokeModel. */
    if (edge_path_invokes(p, upstream->upstream_path, edge_route_model(route, call->model)))
        return &bedrock;
    return NULL;
}

/* ---- the request ---- */

enum treatment { SEND, SEND_OWN_TOOLS, SEND_UNSIGNED, IGNORE, COUNT_BYTES };

/* `quoted` is a field's name as the body has it, perhaps with escapes. */
static enum treatment treatment_of(const struct edge_token_counter *counter, bool hides_search,
                                   const char *quoted, size_t n)
{
    static const char *const unread[] = {"include", "safetySettings", "speed", "inference_geo",
                                         NULL};
    enum treatment treatment = COUNT_BYTES;
    yyjson_doc *doc = yyjson_read(quoted, n, 0);
    yyjson_val *name = yyjson_doc_get_root(doc);
    if (hides_search && yyjson_equals_str(name, "tools"))
        treatment = SEND_OWN_TOOLS;
    else if (hides_search && yyjson_equals_str(name, "tool_choice")) /* It may name the search. */
        treatment = COUNT_BYTES;
    else if (counter->action != NULL && yyjson_equals_str(name, "contents"))
        treatment = SEND_UNSIGNED;
    else if (edge_gemini_is_among(name, counter->fields))
        treatment = SEND;
    else if (edge_prefix_ignores(name) || edge_json_among(name, unread))
        treatment = IGNORE;
    yyjson_doc_free(doc);
    return treatment;
}

static bool put_model(const struct edge_token_counter *counter, const char *model,
                      struct base_buf *out)
{
    return edge_buf_put(out, "\"model\":\"") && edge_buf_put(out, counter->model_prefix) &&
           edge_json_escape(out, proto_str_of(model)) == 0 && edge_buf_put(out, "\"");
}

/* Adds the field `tools` without those for web search. `list` is the text of its value. */
static bool put_own_tools(const char *list, size_t n, struct base_buf *out, int64_t *unseen)
{
    static const char *const searches[] = {"web_search_", NULL};
    struct edge_span item = {0};
    const char *comma = "";
    yyjson_doc *doc = edge_json_parse(list, n);
    yyjson_val *tools = yyjson_doc_get_root(doc);
    bool ok = yyjson_is_arr(tools) && edge_buf_put(out, "\"tools\":[");
    JSON_EACH_ITEM (tool, tools) {
        item = edge_item_next(list, n, item.end);
        const size_t bytes = item.end - item.at;
        if (edge_json_begins(yyjson_obj_get(tool, "type"), searches)) {
            *unseen += (int64_t)bytes;
            continue;
        }
        ok = ok && edge_buf_put(out, comma) && base_buf_add(out, list + item.at, bytes) == 0;
        comma = ",";
    }
    yyjson_doc_free(doc);
    return ok && edge_buf_put(out, "]");
}

/* Returns the place of a field's value, or an empty span. The object begins at text[at]. */
static struct edge_span place_of(const char *text, size_t n, size_t at, yyjson_val *object,
                                 const char *name)
{
    struct edge_members members;
    const int i = edge_gemini_member_of(object, name);
    if (i < 0 || !edge_members_find(text, n, at, &members))
        return (struct edge_span){0};
    return members.value[i];
}

/* Adds the field `contents` with a placeholder for each thought signature. Gemini bills the thoughts
 * in a signature as input, and its counter may or may not count them. So the counter gets none, and
 * they are held by their size. */
static bool put_unsigned(const char *list, size_t n, struct base_buf *out, int64_t *signature_bytes)
{
    static const char placeholder[] = "\"" EDGE_NO_SIGNATURE "\"";
    struct edge_span turn = {0};
    size_t copied = 0;
    yyjson_doc *doc = edge_json_parse(list, n);
    bool ok = doc != NULL && edge_buf_put(out, "\"contents\":");
    JSON_EACH_ITEM (content, yyjson_doc_get_root(doc)) {
        turn = edge_item_next(list, n, turn.end);
        struct edge_span item = {.end = place_of(list, n, turn.at, content, "parts").at};
        if (item.end == 0)
            continue;
        JSON_EACH_ITEM (part, edge_gemini_get(content, "parts")) {
            item = edge_item_next(list, n, item.end);
            const struct edge_span signature = place_of(list, n, item.at, part, "thoughtSignature");
            const size_t bytes = signature.end - signature.at;
            if (bytes < sizeof placeholder)
                continue;
            *signature_bytes += (int64_t)bytes;
            ok = ok && base_buf_add(out, list + copied, signature.at - copied) == 0 &&
                 edge_buf_put(out, placeholder);
            copied = signature.end;
        }
    }
    yyjson_doc_free(doc);
    return ok && base_buf_add(out, list + copied, n - copied) == 0;
}

static bool put_fields(const struct edge_token_counter *counter, bool hides_search,
                       struct proto_str body, struct base_buf *out, struct edge_unseen *unseen)
{
    struct edge_members fields;
    const char *comma = counter->model_prefix != NULL ? "," : "";
    if (!edge_members_find(body.p, body.n, edge_json_skip_blanks(body.p, body.n, 0), &fields))
        return false;
    for (size_t i = 0; i < fields.n; i++) {
        const struct edge_span name = fields.name[i], value = fields.value[i];
        const size_t bytes = value.end - name.at;
        const enum treatment treatment =
            treatment_of(counter, hides_search, body.p + name.at, name.end - name.at);
        if (treatment == COUNT_BYTES)
            unseen->tokens += (int64_t)bytes;
        if (treatment == COUNT_BYTES || treatment == IGNORE)
            continue;
        if (!edge_buf_put(out, comma))
            return false;
        if (treatment == SEND && base_buf_add(out, body.p + name.at, bytes) < 0)
            return false;
        if (treatment == SEND_OWN_TOOLS &&
            !put_own_tools(body.p + value.at, value.end - value.at, out, &unseen->tokens))
            return false;
        if (treatment == SEND_UNSIGNED &&
            !put_unsigned(body.p + value.at, value.end - value.at, out, &unseen->signature_bytes))
            return false;
        comma = ",";
    }
    return true;
}

static bool put_base64(struct proto_str body, struct base_buf *out)
{
    const size_t with_nul = sodium_base64_encoded_len(body.n, sodium_base64_VARIANT_ORIGINAL);
    if (base_buf_reserve(out, with_nul) < 0)
        return false;
    sodium_bin2base64(out->base + out->end, with_nul, (const unsigned char *)body.p, body.n,
                      sodium_base64_VARIANT_ORIGINAL);
    out->end += with_nul - 1;
    return true;
}

/* Returns the most tokens of so many bytes of the body, without the files that need a count.
 * parts.tokens takes the files' bytes off. */
static int64_t bound_beside_files(const struct edge_call *call, int64_t bytes)
{
    return MAX(bytes + call->parts.tokens + call->parts.longer + call->image_tokens, 0);
}

static bool put_content(const struct edge_token_counter *counter, const struct edge_call *call,
                        struct proto_str body, struct base_buf *out, int64_t *counted_bytes)
{
    if (call->dialect->schema == EDGE_SCHEMA_INTERACTIONS)
        return edge_counted_interaction_write(body, out, counted_bytes);
    if (counter == &gemini_content)
        return edge_counted_contents_write(body, out, counted_bytes);
    /* A response that names stored ids is never translated, and any other body is a chat. */
    const bool is_chat = call->previous[0] == '\0' && call->kept_item[0] == '\0';
    return edge_buf_put(out, ",") && edge_counted_input_write(body, is_chat, out, counted_bytes);
}

bool edge_counter_write(const struct edge_token_counter *counter, const struct edge_call *call,
                        const char *model, struct proto_str body, struct base_buf *out,
                        struct edge_unseen *unseen)
{
    const struct edge_parts *parts = &call->parts;
    *unseen = (struct edge_unseen){.tokens = parts->hosted > 0 ? EDGE_COUNT_SEARCH_TOKENS : 0};
    if (!edge_buf_put(out, counter->open))
        return false;
    if (counter->model_prefix != NULL && !put_model(counter, model, out))
        return false;
    if (counter->of_embeddings)
        return edge_counted_embeddings_write(body, out, &unseen->tokens) &&
               edge_buf_put(out, counter->close);
    if (counter->is_partial) {
        int64_t counted_bytes;
        if (!put_content(counter, call, body, out, &counted_bytes))
            return false;
        unseen->tokens += bound_beside_files(call, body.n - counted_bytes);
        return edge_buf_put(out, counter->close);
    }
    if (counter->fields == NULL)
        return put_base64(body, out) && edge_buf_put(out, counter->close);
    const bool hides_search = counter->refuses_search && parts->hosted > 0;
    return put_fields(counter, hides_search, body, out, unseen) &&
           edge_buf_put(out, counter->close);
}

/* ---- the response ---- */

int64_t edge_counter_read(const struct edge_token_counter *counter, struct proto_str response)
{
    int64_t tokens = 0;
    yyjson_doc *doc = edge_json_parse(response.p, response.n);
    const bool ok =
        edge_json_count(yyjson_obj_get(yyjson_doc_get_root(doc), counter->result), &tokens);
    yyjson_doc_free(doc);
    if (!ok || tokens == 0 || tokens > EDGE_TOKENS_MAX)
        return 0;
    if (counter->of_embeddings) /* The fixed margin would be many times the bill of a query. */
        return tokens + tokens * EDGE_COUNT_MARGIN_PERCENT / 100;
    return tokens + (tokens * EDGE_COUNT_MARGIN_PERCENT + 99) / 100 + EDGE_COUNT_MARGIN_TOKENS;
}

/* Thoughts are about the rest of the request, so a signature is taken to be as dense as that. But it
 * holds at least a token for TOKEN_BYTES, which the base64 of ordinary text does not reach. */
int64_t edge_unseen_tokens(const struct edge_unseen *unseen, int64_t counted, size_t bytes)
{
    enum { TOKEN_BYTES = 4 };
    const int64_t size = unseen->signature_bytes;
    const int64_t as_dense = size * MIN(counted, (int64_t)bytes) / (int64_t)MAX(bytes, 1);
    return unseen->tokens + MAX(as_dense, size / TOKEN_BYTES);
}
