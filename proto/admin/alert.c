/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/nouns.h"

#include "proto/alert.h"
#include "proto/budget.h"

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
    {"list", "Lists the alerts of the last 90 days, the latest first.", .query = PROTO_QUERY_alerts,
     .row = row, .rows = "alerts",
     .notes =
         "Each was sent to the receivers that 'channel list' shows. For a low balance, 'spent' is "
         "what was left, and 'limit' the line that it fell below. "
         "For payment_failed, 'spent' is the amount, 'label' the reason, and 'resets' the next "
         "try. "
         "For topup_stuck, 'spent' is the amount. "
         "For topup_capped, 'spent' is what was topped up, and 'limit' the cap. For taken_back, "
         "'spent' is what was taken, and 'limit' the payment. 'subject' is the payment's number. "
         "For maker_left, 'subject' is the member who has left, and 'label' lists the shared keys "
         "that this member has made. For provider_failing and provider_healthy, 'name' is the "
         "provider. For trouble and trouble_ended (cluster alerts), 'label' and 'name' are the "
         "kind and subject of a line in 'attention'. The kinds own_budget, refusal and raised go "
         "to no channel. They are mailed to the member, the team's leads or the admins."},
    {0}};

const struct admin_noun admin_alert = {"alert", "Shows what people were told about spending.",
                                       operations};
