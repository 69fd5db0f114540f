/* SPDX-License-Identifier: Apache-2.0
 * This part of the shadow (the ledger's reference model, see shadow.h) covers SCIM provisioning.
 * shadow_people.h includes it.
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
    /* found_by[i] is true if a lookup of id[i] finds this entry. It becomes false when another
     * entry is given the same id. */
    bool found_by[SHADOW_SCIM_IDS];
    /* The next three fields are saved at deactivation, so that reactivation can restore them. */
    unsigned role;
    bool no_rule;
    struct proto_hash identity;
    int64_t told_us; /* SCIM last changed the entry at this time while it was active. */
    /* The org's last owner cannot be deactivated. refused_us is the time at which a deactivation of
     * this user was first refused for that reason. It is 0 if none was refused, or if the
     * deactivation was withdrawn. */
    int64_t refused_us;
};

/* Lists every SCIM token that one org has had. */
struct shadow_scim {
    struct {
        uint32_t number;
        int64_t end_us;
    } token[SHADOW_SCIM_TOKENS];
    unsigned tokens;
    /* At this time the org got its first token, or its first token after a week without any. */
    int64_t began_us;
};

struct shadow;
struct shadow_org;
struct shadow_people;
struct shadow_sender;

/* Registers a new SCIM token. Returns false if the org already has too many. */
bool shadow_scim_token_add(struct shadow *s, struct shadow_org *o, int64_t expires_us);
void shadow_scim_token_end(struct shadow *s, struct shadow_org *o, uint32_t token);
/* Revokes the SCIM tokens that were created by users whose API keys have stopped working. */
void shadow_scim_follow_makers(struct shadow *s, unsigned org);
/* Returns until when SCIM manages the user, or 0 if it does not. */
int64_t shadow_scim_until(const struct shadow_people *p, uint32_t user);
unsigned shadow_scim_state(const struct shadow *s, const struct shadow_org *o, uint32_t user);
/* Returns the id of the user whom SCIM knows by this e-mail address, or 0. */
uint32_t shadow_scim_user(const struct shadow_org *o, const struct proto_hash *person);
/* Returns the id of the provisioned user who may join through this SSO sign-in, or 0. */
uint32_t shadow_scim_awaits(const struct shadow *s, const struct shadow_org *o,
                            const struct proto_sso_use *v);
/* Returns whether the user is the org's only owner, or its only owner who is not blocked.
 * shadow_users.c defines it. */
bool shadow_is_last_owner(const struct shadow_org *o, uint32_t user);
void shadow_scim_removed(struct shadow_entry *e, bool erased);
void shadow_scim(struct shadow *s, unsigned org, const struct shadow_sender *by,
                 const struct proto_command *c, struct proto_result *r);

#endif
