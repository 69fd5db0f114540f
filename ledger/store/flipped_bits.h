/* SPDX-License-Identifier: Apache-2.0
 * Restores the flipped bits in the LMDB meta pages (env_meta.h) of a stopped node: those of its
 * vote, its state and each segment of its log. This loses nothing, so it comes before any other
 * repair.
 */
#ifndef HOLDFAST_LEDGER_STORE_FLIPPED_BITS_H
#define HOLDFAST_LEDGER_STORE_FLIPPED_BITS_H

#include "ledger/store/why.h"

#include <stdbool.h>

struct flipped_bits {
    unsigned files;        /* in which a bit was restored */
    bool in_log;           /* One of these files is a segment. */
    struct store_why last; /* names the last of these files */
};

/* The caller has the lock of the node's directory `data`. *out is valid after a failure, too. */
__attribute__((warn_unused_result)) int
flipped_bits_restore(const char *data, struct flipped_bits *out, struct store_why *why);

#endif
