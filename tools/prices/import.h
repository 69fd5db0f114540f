/* SPDX-License-Identifier: Apache-2.0
 * What the importers of the two formats share. Private to tools/prices.
 */
#ifndef HOLDFAST_TOOLS_PRICES_IMPORT_H
#define HOLDFAST_TOOLS_PRICES_IMPORT_H

#include "tools/prices/prices.h"

#include <yyjson.h>

enum {
    PRICES_SHIFT_UNIT = 18, /* dollars per unit -> nano-dollars per 10^9 units */
    PRICES_SHIFT_KILO = 15, /* dollars per thousand units */
    PRICES_SHIFT_MEGA = 12, /* dollars per million units */
};

/* Why a row is skipped whose input would be free of charge. */
#define PRICES_NO_INPUT "a price for the output, but none for the input"
#define PRICES_FREE_TOKENS "a price of $0 per token"

/* Adds a copy of the row under that name. A name that is not valid is added to the skips instead.
 * -ENOMEM, -E2BIG (PRICES_NAMES_MAX). */
__attribute__((warn_unused_result)) int prices_add(struct prices *p, struct proto_str name,
                                                   const struct prices_row *row);
__attribute__((warn_unused_result)) int prices_skip(struct prices *p, struct proto_str name,
                                                    const char *reason);
void prices_note(struct prices *p, struct proto_str key);
/* Sorts the rows by name. Of several rows with one name it keeps the one with the highest rank, or
 * none if providers of that rank have different prices. */
__attribute__((warn_unused_result)) int prices_settle_names(struct prices *p);

/* Adds a price point. If it exists, the higher price stays. -E2BIG: there are too many points. */
__attribute__((warn_unused_result)) int prices_point(struct proto_price *price, unsigned class,
                                                     unsigned unit, uint32_t above, int64_t value);
bool prices_same_points(const struct proto_price *a, const struct proto_price *b);
bool prices_has_unit(const struct proto_price *price, unsigned unit);
/* It has a price for the unit, and that is 0. */
bool prices_unit_is_free(const struct proto_price *price, unsigned unit);

/* A number, or a string with one, times 10^shift, rounded up. -EINVAL or -ERANGE. */
__attribute__((warn_unused_result)) int prices_number(yyjson_val *v, int shift, int64_t *out);
/* A number of tokens; 0: it is not one. */
uint32_t prices_tokens(yyjson_val *v);
struct proto_str prices_str(yyjson_val *v); /* of a string value */

__attribute__((warn_unused_result)) int prices_import_litellm(struct prices *p, yyjson_val *root);
__attribute__((warn_unused_result)) int prices_import_genai(struct prices *p, yyjson_val *root);

/* ---- litellm_keys.c ---- */
/* What a price key of the map means. */
struct prices_key {
    uint8_t class, unit;
    uint32_t above;
};
/* false: Holdfast does not meter that unit, or the key is not a price. */
bool prices_litellm_key(struct proto_str key, struct prices_key *out);

/* ---- litellm_options.c ---- */
/* Adds the rows MODEL@OPTION that follow from an entry and its row. name ends with a NUL. */
__attribute__((warn_unused_result)) int prices_litellm_options(struct prices *p,
                                                               struct proto_str name,
                                                               yyjson_val *entry,
                                                               const struct prices_row *row);

/* ---- match.c ---- */
/* Whether a rule of the genai catalogue matches, as {"or": [...]} or {"equals": "..."}. Upper and
 * lower case are equal. An unknown rule matches nothing. */
bool prices_rule_match(yyjson_val *rule, struct proto_str text);
/* Calls fn for each name that an "equals" gives, alone or within "or". Stops if fn returns not 0.
 */
int prices_rule_names(yyjson_val *rule, int (*fn)(void *ctx, struct proto_str name), void *ctx);

#endif
