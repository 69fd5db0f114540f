/* SPDX-License-Identifier: Apache-2.0
 * The routes that take a password. The ledger gets only its proof (prover.h), and compares that.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_PASSWORD_H
#define HOLDFAST_EDGE_PEOPLE_PASSWORD_H

#include "edge/people/service.h"

enum {
    PEOPLE_FAILURES_MAX = 10, /* in a minute: wrong passwords of a sender; new ones of a user */
};

void people_password_use(struct admin_call *c);
void people_password_set(struct admin_call *c);

#endif
