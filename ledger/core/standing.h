/* SPDX-License-Identifier: Apache-2.0
 * Computes a user's *standing*: whether the user's personal keys work, and when they will stop
 * working. From PROTO_LEVEL_LEAVERS on, the admin tokens and invitations that the user has created
 * stop with the keys. core_user_standing checks all causes.
 *
 * In these cases, the keys stop unless the user signs in at least every key_days (a setting of the
 * org):
 *
 *   the user has an SSO identity    key_days count from the last sign-in by SSO
 *   the identity was detached       the same, until the user's next sign-in
 *   the org is sso_only             they count from the start of sso_only, or from a later sign-in
 *
 * Keys that have stopped for lack of a sign-in work again only after a sign-in, or if key_days is
 * raised. A credential that worked below PROTO_LEVEL_LEAVERS keeps working for at least
 * PROTO_NOTICE_DAYS after the upgrade to that level.
 *
 * A user whom SCIM manages need not sign in. This exemption lasts for another PROTO_NOTICE_DAYS
 * after SCIM stops managing the user.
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
