/* SPDX-License-Identifier: Apache-2.0
 * Edits a price catalogue in memory. Its rows stay sorted by name.
 *
 * When a price changes, the prices that depend on it change by the same factor. These are the
 * prices for long contexts, for other service classes, and in the rows named MODEL@OPTION.
 */
#ifndef HOLDFAST_TOOLS_PRICES_EDIT_H
#define HOLDFAST_TOOLS_PRICES_EDIT_H

#include "tools/prices/prices.h"

/* An edit sets new prices for one model. The prices apply to calls that are in the service class
 * `class` and have more than `above` input units. */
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
/* Applies the edit, and adds the model if it is new. A price that the edit does not set stays as it
 * is, unless it was derived from other prices: then it is derived again. */
__attribute__((warn_unused_result)) int prices_set(struct prices *p, const struct prices_edit *e);
/* Copies the row `like` and its rows LIKE@OPTION from the catalogue `from` into p, under the name
 * `model`. `from` must not be p. Returns -ENAMETOOLONG if a name MODEL@OPTION is too long. */
__attribute__((warn_unused_result)) int prices_copy(struct prices *p, struct proto_str model,
                                                    const struct prices *from,
                                                    const struct proto_price *like);
/* Copies all rows of `more` into p. A model keeps its token limits if `more` gives none. */
__attribute__((warn_unused_result)) int prices_merge(struct prices *p, const struct prices *more);

/* Returns the row of the newest model in the same family (see proto/family.h), or NULL. */
const struct proto_price *prices_newest_like(const struct prices *p, const char *model);

/* Returns the name without its option, so "m@fast" gives "m". A version, as in "m@20240229" or
 * "m@latest", is not an option and stays. */
struct proto_str prices_without_option(struct proto_str name);

#endif
