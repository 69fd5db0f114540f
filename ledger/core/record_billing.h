/* SPDX-License-Identifier: Apache-2.0
 * The records of payments, auto-topup and plans. record.h has the rules for records, and includes this.
 */
#ifndef HOLDFAST_LEDGER_CORE_RECORD_BILLING_H
#define HOLDFAST_LEDGER_CORE_RECORD_BILLING_H

#include "proto/billing.h"

struct core_text {
    uint8_t n;
    uint8_t pad[7];
    char p[PROTO_NAME_MAX];
};

/* Who sent a command, for the audit records of what it causes later. */
struct core_actor {
    uint32_t user; /* 0: none */
    uint8_t role, ip_n;
    uint8_t pad[2];
    uint8_t ip[PROTO_IP_MAX];
};

/* What a plan writes into an org. */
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

/* A fee that the org had until the command at this place of the log. */
struct core_fee {
    uint64_t index;
    uint32_t ordinal, fee_ppm;
};

struct core_billing {
    int64_t threshold, amount, cap;    /* as in topup_set */
    int64_t topped_up, month_until_us; /* the second one on the clock */
    int64_t topup_ended_us;            /* on the clock: the last automatic payment that had a try */
    struct core_actor topup_by;
    struct core_terms own_terms;         /* those from before its plan */
    uint32_t payments, fees;             /* the last number given out */
    uint32_t started_today, started_day; /* payments by hand; the day is counted from 1970 */
    uint32_t plan;                       /* 0: none */
    uint32_t plan_serial;                /* another one each time that it takes a plan */
    uint32_t failed_payment;             /* that has stopped auto-topup */
    uint8_t topup;                       /* enum proto_topup_state; 0: off */
    uint8_t card, plan_bought;
    uint8_t pad[1];
    struct core_text customer;
};

struct core_payment {
    int64_t amount, taken_back, written_off;
    int64_t created_us, ended_us;
    int64_t rest_until_us; /* on the clock: the card is not tried before */
    struct core_actor by;
    uint32_t turn;              /* the last try's number */
    uint32_t plan, plan_serial; /* the second one when it is paid */
    uint16_t receipt_n;
    uint8_t state; /* enum proto_payment_state */
    uint8_t automatic, save_card, capped, declines;
    uint8_t trying;  /* try `turn` has not ended */
    uint8_t woken;   /* during that try: another one follows at once */
    uint8_t cancel;  /* it is not wanted any more */
    uint8_t failing; /* ... because the card does not work */
    uint8_t pad[1];
    struct core_text session, intent, charge, note;
    char receipt[PROTO_RECEIPT_URL_MAX];
};

/* A payment that needs a try. */
struct core_due {
    int64_t due_us; /* on the clock */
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
_Static_assert(sizeof(struct core_billing) == 256, "billing record");
_Static_assert(sizeof(struct core_payment) == 1152, "payment record");
_Static_assert(sizeof(struct core_due) == 16, "due record");
_Static_assert(sizeof(struct core_payment_ref) == 24, "stripe_id record");

static inline struct proto_str core_text_str(const struct core_text *t)
{
    return (struct proto_str){t->p, t->n};
}
/* s has at most PROTO_NAME_MAX bytes, and is no view of t. */
static inline void core_text_set(struct core_text *t, struct proto_str s)
{
    *t = (struct core_text){.n = (uint8_t)s.n};
    if (s.n > 0)
        memcpy(t->p, s.p, s.n);
}

#endif
