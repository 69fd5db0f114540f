/* SPDX-License-Identifier: Apache-2.0
 * What old.c and next.c, linked instead of proto/wire/level.c, have in common.
 */
#ifndef HOLDFAST_TESTS_LEVEL_LEVEL_H
#define HOLDFAST_TESTS_LEVEL_LEVEL_H

#include "proto/message/command.h"
#include "proto/wire/level.h"

enum { LEVEL_OF_TRANSFER = PROTO_LEVEL_LATEST + 1 };

uint32_t proto_level_of(unsigned kind)
{
    return kind == PROTO_CMD_cluster_transfer ? LEVEL_OF_TRANSFER : proto_command_first_level(kind);
}

#endif
