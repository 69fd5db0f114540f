/* SPDX-License-Identifier: Apache-2.0
 * The index from the hash of a request ID (proto/message/request_id.h) to the fact that ends its
 * call. Hashes are random, so an index of SQLite would write a whole page for each call. Instead:
 *
 *  - Each transaction appends its entries to the table `new_requests`, as one row.
 *  - When that table has USAGE_RUN_ENTRIES, they become a *run* in the table `requests`. A run has
 *    one row for each *bucket*, which is chosen by the first bits of the hash.
 *
 * A search reads the new entries, and one row of each run. An entry of a run has 8 bytes: the fact's
 * id, and as many bits of the hash as that leaves. With the bucket these are about 45. So in a store
 * of 50 million calls, one search in a million also finds a call that has another ID.
 */
#ifndef HOLDFAST_LEDGER_USAGE_REQUESTS_H
#define HOLDFAST_LEDGER_USAGE_REQUESTS_H

#include "ledger/usage/db.h"
#include "ledger/usage/fact.h"

enum { USAGE_RUN_ENTRIES = 65536 };

/* Zero-initialise this struct. */
struct usage_requests {
    struct base_buf waiting; /* the entries of this transaction */
    int64_t new_entries;     /* in `new_requests`; it is counted again when it is 0 or too large */
};
void usage_requests_close(struct usage_requests *r);

/* Call this for each fact, before the join. */
void usage_requests_note(struct usage_requests *r, struct usage_db *db, const struct usage_fact *f);
/* Call this at the end of a transaction. */
void usage_requests_write(struct usage_requests *r, struct usage_db *db);
/* Deletes the runs whose facts are all deleted. */
void usage_requests_trim(struct usage_db *db);
/* Returns the size of the runs, about. */
int64_t usage_requests_bytes(struct usage_db *db);

/* Finds the ids of the org's facts with this hash, the latest first. Returns their number. */
uint32_t usage_requests_find(struct usage_db *db, const struct proto_uuid *org, uint64_t hash,
                             uint64_t *ids, uint32_t most);

#endif
