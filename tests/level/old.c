/* SPDX-License-Identifier: Apache-2.0
 * proto/wire/level.h for an older program. In this test, transfers of leadership come with the next level.
 */
#include "tests/level/level.h"

uint32_t proto_level_known(void)
{
    return PROTO_LEVEL_LATEST;
}
