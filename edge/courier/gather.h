/* SPDX-License-Identifier: Apache-2.0
 * Which alerts go into one message.
 *
 * - Alerts of one budget. After the first, the others wait until a minute has passed, unless they tell
 *   of a higher percentage.
 * - After an outage, all of a channel that are old, whether they are due or not.
 */
#ifndef HOLDFAST_EDGE_COURIER_GATHER_H
#define HOLDFAST_EDGE_COURIER_GATHER_H

#include "edge/courier/parcel.h"

enum {
    GATHER_TOLD_MAX = 1024
}; /* beyond it, the oldest is forgotten, and its alerts do not wait */

/* The budgets that channels were told of in the last minute. All zero: none. */
struct gather {
    struct gather_told {
        struct proto_uuid org;
        uint32_t channel, budget, percent;
        uint64_t until_ms;
    } told[GATHER_TOLD_MAX];
    unsigned next;
};

bool gather_is_old(const struct proto_item_row *r);
/* Whether r goes into the message that begins with `first`. Both are of one channel. */
bool gather_belongs(const struct proto_item_row *first, const struct proto_item_row *r);
/* Whether r waits for the next message about its budget. */
bool gather_holds_back(const struct gather *g, const struct proto_item_row *r, uint64_t now_ms);
/* For a reading of all items of an org, into a parcel that begins with an old alert. */
bool gather_backlog(void *parcel, const struct proto_item_row *r);
/* A message that begins with `first` is sent. */
void gather_note_sent(struct gather *g, const struct proto_item_row *first, uint64_t now_ms);

#endif
