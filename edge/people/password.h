/* SPDX-License-Identifier: Apache-2.0
 * These handlers serve the routes that take a password. The ledger receives and compares only the
 * password's hash (prover.h).
 */
#ifndef HOLDFAST_EDGE_PEOPLE_PASSWORD_H
#define HOLDFAST_EDGE_PEOPLE_PASSWORD_H

#include "edge/people/service.h"

enum {
    /* In one minute, a client IP address may send this many wrong passwords, and a user may set
     * this many new ones. */
    PEOPLE_FAILURES_MAX = 10,
};

void people_password_use(struct admin_call *c);
void people_password_set(struct admin_call *c);

#endif
