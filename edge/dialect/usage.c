/* SPDX-License-Identifier: Apache-2.0
 * A stream keeps its highest counts, and only a report with `iterations` can lower them. Cached or
 * reasoning tokens that are reported separately are added, as are tokens that appear only in the
 * total. If the provider does not count searches, each `web_search_call` is one, except `open_page`
 * and `find_in_page`.
 *
 * At OpenRouter, `completion_tokens` is the total output even if `reasoning_tokens` is higher.
 */
#include "edge/dialect/usage.h"

#include "edge/dialect/json.h"
#include "proto/rules/money.h"
#include "proto/text/each.h"

#include <ctype.h>
#include <stddef.h>
#include <sys/param.h>

/* Where a number stands in a report. */
enum place { USAGE, INPUT, OUTPUT, SERVER_TOOLS, XAI_TOOLS, PLACES };

#define FIELD(name) offsetof(struct edge_usage, name)
#define NAME(text) text, sizeof(text) - 1

/* The names of each number: OpenAI's, Anthropic's, and those of gateways and of other providers.
 * Each call runs the loops over them, so these are unrolled. */
static const struct {
    size_t field;
    enum place place;
    const char *name;
    size_t bytes;
} names[] = {
    {FIELD(prompt), USAGE, NAME("prompt_tokens")},
    {FIELD(prompt), USAGE, NAME("input_tokens")},
    {FIELD(completion), USAGE, NAME("completion_tokens")},
    {FIELD(completion), USAGE, NAME("output_tokens")},
    {FIELD(total), USAGE, NAME("total_tokens")},
    {FIELD(cached), INPUT, NAME("cached_tokens")},
    {FIELD(cached), INPUT, NAME("cache_read_input_tokens")},
    {FIELD(cached), USAGE, NAME("cache_read_input_tokens")},
    {FIELD(cached), USAGE, NAME("prompt_cache_hit_tokens")},
    {FIELD(cached), USAGE, NAME("cached_tokens")},
    {FIELD(cached), USAGE, NAME("num_cached_tokens")},
    {FIELD(cache_write), INPUT, NAME("cache_write_tokens")},
    {FIELD(cache_write), INPUT, NAME("cache_creation_tokens")},
    {FIELD(cache_write), INPUT, NAME("cached_creation_tokens")},
    {FIELD(cache_write), INPUT, NAME("cache_creation_input_tokens")},
    {FIELD(cache_write), USAGE, NAME("cache_write_tokens")},
    {FIELD(cache_write), USAGE, NAME("cache_creation_input_tokens")},
    {FIELD(audio_input), INPUT, NAME("audio_tokens")},
    {FIELD(image_input), INPUT, NAME("image_tokens")},
    {FIELD(video_input), INPUT, NAME("video_tokens")},
    {FIELD(audio_output), OUTPUT, NAME("audio_tokens")},
    {FIELD(image_output), OUTPUT, NAME("image_tokens")},
    {FIELD(reasoning), OUTPUT, NAME("reasoning_tokens")},
    {FIELD(reasoning), OUTPUT, NAME("thinking_tokens")},
    {FIELD(reasoning), USAGE, NAME("reasoning_tokens")},
    {FIELD(searches), SERVER_TOOLS, NAME("web_search_requests")},
    {FIELD(searches), XAI_TOOLS, NAME("web_search_calls")},
    {FIELD(fetches), SERVER_TOOLS, NAME("web_fetch_requests")},
};

/* Any JSON number; a negative one, or NaN, is 0. */
static int64_t tokens(yyjson_val *value)
{
    int64_t n;
    if (edge_json_count(value, &n) || edge_json_number_up(value, &n))
        return n < EDGE_TOKENS_MAX ? n : EDGE_TOKENS_MAX;
    return isdigit((unsigned char)yyjson_get_raw(value)[0]) ? EDGE_TOKENS_MAX : 0;
}

bool edge_usage_cost(struct proto_str text, int64_t *cost_nanos)
{
    int64_t nanos;
    if (text.n == 0 || text.n >= 64 || proto_decimal_scale(text, 9, &nanos) < 0 ||
        nanos > EDGE_COST_MAX_NANOS)
        return false;
    *cost_nanos = nanos;
    return true;
}

void edge_usage_take_cost(struct edge_usage *u, const char *text)
{
    u->has_cost = edge_usage_cost(proto_str_of(text), &u->cost_nanos);
    u->cost_in_ticks = u->cost_is_outdated = false;
}

void edge_tier_read(struct edge_tier *tier, yyjson_val *object)
{
    edge_tier_name(tier, yyjson_obj_get(object, "service_tier"));
}

void edge_tier_name(struct edge_tier *tier, yyjson_val *value)
{
    static const struct {
        const char *name;
        uint8_t class;
    } known[] = {{"default", PROTO_CLASS_standard},   {"auto", PROTO_CLASS_standard},
                 {"standard", PROTO_CLASS_standard},  {"standard_only", PROTO_CLASS_standard},
                 {"on_demand", PROTO_CLASS_standard}, {"unspecified", PROTO_CLASS_standard},
                 {"scale", PROTO_CLASS_standard},     {"priority", PROTO_CLASS_priority},
                 {"fast", PROTO_CLASS_priority},      {"flex", PROTO_CLASS_flex},
                 {"batch", PROTO_CLASS_batch}};
    const struct proto_str name = edge_json_str(value);
    if (!edge_json_given(value) || yyjson_equals_str(value, ""))
        return;
    *tier = (struct edge_tier){.named = true};
    tier->is_auto = yyjson_equals_str(value, "auto") || yyjson_equals_str(value, "unspecified");
    for (size_t i = 0; i < sizeof known / sizeof *known; i++)
        if (yyjson_equals_str(value, known[i].name)) {
            tier->class = known[i].class;
            return;
        }
    tier->unknown[0] = '?';
    for (size_t i = 0; i < name.n && i < sizeof tier->unknown - 1; i++)
        tier->unknown[i] = (char)(name.p[i] > ' ' && name.p[i] <= '~' ? name.p[i] : '?');
}

static bool names_number(yyjson_val *object, const char *name)
{
    return yyjson_is_raw(yyjson_obj_get(object, name));
}

static bool reports_tokens(yyjson_val *object)
{
    return names_number(object, "prompt_tokens") || names_number(object, "completion_tokens") ||
           names_number(object, "total_tokens") || names_number(object, "input_tokens") ||
           names_number(object, "output_tokens");
}

static yyjson_val *either(yyjson_val *object, const char *first, const char *second)
{
    yyjson_val *value = yyjson_obj_get(object, first);
    return yyjson_is_obj(value) ? value : yyjson_obj_get(object, second);
}

static int64_t *field_of(struct edge_usage *u, size_t row)
{
    return (int64_t *)(void *)((char *)u + names[row].field);
}

static void add_tokens(int64_t *sum, int64_t more)
{
    *sum = MIN(*sum + more, EDGE_TOKENS_MAX);
}

/* Every lifetime but the short ones has the higher price, even if it is not known. */
static void read_lifetimes(struct edge_usage *u, yyjson_val *writes)
{
    static const char *const lifetimes[] = {"ttl_", "ephemeral_", NULL};
    static const char *const brief[] = {"ttl_30m_tokens", "ephemeral_5m_input_tokens", NULL};
    JSON_EACH_FIELD (name, value, writes) {
        if (!yyjson_is_raw(value) || !edge_json_begins(name, lifetimes))
            continue;
        int64_t *sum = edge_json_among(name, brief) ? &u->cache_write_5m : &u->cache_write_1h;
        add_tokens(sum, tokens(value));
    }
}

/* Perplexity lists the calls of each tool. It has two names for its search. */
static int64_t listed_searches(yyjson_val *object)
{
    yyjson_val *tools = yyjson_obj_get(object, "tool_calls_details");
    if (tools == NULL)
        return 0;
    yyjson_val *calls = yyjson_obj_get(either(tools, "search_web", "web_search"), "invocation");
    if (!yyjson_is_raw(calls))
        return 0;
    return tokens(calls);
}

/* Reads one report into *u, which is zero before. If it has one number under several names, the
 * highest counts, because gateways fill names that they do not use with zeros. */
static void read_tokens(struct edge_usage *u, yyjson_val *object)
{
    yyjson_val *places[PLACES] = {
        [USAGE] = object,
        [INPUT] = either(object, "prompt_tokens_details", "input_tokens_details"),
        [OUTPUT] = either(object, "completion_tokens_details", "output_tokens_details"),
        [SERVER_TOOLS] = either(object, "server_tool_use", "server_tool_use_details"),
        [XAI_TOOLS] = yyjson_obj_get(object, "server_side_tool_usage_details"),
    };
    if (!yyjson_is_obj(places[INPUT]))
        places[INPUT] = yyjson_obj_get(object, "prompt_token_details");
    yyjson_val *writes = either(places[INPUT], "cache_creation_token_details", "cache_creation");
    if (!yyjson_is_obj(writes))
        writes = yyjson_obj_get(places[INPUT], "cache_write_tokens_details");
    if (!yyjson_is_obj(writes))
        writes = yyjson_obj_get(object, "cache_creation");
    read_lifetimes(u, writes);
#pragma GCC unroll 32
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        yyjson_val *value = yyjson_obj_getn(places[names[i].place], names[i].name, names[i].bytes);
        if (!yyjson_is_raw(value))
            continue;
        const int64_t n = tokens(value);
        *field_of(u, i) = MAX(*field_of(u, i), n);
    }
    u->searches = MAX(u->searches, listed_searches(object));
    u->cache_write = MAX(u->cache_write, u->cache_write_5m + u->cache_write_1h);
    yyjson_val *prompt = yyjson_obj_get(object, "prompt_tokens");
    if (names_number(object, "input_tokens") && (!yyjson_is_raw(prompt) || tokens(prompt) == 0))
        u->cache_apart = !yyjson_is_obj(places[INPUT]);
}

/* No counter falls, but for the prompt's. Some relays first count cached tokens in it, and later beside
 * it. final: the later report replaces it. */
static void merge(struct edge_usage *u, struct edge_usage *later, bool final)
{
    const int64_t cache = u->cached + u->cache_write;
    const int64_t moved =
        later->cache_apart ? MAX(later->cached + later->cache_write - cache, 0) : 0;
    const int64_t total = u->total;
    if (later->prompt > 0)
        u->prompt = final ? 0 : u->prompt - moved;
    if (later->prompt > 0 || !u->seen)
        u->cache_apart = later->cache_apart;
    u->total = 0; /* a sum of an earlier report does not belong to the numbers of this one */
#pragma GCC unroll 32
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        *field_of(u, i) = MAX(*field_of(u, i), *field_of(later, i));
    u->cache_write_5m = MAX(u->cache_write_5m, later->cache_write_5m);
    u->cache_write_1h = MAX(u->cache_write_1h, later->cache_write_1h);
    if (later->total == 0 && total > u->prompt + u->completion)
        u->total = total;
    u->seen = true;
    u->reports++;
}

static void add_call(struct edge_usage_beside *sum, const struct edge_usage *one)
{
    add_tokens(&sum->prompt, one->prompt);
    add_tokens(&sum->completion, one->completion);
    add_tokens(&sum->cached, one->cached);
    add_tokens(&sum->cache_write, one->cache_write);
    add_tokens(&sum->cache_write_1h, one->cache_write_1h);
}

void edge_usage_name(char name[PROTO_NAME_MAX + 1], yyjson_val *value)
{
    const struct proto_str text = edge_json_str(value);
    if (text.n > 0 && text.n <= PROTO_NAME_MAX)
        memcpy(name, text.p, text.n + 1);
}

/* Whether the item is the first call of a fallback model. before: the last call so far. */
static bool begins_attempt(yyjson_val *before, yyjson_val *item)
{
    const struct proto_str earlier = edge_json_str(yyjson_obj_get(before, "model"));
    const struct proto_str model = edge_json_str(yyjson_obj_get(item, "model"));
    if (earlier.n > 0 && model.n > 0)
        return !proto_str_eq(earlier, model);
    return before != NULL && edge_json_is(item, "fallback_message") &&
           !edge_json_is(before, "fallback_message");
}

static void add_declined(struct edge_usage *u, const struct edge_usage_beside *used)
{
    struct edge_fallback *f = &u->fallback;
    if (f->n_declined == EDGE_OTHERS_MAX) {
        edge_uncounted_add(&u->uncounted, "usage.iterations.message", "");
        return;
    }
    memcpy(f->declined[f->n_declined].model, f->last, sizeof f->last);
    f->declined[f->n_declined++].used = *used;
}

/* Anthropic lists each call of a model. The totals leave out summaries, advice and the attempts that
 * were declined. Returns the sum of the other calls. */
static struct edge_usage_beside read_iterations(struct edge_usage *u, yyjson_val *iterations)
{
    static const char *const besides[] = {"compaction", "advisor_message", NULL};
    struct edge_fallback *f = &u->fallback;
    struct edge_usage_beside last = {0};
    yyjson_val *before = NULL;
    u->beside = u->advice = last;
    JSON_EACH_ITEM (item, iterations)
        f->listed |= edge_json_is(item, "fallback_message");
    f->ran |= f->listed;
    f->n_declined = f->listed ? 0 : f->n_declined;
    JSON_EACH_ITEM (item, iterations) {
        struct edge_usage one = {0};
        yyjson_val *model = yyjson_obj_get(item, "model");
        read_tokens(&one, item);
        if (edge_json_begins(yyjson_obj_get(item, "type"), besides)) {
            add_call(&u->beside, &one);
        } else if (edge_json_is(item, "message") || edge_json_is(item, "fallback_message")) {
            if (f->listed && begins_attempt(before, item)) {
                add_declined(u, &last);
                last = (struct edge_usage_beside){0};
            }
            add_call(&last, &one);
            if (f->listed)
                edge_usage_name(f->last, model);
            before = item;
        }
        if (edge_json_is(item, "advisor_message") && edge_json_str(model).n > 0) {
            edge_usage_name(u->advisor, model);
            add_call(&u->advice, &one);
        }
    }
    return last;
}

/* What is left of an earlier counter. beside: what the summaries and the advice have of it. */
static int64_t left_of(int64_t earlier, bool replaced, int64_t beside)
{
    return replaced ? 0 : MAX(earlier - beside, 0);
}

/* Earlier counters may have been those of a summary or of a declined attempt. So a report that lists
 * the calls replaces each counter that it tells. */
static void replace_counters(struct edge_usage *u, struct edge_usage *report, yyjson_val *object)
{
    const struct edge_usage_beside last = read_iterations(u, yyjson_obj_get(object, "iterations"));
    report->cache_apart |= report->prompt == 0;
    report->prompt = MAX(report->prompt, last.prompt);
    report->completion = MAX(report->completion, last.completion);
    report->cached = MAX(report->cached, last.cached);
    report->cache_write = MAX(report->cache_write, last.cache_write);
    report->cache_write_1h = MAX(report->cache_write_1h, last.cache_write_1h);
    const bool all = u->fallback.listed;
    const bool reads = report->cached > 0 || names_number(object, "cache_read_input_tokens");
    const bool writes =
        report->cache_write > 0 || names_number(object, "cache_creation_input_tokens");
    if (all || u->beside.cache_write > 0 || (writes && report->cache_write < u->cache_write))
        u->cache_write_5m = u->cache_write_1h = 0;
    u->prompt = left_of(u->prompt, all || report->prompt > 0, u->beside.prompt);
    u->cached = left_of(u->cached, all || reads, u->beside.cached);
    u->cache_write = left_of(u->cache_write, all || writes, u->beside.cache_write);
    if (names_number(object, "output_tokens"))
        u->completion = u->reasoning = 0;
}

/* With a key of the operator's own, OpenRouter's `cost` is only its fee. Without the rest it says
 * nothing. Some reports lack `is_byok`, but a fee is below the rest. */
static bool read_dollars(yyjson_val *object, yyjson_val *cost, int64_t *nanos)
{
    int64_t upstream_nanos = 0;
    yyjson_val *byok = yyjson_obj_get(object, "is_byok");
    yyjson_val *upstream =
        yyjson_obj_get(yyjson_obj_get(object, "cost_details"), "upstream_inference_cost");
    if (!edge_usage_cost(edge_json_scalar(cost), nanos))
        return false;
    (void)edge_usage_cost(edge_json_scalar(upstream), &upstream_nanos);
    if (!yyjson_is_true(byok) && (yyjson_is_false(byok) || upstream_nanos <= *nanos))
        return true;
    *nanos += upstream_nanos;
    return upstream_nanos > 0;
}

/* xAI has no free calls, so a zero is a field that it has not filled. */
static bool read_ticks(yyjson_val *object, int64_t *nanos)
{
    enum { TICKS_PER_NANO = 10 };
    int64_t ticks;
    if (!edge_json_number_up(yyjson_obj_get(object, "cost_in_usd_ticks"), &ticks) || ticks == 0)
        return false;
    *nanos = (ticks - 1) / TICKS_PER_NANO + 1;
    return *nanos <= EDGE_COST_MAX_NANOS;
}

/* False: the report names no cost. */
static bool read_cost(struct edge_usage *u, yyjson_val *object)
{
    int64_t nanos = 0;
    yyjson_val *cost = yyjson_obj_get(object, "cost");
    if (yyjson_is_obj(cost)) /* Perplexity lists the parts of its cost. */
        cost = yyjson_obj_get(cost, "total_cost");
    const bool in_dollars = yyjson_is_raw(cost) || yyjson_is_str(cost);
    if (!(in_dollars ? read_dollars(object, cost, &nanos) : read_ticks(object, &nanos)))
        return in_dollars;
    u->has_cost = true;
    u->cost_in_ticks = !in_dollars;
    u->cost_is_outdated = false;
    u->cost_nanos = MAX(u->cost_nanos, nanos);
    return true;
}

static void read_word(char word[16], yyjson_val *value)
{
    static const char *const usual[] = {"global", "not_available", NULL};
    const struct proto_str name = edge_json_str(value);
    if (name.n > 0 && name.n < 16 && proto_utf8_clean(name) && !edge_json_among(value, usual))
        memcpy(word, name.p, name.n + 1);
}

bool edge_usage_read(struct edge_usage *u, yyjson_val *object)
{
    if (!yyjson_is_obj(object))
        return false;
    const bool tokens_seen = reports_tokens(object);
    edge_uncounted_find(&u->uncounted, EDGE_REPORT_USAGE, object);
    u->cost_is_outdated |= tokens_seen;
    if (!read_cost(u, object) && !tokens_seen)
        return false;
    if (tokens_seen) {
        struct edge_usage report = {0};
        read_tokens(&report, object);
        if (yyjson_arr_size(yyjson_obj_get(object, "iterations")) > 0)
            replace_counters(u, &report, object);
        merge(u, &report, u->may_fall);
    }
    edge_tier_read(&u->tier, object);
    read_word(u->region, yyjson_obj_get(object, "inference_geo"));
    read_word(u->speed, yyjson_obj_get(object, "speed"));
    return true;
}
