/* SPDX-License-Identifier: Apache-2.0
 * What a provider says about a batch that has ended. The ledger keeps it (batch_keep), so that no edge
 * need ask again. It has the client's metadata and the ids of files. So it is encrypted with a key that
 * is made from the provider's secret for ids, which all edges have and no node has.
 */
#ifndef HOLDFAST_EDGE_POLLER_KEPT_H
#define HOLDFAST_EDGE_POLLER_KEPT_H

#include "edge/target/targets.h"
#include "proto/base/buf.h"
#include "proto/batches.h"

#include <yyjson.h>

/* id: the provider's id of the batch. Of a long list of errors only the first ones are kept. The
 * result is a view of `room`; empty: the object cannot be kept. */
struct proto_str poller_kept_seal(const struct edge_provider *provider, const char *id,
                                  yyjson_val *object, uint8_t room[PROTO_BATCH_OBJECT_MAX]);
/* Adds the object's JSON to `to`. False: it is not that batch's, or its secret is gone. */
bool poller_kept_open(const struct edge_provider *provider, const char *id, struct proto_str sealed,
                      struct base_buf *to);

#endif
