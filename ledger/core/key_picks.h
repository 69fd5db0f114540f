/* SPDX-License-Identifier: Apache-2.0
 * Finds the keys that the hints of a query ask for (proto/message/hint.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_KEY_PICKS_H
#define HOLDFAST_LEDGER_CORE_KEY_PICKS_H

#include "ledger/core/page.h"

/* Calls `row` for the keys that the hint `label` can stand for, or for all keys without that hint. */
void core_page_list_keys(struct page *p, core_page_row *row);
/* Returns false if the hint `search` or `scope` rules the key out. No index answers those. */
bool core_key_fits_hints(struct page *p, const struct core_apikey *key);

#endif
