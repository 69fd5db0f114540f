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

/* Adds the row for a provisionally priced call that has ended. `opened` and `end` are the facts of
 * its start and its end, and `joined` is the two merged. */
void usage_provisional_add(struct usage_db *db, const struct usage_fact *opened,
                           const struct usage_fact *end, const struct usage_fact *joined);
/* Applies the fact of any adjustment or rebate. An adjustment changes its call's amounts, and a
 * rebate deletes the rows that it has refunded. */
void usage_provisional_adjust(struct usage_db *db, const struct usage_fact *f);
void usage_provisional_forget(struct usage_db *db);
/* Deletes the rows of calls that the store no longer keeps. */
void usage_provisional_tidy(struct usage_db *db);

/* Calls on_row for each row that the query `provisional` asks for, until on_row returns false. */
void usage_provisional_read(struct usage_db *db, const struct proto_query_head *q,
                            bool (*on_row)(void *ctx, const struct proto_provisional_row *row),
                            void *ctx);

#endif
