/* SPDX-License-Identifier: Apache-2.0
 * Turns the warnings of proto/admin/delivery.h into notices (proto/admin/notice.h). Their texts say
 * what is wrong. Only the field `notice` also says what to do, which depends on who reads it.
 */
#ifndef HOLDFAST_PROTO_ADMIN_ADVICE_UNDELIVERED_H
#define HOLDFAST_PROTO_ADMIN_ADVICE_UNDELIVERED_H

#include "proto/admin/notice.h"
#include "proto/message/query.h"

/* The kinds of these notices. */
#define ADMIN_KIND_NO_MAIL_SERVER "no_mail_server"
#define ADMIN_KIND_NO_COURIER "no_courier"

/* Tells why alerts are not delivered. The courier must be in a state that has a warning. */
void admin_tell_undelivered(yyjson_mut_doc *doc, yyjson_mut_val *to,
                            const struct proto_courier_row *courier);
/* Adds a notice if invitations are not mailed. `has_link`: the sender sees their links. */
void admin_tell_unmailed(yyjson_mut_doc *doc, yyjson_mut_val *to,
                         const struct proto_courier_row *courier, bool has_link);
/* Returns whether the answer has one of these notices. */
bool admin_is_undelivered(yyjson_mut_val *answer);

#endif
