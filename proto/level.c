/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/level.h"

#include "proto/command.h"

uint32_t proto_level_known(void)
{
    return PROTO_LEVEL_LATEST;
}

uint32_t proto_level_of(unsigned kind)
{
#define X(number, name, hot, right, level, disk) [number] = PROTO_LEVEL_##level,
    static const uint16_t levels[PROTO_CMD_MAX] = {PROTO_COMMANDS(X)};
#undef X
    return kind < PROTO_CMD_MAX && levels[kind] != 0 ? levels[kind] : PROTO_LEVEL_FIRST;
}
