/* SPDX-License-Identifier: Apache-2.0
 * A hold's life. Table `hold` has those that can still change; table `closed` has those that ended;
 * table `refused` has the reserves that made no hold, which need not be kept for long:
 *
 *    reserve --> OPEN --settle--> SETTLED          reserve refused --> REFUSED
 *                 |  '--release--> RELEASED        release before its reserve --> CANCELLED
 *                 v deadline
 *           UNCONFIRMED --settle, release, hold_end--> SETTLED, RELEASED
 *                 v the org's unconfirmed_s
 *           ASSUMED or WAIVED --the same, for CORE_LATE_WINDOW_US--> SETTLED, RELEASED
 *
 * A hold whose deadline has passed may have paid for a call that the provider bills. So its money
 * stays held, and in its budgets, until somebody knows (F62). If nobody ever does, the machine
 * charges all of it (ASSUMED), or gives it back where the operator bears such calls (WAIVED).
 * Only an optional part goes back at the deadline (optional.h).
 * Exactly the OPEN holds are counted in org.open_holds. They and the UNCONFIRMED ones stand in the
 * expiry queue.
 */
#ifndef HOLDFAST_LEDGER_CORE_HOLD_H
#define HOLDFAST_LEDGER_CORE_HOLD_H

#include "ledger/core/handler.h"

static inline int64_t core_hold_amount(const struct core_hold *h)
{
    return h->from_promo + h->from_available;
}

/* The part of the amount that is optional. Only an open hold has one. */
static inline int64_t core_hold_optional(const struct core_hold *h)
{
    return core_hold_has_optional(h) ? core_hold_optional_of(h)->held : 0;
}

/* The optional part that went back when the hold became unconfirmed. */
static inline int64_t core_hold_freed(const struct core_hold *h)
{
    return core_hold_has_optional(h) ? core_hold_optional_of(h)->freed : 0;
}

/* What the call may cost without an overrun. */
static inline int64_t core_hold_granted(const struct core_hold *h)
{
    return core_hold_amount(h) + core_hold_freed(h);
}

/* Changes each of the hold's parts for other models, but not their counters. */
static inline void core_hold_add_to_parts(struct core_hold *h, int64_t more)
{
    for (unsigned i = 0; i < core_hold_parts_n(h); i++)
        if (core_hold_is_part(h, i))
            core_hold_parts(h)[i] += more;
}

/* A hold that can still change; NULL: there is none. */
struct core_hold *core_hold_get(struct core_machine *m, const struct proto_uuid *org,
                                const struct proto_uuid *id);
/* Whether the operator may say how the call ended. An edge still answers for an open hold, unless
 * its key was revoked or its child key has ended: then the edge may be the thief. */
bool core_hold_undecided(struct core_machine *m, const struct proto_uuid *org,
                         const struct core_hold *h);
/* For settle and release, which the hold's token authorises: sets x->org and *h (NULL: there is no
 * such hold). False: the org is unknown or the token is wrong, and x is answered. */
bool core_hold_authorise(struct core_machine *m, struct core_command *x,
                         const struct proto_uuid *id, const struct core_short_hash *token,
                         struct core_hold **h);
/* The outcome of a hold or refused reserve; NULL: none, or it need not be kept any more. */
struct core_closed *core_closed_get(struct core_machine *m, const struct proto_uuid *org,
                                    const struct proto_uuid *id);
/* Makes the record of a reserve that was refused or cancelled. */
struct core_closed *core_closed_put(struct core_machine *m, const struct proto_uuid *org,
                                    const struct proto_uuid *id, enum core_closed_state state);

/* Moves the amount from the org's promo, then from available, into the hold. The caller has checked
 * that there is enough. */
void core_hold_draw(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                    struct core_hold *h, const struct proto_uuid *id, int64_t amount);
/* The reverse: takes the amount out of the hold. Promo was drawn first, so it returns last. */
void core_hold_lower(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                     struct core_hold *h, const struct proto_uuid *id, int64_t amount);
/* Gives back what is left of the hold after `used`, to where it came from. Returns how much. */
int64_t core_hold_return(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org, struct core_hold *h, const struct proto_uuid *id,
                         int64_t used);
/* The hold's money has moved: takes it out of the expiry queue and the org's counts. */
void core_hold_end(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                   const struct core_hold *h);
/* Replaces the hold by its outcome. `counted` follows that (counted.h). */
struct core_closed *core_hold_close(struct core_machine *m, const struct proto_uuid *org_id,
                                    struct core_hold *h, const struct proto_uuid *id,
                                    enum core_closed_state state, struct proto_str counted);
/* ---- results ---- */
/* As a reserve of this amount was answered: of an open hold, of one that ended. */
void core_answer_held(const struct core_machine *m, struct core_command *x,
                      const struct core_hold *h, int64_t amount);
void core_answer_reserved(const struct core_machine *m, struct core_command *x,
                          const struct core_closed *c);
void core_answer_settled(struct core_command *x, const struct core_closed *c);

#endif
