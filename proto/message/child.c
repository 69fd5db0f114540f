/* SPDX-License-Identifier: Apache-2.0
 * The names of children's states and of paid tools.
 */
#include "proto/message/child.h"

PROTO_DEFINE_NAME(proto_child_state_name, PROTO_CHILD_STATES)

bool proto_tool_name_valid(struct proto_str name)
{
    static const char allowed[] = "abcdefghijklmnopqrstuvwxyz0123456789._-";
    for (uint32_t i = 0; i < name.n; i++)
        if (!memchr(allowed, name.p[i], sizeof allowed - 1))
            return false;
    return name.n > 0 && name.n <= PROTO_TOOL_NAME_MAX;
}

bool proto_model_is_tool(struct proto_str model)
{
    const uint32_t n = sizeof PROTO_TOOL_PREFIX - 1;
    return model.n > n && memcmp(model.p, PROTO_TOOL_PREFIX, n) == 0 &&
           proto_tool_name_valid((struct proto_str){model.p + n, model.n - n});
}
