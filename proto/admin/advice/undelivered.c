/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/advice/undelivered.h"

#include "proto/admin/delivery.h"
#include "proto/rules/alert.h"

#include <stdio.h>

static void tell(yyjson_mut_doc *doc, yyjson_mut_val *to, unsigned state, const char *what,
                 const char *line)
{
    char text[ADMIN_DELIVERY_TEXT];
    struct admin_notice notice = {.kind = ADMIN_KIND_NO_COURIER, .line = line};
    if (state == PROTO_COURIER_no_mail)
        notice.kind = ADMIN_KIND_NO_MAIL_SERVER;
    if (state == PROTO_COURIER_changing)
        notice.kind = ADMIN_NOTE;
    (void)snprintf(text, sizeof text, "%s: %s", what, admin_delivery_cause(state));
    admin_notify(doc, to, &notice, text);
}

void admin_tell_undelivered(yyjson_mut_doc *doc, yyjson_mut_val *to,
                            const struct proto_courier_row *courier)
{
    const char *what = "nothing delivers alerts";
    if (courier->state == PROTO_COURIER_no_mail)
        what = "email cannot be sent";
    if (courier->state == PROTO_COURIER_changing)
        what = "messages are queued";
    tell(doc, to, courier->state, what, admin_delivery_text(courier->state, courier->operator));
}

void admin_tell_unmailed(yyjson_mut_doc *doc, yyjson_mut_val *to,
                         const struct proto_courier_row *courier, bool has_link)
{
    char line[ADMIN_DELIVERY_TEXT];
    if (admin_no_invitation_mail(courier, has_link, line))
        tell(doc, to, courier->state, ADMIN_NO_INVITATION_MAIL, line);
}

bool admin_is_undelivered(yyjson_mut_val *answer)
{
    return admin_has_notice(answer, ADMIN_KIND_NO_MAIL_SERVER) ||
           admin_has_notice(answer, ADMIN_KIND_NO_COURIER);
}
