/* SPDX-License-Identifier: Apache-2.0
 * Who may send which command and ask which query (F33, F36). A credential has rights, and each row of
 * PROTO_COMMANDS and PROTO_QUERIES names the right that it needs. The state machine decides by the
 * functions here, and the docs are printed from them.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_ROLE_H
#define HOLDFAST_PROTO_MESSAGE_ROLE_H

#include <stdbool.h>
#include <stdint.h>

/* X(number, name). The log holds the numbers: never reuse one.
 *   operator  runs the cluster
 *   key       an API key: makes calls, and reads about itself
 *   service   an edge that delivers alerts, signs people in, or takes payments
 *   admin     manages one org, but not its money nor the operator's settings for it
 *   viewer    reads one org
 *   owner     an admin who also appoints owners, and can delete the org. Only a user
 *   member    reads one org, and has personal keys. Only a user
 *   scim      an org's identity provider (scim.h). Only a token */
#define PROTO_ROLES(X)                                                                             \
    X(0, none)                                                                                     \
    X(1, operator) X(2, key) X(3, service) X(4, admin) X(5, viewer) X(6, owner) X(7, member)       \
    X(8, scim)

#define X(number, name) PROTO_ROLE_##name = number,
enum proto_role { PROTO_ROLES(X) PROTO_ROLE_LAST = 8 };
#undef X

/* X(bit, name). `whoami` tells the bits: never reuse one. A browser's session sends no command that
 * needs call, deliver, host or people, not even the operator's. */
#define PROTO_RIGHTS(X)                                                                            \
    X(0, identify) /* ask whose credential it is */                                                \
    X(1, session)  /* start and end a browser's session */                                         \
    X(2, read)     /* an org's keys, members, budgets, rules and usage */                          \
    X(3, audit)    /* read the audit trail */                                                      \
    X(4, manage)   /* change all keys, teams, budgets, limits, rules, alerts; pause */             \
    X(5, access)   /* members, invitations, admin tokens, settings */                              \
    X(6, operate)  /* make orgs, move their money, end holds */                                    \
    X(7, call)     /* hold money for calls */                                                      \
    X(8, deliver)  /* work the outbox */                                                           \
    X(9, host)     /* the cluster, prices, and credentials that are not an org's */                \
    X(10, account) /* a user's own name, password and sessions; leave */                           \
    X(11, keys)    /* make, rotate and revoke keys; without `manage` only one's own */             \
    X(12, export)  /* download whole lists. That is only a format, so an edge checks it */         \
    X(13, own)     /* pay; delete the org */                                                       \
    X(14, people)  /* sign people in */                                                            \
    X(15, billing) /* work on the payments that the ledger has started */                          \
    X(16, batches) /* poll and settle batches */                                                   \
    X(17, provision) /* read and change users by SCIM */                                           \
    X(18, providers) /* change the shared providers, and import prices */                          \
    X(19, books)     /* read statements and payments; from a user's flag `finance` */              \
    X(20, lead)      /* raise the budgets of one team's members; from a user's flag `lead` */

#define X(bit, name) PROTO_RIGHT_##name = 1 << (bit),
enum proto_right {
    PROTO_RIGHT_none = 0 /* in a row: no right decides about it */,
    PROTO_RIGHTS(X)
};
#undef X

const char *proto_role_name(unsigned role); /* "?" for an unknown number */
const char *proto_right_name(unsigned bit); /* the same */
/* 1 to 4 for viewer, member, admin and owner, the roles of users; 0 for all others. */
unsigned proto_role_rank(unsigned role);

/* The rights of a token or link with this role; of a service: one that delivers. */
uint32_t proto_role_rights(unsigned role);
uint32_t proto_user_rights(unsigned role);
/* Those of them that a login (ledger/core/login.h) can use. */
uint32_t proto_login_rights(uint32_t rights);
bool proto_rights_send(uint32_t rights, unsigned command_kind);
bool proto_rights_read(uint32_t rights, unsigned query_kind);

bool proto_query_public(unsigned query_kind); /* it needs no credential */
/* Whether the operator needs the token itself for this command. A browser's session is not enough. */
bool proto_needs_operator_token(unsigned command_kind);

#endif
