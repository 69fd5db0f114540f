/* SPDX-License-Identifier: Apache-2.0
 * Encrypts and decrypts the JSON object with which a provider describes a finished batch. The
 * ledger caches this description (batch_keep), so that no edge needs to ask the provider again. The
 * description is encrypted because it contains the client's metadata and file ids. The encryption
 * key is derived from the secret that signs the provider's file ids and batch ids
 * (edge/batch/tail.h). Edges have that secret, and ledger nodes do not.
 */
#ifndef HOLDFAST_EDGE_POLLER_KEPT_H
#define HOLDFAST_EDGE_POLLER_KEPT_H

#include "edge/target/targets.h"
#include "proto/base/buf.h"
#include "proto/message/batches.h"

#include <yyjson.h>

/* Encrypts the description `object` into the buffer `room`. Returns the encrypted bytes, or an
 * empty string on failure. `id` is the id that the provider gave the batch. If the description has
 * a long list of errors, that list is shortened to fit the buffer. */
struct proto_str poller_kept_seal(const struct edge_provider *provider, const char *id,
                                  yyjson_val *object, uint8_t room[PROTO_BATCH_OBJECT_MAX]);
/* Decrypts `sealed`, and appends the JSON to `to`. Returns false if `sealed` belongs to another
 * batch, or if the secret that encrypted it is no longer configured. */
bool poller_kept_open(const struct edge_provider *provider, const char *id, struct proto_str sealed,
                      struct base_buf *to);

#endif
