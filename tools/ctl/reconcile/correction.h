/* SPDX-License-Identifier: Apache-2.0
 * Works out which setting would have made the tallies of some days agree. It is pure. A correction
 * must fit each of these days, and in doubt there is none. Factors and ratios are in millionths.
 *
 * A factor comes from the *ratio* of billed to charged dollars, which needs no price. A price comes
 * from the bill's own dollars for a token, on a day when all calls of the model had the usual prices.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_CORRECTION_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_CORRECTION_H

#include "proto/prices/edit.h"
#include "tools/ctl/reconcile/tally.h"

/* What the edges charge today. */
struct correction_settings {
    struct prices catalogue;
    int64_t factor_ppm; /* the price_factor of all calls; 0: it is not known, or differs */
    int steady;         /* From this day on, neither it nor a price in use has changed. */
};

/* The tallies of consecutive days. */
struct correction_days {
    const struct tally *begin, *end;
};

/* Returns whether the day shows that all prices differ by one factor. It is one of `days`. */
bool correction_is_uniform(const struct correction_settings *s, struct correction_days days,
                           const struct tally *day);
/* Returns what takes the place of `factor_ppm`, or 0 if the days have no single, sure ratio. */
int64_t correction_factor(const struct correction_settings *s, struct correction_days days,
                          int64_t factor_ppm);
/* Sets *out to what `price set` must be given for this model. Returns false if that is not sure.
 * `steady` are those of the days that had today's settings. */
bool correction_prices(const struct correction_settings *s, struct correction_days days,
                       struct correction_days steady, const char *model, struct prices_edit *out);

#endif
