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
    /* `secrets` counts the secrets in use. Their numbers start at SECRET_FIRST_LOGIN + 1. */
    uint32_t secrets;
    /* The command `last` will be repeated `again` more times in `org`. Only such repeats can
     * exhaust a quota. */
    unsigned again, org;
    uint32_t leaver; /* This user was the last to send member_leave. */
    struct proto_command last;
};

/* Fills in a random command, except for its id. Returns false if the shadow's arrays are nearly
 * full; nothing may be sent then. */
bool people_draw(struct people_dice *d, struct proto_command *c);
/* Works like people_draw, for commands about payments, auto-topup and plans. */
bool billing_draw(struct people_dice *d, struct proto_command *c);
/* Randomly changes *v into a budget for members, a budget for certain models, or both. */
void people_budget(struct people_dice *d, unsigned org, struct proto_budget_put *v);
/* Returns one of the org's latest personal keys, or 0 if it has none. */
uint32_t people_key(struct people_dice *d, unsigned org);

#endif
