/* SPDX-License-Identifier: Apache-2.0
 * Finds and changes the records of billing and payments; it decides about no command.
 *
 * A payment that needs a try has a record in the table `due`. m->due has these by their time. There
 * core_open_hold.index is the org's number, and `ordinal` the payment's. It is in memory only: a restart
 * fills it from that table.
 */
#ifndef HOLDFAST_LEDGER_CORE_BILLING_H
#define HOLDFAST_LEDGER_CORE_BILLING_H

#include "ledger/core/handler.h"

#define CORE_TRY_US (PROTO_TRY_S * INT64_C(1000000))

/* All zero for an org that has no such record. */
const struct core_billing *core_billing_get(struct core_machine *m, const struct proto_uuid *org);
/* The caller changes it. */
struct core_billing *core_billing_change(struct core_machine *m, const struct proto_uuid *org);

/* A payment with what belongs to it. */
struct core_paying {
    struct proto_uuid org_id;
    struct core_org *org;
    uint32_t number;
    struct core_payment *p; /* NULL: there is none */
};

struct core_paying core_payment_get(struct core_machine *m, const struct proto_uuid *org,
                                    uint32_t number);
/* By a session's or an intent's id. */
struct core_paying core_payment_find(struct core_machine *m, struct proto_str stripe_id);
/* An open one, which is not due yet. */
struct core_paying core_payment_make(struct core_machine *m, const struct proto_uuid *org,
                                     int64_t amount, const struct core_actor *by);
/* Keeps the first id in `field`, and lets core_payment_find find it. */
void core_payment_note_id(struct core_machine *m, const struct core_paying *y,
                          struct core_text *field, struct proto_str stripe_id);
/* It is paid, has failed or is cancelled. */
void core_payment_end(struct core_machine *m, const struct core_paying *y,
                      enum proto_payment_state state);
/* It is cancelled at once, and needs no try. One that runs cannot report. */
void core_payment_drop(struct core_machine *m, const struct core_paying *y);

/* Times on the clock. 0: it needs no try. */
int64_t core_payment_due_us(const struct core_machine *m, const struct core_paying *y);
void core_payment_schedule(struct core_machine *m, const struct core_paying *y, int64_t due_us);
/* It is due now, or at the end of the try that runs. */
void core_payment_hurry(struct core_machine *m, const struct core_paying *y);
/* For core_machine_restore_open. */
__attribute__((warn_unused_result)) int core_due_restore(struct core_machine *m, const uint8_t *key,
                                                         size_t klen, const void *value,
                                                         size_t vlen);

#endif
