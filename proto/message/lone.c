/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/lone.h"

_Static_assert(LONE_OPENAI_KEY + DAILY_ACCOUNTS == LONE_SETTINGS, "a setting for each account");

PROTO_DEFINE(sighting)

const char *lone_setting_name(enum lone_setting setting)
{
    static const char *const names[LONE_SETTINGS] = {[LONE_MAIL_SERVER] = "mail_server",
                                                     [LONE_BACKUP_FOLDER] = "backup_folder",
                                                     [LONE_OPENAI_KEY] = "openai_reporting_key",
                                                     [LONE_ANTHROPIC_KEY] =
                                                         "anthropic_reporting_key"};
    return names[setting];
}

uint32_t lone_settings_of_node(const struct daily_facts *daily)
{
    uint32_t settings = 0;
    if (daily->chosen_folder)
        settings |= 1u << LONE_BACKUP_FOLDER;
    for (unsigned account = 0; account < DAILY_ACCOUNTS; account++)
        if (daily->bills[account][0] != '\0')
            settings |= 1u << (LONE_OPENAI_KEY + account);
    return settings;
}
