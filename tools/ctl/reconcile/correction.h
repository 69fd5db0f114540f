/* SPDX-License-Identifier: Apache-2.0
 * Works out which prices would have made a tally agree. It is pure. The charges show that a price
 * is wrong, and the catalogue shows which one, because the bill's tokens can be priced by it.
 * Factors are in millionths.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_CORRECTION_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_CORRECTION_H

#include "tools/ctl/reconcile/tally.h"

struct correction {
    char row[PROTO_NAME_MAX + 1]; /* of the catalogue */
    /* The bill's prices are the catalogue's times these. 0: the bill has no such tokens. */
    int64_t billed_ppm[TALLY_KINDS];
    /* The charges are the catalogue's prices times this, which is the provider's price_factor. 0: no
     * factor fits, for example because the catalogue has been corrected since. */
    int64_t charged_ppm;
};

struct correction correction_of(const struct tally *t, const struct tally_model *m);
/* Returns whether one factor for all prices would remove the differences of the models' prices. */
bool correction_is_uniform(const struct tally *t);
/* Returns the price_factor at which the catalogue gives the bill, or 0 if it prices nothing. */
int64_t correction_factor(const struct tally *t);
/* Returns whether the two differ by at most 0.5 %. */
bool correction_is_close(int64_t a, int64_t b);

#endif
