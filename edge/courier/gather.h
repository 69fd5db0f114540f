/* SPDX-License-Identifier: Apache-2.0
 * These functions decide which alerts the courier combines into one message.
 *
 * - After a message about a budget, further alerts about it wait for a minute and are combined,
 *   unless they report a higher percentage.
 * - After an outage, all old alerts of a channel are combined, even if their retry is not yet due.
 */
#ifndef HOLDFAST_EDGE_COURIER_GATHER_H
#define HOLDFAST_EDGE_COURIER_GATHER_H

#include "edge/courier/parcel.h"

/* This many sent messages are remembered. Beyond that the oldest is forgotten, and alerts about
 * its budget are no longer delayed. */
enum { GATHER_TOLD_MAX = 1024 };

/* This ring buffer records which channels were recently alerted about which budgets. It starts
 * zeroed. */
struct gather {
    struct gather_told {
        struct proto_uuid org;
        uint32_t channel, budget, percent;
        uint64_t until_ms;
    } told[GATHER_TOLD_MAX];
    unsigned next;
};

bool gather_is_old(const struct proto_item_row *r);
/* Returns true if the alert `r` belongs in the same message as `first`. Both must be for the
 * same channel. */
bool gather_belongs(const struct proto_item_row *first, const struct proto_item_row *r);
/* Returns true if the alert `r` must wait, because its channel has just had a message about the
 * same budget. */
bool gather_holds_back(const struct gather *g, const struct proto_item_row *r, uint64_t now_ms);
/* This row callback (reading.h) adds `r` to `parcel`, the message being built, if `r` is an old
 * alert for the same channel. It returns false when the parcel can take no more. */
bool gather_backlog(void *parcel, const struct proto_item_row *r);
/* Records that a message is being sent whose first alert is `first`. */
void gather_note_sent(struct gather *g, const struct proto_item_row *first, uint64_t now_ms);

#endif
