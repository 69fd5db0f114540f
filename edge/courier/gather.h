/* SPDX-License-Identifier: Apache-2.0
 * The courier is the thread that delivers the ledger's alerts, such as "80% of a budget is spent".
 * It sends them to channels, which are destinations such as a webhook or an email address. These
 * functions decide which alerts are combined into one message, so that a channel is not flooded.
 *
 * - After a message to people about a budget, further alerts about that budget wait for a minute and
 *   are combined. An alert that reports a higher percentage of the budget does not wait.
 * - A webhook waits for nothing, and carries all new alerts of one share that fit (parcel_add). The
 *   alerts of a failed message are due at the same moment, so its retry has the same alerts and ID.
 * - An alert is old if it is still undelivered after ten minutes, for example after an outage. A
 *   channel's old alerts of one share are combined, even those whose next retry is not yet due.
 */
#ifndef HOLDFAST_EDGE_COURIER_GATHER_H
#define HOLDFAST_EDGE_COURIER_GATHER_H

#include "edge/courier/parcel.h"

/* struct gather records at most this many sent messages. When it is full, the oldest record is
 * overwritten, and no longer delays any alerts. */
enum { GATHER_TOLD_MAX = 1024 };

/* This ring buffer records which channels were recently alerted about which budgets. It starts
 * zeroed. */
struct gather {
    struct gather_told {
        struct proto_uuid org;
        uint32_t channel, owner, budget, percent;
        uint64_t until_ms;
    } told[GATHER_TOLD_MAX];
    unsigned next;
};

bool gather_is_old(const struct proto_item_row *r);
/* Returns true if the alert `r` belongs in the same message as the alert `first`. The caller must
 * pass two alerts that are for the same channel. */
bool gather_belongs(const struct proto_item_row *first, const struct proto_item_row *r);
/* Returns true if the alert `r` must wait, because its channel has just had a message about the
 * same budget. */
bool gather_holds_back(const struct gather *g, const struct proto_item_row *r, uint64_t now_ms);
/* Adds `r` to `parcel`, the message that is being built, if `r` is an old alert for that message's
 * channel and share. Returns false when the message can take no more alerts. This function is the
 * callback on_row of struct reading, which iterates over the ledger's undelivered alerts. */
bool gather_backlog(void *parcel, const struct proto_item_row *r);
/* Records that a message is being sent, so that gather_holds_back delays further alerts about the
 * same budget. `first` is the first alert in the message. */
void gather_note_sent(struct gather *g, const struct proto_item_row *first, uint64_t now_ms);

#endif
