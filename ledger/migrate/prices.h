/* SPDX-License-Identifier: Apache-2.0
 * Edges of b675346 priced a call by the row MODEL. Today's take PROVIDER/MODEL if there is one.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_PRICES_H
#define HOLDFAST_LEDGER_MIGRATE_PRICES_H

#include "ledger/store/state_store.h"

#include <stdio.h>

/* Writes a line PROVIDER/MODEL for each such row of the active catalogue whose prices are not those
 * of MODEL. old: records of b675346. 0, or a negative code. */
__attribute__((warn_unused_result)) int migrate_prices(struct state_reader *old, FILE *out);

#endif
