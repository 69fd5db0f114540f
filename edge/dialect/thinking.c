/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/thinking.h"

#include <stdio.h>
#include <sys/param.h>

enum {
    THINKING_PERCENT = 80, /* The rest of the bound is left for the answer. */
    THINKING_LEAST = 1024, /* Claude accepts no smaller budget. */
};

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
    lower(call, "thinking", "budget_tokens", max_output, fields, edits);
    lower(call, "reasoning", "max_tokens", max_output, fields, edits);
}
