/* SPDX-License-Identifier: Apache-2.0
 * Says what it means if the search for an id finds no call, or several. The id of another org gets
 * the same words as one that never was.
 */
#include "proto/admin/advice/state.h"

bool advice_search(struct admin_advice *a)
{
    const struct proto_usage_query *q = &a->task->asked.usage;
    if (a->op->query != PROTO_QUERY_calls || !proto_usage_searches(q))
        return true;
    const size_t rows = yyjson_mut_arr_size(yyjson_mut_obj_get(a->out, a->op->rows));
    const bool more = yyjson_mut_get_uint(yyjson_mut_obj_get(a->out, "next")) != 0;
    if (rows == 0 && !more)
        advice_say(a, a->out,
                   "this organisation has no call with this id\n"
                   "a call is listed when it has ended, and a refusal within about a second\n"
                   "old calls are deleted, and those of a gap are missing");
    if (rows == 0 && !more && q->request != 0)
        advice_say(a, a->out,
                   "the id in a response's body, such as chatcmpl-..., finds no call: use the "
                   "header x-request-id, request-id or x-holdfast-hold");
    if (rows > 1 && proto_uuid_none(&q->call) && q->request == 0)
        advice_say(a, a->out,
                   "several calls have this place in the log. x-holdfast-hold, or the request id "
                   "of a refusal, tells which one it was");
    return true;
}
