/* SPDX-License-Identifier: Apache-2.0
 * What people are told when alerts or invitations are not delivered.
 */
#ifndef HOLDFAST_PROTO_ADMIN_DELIVERY_H
#define HOLDFAST_PROTO_ADMIN_DELIVERY_H

#include "proto/query.h"

enum { ADMIN_DELIVERY_TEXT = 320 };

/* One line about a state of the courier (enum proto_courier): the fault, and what to do. The operator
 * hears the setting, and an org's user hears whom to ask. NULL: there is nothing to tell. */
const char *admin_delivery_text(unsigned courier, bool for_operator);
/* The same about invitations. has_link: the sender sees their links. false: they are mailed. */
bool admin_no_invitation_mail(const struct proto_courier_row *courier, bool has_link,
                              char text[ADMIN_DELIVERY_TEXT]);

#endif
