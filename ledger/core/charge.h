/* SPDX-License-Identifier: Apache-2.0
 * How a hold pays for its call. What pays depends on the hold's state (hold.h):
 *
 *   OPEN, UNCONFIRMED   the hold; a cost above it is paid by the balance within limits (overrun.h),
 *                       and the rest written off
 *   ASSUMED             the whole hold was charged already; a lower cost gives money back
 *   WAIVED              nobody: the hold was given back, so the cost is written off
 *
 * An UNCONFIRMED or ASSUMED hold that is too small first retakes its freed part (optional.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_CHARGE_H
#define HOLDFAST_LEDGER_CORE_CHARGE_H

#include "ledger/core/hold.h"
#include "proto/message/bill.h"

struct core_charge {
    const struct proto_command *command; /* that ends the hold; NULL: time does */
    int64_t cost, fee;                   /* owed */
    int64_t paid_cost, paid_fee;
    int64_t paid_promo; /* the part of these two that came from promo */
    int64_t released;
    int64_t retaken;     /* of the hold's freed part */
    int64_t counted_off; /* the part of the write-off that uses up room (write_off.h) */
    int64_t tokens; /* that the call used, or CORE_TOKENS_AS_RESERVED */
    int64_t cached; /* the part of them that the provider read from its cache */
    uint8_t flags;  /* enum proto_result_flag */
    bool by_option; /* as in the settled shape */
    uint8_t basis;  /* enum proto_basis */
};

/* One hold's payment on its way. */
struct core_charging {
    struct core_machine *m;
    const struct proto_uuid *org_id, *id;
    struct core_org *org;
    struct core_hold *h;
    struct core_charge *ch;
};

/* Splits an amount that includes the fee: cost + fee = amount. */
void core_charge_split(int64_t amount, uint32_t fee_ppm, int64_t *cost, int64_t *fee);
/* Whether the accounts stay int64 if all of it is charged, or all of the cost written off. */
bool core_charge_fits(const struct core_org *org, int64_t cost, int64_t fee);
/* Moves the money, and takes the hold out of its counters, its org's counts and the expiry queue.
 * The hold's record stays. */
void core_charge_pay(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                     struct core_hold *h, const struct proto_uuid *id, struct core_charge *ch);
/* The same, and replaces the hold by its outcome. */
struct core_closed *core_charge_close(struct core_machine *m, struct core_command *x,
                                      struct core_hold *h, const struct proto_uuid *id,
                                      struct core_charge *ch);

#endif
