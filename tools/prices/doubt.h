/* SPDX-License-Identifier: Apache-2.0
 * Checks whether the prices of a model in a downloaded catalogue are plausible. A price that is too
 * low lets calls spend more than their budget. A price that is far too high uses budgets up.
 */
#ifndef HOLDFAST_TOOLS_PRICES_DOUBT_H
#define HOLDFAST_TOOLS_PRICES_DOUBT_H

#include "tools/prices/prices.h"

enum {
    /* One update may divide a price or a token limit by at most this factor. */
    PRICES_FALL_MAX = 2,
    /* All updates together may divide a built-in price by at most this factor. */
    PRICES_SLIDE_MAX = 4,
    /* One update may multiply an input or output price by at most this factor. */
    PRICES_RISE_MAX = 10,
};

enum prices_doubt_kind {
    PRICES_CREDIBLE,
    PRICES_FALLS,
    PRICES_SLIDES,
    PRICES_RISES,
    PRICES_LOSES_TIER,
    PRICES_INPUT_SHRINKS,
    PRICES_OUTPUT_SHRINKS,
    PRICES_FREE, /* A new model would cost nothing, or nearly nothing. */
};

struct prices_doubt {
    enum prices_doubt_kind kind;
    /* This is the doubtful price point, or the tier that is lost. at.price holds the new price or
     * token limit. */
    struct proto_point at;
    int64_t was; /* The new value was compared with this earlier price or token limit. */
};

/* If `row` has no price for web searches, this copies one from the newest model of the same family
 * in `active`. Without that price, calls that offer the search tool would be refused. Returns
 * -E2BIG if the row is full. */
__attribute__((warn_unused_result)) int prices_inherit_search(struct proto_price *row,
                                                              const struct prices *active);
/* Copies the prices of searches, requests and other non-token units from `old` to `row`, if `row`
 * lacks them. Catalogues often omit them, and a unit without a price is free of charge. Returns
 * -E2BIG if the row is full. */
__attribute__((warn_unused_result)) int prices_keep_pieces(struct proto_price *row,
                                                           const struct proto_price *old);
/* Returns the first reason to doubt `row`, or the kind PRICES_CREDIBLE. `old` has the model's
 * current prices, and `built_in` its built-in prices. Both may be NULL. */
struct prices_doubt prices_doubt(const struct proto_price *row, const struct proto_price *old,
                                 const struct proto_price *built_in);

#endif
