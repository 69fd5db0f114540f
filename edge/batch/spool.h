/* SPDX-License-Identifier: Apache-2.0
 * A spool is a temporary file that stores an uploaded batch until all its requests have been
 * checked. The file is unlinked, and lies in the directory that the setting spool_dir in [edge]
 * names. The setting spool_max limits the total bytes of all spools in the process. One
 * organisation may use half of spool_max. Only one thread at a time may use a spool.
 */
#ifndef HOLDFAST_EDGE_BATCH_SPOOL_H
#define HOLDFAST_EDGE_BATCH_SPOOL_H

#include "edge/base/config.h"
#include "edge/dialect/error.h"

/* The caller sets `config` and `org`. The other fields start as zero. */
struct batch_spool {
    const struct edge_config *config;
    struct proto_uuid org;
    bool open;
    int file;
    size_t bytes;
};

/* Appends bytes to the spool. This blocks, so never call it on an event loop. Returns false and
 * sets `error` on failure. */
bool batch_spool_write(struct batch_spool *s, const char *bytes, size_t n,
                       struct edge_error *error);
/* Discards the spool. Call it on the thread of `loop`; the file is closed in the background. */
void batch_spool_close(struct batch_spool *s, uv_loop_t *loop);

#endif
