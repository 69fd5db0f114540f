/* SPDX-License-Identifier: Apache-2.0
 * These functions word the warnings that alerts or invitations are not being delivered. The courier
 * is the service of an edge that delivers them.
 */
#ifndef HOLDFAST_PROTO_ADMIN_DELIVERY_H
#define HOLDFAST_PROTO_ADMIN_DELIVERY_H

#include "proto/query.h"

enum { ADMIN_DELIVERY_TEXT = 320 };

/* Returns one line that names the fault in a state of the courier (enum proto_courier), and what to
 * do. The operator is told which setting to change, and an org's user whom to ask. Returns NULL if
 * the state is no fault. */
const char *admin_delivery_text(unsigned courier, bool for_operator);
/* Writes such a line about invitation mails to `text`. `has_link` says that the sender can see the
 * invitations' links. Returns false, and writes nothing, if invitations are being mailed. */
bool admin_no_invitation_mail(const struct proto_courier_row *courier, bool has_link,
                              char text[ADMIN_DELIVERY_TEXT]);

#endif
