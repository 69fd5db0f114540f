/* SPDX-License-Identifier: Apache-2.0
 * A user who signs up gets an email with a link (ticket.h). These handlers serve the page that the
 * link opens. Opening the page does not use up the link; only finishing the sign-up does.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SIGN_UP_H
#define HOLDFAST_EDGE_PEOPLE_SIGN_UP_H

#include "edge/people/service.h"

void people_sign_up_show(struct admin_call *c);
void people_sign_up_finish(struct admin_call *c);

#endif
