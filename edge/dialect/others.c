/* SPDX-License-Identifier: Apache-2.0
 * Reads fallback models and the image tool from requests, and what answers say of them.
 */
#include "edge/dialect/others.h"

#include "edge/dialect/openai.h"
#include "proto/text/each.h"

#include <sys/param.h>

/* ---- server-side fallback ---- */

/* The provider may choose any model for a form that is not known here. */
static bool read_unknown_fallbacks(struct edge_parts *parts)
{
    parts->unbounded = "fallbacks";
    parts->n_others = 1;
    parts->others[0] = (struct edge_other){0};
    return true;
}

bool edge_fallbacks_read(struct edge_call *call, struct edge_error *error)
{
    struct edge_parts *parts = &call->parts;
    yyjson_val *list = yyjson_obj_get(call->root, "fallbacks");
    if (!edge_json_given(list))
        return true;
    if (yyjson_equals_str(list, "default")) {
        parts->n_others = 1;
        return true;
    }
    if (!yyjson_is_arr(list) || yyjson_arr_size(list) > EDGE_OTHERS_MAX)
        return read_unknown_fallbacks(parts);
    JSON_EACH_ITEM (entry, list) {
        struct edge_other *other = &parts->others[parts->n_others++];
        yyjson_val *model = yyjson_obj_get(entry, "model");
        yyjson_val *max_tokens = yyjson_obj_get(entry, "max_tokens");
        yyjson_val *speed = yyjson_obj_get(entry, "speed");
        if (edge_json_str(model).n == 0)
            return read_unknown_fallbacks(parts);
        if (!edge_body_object(call, entry, "fallbacks", EDGE_PART_MEMBERS_MAX, error) ||
            !edge_body_name(model, "fallbacks", other->model, error))
            return false;
        if (edge_json_given(max_tokens) &&
            (!edge_json_count(max_tokens, &other->size) || other->size > EDGE_OUTPUT_MAX))
            return edge_error_of_request(
                error, "fallbacks", "invalid_value",
                "A fallback's 'max_tokens' must be a whole number up to %d.", EDGE_OUTPUT_MAX);
        other->fast = yyjson_equals_str(speed, "fast");
        other->standard = yyjson_equals_str(speed, "standard");
        if (edge_json_given(speed) && !other->fast && !other->standard)
            parts->unbounded = "the speed of a fallback";
    }
    return true;
}

/* A category that is not known here may be billed. */
bool edge_refusal_is_waived(yyjson_val *details)
{
    static const char *const waived[] = {"cyber", "cryptanalysis", "general_harms", NULL};
    yyjson_val *category = yyjson_obj_get(details, "category");
    return !edge_json_given(category) || edge_json_among(category, waived);
}

void edge_fallback_meter(struct edge_meter *meter, yyjson_val *block)
{
    struct edge_fallback *f = &meter->usage.fallback;
    yyjson_val *trigger = yyjson_obj_get(block, "trigger");
    if (f->blocks == EDGE_OTHERS_MAX)
        return;
    struct edge_attempt *declined = &f->declined[f->blocks++];
    declined->waivable = yyjson_is_obj(trigger) && edge_refusal_is_waived(trigger);
    declined->wrote = meter->text_bytes > f->text_bytes;
    f->text_bytes = meter->text_bytes;
    if (f->listed)
        return;
    f->ran = true;
    f->n_declined = f->blocks;
    edge_usage_name(declined->model, yyjson_obj_get(yyjson_obj_get(block, "from"), "model"));
    edge_usage_name(f->last, yyjson_obj_get(yyjson_obj_get(block, "to"), "model"));
}

/* ---- the advisor ---- */

void edge_provider_tool_read(struct edge_call *call, yyjson_val *tool)
{
    static const char *const advisors[] = {"advisor_", NULL};
    struct edge_parts *parts = &call->parts;
    edge_parts_unbounded_tool(parts, yyjson_obj_get(tool, "type"));
    if (!edge_json_begins(yyjson_obj_get(tool, "type"), advisors))
        return;
    const struct proto_str model = edge_json_str(yyjson_obj_get(tool, "model"));
    if (!parts->has_advisor && model.n > 0 && model.n <= PROTO_NAME_MAX && proto_utf8_clean(model))
        memcpy(parts->advisor, model.p, model.n);
    else if (!proto_str_eq(model, proto_str_of(parts->advisor)))
        parts->advisor[0] = '\0';
    parts->has_advisor = true;
}

/* ---- the image tool ---- */

bool edge_image_tool_read(struct edge_call *call, yyjson_val *tool, int64_t calls,
                          struct edge_error *error)
{
    struct edge_parts *parts = &call->parts;
    yyjson_val *model = yyjson_obj_get(tool, "model");
    yyjson_val *mask = yyjson_obj_get(tool, "input_image_mask");
    if (parts->n_others == EDGE_OTHERS_MAX)
        return edge_error_of_request(
            error, "tools", "invalid_value",
            "There are too many tools 'image_generation': the limit is %d.", EDGE_OTHERS_MAX);
    struct edge_other *other = &parts->others[parts->n_others++];
    *other = (struct edge_other){.model = EDGE_IMAGE_TOOL_MODEL};
    other->size = edge_images_size(parts, tool);
    other->masks = edge_json_given(mask);
    parts->image_calls = calls;
    if (edge_json_given(yyjson_obj_get(tool, "n")))
        parts->unbounded = "'n' of the tool image_generation";
    return edge_json_str(model).n == 0 || edge_body_name(model, "tools", other->model, error);
}

/* Output tokens are those of images, unless the report calls them text. */
void edge_image_tool_meter(struct edge_usage *usage, yyjson_val *report)
{
    int64_t text = 0, *n = usage->image_tool.n;
    if (!yyjson_is_obj(report))
        return;
    struct edge_usage tool = {0};
    if (!edge_usage_read(&tool, report))
        return;
    edge_usage_units(&tool, &usage->image_tool);
    (void)edge_json_count(
        yyjson_obj_get(yyjson_obj_get(report, "output_tokens_details"), "text_tokens"), &text);
    text = MIN(text, n[PROTO_UNIT_output]);
    n[PROTO_UNIT_image_output] += n[PROTO_UNIT_output] - text;
    n[PROTO_UNIT_output] = text;
    n[PROTO_UNIT_request] = 0;
}
