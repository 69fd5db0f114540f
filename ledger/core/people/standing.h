/* SPDX-License-Identifier: Apache-2.0
 * Ensures that people who leave a company lose their access. For example, a user's credentials can
 * stop working when the user has not signed in for a long time.
 *
 * The *standing* of a credential says whether it works now, and when it will stop working. This
 * file computes the standing of a user's personal API keys, and of the admin tokens and invitations
 * that the user has created.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_STANDING_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_STANDING_H

#include "ledger/core/state.h"

struct core_standing {
    /* Says why the credentials do not work now (enum proto_key_stop). It is 0 if they work. */
    uint8_t stop;
    /* Says why the credentials will stop working unless the user signs in (enum proto_key_stop). It
     * is 0 if the user has no deadline for signing in, or if the credentials have already stopped
     * working. */
    uint8_t coming;
    /* This flag is set if stops_us is so near that the user should be warned. */
    bool soon;
    /* If `coming` is set, the credentials will stop working at this time on the ledger's clock. */
    int64_t stops_us;
};

/* Returns the standing that all personal API keys of user u share. The keys do not work in any of
 * these cases:
 *  - An admin has blocked the user.
 *  - The user has the role viewer.
 *  - At the user's last SSO sign-in, none of the org's rules for assigning roles matched.
 *  - The user has missed the sign-in deadline. The keys then work again after a sign-in. Below
 *    PROTO_LEVEL_KEY_DAYS, they also do if the org raises its setting key_days.
 *
 * No sign-in deadline applies while the org's identity provider manages the user through SCIM, or
 * for PROTO_NOTICE_DAYS afterwards. Otherwise, the first matching rule gives the deadline:
 *  - The user has an SSO identity, or has not signed in since that identity was removed. The
 *    deadline is key_days days after the last SSO sign-in.
 *  - The org requires SSO (the setting sso_only). The deadline is key_days days after sso_only was
 *    turned on or the user last signed in, whichever is later.
 *  - Any other user gets no new deadline.
 *
 * The feature level PROTO_LEVEL_LEAVERS introduced the sso_only rule. Keys that worked before the
 * upgrade to that level get a grace period of at least PROTO_NOTICE_DAYS from the upgrade. */
struct core_standing core_user_standing(struct core_machine *m, const struct proto_uuid *org,
                                        const struct core_user *u);
/* Returns the standing of one personal API key of user u. The rules of core_user_standing apply. In
 * addition, the key stops working if the user has moved out of the key's team. */
struct core_standing core_key_standing(struct core_machine *m, const struct proto_uuid *org,
                                       const struct core_user *u, const struct core_apikey *key);
/* Returns the standing of the admin tokens and invitations that user u has created. They work only
 * while u is an admin or owner, and passes the checks of core_user_standing. If u is NULL, they do
 * not work.
 *
 * The sign-in deadline applies to tokens and invitations from the feature level PROTO_LEVEL_LEAVERS
 * on. They get a grace period of at least PROTO_NOTICE_DAYS from the upgrade to that level. */
struct core_standing core_maker_standing(struct core_machine *m, const struct proto_uuid *org,
                                         const struct core_user *u);
/* Returns true if `maker`, the user who created a credential (see struct core_cred), is no longer
 * an active admin or owner. Returns false if `maker` is 0, which means that the creator is
 * unknown. */
bool core_maker_left(struct core_machine *m, const struct proto_uuid *org, uint32_t maker);
/* Returns the standing of one admin token. `number` is the id of token t within the org. If the
 * token's creator was not a user, the standing always says that the token works. */
struct core_standing core_token_standing(struct core_machine *m, const struct proto_uuid *org,
                                         uint32_t number, const struct core_token *t);

/* Returns the wall-clock time at which the credentials will stop working. Returns 0 if they have no
 * such deadline, or have already stopped working. */
static inline int64_t core_standing_date(const struct core_machine *m, struct core_standing s)
{
    return s.coming != 0 ? core_time_of_day(m, s.stops_us) : 0;
}

/* Records that an org starts or ceases to require SSO, so that its users' sign-in deadlines can be
 * computed. Call it just before the setting sso_only changes, and pass the new value. `people`
 * holds the org's user settings, and must come from core_people_change. */
void core_standing_switch(struct core_machine *m, struct core_people *people, bool sso_only);
/* Keeps the credentials stopped that have missed their deadline. Call it before any setting changes,
 * if key_days is about to rise. */
void core_standing_prolong(struct core_machine *m, struct core_people *people);

#endif
