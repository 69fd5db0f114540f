/* SPDX-License-Identifier: Apache-2.0
 * What a rate has counted in each second of the last minute (rate.h).
 *
 * A record has CORE_STEPS_IN_RECORD seconds. A rate has some such records and uses them in turn.
 * Their keys begin with the turn, not with the org. So the records that change in one second are
 * small and stand side by side, and a checkpoint writes few pages for them.
 */
#ifndef HOLDFAST_LEDGER_CORE_STEPS_H
#define HOLDFAST_LEDGER_CORE_STEPS_H

#include "ledger/core/state.h"

/* Reads the steps of one rate. Valid until one of them changes. */
struct core_steps {
    struct core_machine *m;
    const struct proto_uuid *org;
    const struct core_rate_ref *ref;
    const struct core_rate_steps *record; /* that was looked up last; NULL: there is none */
    int64_t last;                         /* its last second; -1: none was looked up */
};

static inline struct core_steps core_steps_of(struct core_machine *m, const struct proto_uuid *org,
                                              const struct core_rate_ref *ref)
{
    return (struct core_steps){m, org, ref, NULL, -1};
}
/* second: in the minute before the rate's newest one, which must still count. */
struct core_rate_step core_steps_read(struct core_steps *s, int64_t second);
/* second: one that still counts. */
void core_steps_add(struct core_machine *m, const struct proto_uuid *org,
                    const struct core_rate_ref *ref, int64_t second, struct core_rate_step step);
/* The key of the record that is used for this second. */
void core_steps_key(struct core_key *k, const struct proto_uuid *org,
                    const struct core_rate_ref *ref, int64_t second);

#endif
