/* SPDX-License-Identifier: Apache-2.0
 * Single facts. A row of SQLite for each would cost more than the ledger spends on the whole call.
 * So a row is a compressed block of facts of one org, in the order of their ids. The oldest blocks
 * are deleted when all of them, with their index (requests.h), have more than `keep_bytes`.
 */
#ifndef HOLDFAST_LEDGER_USAGE_BLOCKS_H
#define HOLDFAST_LEDGER_USAGE_BLOCKS_H

#include "ledger/usage/db.h"
#include "ledger/usage/packer.h"
#include "ledger/usage/table.h"

struct usage_blocks {
    struct usage_db *db;
    struct usage_table waiting; /* org -> its block that is not yet written */
    int64_t bytes, keep_bytes;
    struct usage_packer packer;
};

void usage_blocks_init(struct usage_blocks *b, struct usage_db *db, int64_t keep_bytes);
void usage_blocks_close(struct usage_blocks *b);
void usage_blocks_add(struct usage_blocks *b, const struct usage_fact *f);
/* Writes all that wait, and deletes the oldest. */
void usage_blocks_write(struct usage_blocks *b);

/* What the cheapest and the costliest fact of a block have spent. */
struct usage_spread {
    int64_t least, most;
};

struct usage_walk {
    const struct proto_uuid *org;
    bool backwards;
    uint64_t after; /* an id, at most INT64_MAX; 0: from the end at which it begins */
    int64_t since_us, until_us;
    void *ctx;
    bool (*on_fact)(void *ctx, const struct usage_fact *f); /* false: enough */
    /* If it is set, it can spare a backward walk from reading a block. Old blocks are always read. */
    bool (*skips)(void *ctx, struct usage_spread spread);
};
void usage_blocks_walk(struct usage_blocks *b, const struct usage_walk *walk);
/* Whether facts were deleted that this walk would meet on its way forwards. */
bool usage_blocks_lack(struct usage_blocks *b, const struct usage_walk *walk);

#endif
