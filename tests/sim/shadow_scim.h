/* SPDX-License-Identifier: Apache-2.0
 * This part of the shadow (the ledger's reference model, see shadow.h) covers SCIM provisioning.
 * Through SCIM, an org's identity provider creates, deactivates and deletes users. The identity
 * provider authenticates with a *SCIM token*. An *entry* is the SCIM record of one user.
 * shadow_people.h includes this header.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_SCIM_H
#define HOLDFAST_TESTS_SIM_SHADOW_SCIM_H

#include "ledger/core/core.h"

enum { SHADOW_SCIM_TOKENS = 60 };
enum { SHADOW_USER_NAME, SHADOW_EXTERNAL_ID, SHADOW_EMAIL, SHADOW_SCIM_IDS };

/* Holds what SCIM knows about one user. It is all zero if the user has no SCIM entry. */
struct shadow_entry {
    bool listed, inactive, removed;
    struct proto_hash id[SHADOW_SCIM_IDS];
    /* From feature level 10 on, alias[0] is the userName as an address. alias[1] is an earlier one,
     * under which the person was invited. */
    struct proto_hash alias[2];
    /* found_by[i] is true if a lookup of id[i] finds this entry. It becomes false when another
     * entry is given the same id. */
    bool found_by[SHADOW_SCIM_IDS];
    /* The next three fields are copied from struct shadow_user when SCIM deactivates the user, so
     * that reactivation can restore them. no_rule says that no SSO rule gave the user a role, and
     * `identity` is the user's SSO identity. */
    unsigned role;
    bool no_rule;
    struct proto_hash identity;
    /* told_us is when the identity provider last wrote the entry. The time matters only while the
     * user is active. */
    int64_t told_us;
    /* The org's last owner cannot be deactivated. refused_us is the time at which a deactivation of
     * this user was first refused for that reason. It is 0 if none was refused, or if the identity
     * provider has since withdrawn its request. */
    int64_t refused_us;
};

/* Lists every SCIM token that one org has had. */
struct shadow_scim {
    struct {
        uint32_t number;
        int64_t end_us;
    } token[SHADOW_SCIM_TOKENS];
    unsigned tokens;
    /* began_us is when the org began to use SCIM, by creating its first SCIM token. The time is set
     * again if the org creates a token after at least a week without a valid one. */
    int64_t began_us;
};

struct shadow;
struct shadow_org;
struct shadow_people;
struct shadow_sender;

/* Registers a new SCIM token. Returns false if the org already has too many. */
bool shadow_scim_token_add(struct shadow *s, struct shadow_org *o, int64_t expires_us);
void shadow_scim_token_end(struct shadow *s, struct shadow_org *o, uint32_t token);
/* Revokes each SCIM token of the org whose creator has lost access, as shadow_maker_standing
 * reports it. */
void shadow_scim_follow_makers(struct shadow *s, unsigned org);
/* Returns the time until which SCIM manages the user, which is normally when the org's last SCIM
 * token expires. Returns 0 if SCIM does not manage the user. */
int64_t shadow_scim_until(const struct shadow_people *p, uint32_t user);
unsigned shadow_scim_state(const struct shadow *s, const struct shadow_org *o, uint32_t user);
/* Returns the id of the user whom SCIM knows by this e-mail address, or 0. */
uint32_t shadow_scim_user(const struct shadow_org *o, const struct proto_hash *person);
/* Returns the id of the user who may join the org through the SSO sign-in *v, or 0 if there is
 * none. Such a user was created through SCIM, and becomes a member only at the first sign-in by
 * SSO. */
uint32_t shadow_scim_awaits(const struct shadow *s, const struct shadow_org *o,
                            const struct proto_sso_use *v);
/* Returns whether the user is the org's only owner, or its only owner who is not blocked.
 * shadow_users.c defines it. */
bool shadow_is_last_owner(const struct shadow_org *o, uint32_t user);
/* Returns whether this id stands in for a freed address. No sender can have it. */
bool shadow_is_freed(const struct proto_hash *person);
void shadow_scim_removed(struct shadow_entry *e, bool erased);
void shadow_scim(struct shadow *s, unsigned org, const struct shadow_sender *by,
                 const struct proto_command *c, struct proto_result *r);

#endif
