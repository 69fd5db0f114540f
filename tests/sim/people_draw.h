/* SPDX-License-Identifier: Apache-2.0
 * Generates random commands about users, for the simulators core-shadow and holdfast-sim. The
 * values come from the state of the shadow (the reference model in shadow.h), so most commands are
 * valid. Some deliberately have the wrong sender, an invalid credential or bad values.
 */
#ifndef HOLDFAST_TESTS_SIM_PEOPLE_DRAW_H
#define HOLDFAST_TESTS_SIM_PEOPLE_DRAW_H

#include "tests/sim/secrets.h"
#include "tests/sim/shadow.h"

struct people_dice {
    const struct shadow *s;
    uint64_t (*below)(uint64_t n);
    int64_t scale;    /* Random amounts of money are multiples of this. */
    unsigned longest; /* One command is repeated at most this many times in a row. */
    /* `secrets` counts the secrets generated so far. Each secret is derived from a serial number
     * (secrets.h), and the first serial number is SECRET_FIRST_LOGIN + 1. */
    uint32_t secrets;
    /* `again` says how many more times the command `last` will be repeated, and `org` says in which
     * org. Without such repeats, the random commands would never exhaust a quota. */
    unsigned again, org;
    uint32_t leaver; /* This user was the last to send member_leave. */
    struct proto_command last;
};

/* Fills *c with a random command about users, but does not set the command's id. Returns false if
 * the shadow's arrays are nearly full. The caller must not send *c in that case. */
bool people_draw(struct people_dice *d, struct proto_command *c);
/* Fills *c with a random command about payments, auto-topup or pricing plans. It otherwise works
 * like people_draw. */
bool billing_draw(struct people_dice *d, struct proto_command *c);
/* Randomly changes the budget *v, in one or both of these ways: the budget applies to a single
 * member or to each member of the org; the budget applies only to certain models. */
void people_budget(struct people_dice *d, unsigned org, struct proto_budget_put *v);
/* Returns the id of a random personal API key of the org, and prefers recent keys. Returns 0 if it
 * finds none. */
uint32_t people_key(struct people_dice *d, unsigned org);

#endif
