/* SPDX-License-Identifier: Apache-2.0
 * The routes price/set and price/rollback, which need the edit token. Each one stores a new version
 * of the price catalogue, as the command of the same name does.
 */
#ifndef HOLDFAST_EDGE_ADMIN_PRICE_EDIT_H
#define HOLDFAST_EDGE_ADMIN_PRICE_EDIT_H

#include "edge/admin/call.h"

void admin_price_set(struct admin_call *c);
void admin_price_rollback(struct admin_call *c);

#endif
