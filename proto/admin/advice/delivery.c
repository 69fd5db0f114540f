/* SPDX-License-Identifier: Apache-2.0
 * Tells when nothing delivers to the channels that an operation is about, or when a channel's last
 * message has failed. The same for the mail of an invitation.
 */
#include "proto/admin/advice/state.h"

#include "proto/admin/advice/undelivered.h"
#include "proto/admin/delivery.h"
#include "proto/rules/alert.h"

bool admin_is_about_channels(const struct admin_operation *op)
{
    return op->query == PROTO_QUERY_channels || op->command == PROTO_CMD_channel_put ||
           op->command == PROTO_CMD_channel_test || op->command == PROTO_CMD_channel_confirm ||
           op->query == PROTO_QUERY_items;
}

static bool see_channel(struct admin_advice *a, const union admin_row *row)
{
    const struct proto_channel_row *c = &row->channels;
    if (a->op->command && c->channel != a->number)
        return true;
    a->about_mail = a->about_mail || c->kind == PROTO_CHANNEL_email;
    if (a->op->command == PROTO_CMD_channel_test && c->failure.n > 0)
        advice_say(a, a->out, "the last attempt before this one failed: %.*s",
                   ADVICE_STR(c->failure));
    return true;
}

static bool see_courier(struct admin_advice *a, const union admin_row *row)
{
    const struct proto_courier_row *c = &row->courier;
    const bool serves =
        proto_courier_serves(c->state, a->about_mail ? PROTO_CHANNEL_email : PROTO_CHANNEL_webhook);
    /* A change of couriers is no fault. Only who waits for a test hears of it. */
    const bool waits =
        c->state == PROTO_COURIER_changing && a->op->command == PROTO_CMD_channel_test;
    /* Refusals are mailed even if no channel is an address. */
    if (a->op->query == PROTO_QUERY_channels && c->state != PROTO_COURIER_changing &&
        !proto_courier_serves(c->state, PROTO_CHANNEL_email))
        yyjson_mut_obj_add_bool(a->doc, a->out, "sends_email", false);
    if (admin_delivery_text(c->state, c->operator) && (!serves || waits)) {
        yyjson_mut_obj_add_str(a->doc, a->out, "courier", proto_courier_name(c->state));
        admin_tell_undelivered(a->doc, a->out, c);
    }
    return false;
}

static bool see_courier_of_invitation(struct admin_advice *a, const union admin_row *row)
{
    admin_tell_unmailed(a->doc, a->out, &row->courier, a->command.body.invite_make.shown);
    return false;
}

/* A node that is older than the query refuses it. Then nothing is told. */
bool advice_delivery(struct admin_advice *a)
{
    const struct proto_query courier = {.head.kind = PROTO_QUERY_courier};
    if (a->op->command == PROTO_CMD_invite_make && a->command.body.invite_make.mail)
        return a->stage++ > 0 || advice_ask(a, &courier, see_courier_of_invitation);
    if (!admin_is_about_channels(a->op))
        return true;
    if (a->op->query == PROTO_QUERY_items &&
        yyjson_mut_arr_size(yyjson_mut_obj_get(a->out, "items")) == 0)
        return true;
    if (a->stage == 0 && a->op->command == PROTO_CMD_channel_put) { /* it has little time */
        a->about_mail = a->command.body.channel_put.kind == PROTO_CHANNEL_email;
        a->stage++;
    }
    switch (a->stage++) {
    case 0:
        return advice_ask(a, &(struct proto_query){.head.kind = PROTO_QUERY_channels}, see_channel);
    case 1:
        return advice_ask(a, &courier, see_courier);
    default:
        return true;
    }
}
