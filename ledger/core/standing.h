/* SPDX-License-Identifier: Apache-2.0
 * Computes a user's *standing*: whether the user's personal API keys work, and when they will
 * *stop* (cease to work). The purpose is that people who leave a company lose their access. From
 * the feature level PROTO_LEVEL_LEAVERS on, the admin tokens and invitations that the user has
 * created stop together with the keys. core_user_standing checks all causes of a stop.
 *
 * One cause is that the user has not signed in for key_days days (a setting of the org). This rule
 * applies in three cases:
 *  - The user has an SSO identity. The days count from the last sign-in by SSO.
 *  - The user's SSO identity was removed, and the user has not signed in since. The days still
 *    count from the last sign-in by SSO.
 *  - The org requires SSO (the setting sso_only), but the user has no SSO identity. The days count
 *    from when sso_only was turned on, or from the user's last sign-in if that is later.
 *
 * Keys that have stopped for lack of a sign-in work again only after a sign-in, or if key_days is
 * raised. A credential that worked before the upgrade to PROTO_LEVEL_LEAVERS keeps working for at
 * least PROTO_NOTICE_DAYS after that upgrade.
 *
 * A user whom the org's identity provider manages through SCIM need not sign in. This exemption
 * lasts for another PROTO_NOTICE_DAYS after that management ends.
 */
#ifndef HOLDFAST_LEDGER_CORE_STANDING_H
#define HOLDFAST_LEDGER_CORE_STANDING_H

#include "ledger/core/state.h"

struct core_standing {
    /* Says why the credentials do not work now (enum proto_key_stop). It is 0 if they work. */
    uint8_t stop;
    /* Says why the credentials will stop unless the user signs in. It is 0 if no stop is ahead, or
     * if they have stopped already. */
    uint8_t coming;
    bool soon;        /* The stop is near enough that the user should be warned. */
    int64_t stops_us; /* The credentials will stop at this time on the ledger's clock. */
};

/* Returns the standing that all personal keys of the user share. */
struct core_standing core_user_standing(struct core_machine *m, const struct proto_uuid *org,
                                        const struct core_user *u);
/* Returns the standing of one personal key. A key also stops if its user has moved to another
 * team. */
struct core_standing core_key_standing(struct core_machine *m, const struct proto_uuid *org,
                                       const struct core_user *u, const struct core_apikey *key);
/* Returns the standing of the admin tokens and invitations that user u has created. u may be
 * NULL. */
struct core_standing core_maker_standing(struct core_machine *m, const struct proto_uuid *org,
                                         const struct core_user *u);
/* Returns true if `maker`, the user who created a credential (see struct core_cred), is no longer
 * an active admin or owner. Returns false if `maker` is 0, which means that the creator is
 * unknown. */
bool core_maker_left(struct core_machine *m, const struct proto_uuid *org, uint32_t maker);
/* Returns the standing of one admin token. A token that no user has created is never stopped. */
struct core_standing core_token_standing(struct core_machine *m, const struct proto_uuid *org,
                                         uint32_t number, const struct core_token *t);

/* Returns the wall-clock time at which the credentials will stop, or 0 if no stop is ahead. */
static inline int64_t core_standing_date(const struct core_machine *m, struct core_standing s)
{
    return s.coming != 0 ? core_time_of_day(m, s.stops_us) : 0;
}

/* Updates the timestamps in `people` that determine when users' credentials stop working. Call it
 * just before the org's sso_only is turned on or off. `people` must come from
 * core_people_change. */
void core_standing_switch(struct core_machine *m, struct core_people *people, bool sso_only);

#endif
