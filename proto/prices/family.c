/* SPDX-License-Identifier: Apache-2.0
 * What providers document about prices that a catalogue may lack. docs/providers/catalogues.md
 * has the same table.
 *
 * The cache factors come from Anthropic's price list, OpenAI's guide to prompt caching, the notes
 * of genai-prices, and public reports of Alibaba's bills. The priority factors for GPT are the
 * highest in LiteLLM's map, except one entry for gpt-5-nano. Google states 75 to 100% more for
 * priority, and the factor for Grok comes from public reports of xAI's terms.
 */
#include "proto/prices/import.h"

#include <fnmatch.h>
#include <stdio.h>

#define CLAUDE .write = 125, .write_1h = 200, .long_output = 150, .discounts_all = true
#define GPT .long_output = 150, .discounts_all = true

/* The first pattern that matches PROVIDER/MODEL counts. */
static const struct {
    const char *pattern;
    struct prices_family family;
} families[] = {
    /* Only Anthropic's own discounts are certain: a reseller may keep them. */
    {"anthropic/*", {CLAUDE, .read = 10, .batch = 50}},
    {"*claude*", {CLAUDE}},
    {"*gpt-oss*", {0}}, /* open weights: each host has its own terms */
    /* OpenAI's priority factor differs by model. These are the highest of each group. */
    {"*gpt-5[.-]6*", {GPT, .priority = 250, .write = 125, .write_1h = 250}},
    {"*gpt-6*", {GPT, .priority = 200, .write = 125, .write_1h = 250}},
    {"*gpt-5[.-]5*", {GPT, .priority = 250}},
    {"*gpt-*", {GPT, .priority = 200}},
    {"*/o[134]*", {GPT, .priority = 200}},
    {"*/codex-*", {GPT, .priority = 200}},
    {"*gemini*", {.priority = 200}},
    {"*grok*", {.priority = 200}},
    {"dashscope/*", {.write = 125}},
};

const struct prices_family *prices_family_of(struct proto_str provider, struct proto_str model)
{
    static const struct prices_family unknown = {.unknown = true};
    char name[2 * PROTO_NAME_MAX + 2];
    (void)snprintf(name, sizeof name, "%.*s/%.*s", (int)provider.n, provider.p, (int)model.n,
                   model.p);
    for (size_t i = 0; i < sizeof families / sizeof *families; i++)
        if (fnmatch(families[i].pattern, name, FNM_CASEFOLD) == 0)
            return &families[i].family;
    return &unknown;
}
