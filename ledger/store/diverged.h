/* SPDX-License-Identifier: Apache-2.0
 * DIR/DIVERGED, a line of text. A node writes it when a majority of the others has another state.
 * The node then does not serve this directory until an operator acts: seeds the node, or lets it
 * make its state again from the log (ledger/copy/rebuild.h).
 */
#ifndef HOLDFAST_LEDGER_STORE_DIVERGED_H
#define HOLDFAST_LEDGER_STORE_DIVERGED_H

#include "ledger/store/why.h"

#include <stdbool.h>

enum { DIVERGED_MAX = 512 };

/* Durable when it returns 0. */
__attribute__((warn_unused_result)) int diverged_write(const char *dir, const char *text,
                                                       struct store_why *why);
/* Whether the file is there. True also if it cannot be read; then the text is empty. */
bool diverged_read(const char *dir, char text[DIVERGED_MAX]);
/* Deletes the file. */
__attribute__((warn_unused_result)) int diverged_clear(const char *dir, struct store_why *why);

#endif
