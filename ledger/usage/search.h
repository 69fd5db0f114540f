/* SPDX-License-Identifier: Apache-2.0
 * Finds the *facts* of one call: the usage store's records of its events. There is no index of all
 * calls, because that would cost a database row for each call.
 *
 * A fact's id contains its log index, so a search by log position finds the right block of facts at
 * once. A search by call id uses the start time at the beginning of that id. Nearly all calls end
 * within USAGE_NEAR_US, so only that period is scanned, until the call's end is found. The few
 * later facts are indexed in the table `late`.
 *
 * Earlier releases did not fill that table. So a query that names a period scans the whole period
 * instead.
 */
#ifndef HOLDFAST_LEDGER_USAGE_SEARCH_H
#define HOLDFAST_LEDGER_USAGE_SEARCH_H

#include "ledger/usage/blocks.h"

#define USAGE_NEAR_US (15 * USAGE_MINUTE_US)

/* Adds a fact to the table `late`. */
void usage_search_note_late(struct usage_db *db, const struct usage_fact *f);
/* Adds the fact to the table `late` if a search needs it there. Call it for every stored fact. */
static inline void usage_search_note(struct usage_db *db, const struct usage_fact *f)
{
    if (f->event >= PROTO_EVENT_ASSUMED ||
        f->time_us - proto_uuid_time_ms(&f->hold) * 1000 >= USAGE_NEAR_US)
        usage_search_note_late(db, f);
}
/* Deletes the rows of the table `late` whose facts the store no longer keeps. */
void usage_search_tidy(struct usage_db *db);

/* Calls on_fact for each fact that matches the query, oldest first, until on_fact returns false. If
 * the search stops because it has scanned `most` facts, it returns the id after which the next page
 * begins. Otherwise it returns 0. */
uint64_t usage_search(struct usage_blocks *b, const struct proto_query *q, uint32_t most,
                      bool (*on_fact)(void *ctx, const struct usage_fact *f), void *ctx);

#endif
