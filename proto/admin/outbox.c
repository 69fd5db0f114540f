/* SPDX-License-Identifier: Apache-2.0
 * Alerts that have not arrived yet. What was delivered is in the outbox no more.
 */
#include "proto/admin/nouns.h"

#include "proto/message/role.h"
#include "proto/rules/alert.h"
#include "proto/rules/budget.h"

/* Of a row as admin_outbox_shown gives it. */
static const struct admin_field row[] = {
    ADMIN_COLUMN(item_row, item, NUMBER),
    ADMIN(item_row, "alert", kind, NAMED, NULL, .name_of = proto_alert_name),
    ADMIN_DETAIL(item_row, channel, NUMBER),
    ADMIN(item_row, "kind", channel_kind, NAMED, NULL, .name_of = proto_channel_name,
          .detail = true),
    ADMIN(item_row, "to", hint, TEXT, NULL),
    ADMIN(item_row, "state", name, TEXT, NULL),
    ADMIN_COLUMN(item_row, attempts, NUMBER),
    ADMIN(item_row, "next_attempt", due_us, TIME, NULL),
    ADMIN(item_row, "why", note, TEXT, NULL),
    ADMIN_SPARSE(item_row, owner, NUMBER), /* a number of `member list` */
    {0}};

static const char *reader_of(const struct proto_item_row *i)
{
    if (i->kind == PROTO_ALERT_own_budget || i->kind == PROTO_ALERT_raised)
        return "a member";
    if (i->kind != PROTO_ALERT_refusal)
        return "an owner";
    /* A lead's row names the team, and an admin's the role. Any other reader owns the key. */
    if (i->scope == PROTO_SCOPE_key && i->led_team.n == 0 && i->role == PROTO_ROLE_none)
        return "a member";
    return "a lead or admin";
}

struct proto_item_row admin_outbox_shown(struct proto_item_row i)
{
    i.name = proto_str_of(i.dead ? "dead" : i.attempts > 0 ? "failed" : "waiting");
    if (i.channel_label.n > 0)
        i.hint = i.channel_label;
    if (i.owner != 0)
        i.hint = proto_str_of(reader_of(&i));
    if (i.dead)
        i.due_us = 0;
    else if (i.attempts == 0)
        i.note = proto_str_of("no edge with a [courier] section has taken it yet");
    return i;
}

static const struct admin_field retry[] = {
    ADMIN(outbox_retry, "channel", channel, CHANNEL, "the label or number of the channel"),
    ADMIN(outbox_retry, "item", item, NUMBER, "the number of one alert, from 'outbox list'",
          .min = 1),
    {0}};

static const struct admin_operation operations[] = {
    {"list", "Lists undelivered alerts, with the reason for each.", .query = PROTO_QUERY_items,
     .row = row, .rows = "items",
     .notes = "A failed delivery is retried at increasing intervals, and finally every hour for a "
              "day. The alert is then marked dead, as is an alert that the receiver rejects "
              "permanently. Use 'outbox retry' to resend it."},
    {"retry", "Resends alerts whose delivery was abandoned.", .command = PROTO_CMD_outbox_retry,
     .fields = retry, .makes = "items",
     .notes = "By default, all dead alerts are resent, for one channel or for all channels. --item "
              "can also select an alert that is waiting for its next attempt.",
     .example = "--channel finance"},
    {0}};
const struct admin_noun admin_outbox = {"outbox", "Manages undelivered alerts.", operations};
