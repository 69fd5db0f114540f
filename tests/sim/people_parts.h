/* SPDX-License-Identifier: Apache-2.0
 * Declares the helpers that the simulators' generators of random ledger commands share
 * (people_draw*.c and billing_draw.c). To *draw* a value means to pick it at random.
 */
#ifndef HOLDFAST_TESTS_SIM_PEOPLE_PARTS_H
#define HOLDFAST_TESTS_SIM_PEOPLE_PARTS_H

#include "tests/sim/people_draw.h"

/* Holds the command that is being generated, and the org that it is for. */
struct draw {
    struct people_dice *d;
    const struct shadow *s;
    const struct shadow_org *o;
    unsigned org;
    struct proto_command *c;
};

/* These bits select kinds of credentials for draw_send_by. RANKS selects the sessions of users
 * whose role has a rank from `from` to `to` (viewer is 1, owner is 4). */
#define RANKS(from, to) ((2u << (to)) - (1u << (from)))
enum { LINKS = 1 << 5, INVITES = 1 << 6, TOKENS = 1 << 7, SCIM_TOKENS = 1 << 8 };

static inline uint32_t below(const struct draw *x, uint64_t n)
{
    return (uint32_t)x->d->below(n);
}

static inline bool rare(const struct draw *x, uint64_t one_in)
{
    return below(x, one_in) == 0;
}

/* ---- people_draw.c ---- */
/* Returns a number that identifies a secret (see secrets.h). The secret is usually new, but
 * occasionally it is already in use. */
uint32_t draw_new_number(const struct draw *x);
/* Returns the id of a random user of the org. Usually it picks a user who has not been removed. */
uint32_t draw_any_user(const struct draw *x);
uint32_t draw_any_team(const struct draw *x);
unsigned draw_any_org(struct people_dice *d);
void draw_repeat(const struct draw *x, uint64_t one_in, unsigned times);
/* Picks a random credential of a kind that the bit mask `kinds` selects, puts the credential into
 * the command, and returns it. If no such credential exists, the function returns NULL, and the
 * command keeps the operator's credential. */
const struct shadow_login *draw_send_by(const struct draw *x, unsigned kinds);
void draw_send_by_admin(const struct draw *x);
void draw_org_found(const struct draw *x);

/* ---- people_draw_keys.c ---- */
void draw_new_key(const struct draw *x, struct proto_str *public, struct proto_hash *secret);
struct proto_str draw_sign_in_label(struct proto_str public);
void draw_key_create(const struct draw *x);
void draw_key_revoke(const struct draw *x);
void draw_key_rotate(const struct draw *x);
void draw_budget_put(const struct draw *x);
void draw_budget_delete(const struct draw *x);
void draw_budget_raise(const struct draw *x);

/* ---- people_draw_leads.c ---- */
/* Draws a budget_raise by a lead, or another kind of command that prepares or ends one. */
void draw_lead_step(const struct draw *x);

/* ---- people_draw_access.c ---- */
void draw_team_set(const struct draw *x);
void draw_member_bars(const struct draw *x);
void draw_org_list(const struct draw *x);
void draw_operator_list(const struct draw *x);
void draw_limit_put(const struct draw *x);
void draw_limit_delete(const struct draw *x);

#endif
