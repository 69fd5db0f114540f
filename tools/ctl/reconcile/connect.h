/* SPDX-License-Identifier: Apache-2.0
 * `holdfastctl reconcile --connect` and `--disconnect`. Nothing is stored until the provider has
 * accepted the key. Connecting again changes only what is given.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_CONNECT_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_CONNECT_H

#include "tools/ctl/reconcile/fetch.h"

int connect_account(struct ctl *c, const struct args *a);
int connect_end(struct ctl *c, const struct args *a);

#endif
