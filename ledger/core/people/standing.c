/* SPDX-License-Identifier: Apache-2.0
 * A stop is computed from the clock whenever somebody asks. No command marks a user as idle.
 */
#include "ledger/core/people/standing.h"

#include "ledger/core/people/scim_entry.h"
#include "ledger/core/people/site.h"
#include "ledger/core/people/user.h"

#define DAY_US INT64_C(86400000000)
#define NOTICE_US (PROTO_NOTICE_DAYS * DAY_US)

static struct core_standing stopped(unsigned cause)
{
    return (struct core_standing){.stop = (uint8_t)cause};
}

/* The notice begins notice_us before stops_us. */
static struct core_standing until(const struct core_machine *m, unsigned cause, int64_t stops_us,
                                  int64_t notice_us)
{
    if (m->at.clock_us >= stops_us)
        return stopped(cause);
    if (m->group.level < PROTO_LEVEL_LEAVERS)
        return stopped(0);
    return (struct core_standing){.coming = (uint8_t)cause,
                                  .soon = m->at.clock_us >= stops_us - notice_us,
                                  .stops_us = stops_us};
}

static int64_t key_life_us(const struct core_people *people)
{
    return (people->key_days != 0 ? people->key_days : PROTO_KEY_DAYS) * DAY_US;
}

/* A short life gets a short notice, so that no notice begins with the sign-in itself. */
static struct core_standing counted_from(const struct core_machine *m, unsigned cause,
                                         const struct core_people *people, int64_t from_us)
{
    const int64_t life_us = key_life_us(people);
    return until(m, cause, from_us + life_us, life_us > NOTICE_US ? NOTICE_US : life_us / 2);
}

/* Under sso_only, of a user without identity whose last sign-in was at seen_us. */
static struct core_standing without_sso(struct core_machine *m, const struct core_people *people,
                                        int64_t seen_us)
{
    const unsigned cause = PROTO_KEY_STOP_sso_only;
    const int64_t began_us =
        people->sso_only_us != 0 ? people->sso_only_us : core_site_raised_us(m);
    const int64_t from_us = seen_us > began_us ? seen_us : began_us;
    if (people->sso_only_us == 0 && from_us + key_life_us(people) <= began_us + NOTICE_US)
        return until(m, cause, began_us + NOTICE_US, NOTICE_US);
    return counted_from(m, cause, people, from_us);
}

static struct core_standing by_sign_in(struct core_machine *m, const struct core_people *people,
                                       const struct core_user *u)
{
    if ((u->sso || u->detached) && u->sso_us < people->idle_us)
        return stopped(PROTO_KEY_STOP_idle);
    if (u->sso || u->detached)
        return counted_from(m, PROTO_KEY_STOP_idle, people, u->sso_us);
    if (u->seen_us < people->lapsed_us)
        return stopped(people->sso_only ? PROTO_KEY_STOP_sso_only : PROTO_KEY_STOP_idle);
    return people->sso_only && m->group.level >= PROTO_LEVEL_LEAVERS
               ? without_sso(m, people, u->seen_us)
               : stopped(0);
}

struct core_standing core_user_standing(struct core_machine *m, const struct proto_uuid *org,
                                        const struct core_user *u)
{
    if (u->blocked)
        return stopped(PROTO_KEY_STOP_blocked);
    if (u->role == PROTO_ROLE_viewer)
        return stopped(PROTO_KEY_STOP_viewer);
    if (u->no_rule)
        return stopped(PROTO_KEY_STOP_no_rule);
    if (u->role == 0)
        return stopped(0); /* the keys are revoked */
    const struct core_people *people = core_people_get(m, org);
    const struct core_standing s = by_sign_in(m, people, u);
    const unsigned cause = s.stop != 0 ? s.stop : s.coming;
    const int64_t managed_us = core_scim_manages_until(people, u);
    if (cause == 0 || managed_us == 0 || s.stops_us - NOTICE_US >= managed_us)
        return s;
    return managed_us < INT64_MAX - NOTICE_US ? until(m, cause, managed_us + NOTICE_US, NOTICE_US)
                                              : stopped(0);
}

struct core_standing core_key_standing(struct core_machine *m, const struct proto_uuid *org,
                                       const struct core_user *u, const struct core_apikey *key)
{
    const struct core_standing s = core_user_standing(m, org, u);
    if (s.stop != 0 || key->team == u->team || key->team == core_team_if_live(m, org, u->team))
        return s;
    return stopped(PROTO_KEY_STOP_team);
}

struct core_standing core_maker_standing(struct core_machine *m, const struct proto_uuid *org,
                                         const struct core_user *u)
{
    if (!u || (u->role != PROTO_ROLE_owner && u->role != PROTO_ROLE_admin))
        return stopped(PROTO_KEY_STOP_no_admin);
    const struct core_standing s = core_user_standing(m, org, u);
    const bool by_idling = s.stop == PROTO_KEY_STOP_idle || s.coming == PROTO_KEY_STOP_idle;
    if (!by_idling || !(u->sso || u->detached))
        return s;
    if (m->group.level < PROTO_LEVEL_LEAVERS)
        return stopped(0);
    const int64_t raised_us = core_site_raised_us(m);
    return raised_us != 0 && s.stops_us < raised_us + NOTICE_US
               ? until(m, PROTO_KEY_STOP_idle, raised_us + NOTICE_US, NOTICE_US)
               : s;
}

bool core_maker_left(struct core_machine *m, const struct proto_uuid *org, uint32_t maker)
{
    return maker != 0 && core_maker_standing(m, org, core_user_get(m, org, maker)).stop != 0;
}

struct core_standing core_token_standing(struct core_machine *m, const struct proto_uuid *org,
                                         uint32_t number, const struct core_token *t)
{
    if (t->user == 0)
        return stopped(0);
    const struct core_user *u = core_user_get(m, org, t->user);
    return core_maker_standing(m, org, u && number > u->tokens_before ? u : NULL);
}

/* A change of settings reads no user: all who are stopped have last signed in before this time. */
static int64_t stopped_before_us(const struct core_machine *m, const struct core_people *people)
{
    return m->at.clock_us - key_life_us(people) + 1;
}

/* Those whom sso_only has stopped stay stopped. */
static void keep_lapsed(struct core_machine *m, struct core_people *people)
{
    const int64_t lapsed_us = stopped_before_us(m, people);
    if (without_sso(m, people, 0).stop != 0 && lapsed_us > people->lapsed_us)
        people->lapsed_us = lapsed_us;
}

void core_standing_prolong(struct core_machine *m, struct core_people *people)
{
    if (m->group.level < PROTO_LEVEL_KEY_DAYS)
        return;
    if (stopped_before_us(m, people) > people->idle_us)
        people->idle_us = stopped_before_us(m, people);
    if (people->sso_only)
        keep_lapsed(m, people);
}

void core_standing_switch(struct core_machine *m, struct core_people *people, bool sso_only)
{
    if (m->group.level < PROTO_LEVEL_LEAVERS)
        return;
    if (!sso_only)
        keep_lapsed(m, people);
    people->sso_only_us = sso_only ? m->at.clock_us : 0;
}
