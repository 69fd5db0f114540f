/* SPDX-License-Identifier: Apache-2.0
 * Builds the warnings that alerts or invitations are not being delivered. The *courier* is the
 * service in an edge that delivers alerts and invitations.
 */
#ifndef HOLDFAST_PROTO_ADMIN_DELIVERY_H
#define HOLDFAST_PROTO_ADMIN_DELIVERY_H

#include "proto/query.h"

enum { ADMIN_DELIVERY_TEXT = 320 };

/* Returns a one-line warning for the courier's state (enum proto_courier), with the fault and what
 * to do. The text for the operator says which setting to change. The text for an org's user says
 * whom to ask. Returns NULL if the state is not a fault. */
const char *admin_delivery_text(unsigned courier, bool for_operator);
/* Writes to `text` a one-line warning that invitations are not being mailed, and what to do.
 * `has_link` says that the user who made the request can see the invitations' links. Returns false,
 * and writes nothing, if invitations are being mailed. */
bool admin_no_invitation_mail(const struct proto_courier_row *courier, bool has_link,
                              char text[ADMIN_DELIVERY_TEXT]);

#endif
