/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/wire/level.h"

#include "proto/message/command.h"

uint32_t proto_level_known(void)
{
    return PROTO_LEVEL_LATEST;
}

uint32_t proto_level_of(unsigned kind)
{
    return proto_command_first_level(kind);
}
