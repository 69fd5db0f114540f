/* SPDX-License-Identifier: Apache-2.0
 * Random commands of and about people, for core-shadow and holdfast-sim. They are drawn from what the
 * shadow has, so most of them make sense. Some have the wrong sender, a dead credential or bad values.
 */
#ifndef HOLDFAST_TESTS_SIM_PEOPLE_DRAW_H
#define HOLDFAST_TESTS_SIM_PEOPLE_DRAW_H

#include "tests/sim/secrets.h"
#include "tests/sim/shadow.h"

struct people_dice {
    const struct shadow *s;
    uint64_t (*below)(uint64_t n);
    int64_t scale;    /* of amounts */
    unsigned longest; /* run of one command */
    uint32_t secrets; /* given out, after SECRET_FIRST_LOGIN */
    /* Only a run of one command reaches a quota. `again` more of this one follow. */
    unsigned again, org;
    uint32_t leaver; /* the user who has asked to leave last */
    struct proto_command last;
};

/* Sets all of the command but its id. False: the shadow is nearly full, and nothing is to be sent. */
bool people_draw(struct people_dice *d, struct proto_command *c);
/* The same about payments, auto-topup and plans. */
bool billing_draw(struct people_dice *d, struct proto_command *c);
/* Makes it a budget of members, or one for some models, or both. */
void people_budget(struct people_dice *d, unsigned org, struct proto_budget_put *v);
/* One of the org's latest personal keys; 0: it has none. */
uint32_t people_key(struct people_dice *d, unsigned org);

#endif
