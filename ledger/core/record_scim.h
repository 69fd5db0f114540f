/* SPDX-License-Identifier: Apache-2.0
 * Defines the stored records of SCIM, the protocol by which an org's identity provider creates and
 * deactivates users (scim_entry.h). struct core_scim describes one org, and struct core_scim_entry
 * describes one person. record.h explains how records are laid out.
 */
#ifndef HOLDFAST_LEDGER_CORE_RECORD_SCIM_H
#define HOLDFAST_LEDGER_CORE_RECORD_SCIM_H

#include "proto/message/bounds.h"

struct core_scim {
    /* These two arrays describe the org's latest SCIM tokens, with which the identity provider
     * authenticates. token[i] is a token's id, and until_us[i] is its expiry on the ledger's clock.
     * until_us[i] is 0 if slot i was never used. */
    int64_t until_us[CORE_SCIM_TOKENS_MAX];
    uint32_t token[CORE_SCIM_TOKENS_MAX];
    uint32_t entries;
    uint32_t changes, changes_hour;
    uint8_t pad[4];
};

enum { CORE_SCIM_USER_NAME, CORE_SCIM_EXTERNAL_ID, CORE_SCIM_EMAIL, CORE_SCIM_IDS };
struct core_scim_entry {
    int64_t created_us, changed_us;
    /* These are the hashes of the person's user name, external id and e-mail address, in that
     * order. They come from the command scim_put. */
    struct proto_hash id[CORE_SCIM_IDS];
    uint16_t profile_n;
    uint8_t active; /* The identity provider last reported the person as active. */
    /* This flag is set if the person was removed from the org in Holdfast itself, after the
     * identity provider last set `active`. */
    uint8_t removed;
    /* When SCIM deactivates the person, `role`, `no_rule` and `identity` save the values from the
     * person's struct core_user. Reactivation restores them.
     *  - `role` is the person's role, or 0 if the person was not a member of the org.
     *  - `no_rule` says that none of the org's rules for assigning roles matched at the person's
     *    last SSO sign-in.
     *  - `identity` identifies the person in SSO sign-ins. */
    uint8_t role, no_rule;
    uint8_t pad[2];
    struct proto_hash identity;
    uint8_t profile[PROTO_SCIM_PROFILE_MAX];
    /* These are zero below PROTO_LEVEL_USER_NAMES. `alias` is the address id of the user name, if
     * that is an e-mail address. `former` is an earlier alias under which the person was invited. */
    struct proto_hash alias, former;
};

_Static_assert(sizeof(struct core_scim) == 64, "scim record");
_Static_assert(sizeof(struct core_scim_entry) == 1240, "scim entry record");

#endif
