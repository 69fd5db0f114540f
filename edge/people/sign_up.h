/* SPDX-License-Identifier: Apache-2.0
 * The routes behind a mailed link for signing up (ticket.h). Looking at it does not use it up.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SIGN_UP_H
#define HOLDFAST_EDGE_PEOPLE_SIGN_UP_H

#include "edge/people/service.h"

void people_sign_up_show(struct admin_call *c);
void people_sign_up_finish(struct admin_call *c);

#endif
