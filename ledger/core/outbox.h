/* SPDX-License-Identifier: Apache-2.0
 * The outbox: jobs for a courier, an item for each (F20). A job is an alert on its way to a channel or
 * an owner, the mail of an invitation, or a notice (notice.h).
 * One courier at a time has the lease. It reads what is due, delivers it,
 * and reports. The kind of an item says how long it is kept: only a channel's is kept dead.
 *
 *   add --> waiting --done--> gone
 *           |  ^  |
 *   failed  '--'  '-- the last attempt failed, or it never will work --> dead
 *   (later again)                                                        |  |
 *              ^--------------------- outbox_retry ----------------------'  '-- 90 days --> gone
 *
 * m->outbox has all items by the time at which something happens to them: a waiting one is tried, a
 * dead one is forgotten. There core_open_hold.index is the item's number, and `id` has the channel's
 * number and the share. In memory only: a restart fills it from the table of items. An org without channels
 * has no items, and costs nothing.
 */
#ifndef HOLDFAST_LEDGER_CORE_OUTBOX_H
#define HOLDFAST_LEDGER_CORE_OUTBOX_H

#include "ledger/core/state.h"

bool core_outbox_has_room(struct core_machine *m, const struct proto_uuid *org_id,
                          const struct core_org *org, unsigned share);
/* Adds an item if there is room for it. Otherwise notes the drop (alert_share.h). */
void core_outbox_add(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                     uint32_t alert, uint32_t channel);
void core_outbox_add_for_owner(struct core_machine *m, const struct proto_uuid *org_id,
                               struct core_org *org, uint32_t alert, uint32_t user);
/* The same for another kind. Returns the item's number; 0: there is no room. */
uint32_t core_outbox_add_job(struct core_machine *m, const struct proto_uuid *org_id,
                             struct core_org *org, enum core_item_kind kind, uint32_t subject);
void core_outbox_cancel(struct core_machine *m, const struct proto_uuid *org_id,
                        struct core_org *org, uint32_t number);
/* The channel is deleted, and all its items. */
void core_outbox_drop_channel(struct core_machine *m, const struct proto_uuid *org_id,
                              struct core_org *org, uint32_t channel);
/* For core_machine_restore_open. */
__attribute__((warn_unused_result)) int core_outbox_restore(struct core_machine *m,
                                                            const uint8_t *key, size_t klen,
                                                            const void *value, size_t vlen);

/* ---- reading ---- */
struct core_outbox_ref {
    struct proto_uuid org;
    uint32_t number;
    uint32_t place; /* of its queue; only from core_outbox_due */
};
/* A channel has a queue for each share. This lists the items that are due, queue by queue: of each
 * its oldest CORE_DUE_PER_CHANNEL. The queues are ordered by their places, and the list has those
 * after the place `after`. If it is full, its last queue may lack items. So page after page every
 * queue comes, however much waits in others. */
enum { CORE_DUE_PER_CHANNEL = 12 };
uint32_t core_outbox_due(const struct core_machine *m, uint32_t after, struct core_outbox_ref *list,
                         uint32_t most);
/* The oldest due items of the queue at this place, which may be more than CORE_DUE_PER_CHANNEL. */
uint32_t core_outbox_queue(const struct core_machine *m, uint32_t place,
                           struct core_outbox_ref *list, uint32_t most);
/* The org's items with the lowest numbers above `after`, in their order. */
uint32_t core_outbox_list(const struct core_machine *m, const struct proto_uuid *org,
                          uint32_t after, struct core_outbox_ref *list, uint32_t most);
struct core_command;
/* Answers x with `code`, the holder of the lease, and its end. */
void core_outbox_answer(struct core_machine *m, struct core_command *x, enum proto_code code);
/* Deletes some items that are not needed any more. With `notices`, adds the notices that are due. */
void core_outbox_tend(struct core_machine *m, bool notices);

#endif
