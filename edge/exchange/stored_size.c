/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/stored_size.h"

#include "edge/dialect/interactions.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/stored_tag.h"
#include "proto/text/each.h"
#include "proto/wire/hash.h"

#include <sys/param.h>

/* A call holds the window for this, if an item's id has no bound. */
static const char ITEM[] = "an item that the provider keeps";

/* ---- ids ---- */

static struct exchange_reader reader_of(const struct edge_exchange *x)
{
    return exchange_reader_of(&x->request.call, x->request.route);
}

static uint32_t stated_context(const struct edge_exchange *x, struct proto_str id)
{
    return exchange_id_context(id, x->request.route->provider);
}

/* An id includes its tail, so no other organisation can name its size. */
static uint64_t tag_of(struct proto_str id)
{
    struct proto_hash hash;
    proto_sha256_of(id.p, id.n, &hash);
    return base_get_be(hash.b, sizeof(uint64_t));
}

static struct exchange_size known_size(const struct edge_exchange *x, struct proto_str id)
{
    struct exchange_size size = {.tag = tag_of(id)};
    size.context = (uint32_t)edge_billed_tokens(x->ctx->billed, size.tag);
    if (size.context != 0)
        size.history = (uint32_t)edge_billed_tokens(x->ctx->billed, ~size.tag);
    return size;
}

static struct exchange_stored previous_of(const struct edge_exchange *x)
{
    const struct exchange_reader reader = reader_of(x);
    const struct proto_str id = proto_str_of(x->request.call.previous);
    return exchange_stored_of(&reader, stated_context(x, id), known_size(x, id));
}

/* ---- what a call leaves at the provider ---- */

static bool is_interaction(const struct edge_call *call)
{
    return call->dialect->schema == EDGE_SCHEMA_INTERACTIONS;
}

static bool holds_window(const struct edge_exchange *x)
{
    const struct edge_bound *b = &x->money.bound;
    return x->request.call.parts.windows > 0 && (!b->counted || b->truncates);
}

/* Returns the most tokens of one item of a call that holds the window, or 0 if they are unknown. */
static int64_t largest_input_item(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    const struct edge_parts *parts = &call->parts;
    if (parts->windowed != call->dialect->previous_field || call->kept_item[0] != '\0')
        return 0;
    const struct exchange_stored previous = previous_of(x);
    if (previous.tokens == 0)
        return 0;
    const int64_t sent = (int64_t)call->body_len + parts->tokens + parts->longer;
    return MAX(exchange_largest_item(&previous), sent + call->image_tokens);
}

/* The provider drops whole items until the rest fits the window. So it has dropped none if neither
 * the reported input nor any item fills half of that. */
static bool may_have_truncated(const struct edge_exchange *x)
{
    const struct edge_bound *b = &x->money.bound;
    if (!b->truncates)
        return false;
    if (!holds_window(x))
        return b->input_tokens >= b->window;
    struct proto_units units;
    edge_usage_units(&x->reply.meter.usage, &units);
    const int64_t item = largest_input_item(x);
    return item == 0 || MAX(item, edge_units_input(&units)) >= b->window / 2;
}

/* The provider also keeps what it has left out of the input, and may fetch a URL again. */
static bool keeps_unknown_input(const struct edge_exchange *x)
{
    const struct edge_parts *parts = &x->request.call.parts;
    return may_have_truncated(x) || parts->unbounded != NULL ||
           (holds_window(x) && parts->outside && !exchange_holds_window_for_id(x));
}

/* Returns the reported output, or 0 unless the report has both input and output. */
static int64_t reported_output(const struct edge_usage *usage)
{
    struct proto_units units;
    edge_usage_units(usage, &units);
    return edge_units_input(&units) > 0 ? edge_units_output(&units) : 0;
}

/* Returns the size of the response by its report, or 0 if the report does not tell it.
 *
 * No report counts what Maps has found or an image that a tool has made. Sound and video have
 * higher prices than text. OpenAI's report may lack a summary, or what a search has found. Google
 * does not bill the results of Search as later input (its guide to combining tools). */
static int64_t reported_size(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    const struct edge_usage *u = &x->reply.meter.usage;
    if (reported_output(u) == 0 || keeps_unknown_input(x) || u->images > 0)
        return 0;
    if (is_interaction(call) && u->maps + u->audio_input + u->audio_output + u->video_input > 0)
        return 0;
    struct proto_units units;
    edge_usage_units(u, &units);
    const int64_t allowed = call->uncaps_tools ? EDGE_OPEN_TOOLS_MAX : call->parts.hosted;
    const int64_t unreported = MIN(u->fetches, allowed) * call->parts.found;
    return edge_units_input(&units) + edge_units_output(&units) + unreported + call->extra_output;
}

/* Returns the most that the call's bound allows, or 0 if only the window bounds the response. */
static int64_t largest_size(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    const struct edge_parts *parts = &call->parts;
    const struct edge_bound *b = &x->money.bound;
    if (holds_window(x) || keeps_unknown_input(x) || parts->image_calls > 0)
        return 0;
    if (call->unbounded != NULL || call->amends.no_bound || call->uncaps_tools)
        return 0;
    if (is_interaction(call) && (parts->by_maps || parts->audio_in || parts->audio_out))
        return 0;
    return b->round_input + parts->hosted * parts->found + b->most_output + call->extra_output;
}

static int64_t add_reasoning(int64_t a, int64_t b)
{
    return a == EXCHANGE_OPAQUE || b == EXCHANGE_OPAQUE ? EXCHANGE_OPAQUE : a + b;
}

/* Returns the most tokens of reasoning that the call's input has, whether or not the model reads
 * them. A part that holds the window is a file, or is unknown. */
static int64_t input_reasoning(const struct edge_exchange *x)
{
    const struct edge_parts *parts = &x->request.call.parts;
    if (parts->images > 0 || parts->audio_in || parts->windows > 0)
        return EXCHANGE_OPAQUE;
    return add_reasoning(x->turns.stored_reasoning, parts->sealed_bytes);
}

/* Returns the same for the whole conversation, by the report. */
static int64_t reported_reasoning(const struct edge_exchange *x)
{
    const struct edge_usage *u = &x->reply.meter.usage;
    if (u->image_input + u->image_output > 0)
        return EXCHANGE_OPAQUE;
    return add_reasoning(input_reasoning(x), u->reasoning);
}

/* A stream's ids come before its report, and must not change. */
static int64_t size_when_signed(const struct edge_exchange *x)
{
    if (x->reply.mode != RELAY_STREAM && reported_output(&x->reply.meter.usage) > 0)
        return reported_size(x);
    return largest_size(x);
}

/* A response that is read again has the ids that it had. */
uint32_t exchange_answer_context(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    if (call->dialect->by_id)
        return stated_context(x, proto_str_of(call->previous));
    if (!x->money.bound.tells_context)
        return 0;
    const struct exchange_reader reader = reader_of(x);
    return exchange_context_for_ids(&reader, size_when_signed(x), input_reasoning(x));
}

/* ---- sizes ---- */

/* The table has one number for each tag, so a history is kept under the inverted tag. */
static void keep(const struct edge_exchange *x, uint64_t tag, uint32_t number)
{
    const struct edge_billed_call bill = {.n = 1, .prefixes[0].tag = tag};
    edge_billed_learn(x->ctx->billed, &bill, number);
}

void exchange_size_keep(const struct edge_exchange *x, struct exchange_size size)
{
    keep(x, ~size.tag, size.history);
    keep(x, size.tag, size.context);
}

/* Returns the size of an item of the output, or 0 if the report does not tell it. Any item that the
 * model has not written may have what a hosted tool has found. */
static int64_t item_size(const struct edge_exchange *x, yyjson_val *item)
{
    static const char *const written[] = {"message", "reasoning", "function_call",
                                          "custom_tool_call", NULL};
    const struct edge_call *call = &x->request.call;
    const struct edge_usage *u = &x->reply.meter.usage;
    const int64_t output = reported_output(u);
    if (output == 0 || edge_json_among(yyjson_obj_get(item, "type"), written))
        return output;
    if (call->parts.unbounded != NULL || u->images > 0)
        return 0;
    const int64_t most = output + call->parts.found + call->extra_output;
    const int64_t whole = reported_size(x);
    return whole > 0 ? MIN(most, whole) : most;
}

/* An id with another context is one that the request has named, and is not new. */
static void learn_size(struct edge_exchange *x, uint32_t stated, yyjson_val *owner, int64_t tokens)
{
    const struct proto_str id = edge_json_text(owner, "id");
    if (edge_id_tail(id) == NULL || stated_context(x, id) != stated)
        return;
    const struct exchange_reader reader = reader_of(x);
    struct exchange_size size = exchange_size_of(&reader, tokens, reported_reasoning(x));
    if (size.context == 0)
        return;
    size.tag = tag_of(id);
    exchange_size_keep(x, size);
    if (base_buf_add(&x->turns.new_sizes, &size, sizeof size) < 0)
        base_buf_close(&x->turns.new_sizes); /* Other edges then hold the ids' bounds. */
}

void exchange_sizes_learn(struct edge_exchange *x, struct proto_str text)
{
    const struct edge_call *call = &x->request.call;
    const struct edge_meter *meter = &x->reply.meter;
    const bool is_event = x->reply.mode == RELAY_STREAM;
    if (call->dialect->by_id || !x->money.bound.tells_context)
        return;
    if (meter->failed || meter->opens || (is_event && !meter->done))
        return;
    yyjson_doc *doc = edge_json_parse(text.p, text.n);
    yyjson_val *response = yyjson_doc_get_root(doc);
    if (is_event)
        response = yyjson_obj_get(response, is_interaction(call) ? "interaction" : "response");
    const uint32_t stated = exchange_answer_context(x);
    learn_size(x, stated, response, reported_size(x));
    unsigned n = 0;
    JSON_EACH_ITEM (item, yyjson_obj_get(response, "output")) {
        if (n++ < EXCHANGE_SIZED_ITEMS_MAX)
            learn_size(x, stated, item, item_size(x, item));
    }
    yyjson_doc_free(doc);
}

/* ---- what a call names ---- */

/* Returns the item's id, or an empty text if the item comes with its content. */
static struct proto_str kept_id(const struct edge_call *call, yyjson_val *item)
{
    if (call->kept_item[0] == '\0' || !edge_item_is_kept(item))
        return proto_str_of("");
    return edge_json_text(item, "id");
}

/* `tags` is a ring of `most` places, into which *n tags were written so far. */
static void add_if_missing(const struct edge_exchange *x, struct proto_str id, uint64_t *tags,
                           size_t most, size_t *n)
{
    if (edge_id_tail(id) == NULL)
        return;
    const struct exchange_size size = known_size(x, id);
    if (size.history == 0)
        tags[(*n)++ % most] = size.tag;
}

static void reverse(uint64_t *tags, size_t n)
{
    for (size_t i = 0; i < n / 2; i++) {
        const uint64_t tag = tags[i];
        tags[i] = tags[n - 1 - i];
        tags[n - 1 - i] = tag;
    }
}

size_t exchange_sizes_missing(const struct edge_exchange *x, uint64_t *tags, size_t most)
{
    const struct edge_call *call = &x->request.call;
    size_t n = 0;
    JSON_EACH_ITEM (item, yyjson_obj_get(call->root, "input"))
        add_if_missing(x, kept_id(call, item), tags, most, &n);
    add_if_missing(x, proto_str_of(call->previous), tags, most, &n);
    const size_t next = n % most;
    reverse(tags, next);
    if (n >= most)
        reverse(tags + next, most - next);
    return MIN(n, most);
}

static void hold_window(struct edge_parts *parts, const char *what)
{
    if (parts->windows == 0)
        edge_parts_window(parts, what);
    parts->outside = true;  /* A count of the call's files would lack this context. */
    parts->audio_in = true; /* It may have sound, even if those files have none. */
}

/* An interaction that has paused keeps its tools, even if the call that resumes it names none. */
static void inherit_grounding(struct edge_exchange *x)
{
    struct edge_call *call = &x->request.call;
    if (!is_interaction(call) || !edge_interaction_resumes(call->root))
        return;
    exchange_context_add_grounding(stated_context(x, proto_str_of(call->previous)), &call->parts);
}

/* OpenAI's counter reads what an id stands for, but that of another server may skip it. */
static bool can_count_ids(const struct edge_exchange *x)
{
    return (x->request.route->provider->kind->counters & EDGE_COUNTS_RESPONSES) != 0;
}

/* Holds the window for a conversation of which the provider keeps all, unless a count replaces it. */
static void count_previous(struct edge_exchange *x)
{
    struct edge_call *call = &x->request.call;
    const bool outside = call->parts.outside;
    hold_window(&call->parts, call->dialect->previous_field);
    if (can_count_ids(x))
        call->parts.outside = outside;
}

/* Returns the tokens of the conversation that the call continues, or 0 if it holds the window. */
static int64_t previous_tokens(struct edge_exchange *x)
{
    struct edge_call *call = &x->request.call;
    const struct exchange_stored stored = previous_of(x);
    x->turns.stored_reasoning = stored.reasoning;
    if (stored.tokens == 0) {
        hold_window(&call->parts, call->dialect->previous_field);
        return 0;
    }
    /* The model is probably the same, so the factor for text is enough at Gemini, which has no
     * setting for earlier reasoning. A model without a known window could otherwise never go on. */
    if (stored.match == EXCHANGE_UNCHECKED && (is_interaction(call) || x->money.bound.window == 0))
        return exchange_text_tokens(&stored);
    /* The bound in a stream's id has the whole output limit, which a count corrects. */
    const bool has_size = known_size(x, proto_str_of(call->previous)).context != 0;
    if (!has_size || stored.match != EXCHANGE_SAME_READER)
        call->counts_ids |= can_count_ids(x);
    const int64_t tokens = exchange_conversation_tokens(&stored);
    if (tokens == 0)
        count_previous(x);
    return tokens;
}

/* An item is output of the model, so it has no media, and its size includes its reasoning. The bounds
 * in the ids of items add up to many times the conversation, which a count corrects. */
static int64_t item_tokens(struct edge_exchange *x, const struct exchange_reader *reader,
                           struct proto_str id)
{
    struct edge_call *call = &x->request.call;
    const struct exchange_size size = known_size(x, id);
    const struct exchange_stored stored = exchange_stored_of(reader, stated_context(x, id), size);
    const int64_t tokens = exchange_text_tokens(&stored);
    if (tokens == 0)
        hold_window(&call->parts, ITEM);
    if (size.context == 0 || tokens > stored.tokens)
        call->counts_ids |= can_count_ids(x);
    x->turns.stored_reasoning = add_reasoning(x->turns.stored_reasoning, stored.tokens);
    return tokens;
}

int64_t exchange_stored_tokens(struct edge_exchange *x)
{
    int64_t tokens = 0;
    struct edge_call *call = &x->request.call;
    if (call->dialect->free)
        return 0;
    inherit_grounding(x);
    const struct exchange_reader reader = reader_of(x);
    x->turns.stored_reasoning = 0;
    if (call->previous[0] != '\0')
        tokens = previous_tokens(x);
    JSON_EACH_ITEM (item, yyjson_obj_get(call->root, "input")) {
        const struct proto_str id = kept_id(call, item);
        if (id.n > 0)
            tokens += item_tokens(x, &reader, id);
    }
    if (call->parts.windows > 0 && call->parts.outside)
        return 0;
    return x->money.bound.window > 0 ? MIN(tokens, x->money.bound.window) : tokens;
}

bool exchange_holds_window_for_id(const struct edge_exchange *x)
{
    const char *cause = x->request.call.parts.windowed;
    return cause != NULL && (cause == x->request.call.dialect->previous_field || cause == ITEM);
}
