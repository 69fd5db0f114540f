/* SPDX-License-Identifier: Apache-2.0
 * Encrypts and decrypts a provider's description of a batch that has ended. The ledger stores it
 * (batch_keep), so that no edge needs to ask again. The description contains the client's metadata
 * and file ids. The encryption key is derived from the secret that signs this provider's ids
 * (edge/batch/tail.h). Edges have that secret, and ledger nodes do not.
 */
#ifndef HOLDFAST_EDGE_POLLER_KEPT_H
#define HOLDFAST_EDGE_POLLER_KEPT_H

#include "edge/target/targets.h"
#include "proto/base/buf.h"
#include "proto/batches.h"

#include <yyjson.h>

/* Encrypts `object` into `room`, and returns those bytes, or an empty string on failure. `id` is
 * the provider's id of the batch. A long list of errors is shortened to fit. */
struct proto_str poller_kept_seal(const struct edge_provider *provider, const char *id,
                                  yyjson_val *object, uint8_t room[PROTO_BATCH_OBJECT_MAX]);
/* Decrypts `sealed`, and appends the JSON to `to`. Returns false if `sealed` belongs to another
 * batch, or if the secret that encrypted it is no longer configured. */
bool poller_kept_open(const struct edge_provider *provider, const char *id, struct proto_str sealed,
                      struct base_buf *to);

#endif
