/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/alias.h"

#include <string.h>

/* These hold on the date of proto/prices/built-in.prices. A line of that table also lists models that
 * only cost the same, so it cannot tell them. The ledger itself knows dated names. */
static const char *const pairs[][2] = {
    {"gpt-5.6", "gpt-5.6-sol"},
    {"gemini-pro-latest", "gemini-3.1-pro-preview"},
    {"gemini-flash-latest", "gemini-3.8-flash"},
    {"gemini-flash-lite-latest", "gemini-3.5-flash-lite"},
    {"mistral-medium-latest", "mistral-medium-2604"},
    {"mistral-small-latest", "mistral-small-2603"},
};

const char *edge_vendor_alias(const char *model)
{
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
        if (strcmp(model, pairs[i][0]) == 0)
            return pairs[i][1];
        if (strcmp(model, pairs[i][1]) == 0)
            return pairs[i][0];
    }
    return "";
}
