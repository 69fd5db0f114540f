/* SPDX-License-Identifier: Apache-2.0
 * The shadow's optional parts of holds, from level 21 on (ledger/core/optional.h).
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_OPTIONAL_H
#define HOLDFAST_TESTS_SIM_SHADOW_OPTIONAL_H

#include "tests/sim/shadow.h"

/* A reserve that has been admitted with these lines, and wants more than it needs. */
struct shadow_wish {
    unsigned org;
    const struct shadow_child *child;
    const struct shadow_line *line;
    unsigned lines;
    int64_t needed;  /* with the fee */
    __int128 wanted; /* with the fee */
    bool is_own_limit;
};

/* Returns the hold, with the fee. */
int64_t shadow_optional_grant(struct shadow *s, const struct shadow_wish *wish);
/* Makes so much of the open hold optional. */
void shadow_optional_set(struct shadow *s, struct shadow_hold *h, int64_t optional);
/* The hold has just become unconfirmed. */
void shadow_optional_free(struct shadow *s, struct shadow_hold *h);
/* The unconfirmed hold must pay `owed`. */
void shadow_optional_retake(struct shadow *s, struct shadow_hold *h, int64_t owed);
/* The assumed hold has paid *paid and *paid_fee of a late report. Raises them, and returns the cost
 * that the balance cannot pay. */
int64_t shadow_optional_charge(struct shadow *s, struct shadow_hold *h, int64_t cost, int64_t fee,
                               int64_t *paid, int64_t *paid_fee);

#endif
