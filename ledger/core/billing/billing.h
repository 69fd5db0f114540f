/* SPDX-License-Identifier: Apache-2.0
 * An org can add money to its balance by paying through Stripe. This file looks up and updates the
 * ledger's records for that: one billing record for each org, and one record for each payment. The
 * command handlers decide which changes are allowed.
 *
 * A *try* is one attempt by an edge (a gateway process) to process a payment at Stripe. Each
 * payment that needs a try has a record in the table `due`. The queue m->due orders these payments
 * by the time of their next try. Its entries reuse struct core_open_hold, with the org's numeric id
 * in `index` and the payment's numeric id in `ordinal`. The queue is kept in memory only, and a
 * restart rebuilds it from the table.
 */
#ifndef HOLDFAST_LEDGER_CORE_BILLING_BILLING_H
#define HOLDFAST_LEDGER_CORE_BILLING_BILLING_H

#include "ledger/core/handler.h"

#define CORE_TRY_US (PROTO_TRY_S * INT64_C(1000000))
#define CORE_STUCK_US (PROTO_STUCK_S * INT64_C(1000000))

/* The billing record under this id has the figures of the whole cluster. */
static const struct proto_uuid core_all_orgs;

/* Returns the org's billing record, or an all-zero record if the org has none. */
const struct core_billing *core_billing_get(struct core_machine *m, const struct proto_uuid *org);
/* Returns the org's billing record for writing, and creates it if necessary. */
struct core_billing *core_billing_change(struct core_machine *m, const struct proto_uuid *org);

/* This is the result of a lookup: the payment's record, its org, and its numeric id in that org. */
struct core_paying {
    struct proto_uuid org_id;
    struct core_org *org;
    uint32_t number;
    struct core_payment *p; /* The record is NULL if the payment does not exist. */
};

struct core_paying core_payment_get(struct core_machine *m, const struct proto_uuid *org,
                                    uint32_t number);
/* Finds a payment by the id of its Stripe Checkout session or PaymentIntent. */
struct core_paying core_payment_find(struct core_machine *m, struct proto_str stripe_id);
/* Creates a payment in the state `open`. No try is scheduled for it yet. */
struct core_paying core_payment_make(struct core_machine *m, const struct proto_uuid *org,
                                     int64_t amount, const struct core_actor *by);
/* Stores a Stripe id in `field` of the payment, and indexes it for core_payment_find. Does nothing
 * if the field already holds an id. */
void core_payment_note_id(struct core_machine *m, const struct core_paying *y,
                          struct core_text *field, struct proto_str stripe_id);
/* Ends the payment with the given state: paid, failed or cancelled. */
void core_payment_end(struct core_machine *m, const struct core_paying *y,
                      enum proto_payment_state state);
/* Cancels the payment at once, without a further try. If an edge is running a try, the ledger will
 * refuse the result that the edge reports. */
void core_payment_drop(struct core_machine *m, const struct core_paying *y);

/* These changes of an org's debt and write-offs are shared out among its payments (debt.h). */
enum core_share {
    CORE_DEBT_PAID,
    CORE_DEBT_WRITTEN_OFF,
    CORE_WRITE_OFF_UNDONE,
    CORE_WRITE_OFF_OWED
};
/* Books as much of the change as the payment's share allows, and returns the rest. */
int64_t core_payment_share(struct core_machine *m, struct core_payment *p, enum core_share change,
                           int64_t amount);
/* Does the same along the org's list of short payments. */
void core_payments_share(struct core_machine *m, const struct proto_uuid *org,
                         enum core_share change, int64_t amount);

/* Returns whether the automatic payment is stuck (proto/message/billing.h). */
static inline bool core_payment_is_stuck(const struct core_machine *m, const struct core_payment *p)
{
    return p->state == PROTO_PAYMENT_open && p->stuck_us != 0 && m->at.clock_us >= p->stuck_us;
}
/* Marks or unmarks the payment as stuck, and keeps the cluster's count of such payments. */
void core_payment_mark_stuck(struct core_machine *m, struct core_payment *p, bool stuck);

/* Returns the time of the payment's next try, on the ledger's clock. 0 means that no try is
 * needed. */
int64_t core_payment_due_us(const struct core_machine *m, const struct core_paying *y);
/* Sets the time of the payment's next try, on the ledger's clock. Pass 0 if no try is needed. */
void core_payment_schedule(struct core_machine *m, const struct core_paying *y, int64_t due_us);
/* Schedules the payment's next try for now. If a try is running, the next try is due as soon as the
 * running one ends. */
void core_payment_hurry(struct core_machine *m, const struct core_paying *y);
/* Puts a stored record of the table `due` back into the queue m->due. core_machine_restore_open
 * calls it at startup. */
__attribute__((warn_unused_result)) int core_due_restore(struct core_machine *m, const uint8_t *key,
                                                         size_t klen, const void *value,
                                                         size_t vlen);

#endif
