/* SPDX-License-Identifier: Apache-2.0
 * Defines the stored records of SCIM provisioning (scim_entry.h). record.h explains how records are
 * laid out.
 */
#ifndef HOLDFAST_LEDGER_CORE_RECORD_SCIM_H
#define HOLDFAST_LEDGER_CORE_RECORD_SCIM_H

#include "proto/bounds.h"

struct core_scim {
    /* These two arrays hold the org's latest SCIM tokens: token[i] is valid until until_us[i] on
     * the ledger's clock. A slot that was never used has the time 0. */
    int64_t until_us[CORE_SCIM_TOKENS_MAX];
    uint32_t token[CORE_SCIM_TOKENS_MAX];
    uint32_t entries;
    uint32_t changes, changes_hour;
    uint8_t pad[4];
};

enum { CORE_SCIM_IDS = 3 };
struct core_scim_entry {
    int64_t created_us, changed_us;
    /* These are the hashes user_name, external_id and email from the command scim_put, in that
     * order. */
    struct proto_hash id[CORE_SCIM_IDS];
    uint16_t profile_n;
    uint8_t active; /* The identity provider last reported the person as active. */
    /* The member was removed in Holdfast after the identity provider last set `active`. */
    uint8_t removed;
    /* role, no_rule and identity are saved from the user's record at deactivation, and are restored
     * at reactivation. role is 0 if the person was not a member. */
    uint8_t role, no_rule;
    uint8_t pad[2];
    struct proto_hash identity;
    uint8_t profile[PROTO_SCIM_PROFILE_MAX];
};

_Static_assert(sizeof(struct core_scim) == 64, "scim record");
_Static_assert(sizeof(struct core_scim_entry) == 1176, "scim entry record");

#endif
