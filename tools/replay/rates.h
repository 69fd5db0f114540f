/* SPDX-License-Identifier: Apache-2.0
 * --rates: counts the admitted calls under each limit on calls a minute, from the commands and
 * results alone; only the member of a key comes from the machine. No 60 seconds may have more of them
 * than the limit that was in force. A call that went to another provider replaces a released one, and
 * counts once. A call counts no longer once its hold is released as unsent. Limits for models or
 * providers are not checked. One thread.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_RATES_H
#define HOLDFAST_TOOLS_REPLAY_RATES_H

#include "ledger/core/core.h"
#include "proto/base/buf.h"

struct core_org;

/* Memory: a tally for each limit, and for each customer that a limit `*` has counted; and 40 bytes
 * for each call of their last minute. */
struct replay_rates {
    void *tree;             /* of tallies, by whom they count (search.h) */
    struct base_buf places; /* which tallies have counted the holds of the last minute */
    struct proto_uuid hold; /* of the call that is being counted */
    int64_t clock_us;       /* never goes back */
    int64_t time_us;        /* of the last result */
    uint64_t calls;         /* that were counted */
    uint32_t most, most_of; /* the fullest minute, and its limit; 0: there was none */
    bool passed;            /* the fullest minute has too many: entry `index` */
    uint64_t index;
    bool no_memory;
    struct core_machine *machine; /* knows the members of keys; NULL: their limits are skipped */
};

void replay_rates_close(struct replay_rates *r);
/* Takes an org's limits from the state at which the replay begins. Earlier calls are not counted. */
void replay_rates_carry(struct replay_rates *r, struct core_machine *m, const struct proto_uuid *id,
                        struct core_org *org);
/* A command and its result, as core_observer gives them. */
void replay_rates_result(struct replay_rates *r, uint64_t index, int64_t time_us,
                         const struct proto_command *c, const struct proto_result *result);

#endif
