/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/batches.h"

#include "proto/base/bytes.h"
#include "proto/message/command.h"

PROTO_DEFINE(batch_group)
PROTO_DEFINE(tier)
PROTO_DEFINE(batch_row)
PROTO_DEFINE(batch_quota_row)

PROTO_DEFINE_NAME(proto_batch_state_name, PROTO_BATCH_STATES)

uint64_t proto_batch_mark(struct proto_str custom_id)
{
    struct proto_hash hash;
    proto_sha256_of(custom_id.p, custom_id.n, &hash);
    return base_get_be(hash.b, 8);
}
