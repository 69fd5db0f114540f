/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/models/alias.h"

#include <string.h>

/* These hold on the date of proto/prices/built-in.prices. A line of that table also lists models that
 * only cost the same, so it cannot tell them. The ledger itself knows dated names. */
const struct proto_alias proto_aliases[] = {
    {"gpt-5.6", "gpt-5.6-sol", true},
    {"gemini-pro-latest", "gemini-3.1-pro-preview", true},
    {"gemini-flash-latest", "gemini-3.8-flash", true},
    {"gemini-flash-lite-latest", "gemini-3.5-flash-lite", true},
    {"mistral-medium-latest", "mistral-medium-2604", true},
    {"mistral-small-latest", "mistral-small-2603", true},
    {"mistral-large-latest", "mistral-large-4", true},
    {"codestral-latest", "codestral-2508", true},
    {"gemini-3.1-pro-preview-customtools", "gemini-3.1-pro-preview", false},
    {"gemini-3-pro-preview", "gemini-3.1-pro-preview", false},
    {"gemini-3.1-flash-lite-preview", "gemini-3.1-flash-lite", false},
    {"deepseek-v4-flash", "deepseek-flash", false},
};

const char *proto_counted_alias(const char *model)
{
    for (unsigned i = 0; i < PROTO_ALIASES && proto_aliases[i].is_counted; i++) {
        if (strcmp(model, proto_aliases[i].name) == 0)
            return proto_aliases[i].model;
        if (strcmp(model, proto_aliases[i].model) == 0)
            return proto_aliases[i].name;
    }
    return "";
}

const char *proto_gemini_successor(const char *model)
{
    static const struct {
        const char *retired, *successor;
    } redirects[] = {{"gemini-2.5-pro", "gemini-3.8-flash"},
                     {"gemini-2.5-flash", "gemini-3.5-flash-lite"},
                     {"gemini-3.5-flash", "gemini-3.6-flash"}};
    for (size_t i = 0; i < sizeof redirects / sizeof *redirects; i++)
        if (strcmp(model, redirects[i].retired) == 0)
            return redirects[i].successor;
    return NULL;
}
