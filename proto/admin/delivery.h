/* SPDX-License-Identifier: Apache-2.0
 * Builds the warnings that tell a user that alerts or invitations are not being delivered. The
 * *courier* is the service that delivers them. It runs in an edge (a gateway process).
 */
#ifndef HOLDFAST_PROTO_ADMIN_DELIVERY_H
#define HOLDFAST_PROTO_ADMIN_DELIVERY_H

#include "proto/message/query.h"

enum { ADMIN_DELIVERY_TEXT = 320 };
#define ADMIN_NO_INVITATION_MAIL "nothing mails invitations" /* begins that warning */
/* Replaces that warning for the operator, if only the mail server is missing. */
#define ADMIN_NO_MAIL_SERVER "Email is not configured. See 'holdfastctl mail --help'"

/* Returns a one-line warning that says what is wrong with the courier, or NULL if nothing is wrong.
 * `courier` is the courier's state (enum proto_courier). If `for_operator` is set, the warning
 * tells the cluster's operator which setting to change. Otherwise it tells an org's user whom to
 * ask. */
const char *admin_delivery_text(unsigned courier, bool for_operator);
/* Returns only what is wrong, such as "no mail server is set up", or NULL. */
const char *admin_delivery_cause(unsigned courier);
/* Writes to `text` a one-line warning that invitations are not being mailed, and what to do.
 * `has_link` says that the user who made the request can see the invitations' links. Returns false,
 * and writes nothing, if invitations are being mailed. */
bool admin_no_invitation_mail(const struct proto_courier_row *courier, bool has_link,
                              char text[ADMIN_DELIVERY_TEXT]);

#endif
