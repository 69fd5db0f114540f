/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/usage.h"

#include "edge/dialect/json.h"
#include "proto/money.h"

#include <stddef.h>

enum { TEXT_DEPTH_MAX = 8 };

/* Where a number stands in a report. */
enum place { USAGE, INPUT, OUTPUT, CACHE_WRITES, SERVER_TOOLS, PLACES };

#define FIELD(name) offsetof(struct edge_usage, name)

/* The names of each number: OpenAI's, Anthropic's, and those of gateways and of other providers.
 * The names of one field follow each other. */
static const struct {
    size_t field;
    enum place place;
    const char *name;
} names[] = {
    {FIELD(prompt), USAGE, "prompt_tokens"},
    {FIELD(prompt), USAGE, "input_tokens"},
    {FIELD(completion), USAGE, "completion_tokens"},
    {FIELD(completion), USAGE, "output_tokens"},
    {FIELD(total), USAGE, "total_tokens"},
    {FIELD(cached), INPUT, "cached_tokens"},
    {FIELD(cached), USAGE, "cache_read_input_tokens"},
    {FIELD(cached), USAGE, "prompt_cache_hit_tokens"},
    {FIELD(cached), USAGE, "cached_tokens"},
    {FIELD(cache_write), INPUT, "cache_write_tokens"},
    {FIELD(cache_write), INPUT, "cache_creation_tokens"},
    {FIELD(cache_write), INPUT, "cached_creation_tokens"},
    {FIELD(cache_write), USAGE, "cache_creation_input_tokens"},
    {FIELD(cache_write_1h), CACHE_WRITES, "ephemeral_1h_input_tokens"},
    {FIELD(audio_input), INPUT, "audio_tokens"},
    {FIELD(image_input), INPUT, "image_tokens"},
    {FIELD(audio_output), OUTPUT, "audio_tokens"},
    {FIELD(image_output), OUTPUT, "image_tokens"},
    {FIELD(reasoning), OUTPUT, "reasoning_tokens"},
    {FIELD(reasoning), OUTPUT, "thinking_tokens"},
    {FIELD(searches), SERVER_TOOLS, "web_search_requests"},
    {FIELD(fetches), SERVER_TOOLS, "web_fetch_requests"},
};

/* Any JSON number; a negative one is 0. */
static int64_t tokens(yyjson_val *value)
{
    int64_t n;
    if (edge_json_count(value, &n) || edge_json_number_up(value, &n))
        return n < EDGE_TOKENS_MAX ? n : EDGE_TOKENS_MAX;
    return yyjson_get_raw(value)[0] == '-' ? 0 : EDGE_TOKENS_MAX;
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

uint8_t edge_usage_class(yyjson_val *service_tier)
{
    if (yyjson_equals_str(service_tier, "priority") || yyjson_equals_str(service_tier, "fast"))
        return PROTO_CLASS_priority;
    if (yyjson_equals_str(service_tier, "flex"))
        return PROTO_CLASS_flex;
    if (yyjson_equals_str(service_tier, "batch"))
        return PROTO_CLASS_batch;
    return PROTO_CLASS_standard;
}

void edge_usage_tier(struct edge_usage *u, yyjson_val *object)
{
    yyjson_val *tier = yyjson_obj_get(object, "service_tier");
    if (!yyjson_is_str(tier))
        return;
    u->class = edge_usage_class(tier);
    u->has_class = true;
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

/* Replaces the fields that the report names. If it has one number under several names, the highest
 * counts, because gateways fill names that they do not use with zeros. */
static void read_tokens(struct edge_usage *u, yyjson_val *object)
{
    yyjson_val *places[PLACES] = {
        [USAGE] = object,
        [INPUT] = either(object, "prompt_tokens_details", "input_tokens_details"),
        [OUTPUT] = either(object, "completion_tokens_details", "output_tokens_details"),
        [SERVER_TOOLS] = yyjson_obj_get(object, "server_tool_use"),
    };
    places[CACHE_WRITES] = yyjson_obj_get(places[INPUT], "cache_creation_token_details");
    if (!yyjson_is_obj(places[CACHE_WRITES]))
        places[CACHE_WRITES] = yyjson_obj_get(object, "cache_creation");
    u->seen = true;
    u->total = 0; /* a sum of an earlier report does not belong to the numbers of this one */
    size_t named = SIZE_MAX;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        yyjson_val *value = yyjson_obj_get(places[names[i].place], names[i].name);
        if (!yyjson_is_raw(value))
            continue;
        int64_t *field = (int64_t *)(void *)((char *)u + names[i].field);
        int64_t n = tokens(value);
        *field = named == names[i].field && *field > n ? *field : n;
        named = names[i].field;
    }
    if (names_number(object, "prompt_tokens"))
        u->cache_apart = false;
    else if (names_number(object, "input_tokens"))
        u->cache_apart = !yyjson_is_obj(places[INPUT]);
}

static void add_call(struct edge_usage_beside *sum, const struct edge_usage *one)
{
    sum->prompt += one->prompt;
    sum->completion += one->completion;
    sum->cached += one->cached;
    sum->cache_write += one->cache_write;
    sum->cache_write_1h += one->cache_write_1h;
}

/* Anthropic lists each call of a model; the totals leave these out. */
static void read_beside(struct edge_usage *u, yyjson_val *iterations)
{
    static const char *const types[] = {"compaction", "advisor_message", NULL};
    size_t i, max;
    yyjson_val *item;
    if (!yyjson_is_arr(iterations))
        return;
    u->beside = u->advice = (struct edge_usage_beside){0};
    yyjson_arr_foreach(iterations, i, max, item)
    {
        struct edge_usage one = {0};
        if (!edge_json_begins(yyjson_obj_get(item, "type"), types))
            continue;
        read_tokens(&one, item);
        add_call(&u->beside, &one);
        const struct proto_str model = edge_json_str(yyjson_obj_get(item, "model"));
        if (yyjson_equals_str(yyjson_obj_get(item, "type"), "advisor_message") && model.n > 0 &&
            model.n < sizeof u->advisor) {
            memcpy(u->advisor, model.p, model.n + 1);
            add_call(&u->advice, &one);
        }
    }
}

bool edge_usage_read(struct edge_usage *u, yyjson_val *object)
{
    yyjson_val *cost = yyjson_obj_get(object, "cost");
    bool tokens_seen = yyjson_is_obj(object) && reports_tokens(object);
    bool costs = yyjson_is_raw(cost) || yyjson_is_str(cost);
    if (!tokens_seen && !costs)
        return false;
    if (tokens_seen) {
        read_tokens(u, object);
        read_beside(u, yyjson_obj_get(object, "iterations"));
    }
    edge_usage_tier(u, object);
    if (yyjson_is_raw(cost))
        u->has_cost = edge_usage_cost(
            (struct proto_str){yyjson_get_raw(cost), (uint32_t)yyjson_get_len(cost)},
            &u->cost_nanos);
    else if (yyjson_is_str(cost))
        u->has_cost = edge_usage_cost(edge_json_str(cost), &u->cost_nanos);
    return true;
}

/* The whole without its parts; 0 if they exceed it. */
static int64_t rest_of(int64_t whole, int64_t parts)
{
    return whole > parts ? whole - parts : 0;
}

/* The whole input. Anthropic counts cached and written tokens beside the prompt, and so do gateways
 * that pass its numbers on under OpenAI's names: the total shows it, or a part that exceeds the
 * prompt. */
static int64_t input_of(const struct edge_usage *u)
{
    int64_t cache = u->cached + u->cache_write;
    bool apart = u->cache_apart || cache > u->prompt ||
                 (cache > 0 && u->total == u->prompt + cache + u->completion);
    return apart ? u->prompt + cache : u->prompt;
}

void edge_usage_add_beside(const struct edge_usage_beside *beside, struct proto_units *units)
{
    int64_t *n = units->n;
    n[PROTO_UNIT_input] += beside->prompt;
    n[PROTO_UNIT_output] += beside->completion;
    n[PROTO_UNIT_cache_read] += beside->cached;
    n[PROTO_UNIT_cache_write] += rest_of(beside->cache_write, beside->cache_write_1h);
    n[PROTO_UNIT_cache_write_1h] += beside->cache_write_1h;
}

void edge_usage_units(const struct edge_usage *u, struct proto_units *units)
{
    int64_t input = input_of(u);
    int64_t output = u->completion;
    /* xAI counts reasoning beside the completion. */
    if (u->reasoning > u->completion || u->total == input + u->completion + u->reasoning)
        output += u->reasoning;
    /* Tokens that only the total counts are billed, so they are charged: as input if nothing else
     * is reported (embeddings), else as output (thinking that is not counted as completion). */
    if (input + output == 0)
        input = u->total;
    else if (u->total > input + output)
        output = u->total - input;
    memset(units, 0, sizeof *units);
    int64_t *n = units->n;
    n[PROTO_UNIT_cache_read] = u->cached;
    n[PROTO_UNIT_cache_write] = rest_of(u->cache_write, u->cache_write_1h);
    n[PROTO_UNIT_cache_write_1h] = u->cache_write_1h;
    n[PROTO_UNIT_audio_input] = u->audio_input;
    n[PROTO_UNIT_image_input] = u->image_input;
    n[PROTO_UNIT_input] =
        rest_of(input, u->cached + u->cache_write + u->audio_input + u->image_input);
    n[PROTO_UNIT_audio_output] = u->audio_output;
    n[PROTO_UNIT_image_output] = u->image_output;
    n[PROTO_UNIT_reasoning] = u->reasoning;
    n[PROTO_UNIT_output] = rest_of(output, u->audio_output + u->image_output + u->reasoning);
    edge_usage_add_beside(&u->beside, units);
    n[PROTO_UNIT_web_search] = u->searches;
    n[PROTO_UNIT_request] = 1;
}

void edge_usage_list(const struct proto_units *units, struct proto_settle *settle)
{
    settle->units.n = 0;
    for (uint8_t i = 0; i < PROTO_UNIT_COUNT; i++)
        if (units->n[i] > 0)
            settle->units.e[settle->units.n++] = (struct proto_usage){i, units->n[i]};
}

void edge_meter_text(struct edge_meter *meter, const char *text, size_t n)
{
    int64_t plain = 0, words = n > 0 && text[0] == ' ';
    for (size_t i = 0; i < n; i++)
        plain += (unsigned char)((text[i] | 0x20) - 'a') < 26 || text[i] == ' ';
    for (size_t i = 1; i < n; i++)
        words += text[i] == ' ' && text[i - 1] != ' ';
    meter->words += words;
    meter->text_bytes += (int64_t)n;
    meter->plain_bytes += plain;
}

static void add_strings(struct edge_meter *meter, yyjson_val *value, unsigned depth)
{
    size_t i, max;
    yyjson_val *key, *item;
    if (yyjson_is_str(value))
        edge_meter_text(meter, yyjson_get_str(value), yyjson_get_len(value));
    if (depth == TEXT_DEPTH_MAX)
        return;
    if (yyjson_is_arr(value)) {
        yyjson_arr_foreach(value, i, max, item) add_strings(meter, item, depth + 1);
    } else if (yyjson_is_obj(value)) {
        yyjson_obj_foreach(value, i, max, key, item)
        {
            if (!yyjson_equals_str(key, "role") && !yyjson_equals_str(key, "id") &&
                !yyjson_equals_str(key, "type"))
                add_strings(meter, item, depth + 1);
        }
    }
}

void edge_meter_strings(struct edge_meter *meter, yyjson_val *value)
{
    add_strings(meter, value, 0);
}
