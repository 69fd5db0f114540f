/* SPDX-License-Identifier: Apache-2.0
 * Whether a stream has come to its end. HTTP does not tell, because a relay ends its response in
 * order when its own provider breaks off. Some providers omit their API's last event, so a finish
 * reason for each choice counts, too.
 */
#include "edge/dialect/json.h"
#include "edge/dialect/usage.h"

#include <limits.h>
#include <string.h>

void edge_meter_choice(struct edge_meter *meter, uint64_t index, bool ends)
{
    if (index >= sizeof meter->begun * CHAR_BIT)
        return;
    meter->begun |= UINT64_C(1) << index;
    if (ends)
        meter->ended |= UINT64_C(1) << index;
}

/* A client can choose a refusal or a filter's verdict. So an unknown error is no fault. */
void edge_meter_blame(struct edge_meter *meter, yyjson_val *error)
{
    static const char *const faults[] = {"server_",    "internal_",           "api_error",
                                         "overloaded", "service_unavailable", NULL};
    yyjson_val *code = yyjson_obj_get(error, "code");
    int64_t status;
    if (!edge_json_given(code))
        code = yyjson_obj_get(error, "type");
    if (edge_json_count(code, &status))
        meter->own_fault = status >= 500 && status < 600;
    else
        meter->own_fault = edge_json_begins(code, faults);
}

bool edge_meter_has_end(const struct edge_meter *meter)
{
    return meter->done || meter->failed || (meter->begun != 0 && meter->ended == meter->begun);
}

bool edge_is_done_mark(const char *data, size_t n)
{
    static const char mark[] = "[DONE]";
    return n == sizeof mark - 1 && memcmp(data, mark, n) == 0;
}
