/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/billing.h"

PROTO_DEFINE(payment_row)
PROTO_DEFINE(due_row)
PROTO_DEFINE(topup_row)
PROTO_DEFINE(plan_row)
PROTO_DEFINE(billing_row)
PROTO_DEFINE(stripe_row)

PROTO_DEFINE_NAME(proto_payment_state_name, PROTO_PAYMENT_STATES)
PROTO_DEFINE_NAME(proto_topup_state_name, PROTO_TOPUP_STATES)

/* The ledger stores these texts, so a change needs a feature level. */
const char *proto_doubt_text(unsigned doubt)
{
    if (doubt == PROTO_DOUBT_TAKEN)
        return "Money was also taken back by hand. If it was this money, the operator must return "
               "it with 'deposit'.";
    if (doubt == PROTO_DOUBT_NOT_TAKEN)
        return "An entry by hand was counted as this money. If it was other money, the operator "
               "must take this with 'chargeback'.";
    return "";
}
