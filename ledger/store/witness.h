/* SPDX-License-Identifier: Apache-2.0
 * What a node remembers of the other nodes, to notice one that was put back to an old copy of its
 * data (ledger/raft/gone_back.h). Two text files of the data directory:
 *
 *   WITNESS     one line: "NODE TERM HELD" for each other node. To lose it does no harm.
 *   GONE_BACK   this node was found to have gone back, and has not caught up yet.
 *
 * Programs before 0.4.0 ignore both.
 */
#ifndef HOLDFAST_LEDGER_STORE_WITNESS_H
#define HOLDFAST_LEDGER_STORE_WITNESS_H

#include "ledger/store/why.h"

#include <stdbool.h>

enum { WITNESS_ROWS = 9 };

/* Both numbers only grow on a node that keeps its disk. */
struct witness_row {
    uint64_t id;
    uint64_t term; /* it has been in this term */
    uint64_t held; /* it has stored the committed entries up to this one */
};

struct witness {
    struct witness_row row[WITNESS_ROWS];
    unsigned n;
};

/* A file that is missing, damaged or of a later format gives no rows. */
void witness_read(const char *dir, struct witness *out);
__attribute__((warn_unused_result)) int witness_write(const char *dir, const struct witness *w,
                                                      struct store_why *why);

bool gone_back_read(const char *dir);
/* Makes or deletes the mark. Durable when it returns 0. */
__attribute__((warn_unused_result)) int gone_back_write(const char *dir, bool gone_back,
                                                        struct store_why *why);

#endif
