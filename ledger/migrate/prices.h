/* SPDX-License-Identifier: Apache-2.0
 * Finds the models whose price a migration may change. The old release b675346 priced a call by the
 * catalogue's row MODEL. Current edges prefer the row PROVIDER/MODEL if it exists.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_PRICES_H
#define HOLDFAST_LEDGER_MIGRATE_PRICES_H

#include "ledger/store/state_store.h"

#include <stdio.h>

/* Writes to `out` the name of each row PROVIDER/MODEL in the active catalogue whose prices differ
 * from the row MODEL, one name a line. `old` reads the old release's records. Returns 0 or a
 * negative code. */
__attribute__((warn_unused_result)) int migrate_prices(struct state_reader *old, FILE *out);

#endif
