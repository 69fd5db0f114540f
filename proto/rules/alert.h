/* SPDX-License-Identifier: Apache-2.0
 * What people are told, and where (F19, F20).
 */
#ifndef HOLDFAST_PROTO_RULES_ALERT_H
#define HOLDFAST_PROTO_RULES_ALERT_H

#include "proto/base/types.h"

/* X(number, name) */
#define PROTO_ALERTS(X)                                                                            \
    X(1, budget)      /* spent money has reached a threshold of a budget */                        \
    X(2, low_balance) /* the org's balance is below its line */                                    \
    X(3, test)        /* somebody wants to see whether a channel works */                          \
    X(4, confirm)     /* the code that shows whose address it is */                                \
    X(5, forecast)    /* at its present pace, a budget runs out before its window ends */          \
    /* From here on they go to the owners, too. subject: the payment. */                           \
    X(6, payment_failed) /* spent: its amount. label: why. reset_us: the next try; 0: none */      \
    X(7, topup_capped) /* spent: topped up in this month. limit: the cap. reset_us: month's end */ \
    X(8, taken_back)   /* spent: refunded or disputed just now. limit: the payment's amount */       \
    X(9, topup_stuck)  /* an automatic payment is stuck (billing.h). spent: its amount */          \
    /* This one goes to the admins, too. subject: the member. label: a list of the keys. */        \
    X(10, maker_left) /* a member has left, and shared keys that the member made still work */      \
    /* This one goes to the operator's org. label: a sentence that names it, and its last day. */  \
    X(11, certificate) /* a certificate of the cluster expires soon */                             \
    /* These two go to the operator's org. name: the provider. */                                  \
    X(12, provider_failing) /* most of its calls have failed for five minutes. label: why */       \
    X(13, provider_healthy)                                                                        \
    /* This one is about a member, and is only mailed. Its fields are those of `budget`. */        \
    X(14, own_budget)                                                                              \
    /* These two go to the operator's org. label, name: the line's kind and subject. */            \
    X(15, trouble) /* a line about the cluster stays in the list of attention.h */                 \
    X(16, trouble_ended)                                                                           \
    /* These two go only to people, by mail. Their fields are those of `budget`. */                \
    X(17, refusal) /* a budget has refused a call; for a member's budget, see own_budget */        \
    X(18, raised)  /* a member's budget was raised to `limit` */
#define PROTO_CHANNELS(X) X(1, email) X(2, slack) X(3, teams) X(4, webhook)

#define X(number, name) PROTO_ALERT_##name = number,
enum proto_alert { PROTO_ALERTS(X) PROTO_ALERT_LAST = 18 };
#undef X
#define X(number, name) PROTO_CHANNEL_##name = number,
enum proto_channel { PROTO_CHANNELS(X) PROTO_CHANNEL_LAST = 4 };
#undef X

/* Returns whether the alert asks its reader to raise a budget that has refused a call. */
static inline bool proto_alert_is_refusal(unsigned kind, bool refused)
{
    return kind == PROTO_ALERT_refusal || (kind == PROTO_ALERT_own_budget && refused);
}

/* How an attempt to deliver ended. */
enum proto_outcome {
    PROTO_OUTCOME_DONE = 1,
    PROTO_OUTCOME_FAILED = 2, /* it may work later */
    PROTO_OUTCOME_DEAD = 3,   /* it never will */
};

/* Whether a courier delivers. */
#define PROTO_COURIERS(X)                                                                          \
    X(1, ok)                                                                                       \
    X(2, changing) /* its lease has just ended; another may take over */                           \
    X(3, no_mail)  /* it has no mail server */                                                     \
    X(4, none)     /* none has ever had the lease */                                               \
    X(5, gone)                                                                                     \
    X(6, revoked) /* its token is */                                                               \
    X(7, paused)  /* the cluster was restored, and waits for outbox_resume */
/* How a channel does. The first of them that is true, from the end. */
#define PROTO_CHANNEL_STATES(X)                                                                    \
    X(1, active)                                                                                   \
    X(2, unconfirmed)                                                                              \
    X(3, failing)  /* the last attempt has failed; the message is tried again */                   \
    X(4, given_up) /* the same, but it is not */                                                   \
    X(5, unserved) /* no courier delivers to it */

#define X(number, name) PROTO_COURIER_##name = number,
enum proto_courier { PROTO_COURIERS(X) PROTO_COURIER_LAST = 7 };
#undef X
#define X(number, name) PROTO_CHANNEL_STATE_##name = number,
enum proto_channel_state { PROTO_CHANNEL_STATES(X) PROTO_CHANNEL_STATE_LAST = 5 };
#undef X

/* Whether a courier in this state delivers to channels of that kind. */
static inline bool proto_courier_serves(unsigned state, unsigned kind)
{
    return state == PROTO_COURIER_no_mail ? kind != PROTO_CHANNEL_email
                                          : state <= PROTO_COURIER_changing;
}

/* Names are static text, "?" for an unknown number. */
const char *proto_alert_name(unsigned kind);
const char *proto_channel_name(unsigned kind);
const char *proto_courier_name(unsigned state);
const char *proto_channel_state_name(unsigned state);

#endif
