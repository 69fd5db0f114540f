/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/edge_settings.h"

PROTO_DEFINE(edge_setting)

uint64_t proto_edge_setting_mark(struct proto_sha256 *hash)
{
    struct proto_hash digest;
    proto_sha256_out(hash, &digest);
    return base_get_be(digest.b, sizeof(uint64_t));
}
