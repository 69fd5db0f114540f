/* SPDX-License-Identifier: Apache-2.0
 * Reads the ledger's side of a tally: what all orgs' calls at some providers have cost. It only
 * sends queries. Where the node no longer has single calls, it reads their sums.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_CHARGES_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_CHARGES_H

#include "tools/ctl/ctl.h"
#include "tools/ctl/reconcile/tally.h"

struct charges {
    struct base_buf rows; /* of struct tally_charge; the caller closes it */
    int first_call;       /* the day of the first call that was found; 0: there is none */
    /* The node has complete sums from the first of these days on, and single calls from the second. */
    int complete, detailed;
};

/* Reads the calls that have ended on the day `since` or later. Returns an enum ctl_exit. */
int charges_read(struct ctl *c, const struct tally_ids *providers, int since, struct charges *out);

#endif
