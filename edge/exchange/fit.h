/* SPDX-License-Identifier: Apache-2.0
 * A non-streaming call without an output bound gets one from the edge, and holds all of it. If the
 * money does not cover that even without other holds, the bound becomes what the money buys. A
 * client's own bound is never lowered.
 *
 * The same applies to a stream of Responses whose first piece of output does not fit. Any other
 * stream keeps its bound, and gets a smaller first piece (exchange_least_piece).
 *
 * A stream that the edge cannot stop is the exception to both rules. Its bound becomes what the money
 * buys even if the client has named it, so it ends where any other stream would be cut.
 *
 * The ledger has tried the cheaper models before it refuses. A top-up also comes first, so a call
 * that lacks credit goes through EX_TOPUP between these two functions.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FIT_H
#define HOLDFAST_EDGE_EXCHANGE_FIT_H

#include "edge/exchange/exchange_state.h"

enum {
    EXCHANGE_FITTED_LEAST = 1024, /* A lower bound would cut too many answers short. */
    /* For a stream with billed earlier turns. They are probably cached, so a try costs little. */
    EXCHANGE_FITTED_TURN_LEAST = 512,
    EXCHANGE_FITS_MAX = 4, /* After so many lower bounds in a row, the refusal stands. */
};

/* Returns an amount below which no lower bound can help, or 0 if the bound must stay. */
int64_t exchange_least_fit(const struct edge_exchange *x);
/* x->error tells the refusal `r`. Returns whether a lower bound can help, and notes that bound. */
bool exchange_find_fit(struct edge_exchange *x, const struct proto_result *r);
/* Withdraws the refusal and returns EX_ESTIMATE, if a bound is noted and no top-up is under way.
 * Otherwise it returns EX_DONE. */
enum exchange_state exchange_take_fit(struct edge_exchange *x);

#endif
