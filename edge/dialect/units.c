/* SPDX-License-Identifier: Apache-2.0
 * From a provider's numbers to the ledger's units. Providers disagree on which number is a part of
 * which. Parts may overlap, or stand beside their sum; the total and their sizes show it.
 */
#include "edge/dialect/usage.h"

#include <sys/param.h>

/* The whole without its parts; 0 if they exceed it. */
static int64_t rest_of(int64_t whole, int64_t parts)
{
    return whole > parts ? whole - parts : 0;
}

/* Anthropic counts cached and written tokens beside the prompt, and so do gateways that pass its
 * numbers on under OpenAI's names. Others count one token both as read and as written. */
static bool is_cache_apart(const struct edge_usage *u)
{
    const int64_t cache = u->cached + u->cache_write;
    if (u->cache_apart || MAX(u->cached, u->cache_write) > u->prompt)
        return true;
    if (u->total == u->prompt + u->completion)
        return false;
    return cache > u->prompt || u->total == u->prompt + cache + u->completion;
}

static int64_t input_of(const struct edge_usage *u)
{
    const int64_t media = u->audio_input + u->image_input;
    const int64_t input = u->prompt + (is_cache_apart(u) ? u->cached + u->cache_write : 0);
    return media > input || u->total == input + media + u->completion ? input + media : input;
}

/* Takes a part of what is left of a sum. */
static int64_t take(int64_t *left, int64_t part)
{
    part = MIN(part, *left);
    *left -= part;
    return part;
}

/* No token counts twice. Sound and images that do not fit beside the cache came from it. */
static void split_input(const struct edge_usage *u, int64_t left, int64_t *n)
{
    int64_t written = take(&left, u->cache_write), read = take(&left, u->cached);
    n[PROTO_UNIT_cache_write_1h] = take(&written, u->cache_write_1h);
    n[PROTO_UNIT_cache_write] = written;
    n[PROTO_UNIT_audio_input] = take(&left, rest_of(u->audio_input, u->cached_audio));
    n[PROTO_UNIT_audio_cache_read] = take(&read, u->audio_input - n[PROTO_UNIT_audio_input]);
    n[PROTO_UNIT_cache_read] = read;
    n[PROTO_UNIT_image_input] = take(&left, u->image_input);
    n[PROTO_UNIT_input] = left;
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
    if ((u->reasoning > u->completion && !u->completion_is_all) ||
        u->total == input + u->completion + u->reasoning)
        output += u->reasoning;
    /* Tokens that only the total counts are billed, so they are charged: as input if none is
     * reported (embeddings), else as output (thinking that is not counted as completion). */
    if (input == 0)
        input = rest_of(u->total, output);
    else if (u->total > input + output)
        output = u->total - input;
    memset(units, 0, sizeof *units);
    int64_t *n = units->n;
    split_input(u, input, n);
    n[PROTO_UNIT_audio_output] = u->audio_output;
    n[PROTO_UNIT_image_output] = u->image_output;
    n[PROTO_UNIT_reasoning] = MIN(u->reasoning, output);
    n[PROTO_UNIT_output] = rest_of(output, u->audio_output + u->image_output + u->reasoning);
    edge_usage_add_beside(&u->beside, units);
    n[PROTO_UNIT_web_search] = u->searches;
    n[PROTO_UNIT_request] = 1;
}

void edge_usage_list(const struct proto_units *units, struct proto_settle *settle)
{
    settle->units.n = 0;
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++)
        if (units->n[i] > 0)
            settle->units.e[settle->units.n++] = (struct proto_usage){(uint8_t)i, units->n[i]};
}

int64_t edge_units_input(const struct proto_units *units)
{
    int64_t sum = 0;
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++)
        sum += proto_unit_is_input(i) ? units->n[i] : 0;
    return sum;
}

int64_t edge_units_output(const struct proto_units *units)
{
    int64_t sum = 0;
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++)
        sum += proto_unit_is_output(i) ? units->n[i] : 0;
    return sum;
}
