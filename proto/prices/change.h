/* SPDX-License-Identifier: Apache-2.0
 * The steps of a price change that holdfastctl and the admin API share: reading a typed price,
 * checking a new model, and splitting a catalogue into commands for the ledger.
 */
#ifndef HOLDFAST_PROTO_PRICES_CHANGE_H
#define HOLDFAST_PROTO_PRICES_CHANGE_H

#include "proto/message/command.h"
#include "proto/message/price_source.h"
#include "proto/prices/prices.h"

enum { PRICE_OLD_DAYS = 60 }; /* The operator is told of prices that are older. */

/* The edge's warning begins so if a provider's figure beats a new price. holdfastctl looks for it. */
#define PRICE_REPORTED "The reported cost of "
/* The same if the row PROVIDER/MODEL comes before the new price. */
#define PRICE_OTHER_ROW "Calls to "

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
/* Advances `part` to the next rows of `p`, as many as fit into `buffer`. Before the first call, only
 * its version and source are set. The catalogue is complete when part->last is true. */
void prices_next_part(const struct prices *p, struct proto_price_import *part,
                      uint8_t buffer[PROTO_ROWS_MAX]);

#endif
