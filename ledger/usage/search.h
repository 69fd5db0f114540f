/* SPDX-License-Identifier: Apache-2.0
 * Finds one call in the usage store, the database behind usage reports. The store keeps a *fact*
 * for each event of a call, such as its end, and packs many facts into one *block*. A database
 * row for each call would cost too much, so a search works in one of three ways:
 *  - By request ID: requests.h has a compact index of their hashes.
 *  - By log position: a fact's id contains the index of the log entry that caused it, so the search
 *    finds the right block at once.
 *  - By call id: that id begins with the call's start time. Nearly all calls end within
 *    USAGE_NEAR_US of their start. So the search scans only that period, and stops when it finds
 *    the call's end. The few facts that come later are indexed by call id in the table `late`.
 *
 * Earlier releases did not fill the table `late`. So if a query gives a time range with the call
 * id, the search scans that whole range instead of using the table.
 */
#ifndef HOLDFAST_LEDGER_USAGE_SEARCH_H
#define HOLDFAST_LEDGER_USAGE_SEARCH_H

#include "ledger/usage/blocks.h"

#define USAGE_NEAR_US (15 * USAGE_MINUTE_US)

/* Adds a fact to the table `late`. */
void usage_search_note_late(struct usage_db *db, const struct usage_fact *f);
/* Adds the fact to the table `late` if a scan from the call's start time could miss it. Call this
 * function for every stored fact. */
static inline void usage_search_note(struct usage_db *db, const struct usage_fact *f)
{
    if (f->event >= PROTO_EVENT_ASSUMED ||
        f->time_us - proto_uuid_time_ms(&f->hold) * 1000 >= USAGE_NEAR_US)
        usage_search_note_late(db, f);
}
/* Deletes the rows of the table `late` whose facts the store no longer keeps. */
void usage_search_tidy(struct usage_db *db);

/* Calls on_fact for each fact that matches the query, oldest first, until on_fact returns false.
 * `most` limits how many facts are scanned. If the search stops at that limit, it returns the id of
 * the fact after which the next search should resume. Otherwise it returns 0. */
uint64_t usage_search(struct usage_blocks *b, const struct proto_query *q, uint32_t most,
                      bool (*on_fact)(void *ctx, const struct usage_fact *f), void *ctx);

#endif
