/* SPDX-License-Identifier: Apache-2.0
 * Who may send which command and ask which query (F36). The state machine decides by these two
 * functions, and the docs are printed from them. What they do not name is the operator's alone.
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

const char *proto_role_name(unsigned role); /* "?" for an unknown number */
bool proto_role_may(unsigned role, unsigned command_kind);
bool proto_role_may_read(unsigned role, unsigned query_kind);
/* Whether the operator needs the token itself for this command. A browser's session is not enough. */
bool proto_needs_operator_token(unsigned command_kind);

#endif
