/* SPDX-License-Identifier: Apache-2.0
 * Budgets, lists of allowed models and reports know a call by the names of its rows. A row of an
 * update *displaces* an active row if an edge would prefer it for some call, so that the call would
 * lose one of its names, or a price that was set by hand. A call without a row has nothing to lose.
 */
#ifndef HOLDFAST_TOOLS_CTL_PRICE_DISPLACE_H
#define HOLDFAST_TOOLS_CTL_PRICE_DISPLACE_H

#include "tools/ctl/price/price.h"

/* The texts and prices are valid during the callback. */
struct displacement {
    struct proto_str row, displaced;
    const struct proto_price *prices; /* the row as the update would have written it */
    bool by_hand;                     /* The displaced price was set by hand. */
    bool is_higher; /* The row costs more than the displaced row does after the update. */
};

struct displace_search {
    const struct price_providers *providers;
    const struct price_use *use;
    const struct prices *active, *by_hand, *catalogue;
    struct prices *taken;          /* the rows of `catalogue` that the update would write */
    const struct prices *accepted; /* the rows of `taken` that may displace any row */
    bool may_rename;               /* Only prices that were set by hand are protected. */
    void (*on_found)(void *arg, const struct displacement *found);
    void *arg;
};

/* Reports each displacing row once, and removes it from s->taken, with its MODEL@OPTION rows. */
void displace_hold_back(const struct displace_search *s);

#endif
