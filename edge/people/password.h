/* SPDX-License-Identifier: Apache-2.0
 * These handlers sign a user in with a password, and set a user's password. The ledger receives and
 * compares only the password's hash (prover.h).
 */
#ifndef HOLDFAST_EDGE_PEOPLE_PASSWORD_H
#define HOLDFAST_EDGE_PEOPLE_PASSWORD_H

#include "edge/people/service.h"

enum {
    /* A client IP address may send at most this many wrong passwords a minute. The same limit
     * applies to the password changes of one user. */
    PEOPLE_FAILURES_MAX = 10,
};

void people_password_use(struct admin_call *c);
void people_password_set(struct admin_call *c);

#endif
