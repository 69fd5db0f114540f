/* SPDX-License-Identifier: Apache-2.0
 * Who may send which command and ask which query (F36). A role has rights, and each row of
 * PROTO_COMMANDS and PROTO_QUERIES names the right that it needs. The state machine decides by the
 * functions here, and the docs are printed from them.
 */
#ifndef HOLDFAST_PROTO_ROLE_H
#define HOLDFAST_PROTO_ROLE_H

#include <stdbool.h>

/* X(number, name). The log holds the numbers: never reuse one.
 *   operator  runs the cluster
 *   key       an API key: makes calls, and reads about itself
 *   service   an edge that delivers alerts
 *   admin     manages one org, but not its money nor the operator's settings for it
 *   viewer    reads one org */
#define PROTO_ROLES(X) X(0, none) X(1, operator) X(2, key) X(3, service) X(4, admin) X(5, viewer)

#define X(number, name) PROTO_ROLE_##name = number,
enum proto_role { PROTO_ROLES(X) PROTO_ROLE_LAST = 5 };
#undef X

enum proto_right {
    PROTO_RIGHT_none = 0,          /* in a row: no role decides about it */
    PROTO_RIGHT_identify = 1 << 0, /* ask whose credential it is */
    PROTO_RIGHT_session = 1 << 1,  /* start and end a browser's session */
    PROTO_RIGHT_read = 1 << 2,     /* an org's keys, budgets, rules and usage */
    PROTO_RIGHT_audit = 1 << 3,    /* read the audit trail */
    PROTO_RIGHT_manage = 1 << 4,   /* change keys, teams, budgets, limits, rules, alerts; pause */
    PROTO_RIGHT_access = 1 << 5,   /* list, make and revoke admin tokens */
    PROTO_RIGHT_operate = 1 << 6,  /* make orgs, move their money, end holds */
    /* A browser's session sends no command that needs one of these, not even the operator's. */
    PROTO_RIGHT_call = 1 << 7,    /* hold money for calls */
    PROTO_RIGHT_deliver = 1 << 8, /* work the outbox */
    PROTO_RIGHT_host = 1 << 9,    /* the cluster, prices, and credentials that are not an org's */
};

const char *proto_role_name(unsigned role); /* "?" for an unknown number */
bool proto_role_may(unsigned role, unsigned command_kind);
bool proto_role_may_read(unsigned role, unsigned query_kind);
bool proto_query_public(unsigned query_kind); /* it needs no credential */
/* Whether the operator needs the token itself for this command. A browser's session is not enough. */
bool proto_needs_operator_token(unsigned command_kind);

#endif
