/* SPDX-License-Identifier: Apache-2.0
 * Finds the models whose price may change with the migration from the old release (git commit
 * b675346). That release looked up a model in the price catalogue under the name MODEL, such as
 * "gpt-4o". The current gateway prefers the row PROVIDER/MODEL, such as "azure/gpt-4o", if that row
 * exists.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_PRICES_H
#define HOLDFAST_LEDGER_MIGRATE_PRICES_H

#include "ledger/store/state_store.h"

#include <stdio.h>

/* Compares each row PROVIDER/MODEL of the active catalogue with the row MODEL, if both exist. If
 * their prices differ, writes a line with PROVIDER/MODEL to `out`. `old` reads the old release's
 * records. Returns 0 or a negative code. */
__attribute__((warn_unused_result)) int migrate_prices(struct state_reader *old, FILE *out);

#endif
