/* SPDX-License-Identifier: Apache-2.0
 * A call to a model that has no price yet can be charged at a deliberately high *provisional* price
 * (proto/message/provisional.h). Once the true price is known, a *rebate* refunds the overcharge.
 *
 * This file tracks the calls that still await their rebate. Each has a row, with its token counts
 * and other units, in the table `provisional` of the usage store (the SQLite database behind usage
 * reports). A *fact* is that store's record of one event, such as the start or the end of a call.
 *
 * A row stays until its call gets a rebate, or until the call is deleted from the store. If the
 * store has missed entries of the ledger's log, all rows are deleted, because those entries may
 * have refunded the calls or adjusted their charges.
 */
#ifndef HOLDFAST_LEDGER_USAGE_PROVISIONAL_H
#define HOLDFAST_LEDGER_USAGE_PROVISIONAL_H

#include "ledger/usage/db.h"
#include "ledger/usage/fact.h"
#include "proto/message/query.h"

/* Adds the row for a provisionally priced call that has ended. `opened` is the fact of the call's
 * start, `end` is the fact of its end, and `joined` is the result of merging both facts. */
void usage_provisional_add(struct usage_db *db, const struct usage_fact *opened,
                           const struct usage_fact *end, const struct usage_fact *joined);
/* Updates the table for fact f, which describes a rebate or an adjustment (a later change to a
 * call's charge). An adjustment changes the amounts in its call's row, if the call has one. A
 * rebate deletes the rows of the calls that it has refunded. */
void usage_provisional_adjust(struct usage_db *db, const struct usage_fact *f);
void usage_provisional_forget(struct usage_db *db);
/* Deletes the rows of calls that the store no longer keeps. */
void usage_provisional_tidy(struct usage_db *db);

/* Calls on_row for each row that the query `provisional` asks for, until on_row returns false. */
void usage_provisional_read(struct usage_db *db, const struct proto_query_head *q,
                            bool (*on_row)(void *ctx, const struct proto_provisional_row *row),
                            void *ctx);

#endif
