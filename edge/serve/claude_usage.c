/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/claude_usage.h"

#include "proto/message/budget_state.h"
#include "proto/rules/budget.h"
#include "proto/text/printed.h"

enum { CENT_NANOS = 10000000 };

static int64_t cents_up(int64_t nanos)
{
    return nanos / CENT_NANOS + (nanos % CENT_NANOS != 0);
}

yyjson_mut_val *edge_claude_usage(yyjson_mut_doc *doc, const struct proto_budget_row *binding)
{
    yyjson_mut_val *out = yyjson_mut_obj(doc);
    yyjson_mut_val *limits = yyjson_mut_obj_add_arr(doc, out, "limits");
    if (binding == NULL)
        return out;
    /* What is held or set aside cannot be spent either, so it counts as used. */
    const int64_t limit = proto_budget_whole(binding), used = limit - binding->left;
    const int64_t percent = limit > 0 ? (int64_t)((__int128)used * 100 / limit) : 100;

    yyjson_mut_val *row = yyjson_mut_arr_add_obj(doc, limits);
    yyjson_mut_obj_add_str(doc, row, "kind", "spend");
    yyjson_mut_obj_add_str(doc, row, "group", proto_window_name(binding->window));
    yyjson_mut_obj_add_int(doc, row, "percent", percent);
    if (binding->reset_us != 0)
        yyjson_mut_obj_add_strcpy(doc, row, "resets_at", proto_timestamp(binding->reset_us).text);
    else
        yyjson_mut_obj_add_null(doc, row, "resets_at");
    yyjson_mut_obj_add_str(doc, row, "severity", "normal");
    yyjson_mut_obj_add_true(doc, row, "is_active");

    yyjson_mut_val *amounts = yyjson_mut_obj_add_obj(doc, out, "extra_usage");
    yyjson_mut_obj_add_true(doc, amounts, "is_enabled");
    yyjson_mut_obj_add_int(doc, amounts, "monthly_limit", cents_up(limit)); /* of any window */
    yyjson_mut_obj_add_int(doc, amounts, "used_credits", cents_up(used));
    yyjson_mut_obj_add_int(doc, amounts, "utilization", percent);
    yyjson_mut_obj_add_str(doc, amounts, "currency", "USD");
    return out;
}
