/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/poller/remote.h"

#include "edge/dialect/json.h"
#include "proto/args/args.h"
#include "proto/message/batches.h"

#include <ctype.h>

bool poller_is_id(struct proto_str text)
{
    if (text.n == 0 || text.n > PROTO_NAME_MAX || !isalnum((unsigned char)text.p[0]))
        return false;
    for (uint32_t i = 0; i < text.n; i++)
        if (text.p[i] == '\0' ||
            (!isalnum((unsigned char)text.p[i]) && strchr("_-.:", text.p[i]) == NULL))
            return false;
    return true;
}

static bool read_id(yyjson_val *value, char out[PROTO_NAME_MAX + 1])
{
    const struct proto_str id = edge_json_str(value);
    if (!poller_is_id(id))
        return false;
    memcpy(out, id.p, id.n);
    return true;
}

/* Negative: there is none. */
static int64_t count_of(yyjson_val *object, const char *name)
{
    int64_t n;
    return edge_json_count(yyjson_obj_get(object, name), &n) && n <= UINT32_MAX ? n : -1;
}

bool poller_remote_of_openai(struct poller_remote *r, yyjson_val *object)
{
    static const char *const ends[] = {"completed", "failed", "expired", "cancelled", NULL};
    yyjson_val *counts = yyjson_obj_get(object, "request_counts");
    yyjson_val *status = yyjson_obj_get(object, "status");
    yyjson_val *output = yyjson_obj_get(object, "output_file_id");
    yyjson_val *hold = yyjson_obj_get(yyjson_obj_get(object, "metadata"), PROTO_BATCH_METADATA);
    *r = (struct poller_remote){0};
    if (!proto_uuid_parse(edge_json_str(hold), &r->hold))
        r->hold = (struct proto_uuid){{0}};
    r->created_us = count_of(object, "created_at") * 1000000;
    r->lines = count_of(counts, "total");
    r->billed = count_of(counts, "completed");
    if (count_of(counts, "failed") != 0)
        (void)read_id(yyjson_obj_get(object, "error_file_id"), r->errors);
    r->ended = edge_json_among(status, ends);
    r->cancelling = yyjson_equals_str(status, "cancelling");
    r->failed = yyjson_equals_str(status, "failed");
    return read_id(yyjson_obj_get(object, "id"), r->id) && yyjson_is_str(status) &&
           r->created_us >= 0 &&
           (!edge_json_given(output) || yyjson_equals_str(output, "") ||
            read_id(output, r->output));
}

bool poller_remote_of_anthropic(struct poller_remote *r, yyjson_val *object)
{
    static const char *const parts[] = {"processing", "succeeded", "errored", "canceled",
                                        "expired"};
    yyjson_val *counts = yyjson_obj_get(object, "request_counts");
    yyjson_val *status = yyjson_obj_get(object, "processing_status");
    const char *created = yyjson_get_str(yyjson_obj_get(object, "created_at"));
    *r = (struct poller_remote){0};
    for (size_t i = 0; i < sizeof parts / sizeof *parts && r->lines >= 0; i++) {
        const int64_t n = count_of(counts, parts[i]);
        r->lines = n < 0 ? -1 : r->lines + n;
    }
    r->billed = count_of(counts, "succeeded");
    r->ended = yyjson_equals_str(status, "ended");
    r->cancelling = yyjson_equals_str(status, "canceling");
    return read_id(yyjson_obj_get(object, "id"), r->id) && yyjson_is_str(status) &&
           created != NULL && args_date_parse(created, &r->created_us);
}
