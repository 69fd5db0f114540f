/* SPDX-License-Identifier: Apache-2.0
 * Shares the sizes of stored responses (stored_size.h) with other edges, as turn notes (turns.h).
 * A size comes from the provider's report, and is as true at one edge as at another. So both
 * ceilings use these notes, and a size from a note enters the edge's own table.
 *
 * A note has the size's context in `billed`, and its history in `steering`. An edge of an earlier
 * release would reject a note with a further field.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_SIZE_NOTES_H
#define HOLDFAST_EDGE_EXCHANGE_SIZE_NOTES_H

#include "edge/exchange/step.h"

/* Sends x->turns.new_sizes to the leader, and frees them. Nothing waits for that. */
void exchange_sizes_publish(struct edge_exchange *x);
/* Asks the leader for the sizes that the open call lacks, and goes on with `then`. A call asks only
 * before it is first sized. x->state does not change meanwhile. */
enum exchange_state exchange_sizes_look_up(struct edge_exchange *x, exchange_then *then);

#endif
