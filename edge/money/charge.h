/* SPDX-License-Identifier: Apache-2.0
 * What is a try charged? The provider's report, and an estimate for each side of it, input or output,
 * that is missing or cannot be true. An estimate is rather too high than too low (F61). But it is
 * never above the hold or the output bound. broken.h lowers it after a break, or if the client leaves.
 * It includes the optional part of that bound (limit.h) only as far as the text or the time shows it.
 *
 * The strict ceiling trusts no estimate: a try without a complete report pays its hold. Only a refusal
 * that its provider is known to bill keeps its estimate.
 */
#ifndef HOLDFAST_EDGE_MONEY_CHARGE_H
#define HOLDFAST_EDGE_MONEY_CHARGE_H

#include "edge/money/answer.h"

#define EDGE_CHARGE_REASONS(X)                                                                     \
    X(nothing)       /* The call is free, or its provider has waived it. */                        \
    X(report)        /* The reported usage, at the catalogue's prices. */                          \
    X(provider_cost) /* The cost that the provider has named. */                                   \
    X(guessed_part)  /* The report, and an estimate for another model or a tool. */                \
    X(estimate)      /* What the text and the time have shown. */                                  \
    X(repeat)        /* The same, but input that repeats a cached prefix is a cache read. */       \
    X(whole_bound)   /* The provider may have gone on to the output bound. */                      \
    X(whole_hold)    /* The ceiling is strict, and a part of the report is missing. */

enum edge_charge_reason {
#define X(name) EDGE_CHARGED_##name,
    EDGE_CHARGE_REASONS(X)
#undef X
};

struct edge_charge {
    struct proto_settle *settle;     /* It gets all but the hold's id and token. */
    struct edge_uncounted *unpriced; /* It gets the names of the parts without a price. */
    struct proto_writer *others;     /* This is room for settle->others, or NULL. */
};

/* Fills *out with what the call costs by what is known now. The call may still run. */
enum edge_charge_reason edge_charge(const struct edge_try *t, const struct edge_answer *a,
                                    const struct edge_charge *out);

/* Returns the tokens of input that an estimate would have. */
int64_t edge_estimate_input(const struct edge_try *t, const struct edge_answer *a);
/* Returns the tokens of output that an estimate would have if the hold were whole. */
int64_t edge_estimate_output(const struct edge_try *t, const struct edge_answer *a);

#endif
