/* SPDX-License-Identifier: Apache-2.0
 * Finds the facts of one call. No index has every call: that would cost a row for each.
 *
 * A place in the log is a part of a fact's id, so its block is found at once. A call's own id begins
 * with the time of its start, and nearly all calls end within USAGE_NEAR_US. So only that time is
 * read, and only up to the call's end. The few other facts have a row in the table `late`.
 *
 * Earlier releases write no such rows. A query with a period reads all of that period instead.
 */
#ifndef HOLDFAST_LEDGER_USAGE_SEARCH_H
#define HOLDFAST_LEDGER_USAGE_SEARCH_H

#include "ledger/usage/blocks.h"

#define USAGE_NEAR_US (15 * USAGE_MINUTE_US)

/* Call it for each fact that goes into the blocks. */
void usage_search_note_late(struct usage_db *db, const struct usage_fact *f);
static inline void usage_search_note(struct usage_db *db, const struct usage_fact *f)
{
    if (f->event >= PROTO_EVENT_ASSUMED ||
        f->time_us - proto_uuid_time_ms(&f->hold) * 1000 >= USAGE_NEAR_US)
        usage_search_note_late(db, f);
}
/* Forgets the facts whose blocks were deleted. */
void usage_search_tidy(struct usage_db *db);

/* Gives on_fact the facts that the query's search names, the oldest first, until it returns false.
 * Returns the id after which the next page begins, if it has read `most` facts; else 0. */
uint64_t usage_search(struct usage_blocks *b, const struct proto_query *q, uint32_t most,
                      bool (*on_fact)(void *ctx, const struct usage_fact *f), void *ctx);

#endif
