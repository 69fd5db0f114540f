/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/delivery.h"

#include "proto/rules/alert.h"

#include <stdio.h>

#define NOTHING "nothing delivers alerts: "
#define ASK "; ask the operator of Holdfast"
#define JUST_STOPPED "the courier has just stopped, and no edge has taken its place yet"
#define NO_SERVER "no mail server is set up"
#define NO_COURIER "no courier is set up"
#define GONE "the courier does not run"
#define REVOKED "the courier's token is revoked"
#define PAUSED "deliveries are paused after a restore"
#define CHANGING "messages are queued: " JUST_STOPPED

static const char *const causes[PROTO_COURIER_LAST + 1] = {
    [PROTO_COURIER_changing] = JUST_STOPPED, [PROTO_COURIER_no_mail] = NO_SERVER,
    [PROTO_COURIER_none] = NO_COURIER,       [PROTO_COURIER_gone] = GONE,
    [PROTO_COURIER_revoked] = REVOKED,       [PROTO_COURIER_paused] = PAUSED};

/* For an org's user, and for the operator. */
static const char *const texts[PROTO_COURIER_LAST + 1][2] = {
    [PROTO_COURIER_changing] = {CHANGING, CHANGING},
    [PROTO_COURIER_no_mail] =
        {"email cannot be sent: " NO_SERVER ASK,
         "email cannot be sent: the courier has no mail server; set smtp and from in the [courier] "
         "section of each edge that has one. 'holdfastctl mail' does that"},
    [PROTO_COURIER_none] = {NOTHING NO_COURIER ASK,
                            NOTHING "no courier has run yet; give an edge a [courier] section with "
                                    "vault and a token_file from 'holdfastctl service make'"},
    [PROTO_COURIER_gone] = {NOTHING GONE ASK,
                            NOTHING "the courier does not run; start an edge with a [courier] "
                                    "section, or look for courier_refused in its log"},
    [PROTO_COURIER_revoked] = {NOTHING REVOKED ASK, NOTHING
                               "the courier's token is revoked; put a new one from "
                               "'holdfastctl service make' into the token_file of [courier]"},
    [PROTO_COURIER_paused] = {NOTHING PAUSED ASK,
                              NOTHING "deliveries are paused after a restore; once the old cluster "
                                      "has ended, run 'holdfastctl outbox resume'"},
};

const char *admin_delivery_text(unsigned courier, bool for_operator)
{
    return courier <= PROTO_COURIER_LAST ? texts[courier][for_operator] : NULL;
}

const char *admin_delivery_cause(unsigned courier)
{
    return courier <= PROTO_COURIER_LAST ? causes[courier] : NULL;
}

bool admin_no_invitation_mail(const struct proto_courier_row *courier, bool has_link,
                              char text[ADMIN_DELIVERY_TEXT])
{
    const char *of_alerts = admin_delivery_text(courier->state, courier->operator);
    if (!of_alerts || proto_courier_serves(courier->state, PROTO_CHANNEL_email))
        return false;
    const char *alternative = has_link ? ". Or give each person the link yourself" : "";
    if (courier->state == PROTO_COURIER_no_mail && courier->operator)
        (void)snprintf(text, ADMIN_DELIVERY_TEXT, ADMIN_NO_MAIL_SERVER "%s", alternative);
    else
        (void)snprintf(text, ADMIN_DELIVERY_TEXT, ADMIN_NO_INVITATION_MAIL "%s%s",
                       strchr(of_alerts, ':'), alternative);
    return true;
}
