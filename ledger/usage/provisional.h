/* SPDX-License-Identifier: Apache-2.0
 * Tracks the calls that were charged at a provisional price, and whose overcharge has not been
 * refunded yet (proto/provisional.h). Each has a row with its token counts and other units in the
 * SQLite table `provisional`. A *fact* is the usage store's record of one event of a call.
 *
 * A row stays until a rebate refunds the call, or until the call is deleted from the store. If the
 * store has missed log entries, all rows are deleted, because those entries may have refunded or
 * adjusted the calls.
 */
#ifndef HOLDFAST_LEDGER_USAGE_PROVISIONAL_H
#define HOLDFAST_LEDGER_USAGE_PROVISIONAL_H

#include "ledger/usage/db.h"
#include "ledger/usage/fact.h"
#include "proto/query.h"

/* Adds the row for a provisionally priced call that has ended. `opened` is the fact of the call's
 * start, `end` is the fact of its end, and `joined` is the result of merging both facts. */
void usage_provisional_add(struct usage_db *db, const struct usage_fact *opened,
                           const struct usage_fact *end, const struct usage_fact *joined);
/* Updates the table for fact f, which may describe any adjustment or rebate. An adjustment changes
 * the amounts in its call's row. A rebate deletes the rows of the calls that it has refunded. */
void usage_provisional_adjust(struct usage_db *db, const struct usage_fact *f);
void usage_provisional_forget(struct usage_db *db);
/* Deletes the rows of calls that the store no longer keeps. */
void usage_provisional_tidy(struct usage_db *db);

/* Calls on_row for each row that the query `provisional` asks for, until on_row returns false. */
void usage_provisional_read(struct usage_db *db, const struct proto_query_head *q,
                            bool (*on_row)(void *ctx, const struct proto_provisional_row *row),
                            void *ctx);

#endif
