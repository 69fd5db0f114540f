/* SPDX-License-Identifier: Apache-2.0
 * DIR/ORIGIN of a node that was restored from a backup: the UUID of the cluster that made the
 * backup. The genesis in its log names that cluster; the node's identity has the new one. Written
 * by the restore, by seeding and by a node that has joined, and read by tools.
 */
#ifndef HOLDFAST_LEDGER_STORE_ORIGIN_H
#define HOLDFAST_LEDGER_STORE_ORIGIN_H

#include "ledger/store/why.h"
#include "proto/base/types.h"

__attribute__((warn_unused_result)) int
origin_write(const char *dir, const struct proto_uuid *cluster, struct store_why *why);
/* Writes the file if it is missing, and the genesis names another cluster than the node's own. */
__attribute__((warn_unused_result)) int origin_ensure(const char *dir, const struct proto_uuid *own,
                                                      const struct proto_uuid *genesis,
                                                      struct store_why *why);
/* 0; -ENOENT: the node was not restored; another negative code: it cannot be read. */
__attribute__((warn_unused_result)) int origin_read(const char *dir, struct proto_uuid *cluster);

#endif
