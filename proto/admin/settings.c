/* SPDX-License-Identifier: Apache-2.0
 * The settings that an org's own admins choose. The operator's terms are in org.c.
 */
#include "proto/admin/nouns.h"

static const struct admin_field set[] = {
    ADMIN(people_set, "title", title, TEXT, "what pages and mails call the organisation"),
    ADMIN(people_set, "invite_days", invite_days, NUMBER, "how long invitations work, at first 7",
          .min = 1, .max = PROTO_INVITE_DAYS_MAX),
    ADMIN(people_set, "key_days", key_days, NUMBER,
          "personal keys stop so long after their member's last sign-in by SSO, at first 30",
          .min = 1, .max = PROTO_KEY_DAYS_MAX),
    ADMIN(people_set, "sso_only", sso_only, SWITCH,
          "nobody signs in by password or mailed link; only a session from SSO can turn it on"),
    ADMIN_MODEL_LIST(people_set, "all keys"),
    ADMIN(people_set, "budget_mails", budget_mails, SWITCH,
          "mail members at 80 % of their own budget, and when it refuses a call"),
    ADMIN(people_set, "members_see", members_see, NAMED,
          "whose keys, calls and budgets the role member reads, at first all",
          .name_of = proto_sight_name, .words = "all|own"),
    {0}};

static const struct admin_field row[] = {ADMIN_COLUMN(people_row, title, TEXT),
                                         ADMIN_COLUMN(people_row, invite_days, NUMBER),
                                         ADMIN_COLUMN(people_row, key_days, NUMBER),
                                         ADMIN_COLUMN(people_row, sso_only, SWITCH),
                                         ADMIN_COLUMN(people_row, members, NUMBER),
                                         ADMIN_COLUMN(people_row, owners, NUMBER),
                                         ADMIN_COLUMN(people_row, without_sso, NUMBER),
                                         ADMIN_COLUMN(people_row, invites_left, NUMBER),
                                         ADMIN_SPARSE(people_row, models, LIST),
                                         ADMIN_SPARSE(people_row, operator_models, LIST),
                                         ADMIN_SPARSE(people_row, budget_mails, SWITCH),
                                         ADMIN(people_row, "members_see", members_see, NAMED, NULL,
                                               .name_of = proto_sight_name, .sparse = true),
                                         {0}};

static const struct admin_operation operations[] = {
    {"show", "Shows the settings, and how many members there are.", .query = PROTO_QUERY_people,
     .row = row},
    {"set", "Changes the settings that are given.", ADMIN_CHANGE(people_set), .fields = set,
     .example = "--invite-days 14"},
    {0}};
const struct admin_noun admin_settings = {
    "settings", "Manages an organisation's title, models and rules for people.", operations};
