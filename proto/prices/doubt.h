/* SPDX-License-Identifier: Apache-2.0
 * `holdfastctl price update` downloads a catalogue of model prices. These functions check whether
 * the downloaded prices are plausible. If a price is too low, the real cost of calls can exceed a
 * budget. If a price is far too high, budgets run out too early.
 *
 * A *row* holds one model's prices, and its limits on input and output tokens. The *built-in*
 * prices are those that ship with Holdfast. A *tier* is a set of prices for calls whose input
 * exceeds a certain length.
 */
#ifndef HOLDFAST_PROTO_PRICES_DOUBT_H
#define HOLDFAST_PROTO_PRICES_DOUBT_H

#include "proto/prices/prices.h"

enum {
    /* A price or token limit is doubtful if one update lowers it by more than this factor. */
    PRICES_FALL_MAX = 2,
    /* A lowered price is doubtful if it is below the built-in price by more than this factor. This
     * catches a price that falls a little in each of several updates. */
    PRICES_SLIDE_MAX = 4,
    /* An input or output price is doubtful if one update raises it by more than this factor. */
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
    /* `at` says which of the model's prices is doubtful, and at.price is the new value. If a token
     * limit has shrunk, at.price is the new limit instead. For PRICES_LOSES_TIER, at.above is the
     * input length at which the missing tier began. */
    struct proto_point at;
    /* `was` is the earlier price or token limit with which at.price was compared. */
    int64_t was;
};

/* Gives `row` a price for web searches if it has none. Without that price, calls that offer the
 * search tool would be refused. The price is copied from the newest model of the same family
 * (proto/models/family.h) in `active`, the catalogue now in use. Returns -E2BIG if `row` has no room for
 * another price. */
__attribute__((warn_unused_result)) int prices_inherit_search(struct proto_price *row,
                                                              const struct prices *active);
/* Keeps a model's prices for units other than tokens, such as searches and requests. If the
 * downloaded `row` lacks such a price, it is copied from `old`, the model's current row. Catalogues
 * often omit these prices, and a unit without a price would be free of charge. Returns -E2BIG if
 * `row` has no room for another price. */
__attribute__((warn_unused_result)) int prices_keep_pieces(struct proto_price *row,
                                                           const struct proto_price *old);
/* Returns the first reason to doubt `row`. If there is none, the result's `kind` is
 * PRICES_CREDIBLE. `old` has the model's current prices, and `built_in` its built-in prices. Either
 * may be NULL. */
struct prices_doubt prices_doubt(const struct proto_price *row, const struct proto_price *old,
                                 const struct proto_price *built_in);

#endif
