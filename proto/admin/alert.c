/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/nouns.h"

#include "proto/rules/alert.h"
#include "proto/rules/budget.h"

static const struct admin_field row[] = {
    ADMIN(alert_row, "alert", alert, NUMBER, NULL, .detail = true),
    ADMIN(alert_row, "time", time_us, TIME, NULL),
    ADMIN(alert_row, "kind", kind, NAMED, NULL, .name_of = proto_alert_name),
    ADMIN(alert_row, "budget", budget, NUMBER, NULL),
    ADMIN(alert_row, "label", label, TEXT, NULL),
    ADMIN(alert_row, "scope", scope, NAMED, NULL, .name_of = proto_scope_name),
    ADMIN(alert_row, "name", name, TEXT, NULL),
    ADMIN(alert_row, "percent", percent, NUMBER, NULL),
    ADMIN(alert_row, "refused", refused, SWITCH, NULL),
    ADMIN(alert_row, "spent", spent, MONEY, NULL),
    ADMIN(alert_row, "limit", limit, MONEY, NULL),
    ADMIN(alert_row, "window", window, NAMED, NULL, .detail = true, .name_of = proto_window_name),
    ADMIN(alert_row, "resets", reset_us, TIME, NULL),
    ADMIN(alert_row, "email", address, SEALED, NULL), /* of a member whose budget it is */
    ADMIN_SPARSE(alert_row, forecast, MONEY),
    ADMIN(alert_row, "runs_out", runs_out_us, TIME, NULL, .sparse = true),
    ADMIN_DETAIL(alert_row, subject, NUMBER),
    ADMIN_SPARSE(alert_row, text, TEXT),
    ADMIN_DETAIL(alert_row, advice, TEXT),
    {0}};

static const struct admin_operation operations[] = {
    {"list", "Lists the alerts from the last 90 days, newest first.", .query = PROTO_QUERY_alerts,
     .row = row, .rows = "alerts",
     .notes = "Alerts are sent to the channels in 'channel list', except that own_budget, refusal "
              "and raised are emailed to the member, the team leads or the admins. A refusal "
              "below 90% of the limit is also sent to the channels. The meaning of "
              "some fields depends on the kind of alert.\n\n"
              "Low balance: 'spent' is the remaining balance and 'limit' is the threshold.\n\n"
              "Payments: 'subject' is the payment number. For payment_failed, 'spent' is the "
              "amount, 'label' is the reason and 'resets' is the time of the next attempt. For "
              "topup_stuck, 'spent' is the amount. For topup_capped, 'spent' is the total topped "
              "up and 'limit' is the cap. For taken_back, 'spent' is the amount reversed and "
              "'limit' is the original payment.\n\n"
              "maker_left: 'subject' is the member who left, and 'label' lists the shared keys "
              "that they created.\n\n"
              "provider_failing and provider_healthy: 'name' is the provider.\n\n"
              "trouble and trouble_ended (cluster alerts): 'label' and 'name' are the kind and "
              "subject of a health warning in 'attention'."},
    {0}};

const struct admin_noun admin_alert = {"alert", "Shows the alert history.", operations};
