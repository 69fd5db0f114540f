/* SPDX-License-Identifier: Apache-2.0
 * How far the edge reads a stream whose client has left. A provider bills what it has made, whoever
 * still listens, and tells the sum only at the end. An estimate in its place is too high, but reading
 * on raises the bill. The first rule that applies decides:
 *
 * 1. A stream without a price, or whose output cannot change its charge, is closed at once.
 * 2. A stream is read to its end if closing may not stop the provider (bills_all, and OpenRouter
 *    unless it names a host that cancels), or if only the end tells its cost (Gemini's grounding).
 * 3. It is read for a minute if the rest of its bound costs at most linger_cost. Then 4 and 5 apply.
 * 4. If its input is reported, it is closed at once, unless the whole answer is likely to cost no
 *    more than the estimate. The rest of an answer is taken to be a usual answer of the route, or
 *    twice what has been made, whichever is more. It never passes the output bound.
 * 5. Otherwise it is read for its report, until its likely bill has reached the estimate that closing
 *    it would have cost. So reading on costs at most what that estimate would have overcharged.
 *
 * The likely bill takes what an earlier call has sent for a cache read, and four bytes of new text
 * for a token, unless a count or a report tells better. When one comes, the edge decides anew.
 * Behind a slow client, the edge first reads for a second, because the report may already wait. It
 * also does after a report that may be the final one, because the stream's end follows at once.
 * These guesses only choose the moment. A closed stream pays the full estimate of charge.h.
 */
#ifndef HOLDFAST_EDGE_MONEY_READ_ON_H
#define HOLDFAST_EDGE_MONEY_READ_ON_H

#include "edge/money/answer.h"

/* What tells the size of the input. */
enum edge_reading_basis {
    EDGE_READING_UNPLANNED,
    EDGE_READING_BY_BYTES,
    EDGE_READING_BY_COUNT,
    EDGE_READING_BY_REPORT,
};

/* The plan for one stream. It starts as zeros. */
struct edge_reading {
    enum edge_reading_basis basis;
    uint64_t until_ms;   /* The stream is read at least until then. */
    int64_t limit_nanos; /* After that, it is read while its likely bill is below this. */
};

/* Returns false if the stream is to be closed now. Call it when the client leaves, and then on every
 * tick. It keeps its plan in `r`. */
bool edge_reads_on(const struct edge_try *t, const struct edge_answer *a, struct edge_reading *r);

#endif
