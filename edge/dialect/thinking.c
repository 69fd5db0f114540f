/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/thinking.h"

#include "edge/dialect/gemini.h"

#include <stdio.h>
#include <sys/param.h>

enum {
    THINKING_PERCENT = 80, /* The rest of the bound is left for the answer. */
    THINKING_LEAST = 1024, /* Claude accepts no smaller budget. */
};

static const struct {
    const char *field, *name;
} budgets[] = {{"thinking", "budget_tokens"}, {"reasoning", "max_tokens"}};

/* Gemini's own API has these settings in generationConfig, and its chats in extra_body.google. */
static int64_t gemini_budget(const struct edge_call *call)
{
    yyjson_val *config = edge_gemini_get(call->root, "generationConfig");
    if (config == NULL)
        config = yyjson_obj_get(yyjson_obj_get(call->root, "extra_body"), "google");
    if (config == NULL)
        return 0;
    yyjson_val *settings = edge_gemini_get(config, "thinkingConfig");
    int64_t budget;
    if (!edge_json_count(edge_gemini_get(settings, "thinkingBudget"), &budget))
        return 0;
    return budget;
}

int64_t edge_thinking_budget(const struct edge_call *call)
{
    int64_t most = gemini_budget(call);
    for (size_t i = 0; i < sizeof budgets / sizeof *budgets; i++) {
        yyjson_val *settings = yyjson_obj_get(call->root, budgets[i].field);
        int64_t budget;
        if (edge_json_count(yyjson_obj_get(settings, budgets[i].name), &budget))
            most = MAX(most, budget);
    }
    return most;
}

static void lower(const struct edge_call *call, const char *field, const char *name,
                  int64_t max_output, const struct edge_members *fields, struct edge_edits *edits)
{
    yyjson_val *settings = yyjson_obj_get(call->root, field);
    int64_t budget;
    if (!edge_json_count(yyjson_obj_get(settings, name), &budget) || budget < max_output)
        return;
    const struct edge_span span = fields->value[edge_member_of(call->root, field)];
    struct edge_members inner;
    if (!edge_members_find(call->body, call->body_len, span.at, &inner))
        return;
    const int64_t lowered = MAX(max_output * THINKING_PERCENT / 100, THINKING_LEAST);
    char digits[24];
    (void)snprintf(digits, sizeof digits, "%lld", (long long)MIN(lowered, budget));
    edge_body_edit_set(&inner, edge_member_of(settings, name), name, digits, edits);
}

void edge_thinking_fit(const struct edge_call *call, int64_t max_output,
                       const struct edge_members *fields, struct edge_edits *edits)
{
    if (max_output == call->max_output || call->amends.no_bound)
        return;
    for (size_t i = 0; i < sizeof budgets / sizeof *budgets; i++)
        lower(call, budgets[i].field, budgets[i].name, max_output, fields, edits);
}
