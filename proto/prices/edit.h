/* SPDX-License-Identifier: Apache-2.0
 * Edits a price catalogue in memory. The catalogue has a *row* of prices for each model, and the
 * rows stay sorted by name. A row named MODEL@OPTION, such as "m@fast", prices the calls that use
 * that option of the model. A *service class* is a provider's service tier, such as batch or
 * priority.
 *
 * When a model's price changes, the variants of that price change by the same factor. The variants
 * are the prices for long contexts, the prices for other service classes, and the prices in the
 * model's MODEL@OPTION rows.
 */
#ifndef HOLDFAST_PROTO_PRICES_EDIT_H
#define HOLDFAST_PROTO_PRICES_EDIT_H

#include "proto/prices/prices.h"

/* An edit sets new prices for one model. The prices apply to calls that are in the service class
 * `class` and have more than `above` input units (usually tokens). */
struct prices_edit {
    struct proto_str model;
    uint8_t class;
    uint32_t above;
    /* A negative value means that the edit does not set this price. */
    int64_t price[PROTO_UNIT_COUNT];
    uint32_t max_input, max_output; /* A token limit of 0 keeps the model's current limit. */
};

/* The functions that return int return 0, -ENOMEM, or -E2BIG if there are too many rows or too many
 * prices in a row. After a failure, the caller may only call prices_close(). */

/* Inserts a copy of the row, or replaces the row that has the same name. */
__attribute__((warn_unused_result)) int prices_put(struct prices *p, const struct proto_price *row);
/* Removes the row at this position. */
void prices_remove(struct prices *p, uint32_t at);
/* Applies the edit, and adds the model if it is new. If the edit does not set a price that was
 * derived from the model's other prices, that price is derived again. All remaining prices stay as
 * they are. */
__attribute__((warn_unused_result)) int prices_set(struct prices *p, const struct prices_edit *e);
/* Gives `model` in the catalogue `p` the same prices as another model. `like` is the other model's
 * row in the catalogue `from`, which must not be `p`. The other model's @OPTION rows are copied
 * too. Returns -ENAMETOOLONG if a resulting name MODEL@OPTION is too long. */
__attribute__((warn_unused_result)) int prices_copy(struct prices *p, struct proto_str model,
                                                    const struct prices *from,
                                                    const struct proto_price *like);
/* Copies all rows of `more` into p. A model keeps its token limits if `more` gives none. */
__attribute__((warn_unused_result)) int prices_merge(struct prices *p, const struct prices *more);

/* Gives `row` the prices for special tokens, such as cached ones, that only `old` has. If they do
 * not fit, `row` stays as it is. */
void prices_keep_units(struct proto_price *row, const struct proto_price *old);
/* Gives `row` each service class that `old` has, in the old ratio to the standard price. If those
 * prices do not fit, `row` stays as it is. */
void prices_keep_classes(struct proto_price *row, const struct proto_price *old);

/* Returns the row of the newest model in the family of `model`, or NULL. A family is a set of
 * models whose names differ only in version and date (proto/models/family.h). */
const struct proto_price *prices_newest_like(const struct prices *p, const char *model);

/* Returns the name without its option, so "m@fast" gives "m". A version, as in "m@20240229" or
 * "m@latest", is not an option and stays. */
struct proto_str prices_without_option(struct proto_str name);

#endif
