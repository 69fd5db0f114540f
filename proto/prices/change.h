/* SPDX-License-Identifier: Apache-2.0
 * The steps of a price change that holdfastctl and the admin API share: reading a typed price,
 * checking a new model, and splitting a catalogue into commands for the ledger.
 */
#ifndef HOLDFAST_PROTO_PRICES_CHANGE_H
#define HOLDFAST_PROTO_PRICES_CHANGE_H

#include "proto/command.h"
#include "proto/prices/prices.h"

enum { PRICE_OLD_DAYS = 60 }; /* The operator is told of prices that are older. */

/* Each version has a source: a text that says where its prices came from. The next two macros are
 * prefixes of such texts. Existing ledgers contain these prefixes, so they must not change. */
/* The date of the built-in prices follows this prefix. */
#define PRICE_BUILT_IN "built-in prices of "
#define PRICE_UPDATE "update from " /* The catalogue's URL follows this prefix. */
/* An update's source ends with one of these texts if it has read OpenRouter's list: together with a
 * catalogue, or alone. The list alone leaves the age of the other prices as it is. */
#define PRICE_AND_OPENROUTER " and OpenRouter"
#define PRICE_FOR_OPENROUTER " for OpenRouter"
/* The source of a rollback is this text and the restored version's number. Existing ledgers contain
 * the text, so it must not change. */
#define PRICE_ROLLBACK "rollback to "
/* The edge's warning begins so if a provider's figure beats a new price. holdfastctl looks for it. */
#define PRICE_REPORTED "The reported cost of "

/* Returns the plural name of a unit that is priced per item, such as "requests". Returns NULL for
 * units such as tokens, which are priced per million. */
const char *prices_pieces(unsigned unit);
/* Reads dollars as providers print them, such as "0.15" or "$3 / MTok". */
bool prices_read_typed(struct proto_str typed, unsigned unit, int64_t *price);

enum prices_lack { PRICES_COMPLETE, PRICES_LACKS_INPUT, PRICES_LACKS_OUTPUT, PRICES_LACKS_BOTH };
/* Returns which prices a new model still needs, because a unit without a price would be free of
 * charge. `row` is the model's row in a catalogue, or NULL. */
enum prices_lack prices_lacking(const struct proto_price *row);
/* Returns the first name in `p` that equals `model` if case is ignored, or NULL. */
const char *prices_in_other_case(const struct prices *p, const char *model);

/* Writes the name under which a version is sent. The ledger joins the commands that have the same
 * credential and name. If `unique` is true, a random tag keeps concurrent senders apart. */
void prices_name_source(const char *source, bool unique, char name[PROTO_NAME_MAX + 1]);
struct proto_str prices_without_tag(struct proto_str source);
/* Advances `part` to the next rows of `p`, as many as fit into `buffer`. Before the first call, only
 * its version and source are set. The catalogue is complete when part->last is true. */
void prices_next_part(const struct prices *p, struct proto_price_import *part,
                      uint8_t buffer[PROTO_ROWS_MAX]);

#endif
