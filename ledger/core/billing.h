/* SPDX-License-Identifier: Apache-2.0
 * Looks up and updates the records of billing and payments. The command handlers make the
 * decisions.
 *
 * A *try* is one attempt by an edge to process a payment at Stripe. Each payment that needs a try
 * has a record in the table `due`, and the queue m->due orders these payments by due time. The
 * queue reuses struct core_open_hold, with the org's number in `index` and the payment's number in
 * `ordinal`. The queue is kept in memory only, and a restart rebuilds it from the table.
 */
#ifndef HOLDFAST_LEDGER_CORE_BILLING_H
#define HOLDFAST_LEDGER_CORE_BILLING_H

#include "ledger/core/handler.h"

#define CORE_TRY_US (PROTO_TRY_S * INT64_C(1000000))

/* Returns the org's billing record, or an all-zero record if the org has none. */
const struct core_billing *core_billing_get(struct core_machine *m, const struct proto_uuid *org);
/* Returns the org's billing record for writing, and creates it if necessary. */
struct core_billing *core_billing_change(struct core_machine *m, const struct proto_uuid *org);

/* A lookup returns the payment's record together with its org and its number. */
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
/* Cancels the payment at once, without a further try. If a try is running, its report will be
 * refused. */
void core_payment_drop(struct core_machine *m, const struct core_paying *y);

/* Returns the time of the payment's next try, on the ledger's clock. 0 means that no try is
 * needed. */
int64_t core_payment_due_us(const struct core_machine *m, const struct core_paying *y);
/* Sets the time of the payment's next try, on the ledger's clock. Pass 0 if no try is needed. */
void core_payment_schedule(struct core_machine *m, const struct core_paying *y, int64_t due_us);
/* Makes the payment due now or, if a try is running, as soon as that try ends. */
void core_payment_hurry(struct core_machine *m, const struct core_paying *y);
/* Puts a stored record of the table `due` back into the queue m->due. core_machine_restore_open
 * calls it at startup. */
__attribute__((warn_unused_result)) int core_due_restore(struct core_machine *m, const uint8_t *key,
                                                         size_t klen, const void *value,
                                                         size_t vlen);

#endif
