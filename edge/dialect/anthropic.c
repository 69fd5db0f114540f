/* SPDX-License-Identifier: Apache-2.0
 * Answers of Anthropic's API. Its streams report usage twice: `message_start` tells the input, and
 * `message_delta`, at the end, the totals.
 */
#include "edge/dialect/anthropic.h"

#include "edge/dialect/odd_error.h"
#include "edge/dialect/others.h"
#include "proto/text/each.h"

const char *const edge_anthropic_request_fields[] = {
    "accept", "anthropic-version", "anthropic-beta", "x-claude-code-session-id", NULL};
const char *const edge_anthropic_stream_fields[] = {NULL};

static bool lists_kinds_of_writes(yyjson_val *usage)
{
    yyjson_val *last = yyjson_arr_get_last(yyjson_obj_get(usage, "iterations"));
    return yyjson_is_obj(yyjson_obj_get(last, "cache_creation"));
}

/* The last report has only the sum of what was written to the cache. What it adds counts as kept
 * for an hour if the request asks for that anywhere. */
static bool meter_usage(const struct edge_call *call, struct edge_meter *meter, yyjson_val *usage)
{
    struct edge_usage *u = &meter->usage;
    int64_t before = u->cache_write;
    if (!edge_usage_read(u, usage))
        return false;
    if (yyjson_arr_size(yyjson_obj_get(usage, "iterations")) > 0) /* it has replaced the counters */
        before =
            lists_kinds_of_writes(usage) ? u->cache_write : u->cache_write_5m + u->cache_write_1h;
    if (call->hour_cache && !yyjson_is_obj(yyjson_obj_get(usage, "cache_creation")) &&
        u->cache_write > before)
        u->cache_write_1h += u->cache_write - before;
    return true;
}

/* What the model has written in a block, or in a part of one. Signatures, citations and the results
 * of tools are not billed as output. */
static void meter_block(struct edge_meter *meter, yyjson_val *block)
{
    static const char *const written[] = {"text", "partial_json", "input"};
    edge_meter_thought(meter, yyjson_obj_get(block, "thinking"));
    for (size_t i = 0; i < sizeof written / sizeof *written; i++)
        edge_meter_strings(meter, yyjson_obj_get(block, written[i]));
    edge_meter_caller(meter, block);
}

/* A whole block, or the start of one. */
static void meter_new_block(struct edge_meter *meter, yyjson_val *block)
{
    yyjson_val *type = yyjson_obj_get(block, "type");
    meter->output_began |= block != NULL;
    if (yyjson_equals_str(type, "fallback"))
        edge_fallback_meter(meter, block);
    if (yyjson_equals_str(type, "server_tool_use")) {
        meter->usage.begun_tools++;
        meter->usage.begun_searches +=
            yyjson_equals_str(yyjson_obj_get(block, "name"), "web_search");
    }
    meter_block(meter, block);
}

/* A refusal reports its input whether or not that is billed. end: a message, or its last delta. */
static void meter_refusal(struct edge_meter *meter, yyjson_val *end, yyjson_val *usage)
{
    int64_t output;
    if (yyjson_equals_str(yyjson_obj_get(end, "stop_reason"), "refusal"))
        meter->usage.waived = edge_json_count(yyjson_obj_get(usage, "output_tokens"), &output) &&
                              output == 0 &&
                              meter->text_bytes == meter->usage.fallback.text_bytes &&
                              edge_refusal_is_waived(yyjson_obj_get(end, "stop_details"));
}

/* end: a message, or a delta of it. */
static void meter_stop(struct edge_meter *meter, yyjson_val *end)
{
    yyjson_val *reason = yyjson_obj_get(end, "stop_reason");
    edge_meter_choice(meter, 0, edge_json_given(reason));
    meter->off_schema |= yyjson_equals_str(reason, EDGE_OFF_SCHEMA_REASON);
}

/* The provider may send a request straight to its fallback model. */
static void meter_model(const struct edge_call *call, struct edge_meter *meter, yyjson_val *message)
{
    edge_usage_name(meter->model, yyjson_obj_get(message, "model"));
    if (call->parts.n_others > 0)
        edge_usage_name(meter->usage.fallback.last, yyjson_obj_get(message, "model"));
}

/* If a program calls a tool, the whole message is in its start, and no further report follows. */
static void meter_start(const struct edge_call *call, struct edge_meter *meter, yyjson_val *message)
{
    if (meter->done) /* a further message has counters of its own; the SDKs keep the last one */
        meter->usage = (struct edge_usage){.may_fall = meter->usage.may_fall,
                                           .completion_is_all = meter->usage.completion_is_all};
    meter_model(call, meter, message);
    meter_new_block(meter, yyjson_arr_get_first(yyjson_obj_get(message, "content")));
    if (meter_usage(call, meter, yyjson_obj_get(message, "usage")) &&
        !(meter->by_program && edge_json_given(yyjson_obj_get(message, "stop_reason"))))
        meter->opens = true;
}

/* The start has counted only the first tokens of output. If the totals add none, the output is not
 * reported. */
static void meter_totals(const struct edge_call *call, struct edge_meter *meter, yyjson_val *usage)
{
    const int64_t first = meter->usage.completion;
    if (meter->opens && (first <= 1 || first < meter->words) && yyjson_is_obj(usage))
        meter->usage.completion = 0;
    if (meter_usage(call, meter, usage))
        meter->opens = false;
}

bool edge_anthropic_event(const struct edge_call *call, struct edge_meter *meter, const char *data,
                          size_t n)
{
    yyjson_doc *doc = edge_meter_parse(meter, edge_json_parse, data, n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    yyjson_val *type = yyjson_obj_get(root, "type");
    meter->stored = call->diagnoses && yyjson_equals_str(type, "message_start");
    if (yyjson_equals_str(type, "message_start")) {
        meter_start(call, meter, yyjson_obj_get(root, "message"));
    } else if (yyjson_equals_str(type, "content_block_start")) {
        meter_new_block(meter, yyjson_obj_get(root, "content_block"));
    } else if (yyjson_equals_str(type, "content_block_delta")) {
        meter_block(meter, yyjson_obj_get(root, "delta"));
    } else if (yyjson_equals_str(type, "message_delta")) {
        meter_totals(call, meter, yyjson_obj_get(root, "usage"));
        meter_stop(meter, yyjson_obj_get(root, "delta"));
        meter_refusal(meter, yyjson_obj_get(root, "delta"), yyjson_obj_get(root, "usage"));
    } else if (yyjson_equals_str(type, "message_stop")) {
        meter->done = true;
    } else if (yyjson_equals_str(type, "error") ||
               (type == NULL && edge_odd_error_read(root, NULL))) {
        meter->done = meter->failed = true;
    }
    yyjson_doc_free(doc);
    return false;
}

void edge_anthropic_answer(const struct edge_call *call, struct edge_meter *meter, const char *body,
                           size_t n)
{
    yyjson_doc *doc = edge_meter_parse(meter, edge_json_parse, body, n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    meter->stored = call->diagnoses && yyjson_is_obj(root);
    meter_model(call, meter, root);
    meter_usage(call, meter, yyjson_obj_get(root, "usage"));
    yyjson_val *content = yyjson_obj_get(root, "content");
    JSON_EACH_ITEM (block, content)
        meter_new_block(meter, block);
    meter_stop(meter, root);
    meter_refusal(meter, root, yyjson_obj_get(root, "usage"));
    meter->failed |= edge_json_is(root, "error") || edge_odd_error_read(root, NULL);
    yyjson_doc_free(doc);
}

/* The SDKs take no other event before this one. */
static void put_start(struct proto_text *t, const struct edge_call *call,
                      const struct edge_cut *cut)
{
    proto_text_put(t, "event: message_start\ndata: {\"type\":\"message_start\",\"message\":{"
                      "\"id\":\"msg_");
    proto_text_put(t, cut->id);
    proto_text_put(t, "\",\"type\":\"message\",\"role\":\"assistant\",\"model\":");
    proto_text_json(t, proto_str_of(call->model));
    proto_text_put(t, ",\"content\":[],\"stop_reason\":null,\"stop_sequence\":null,"
                      "\"usage\":{\"input_tokens\":0,\"output_tokens\":0}}}\n\n");
}

/* No block of the provider has this index, and one of those may still be open. */
static void put_last_block(struct proto_text *t)
{
    proto_text_put(t, "event: content_block_start\ndata: {\"type\":\"content_block_start\","
                      "\"index\":9999,\"content_block\":{\"type\":\"text\",\"text\":\"\"}}\n\n"
                      "event: content_block_delta\ndata: {\"type\":\"content_block_delta\","
                      "\"index\":9999,\"delta\":{\"type\":\"text_delta\","
                      "\"text\":\"[The gateway ended this answer early.]\"}}\n\n"
                      "event: content_block_stop\ndata: {\"type\":\"content_block_stop\","
                      "\"index\":9999}\n\n");
}

size_t edge_anthropic_cut(const struct edge_call *call, const struct edge_cut *cut, char *out,
                          size_t cap)
{
    struct proto_text t = proto_text_over(out, cap);
    const bool is_refusal =
        cut->error->ceiling == EDGE_CEILING_guardrail && cut->error->status == 400;
    if (cut->first && (is_refusal || cut->after_block))
        put_start(&t, call, cut);
    if (cut->after_block)
        put_last_block(&t);
    if (!is_refusal) {
        const size_t n = edge_error_event(cut->error, "event: error\n", edge_anthropic_error,
                                          out + t.n, cap - t.n);
        return t.full || n == 0 ? 0 : t.n + n;
    }
    proto_text_put(&t, "event: message_delta\ndata: {\"type\":\"message_delta\",\"delta\":{"
                       "\"stop_reason\":\"refusal\",\"stop_sequence\":null},"
                       "\"usage\":{\"output_tokens\":0}}\n\n"
                       "event: message_stop\ndata: {\"type\":\"message_stop\"}\n\n");
    return t.full ? 0 : t.n;
}
