/* SPDX-License-Identifier: Apache-2.0
 * Decides in which order the courier's parcels are sent, so that a flood delays only itself. A *flow*
 * is the parcels of one org and one share (proto/rules/alert_share.h), for mail or for HTTP.
 *
 * - Flows take turns, however many parcels each one has. An important flow gets more turns, and its
 *   first parcel goes before all others.
 * - A receiver gets one important message at a time, and one other message.
 * - If a receiver or the mail server defers an important message because it gets too many, all other
 *   messages to it pause. So they do not use up its allowance before the retries.
 */
#ifndef HOLDFAST_EDGE_COURIER_TURNS_H
#define HOLDFAST_EDGE_COURIER_TURNS_H

#include "edge/courier/parcel.h"

enum {
    TURNS_WEIGHT = 8, /* An important flow gets so many turns for each turn of another flow. */
    /* Further receivers of a flow stay in the ledger until there is room. */
    TURNS_FLOW_PARCELS = 32,
    /* So many retries of an item come within TURNS_PAUSE_MS of a failure (ledger/core/outbox.c).
     * A later one would gain nothing from a pause. */
    TURNS_QUICK_RETRIES = 3,
    TURNS_PAUSE_MS = 150000,
    TURNS_PAUSES_MAX = 256, /* A further pause of a channel ends the oldest one. */
};

TAILQ_HEAD(parcel_list, parcel);

/* Zero-initialise this struct, and then initialise `parcels`. */
struct turns {
    struct parcel_list parcels; /* in the order in which they are sent */
    uint64_t mail_paused_until_ms;
    struct turns_pause {
        struct proto_uuid org;
        uint32_t channel;
        uint64_t until_ms;
    } pauses[TURNS_PAUSES_MAX];
    unsigned next_pause;
};

/* Inserts a new parcel at its place. Returns false if its flow has no room. */
__attribute__((warn_unused_result)) bool turns_add(struct turns *t, struct parcel *p);
/* Returns whether the parcel must wait for another message to its receiver. */
bool turns_receiver_is_busy(const struct turns *t, const struct parcel *p);
/* Begins a pause if the parcel's verdict calls for one. */
void turns_note_verdict(struct turns *t, const struct parcel *p, uint64_t now_ms);
/* Returns whether the item must wait for the end of a pause. */
bool turns_is_paused(const struct turns *t, const struct proto_item_row *r, uint64_t now_ms);

#endif
