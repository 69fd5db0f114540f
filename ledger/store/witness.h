/* SPDX-License-Identifier: Apache-2.0
 * Stores what a node remembers about the other nodes, so that it can detect one whose data was
 * rolled back to an old copy (ledger/raft/gone_back.h). It uses two text files in the data
 * directory:
 *
 *   WITNESS     has a single line. For each other node, the line has "NODE TERM HELD": the fields
 *               of struct witness_row. Losing this file does no harm.
 *   GONE_BACK   exists while this node is known to be rolled back, and has not caught up yet.
 *
 * Releases before 0.4.0 ignore both files.
 */
#ifndef HOLDFAST_LEDGER_STORE_WITNESS_H
#define HOLDFAST_LEDGER_STORE_WITNESS_H

#include "ledger/store/why.h"

#include <stdbool.h>

enum { WITNESS_ROWS = 9 };

/* Describes one other node. Its `term` and `held` never decrease unless its disk is rolled back. */
struct witness_row {
    uint64_t id;
    uint64_t term; /* The node has reached this Raft term. */
    uint64_t held; /* The node has stored the committed entries up to this index. */
};

struct witness {
    struct witness_row row[WITNESS_ROWS];
    unsigned n;
};

/* Reads the file WITNESS. *out gets no rows if the file is missing, damaged or of a newer
 * format. */
void witness_read(const char *dir, struct witness *out);
__attribute__((warn_unused_result)) int witness_write(const char *dir, const struct witness *w,
                                                      struct store_why *why);

bool gone_back_read(const char *dir);
/* Creates the file GONE_BACK if `gone_back` is true, and deletes it otherwise. If the function
 * returns 0, the change is durable. */
__attribute__((warn_unused_result)) int gone_back_write(const char *dir, bool gone_back,
                                                        struct store_why *why);

#endif
