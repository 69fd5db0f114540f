/* SPDX-License-Identifier: Apache-2.0
 * Describes a price change in the response of price/set or price/rollback.
 */
#ifndef HOLDFAST_EDGE_ADMIN_PRICE_PREVIEW_H
#define HOLDFAST_EDGE_ADMIN_PRICE_PREVIEW_H

#include "edge/admin/call.h"
#include "proto/prices/edit.h"

enum { ADMIN_PRICE_CHANGES_SHOWN = 100 }; /* Further changed models are only counted. */

/* Adds the fields `changes` and `changed_models`, and an empty list `warnings`. Returns the number
 * of changed models. */
uint32_t admin_price_compare(struct admin_call *c, const struct prices *old,
                             const struct prices *next);
/* Adds to `warnings` what looks like a mistake in the edit. Its model's name ends with NUL. */
void admin_price_warn(struct admin_call *c, const struct prices *old,
                      const struct prices_edit *edit);

#endif
