/* SPDX-License-Identifier: Apache-2.0
 * Defines the ledger's stored records for three features:
 *  - *Payments* add money to an org's balance through Stripe (payment.h). An *edge* (a gateway
 *    process) carries out each payment, in one or more attempts.
 *  - *Auto-topup* starts a payment automatically when the balance is low (topup.h).
 *  - *Plans* are pricing tiers, which set an org's fee rate and rate limits (plan.h).
 *
 * record.h includes this file, and explains how records are laid out.
 */
#ifndef HOLDFAST_LEDGER_CORE_RECORD_BILLING_H
#define HOLDFAST_LEDGER_CORE_RECORD_BILLING_H

#include "proto/message/billing.h"

struct core_text {
    uint8_t n;
    uint8_t pad[7];
    char p[PROTO_NAME_MAX];
};

/* Identifies the sender of a command, so that the audit trail can attribute later effects to that
 * sender. */
struct core_actor {
    /* This is the sender's user number, or 0 if the sender was not a user. */
    uint32_t user;
    uint8_t role, ip_n;
    uint8_t pad[2];
    uint8_t ip[PROTO_IP_MAX];
};

/* These settings are copied from a plan into each org that takes the plan. */
struct core_terms {
    uint32_t fee_ppm, max_rpm, max_tpm, max_parallel;
};

struct core_plan {
    struct core_terms terms;
    int64_t prepayment, sign_up_credit;
    uint32_t days;
    uint8_t is_default, retired;
    uint8_t pad[2];
    struct core_text name;
};

/* Records a fee rate that an org had earlier. The rate applied until the command at position
 * `ordinal` in log entry `index`. */
struct core_fee {
    uint64_t index;
    uint32_t ordinal, fee_ppm;
};

struct core_billing {
    /* These are the auto-topup settings from the command topup_set. When the balance falls below
     * `threshold`, the org pays `amount`. It pays at most `cap` in one billing month. */
    int64_t threshold, amount, cap;
    /* `topped_up` is the sum of the automatic payments in one billing month. That month ends at
     * month_until_us, on the ledger's clock. */
    int64_t topped_up, month_until_us;
    /* This is when the latest automatic payment ended, on the ledger's clock. Payments that no edge
     * attempted are ignored. */
    int64_t topup_ended_us;
    struct core_actor topup_by;
    struct core_terms own_terms; /* The org had these terms before it took a plan. */
    /* `payments` is the sequence number of the org's latest core_payment record. `fees` is the
     * sequence number of its latest core_fee record. */
    uint32_t payments, fees;
    /* `started_today` counts the payments that the org's users started on one day. `started_day` is
     * that day, counted from 1970. */
    uint32_t started_today, started_day;
    uint32_t plan;        /* This is the number of the org's plan, or 0 if it has none. */
    uint32_t plan_serial; /* This number is incremented whenever the org takes a plan. */
    /* This is the id of the payment whose failure stopped auto-topup. */
    uint32_t failed_payment;
    uint8_t topup; /* The state of auto-topup is an enum proto_topup_state; 0 also means off. */
    uint8_t card, plan_bought;
    uint8_t pad[1];
    struct core_text customer;
    /* The remaining fields are zero below feature level 9.
     *
     * `written_off` is what was written off because money was taken back, and has not come back
     * since. short_index is the log index of the latest command that took back more than the org
     * had. short_payment begins the list of the payments for which that has happened (debt.h). */
    int64_t written_off;
    uint64_t short_index;
    uint32_t short_payment;
    /* If the org's plan has run out of days, and the org has taken no plan since, then
     * lost_serial is the value that plan_serial had. The plan ended at lost_us (plan.h). */
    uint32_t lost_serial;
    int64_t lost_us;
    /* Holds and refusals start no top-up until the org has used enough of the last such one
     * (topup.h). guard_spent is the spend at which it has, or 0 if nothing is in the way. Running
     * holds count as used where they exceed guard_held. */
    int64_t guard_spent, guard_held;
    /* Only the record of the all-zero org id has these, for the whole cluster (stripe_row). */
    int64_t webhook_us;
    uint32_t stuck;
    uint8_t lost_bought; /* This is the value that plan_bought had with lost_serial. */
    /* A refused call has asked for the org's topup_goal; for the top-up that set guard_spent. */
    uint8_t goal_asked, guard_asked;
    uint8_t pad2[1];
    uint64_t guard_index; /* This is the log index at which guard_held was last set. */
    /* From PROTO_LEVEL_BY_HAND on, these are the sums of the operator's `refund` and `chargeback`
     * commands, less what was matched with Stripe's reports (by_hand.h). */
    int64_t refunded_by_hand, disputed_by_hand;
};

struct core_payment {
    int64_t amount, taken_back, written_off;
    int64_t created_us, ended_us;
    /* After a decline, the card is not charged again before this time on the ledger's clock. */
    int64_t rest_until_us;
    struct core_actor by;
    uint32_t turn; /* This is the sequence number of the latest attempt to process the payment. */
    /* `plan` is the id of the plan that the payment buys. plan_serial is the value that
     * core_billing.plan_serial had when the payment succeeded. If the two values differ, the org
     * has taken a plan since then, and a refund of this payment does not end that plan. */
    uint32_t plan, plan_serial;
    uint16_t receipt_n;
    uint8_t state; /* The state is an enum proto_payment_state. */
    uint8_t automatic, save_card, capped, declines;
    uint8_t trying;  /* The latest attempt is still running. */
    uint8_t woken;   /* Another attempt must follow as soon as the running one ends. */
    uint8_t cancel;  /* The payment is no longer wanted, and must be cancelled. */
    uint8_t failing; /* The payment is being cancelled because the card does not work. */
    uint8_t pad[1];
    struct core_text session, intent, charge, note;
    char receipt[PROTO_RECEIPT_URL_MAX];
    /* The remaining fields are zero below feature level 9. */
    int64_t debt; /* Calls still hold this part of taken_back (debt.h). */
    /* A refund or dispute has shortened the org's plan by this time (plan.h). */
    int64_t plan_cut_us;
    /* An automatic payment is stuck from this time on the ledger's clock. */
    int64_t stuck_us;
    uint32_t next_short; /* This is the next payment in the list of core_billing.short_payment. */
    uint8_t is_short;    /* The payment is in that list. */
    uint8_t stuck;       /* The owners were told that it is stuck, and it is counted. */
    uint8_t uncounted;   /* It has opened no session, so it does not count in started_today. */
    uint8_t checked;     /* The daily check has made it due, and no webhook event. */
};

/* This record exists for each payment that an edge still has to process. */
struct core_due {
    int64_t due_us; /* The next attempt is due at this time on the ledger's clock. */
    uint32_t org_number;
    uint8_t pad[4];
};

struct core_payment_ref {
    struct proto_uuid org;
    uint32_t payment;
    uint8_t pad[4];
};

_Static_assert(sizeof(struct core_plan) == 176, "plan record");
_Static_assert(sizeof(struct core_fee) == 16, "fee record");
_Static_assert(sizeof(struct core_billing) == 344, "billing record");
_Static_assert(sizeof(struct core_payment) == 1184, "payment record");
_Static_assert(sizeof(struct core_due) == 16, "due record");
_Static_assert(sizeof(struct core_payment_ref) == 24, "stripe_id record");

static inline struct proto_str core_text_str(const struct core_text *t)
{
    return (struct proto_str){t->p, t->n};
}
/* Copies s into t. s must have at most PROTO_NAME_MAX bytes, and must not point into t. */
static inline void core_text_set(struct core_text *t, struct proto_str s)
{
    *t = (struct core_text){.n = (uint8_t)s.n};
    if (s.n > 0)
        memcpy(t->p, s.p, s.n);
}

#endif
