/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/stored_size.h"

#include "edge/dialect/interactions.h"
#include "edge/exchange/exchange_state.h"
#include "edge/exchange/stored_tag.h"
#include "proto/hash.h"
#include "proto/text/each.h"

#include <sys/param.h>

enum {
    MODEL_BITS = 10,              /* The other bits of a context count its tokens. */
    CONTEXT_TOKENS_MAX = 4194303, /* So many tokens stand for a context without a bound. */
    OTHER_MODEL_FACTOR = 4,       /* Another model may cut the same text into more tokens. */
    /* The lowest of the model's bits is a flag, whose meaning depends on the API. */
    ALL_TURNS_BIT = 1, /* The response has had all earlier reasoning. */
    SEARCH_BIT = 1,    /* The interaction could use Google's Search. */
    MAPS_BIT = 2,      /* The same for Maps. Only a context without a bound has this flag. */
    /* Such a context needs no model, so its other bits can have a rough size. 0: it is unknown. */
    ROUGH_SHIFT = 2,
    ROUGH_MAX = (1 << (MODEL_BITS - ROUGH_SHIFT)) - 1,
    ROUGH_UNIT_TOKENS = 1024,
};
_Static_assert(CONTEXT_TOKENS_MAX == UINT32_MAX >> MODEL_BITS, "a context has 32 bits");

/* A call holds the window for this, if an item's id has no bound. */
static const char ITEM[] = "an item that the provider keeps";

/* ---- contexts ---- */

static uint32_t model_bits(const struct edge_exchange *x)
{
    struct proto_hash hash;
    const char *name = edge_route_model(x->request.route, x->request.call.model);
    proto_sha256_of(name, strlen(name), &hash);
    const uint32_t bits = (uint32_t)base_get_be(hash.b, sizeof(uint32_t)) >> (32 - MODEL_BITS);
    return (bits & ~(uint32_t)ALL_TURNS_BIT) | (x->request.call.all_turns ? ALL_TURNS_BIT : 0);
}

/* Returns 0 if `tokens` is 0 or too high. */
static uint32_t context_with(const struct edge_exchange *x, int64_t tokens)
{
    if (tokens == 0 || tokens >= CONTEXT_TOKENS_MAX)
        return 0;
    return (uint32_t)tokens << MODEL_BITS | model_bits(x);
}

static bool has_bound(uint32_t context)
{
    return context != 0 && context >> MODEL_BITS != CONTEXT_TOKENS_MAX;
}

/* An edge that does not know rough sizes holds the window for the result. */
static uint32_t rough_context(int64_t tokens)
{
    const uint32_t context = (uint32_t)CONTEXT_TOKENS_MAX << MODEL_BITS;
    const int64_t units = howmany(tokens, ROUGH_UNIT_TOKENS);
    if (units > ROUGH_MAX)
        return context;
    return context | (uint32_t)units << ROUGH_SHIFT;
}

/* Returns the most tokens that the context stands for, or 0 if they are unknown. */
static int64_t tokens_of(uint32_t context)
{
    if (has_bound(context))
        return context >> MODEL_BITS;
    return (int64_t)(context >> ROUGH_SHIFT & ROUGH_MAX) * ROUGH_UNIT_TOKENS;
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

/* The provider also keeps what it has left out of the input, and may fetch a URL again. */
static bool keeps_unknown_input(const struct edge_exchange *x)
{
    const struct edge_parts *parts = &x->request.call.parts;
    const struct edge_bound *b = &x->money.bound;
    if (b->truncates && (holds_window(x) || b->input_tokens >= b->window))
        return true;
    return parts->unbounded != NULL ||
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
    const int64_t unreported = MIN(u->fetches, call->parts.hosted) * call->parts.found;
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
    if (call->unbounded != NULL || call->amends.no_bound)
        return 0;
    if (is_interaction(call) && (parts->by_maps || parts->audio_in || parts->audio_out))
        return 0;
    return b->round_input + parts->hosted * parts->found + b->most_output + call->extra_output;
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
    const int64_t tokens = size_when_signed(x);
    uint32_t context = context_with(x, tokens);
    if (call->parts.by_maps || (call->parts.by_search && context == 0))
        context = rough_context(tokens);
    if (call->parts.by_search)
        context |= SEARCH_BIT;
    if (call->parts.by_maps)
        context |= MAPS_BIT;
    return context;
}

/* ---- sizes ---- */

void exchange_size_keep(const struct edge_exchange *x, struct exchange_size size)
{
    const struct edge_billed_call bill = {.n = 1, .prefixes[0].tag = size.tag};
    edge_billed_learn(x->ctx->billed, &bill, size.context);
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
    const struct exchange_size size = {tag_of(id), context_with(x, tokens)};
    if (size.context == 0)
        return;
    exchange_size_keep(x, size);
    if (tokens != stated >> MODEL_BITS && base_buf_add(&x->turns.new_sizes, &size, sizeof size) < 0)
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

static uint32_t known_size(const struct edge_exchange *x, uint64_t tag)
{
    return (uint32_t)edge_billed_tokens(x->ctx->billed, tag);
}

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
    if (edge_id_tail(id) != NULL && known_size(x, tag_of(id)) == 0)
        tags[(*n)++ % most] = tag_of(id);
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

/* Adds the tokens that the id stands for, and returns false if they have no bound. A report lacks
 * the reasoning that its call has left out. gpt-4o-mini counts an image over 30 times as high as
 * other models. */
static bool add_context(const struct edge_exchange *x, struct proto_str id, int64_t *tokens)
{
    const struct edge_request *r = &x->request;
    uint32_t context = known_size(x, tag_of(id));
    if (context == 0)
        context = stated_context(x, id);
    if (tokens_of(context) == 0 || (r->call.all_turns && (context & ALL_TURNS_BIT) == 0))
        return false;
    const bool same_model =
        has_bound(context) && (context ^ model_bits(x)) % (1U << MODEL_BITS) <= ALL_TURNS_BIT;
    if (!same_model && strstr(edge_route_model(r->route, r->call.model), "gpt-4o-mini") != NULL)
        return false;
    *tokens += tokens_of(context) * (same_model ? 1 : OTHER_MODEL_FACTOR);
    return true;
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
    const uint32_t context = stated_context(x, proto_str_of(call->previous));
    if ((context & SEARCH_BIT) != 0)
        call->parts.by_search = true;
    if (!has_bound(context) && (context & MAPS_BIT) != 0)
        call->parts.by_maps = true;
}

/* The bounds in the ids of items add up to many times the conversation, for as long as it lasts.
 * OpenAI's counter reads stored items, but that of another server may skip them. */
static bool is_counted_by_id(const struct edge_exchange *x, struct proto_str item_id)
{
    const struct edge_provider_kind *kind = x->request.route->provider->kind;
    return (kind->counters & EDGE_COUNTS_RESPONSES) != 0 && known_size(x, tag_of(item_id)) == 0;
}

int64_t exchange_stored_tokens(struct edge_exchange *x)
{
    int64_t tokens = 0;
    struct edge_call *call = &x->request.call;
    if (call->dialect->free)
        return 0;
    inherit_grounding(x);
    if (call->previous[0] != '\0' && !add_context(x, proto_str_of(call->previous), &tokens))
        hold_window(&call->parts, call->dialect->previous_field);
    JSON_EACH_ITEM (item, yyjson_obj_get(call->root, "input")) {
        const struct proto_str id = kept_id(call, item);
        if (id.n == 0)
            continue;
        if (!add_context(x, id, &tokens))
            hold_window(&call->parts, ITEM);
        call->counts_ids |= is_counted_by_id(x, id);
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
