/* SPDX-License-Identifier: Apache-2.0
 * Divides an org's messages into *shares*, so that a flood of one sort neither silences nor delays
 * the others. The alerts about budgets have a share for each scope. The ledger gives each share its
 * own limits (ledger/core/alert_share.h), and the courier its own turns (edge/courier/turns.h).
 */
#ifndef HOLDFAST_PROTO_RULES_ALERT_SHARE_H
#define HOLDFAST_PROTO_RULES_ALERT_SHARE_H

#include "proto/rules/alert.h"
#include "proto/rules/budget.h"

enum {
    /* One webhook carries at most so many alerts, in a body of at most so many bytes. Common web
     * frameworks refuse a JSON body above 100 kB. */
    PROTO_WEBHOOK_ALERTS = 100,
    PROTO_WEBHOOK_BYTES = 64 * 1024,
};

/* The ledger stores these numbers. */
enum proto_alert_share {
    PROTO_SHARE_NONE,    /* of an item that is older than PROTO_LEVEL_ALERT_SHARES */
    PROTO_SHARE_GENERAL, /* the balance, payments, providers, certificates and tests */
    PROTO_SHARE_CLUSTER, /* troubles and their ends */
    PROTO_SHARE_LEAVERS, /* members who have left */
    PROTO_SHARE_LETTERS, /* invitations and notices, which are not alerts */
};
enum {
    /* The budgets of a scope have this number plus that of the scope. */
    PROTO_SHARE_SCOPES = PROTO_SHARE_LETTERS,
    PROTO_SHARE_LAST = PROTO_SHARE_SCOPES + PROTO_SCOPE_LAST,
};

/* `kind` and `scope` are those of an alert. Both are 0 for an invitation or a notice. */
static inline unsigned proto_share_of(unsigned kind, unsigned scope)
{
    if (kind == 0)
        return PROTO_SHARE_LETTERS;
    if (kind == PROTO_ALERT_trouble || kind == PROTO_ALERT_trouble_ended)
        return PROTO_SHARE_CLUSTER;
    if (kind == PROTO_ALERT_maker_left)
        return PROTO_SHARE_LEAVERS;
    if (scope == 0)
        return PROTO_SHARE_GENERAL;
    return PROTO_SHARE_SCOPES + scope;
}

/* Returns whether the share's messages are sent before the others. */
static inline bool proto_share_is_important(unsigned share)
{
    if (share > PROTO_SHARE_SCOPES)
        return proto_scope(share - PROTO_SHARE_SCOPES)->has_urgent_alerts;
    return share == PROTO_SHARE_GENERAL || share == PROTO_SHARE_CLUSTER;
}

#endif
