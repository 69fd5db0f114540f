/* SPDX-License-Identifier: Apache-2.0
 * A head (proto/head.h) as JSON: the same for GET /heads, holdfastctl and the courier's webhook.
 */
#ifndef HOLDFAST_PROTO_ADMIN_HEAD_H
#define HOLDFAST_PROTO_ADMIN_HEAD_H

#include "proto/head.h"

#include <yyjson.h>

#define ADMIN_HEADS_PATH "/heads"
#define ADMIN_HEADS_TOO_EARLY                                                                      \
    "heads need feature level 6: the operator must run 'holdfastctl cluster upgrade'"

/* false: the bytes are no such row. */
bool admin_head_get(struct proto_str bytes, struct proto_head_row *head);
/* NULL: no memory. */
yyjson_mut_val *admin_head_json(yyjson_mut_doc *doc, const struct proto_head_row *head);

#endif
