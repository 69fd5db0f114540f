/* SPDX-License-Identifier: Apache-2.0
 * Vendors serve some models under two names. A budget for either name binds both. The edge resolves
 * them, because the ledger may not consult a table that releases change. Pure.
 */
#ifndef HOLDFAST_EDGE_MIRROR_ALIAS_H
#define HOLDFAST_EDGE_MIRROR_ALIAS_H

/* Returns the vendor's other name for this model as static text, or "". */
const char *edge_vendor_alias(const char *model);

#endif
