/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/providers.h"

PROTO_DEFINE(providers_row)

uint32_t proto_providers_oldest(uint32_t newest)
{
    if (newest > PROTO_PROVIDERS_KEPT)
        return newest - PROTO_PROVIDERS_KEPT + 1;
    return newest > 0 ? 1 : 0;
}
