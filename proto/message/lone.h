/* SPDX-License-Identifier: Apache-2.0
 * A *lone setting* may exist on only one machine, because `grow` does not copy it or its secret. The
 * ledger remembers its name, so that its loss needs attention (ledger/attention/lone_settings.h).
 *
 * Each edge reports a *sighting* of itself, and one of each node that answers it. A sighting has a
 * number for the machine (base_folder_id). So a machine that has turned a setting off differs from a
 * new machine at the same address.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_LONE_H
#define HOLDFAST_PROTO_MESSAGE_LONE_H

#include "proto/message/daily.h"
#include "proto/wire/fields.h"

/* Reports hold these numbers as bits. The reporting keys are in the order of enum daily_account. */
enum lone_setting {
    LONE_MAIL_SERVER,
    LONE_BACKUP_FOLDER,
    LONE_OPENAI_KEY,
    LONE_ANTHROPIC_KEY,
    LONE_SETTINGS,
};

/* A node's status has these two facts. */
#define LONE_FACT_MACHINE "machine"
#define LONE_FACT_FOLDER "chosen_folder"

/* place: the name of an edge, or the id of a node. settings: a bit for each enum lone_setting.
 * courier: the place is an edge with a courier. */
#define PROTO_FIELDS_sighting(F)                                                                   \
    F(STR, place, PROTO_NAME_MAX)                                                                  \
    F(U64, machine, 0)                                                                             \
    F(U32, settings, 0)                                                                            \
    F(BOOL, courier, 0)
PROTO_DECLARE(sighting)

/* The ledger stores these names. */
const char *lone_setting_name(enum lone_setting setting);
/* Returns the bits of the settings that a node has. */
uint32_t lone_settings_of_node(const struct daily_facts *daily);

#endif
