/* SPDX-License-Identifier: Apache-2.0
 * These handlers serve the page that an emailed sign-up link opens (ticket.h). Only finishing the
 * sign-up consumes the link.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_SIGN_UP_H
#define HOLDFAST_EDGE_PEOPLE_SIGN_UP_H

#include "edge/people/service.h"

void people_sign_up_show(struct admin_call *c);
void people_sign_up_finish(struct admin_call *c);

#endif
