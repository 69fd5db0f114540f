/* SPDX-License-Identifier: Apache-2.0
 * Counts what each share (proto/rules/alert_share.h) of an org has used, and what was dropped. A share has
 * its own CORE_ALERTS_MAX alerts a day, and more for webhooks (alert.h). The outbox takes an item
 * while the org has fewer than CORE_ITEMS_MAX, and beyond that while the item's share has fewer
 * than CORE_SHARE_ITEMS.
 *
 * Below PROTO_LEVEL_ALERT_SHARES, an org has no such record, and all its messages share the limits.
 */
#ifndef HOLDFAST_LEDGER_CORE_ALERT_SHARE_H
#define HOLDFAST_LEDGER_CORE_ALERT_SHARE_H

#include "ledger/core/state.h"
#include "proto/rules/alert_share.h"

enum {
    CORE_SHARE_ITEMS = 2000, /* The outbox always has room for so many items of each share. */
    /* No org has more items than this. */
    CORE_ITEMS_WITH_SHARES_MAX = CORE_ITEMS_MAX + PROTO_SHARE_LAST * CORE_SHARE_ITEMS,
};
/* A drop is a health warning for this long. After such a pause, the drops are counted anew. */
#define CORE_DROPS_SHOWN_US INT64_C(86400000000)

static inline bool core_has_shares(const struct core_machine *m)
{
    return core_machine_level(m) >= PROTO_LEVEL_ALERT_SHARES;
}

/* Never NULL. The value is all zero if the org has no record yet. */
const struct core_shares *core_shares_get(struct core_machine *m, const struct proto_uuid *org);
/* Returns the number of the share's alerts on the day of now_us. */
uint32_t core_share_alerts(struct core_machine *m, const struct proto_uuid *org, unsigned share,
                           int64_t now_us);
/* Counts an alert, and returns the share's number for today. */
uint32_t core_share_count_alert(struct core_machine *m, const struct proto_uuid *org,
                                unsigned share);
/* Returns whether the outbox takes an item of this share, even if it is full. */
bool core_share_has_reserve(struct core_machine *m, const struct proto_uuid *org, unsigned share);
/* `by` is 1 for an item that is added, and -1 for one that is deleted. */
void core_share_count_item(struct core_machine *m, const struct proto_uuid *org, unsigned share,
                           int by);
void core_share_note_drop(struct core_machine *m, const struct proto_uuid *org, unsigned share,
                          enum core_drop_cause cause);

#endif
