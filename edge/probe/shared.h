/* SPDX-License-Identifier: Apache-2.0
 * Reads the shared providers for holdfast-edge --check, as a starting edge would.
 */
#ifndef HOLDFAST_EDGE_PROBE_SHARED_H
#define HOLDFAST_EDGE_PROBE_SHARED_H

#include "edge/base/config.h"
#include "edge/shared/merge.h"

/* Sets *merged, which the caller frees. If the ledger does not answer, it prints a note instead, and
 * still returns 0. Returns a negative errno if the edge could not load the ledger's version. */
__attribute__((warn_unused_result)) int probe_shared_read(const struct edge_config *config,
                                                          struct edge_merged **merged,
                                                          char error[BASE_CONF_ERROR]);

#endif
