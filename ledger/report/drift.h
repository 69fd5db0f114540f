/* SPDX-License-Identifier: Apache-2.0
 * An independent check that the sum of transactions is the balance (F4, F5). It adds up every
 * transfer that the state machine makes, by org and account, apart from the machine's own records.
 * At every checkpoint it compares the sums with the records. Loop thread only.
 *
 * The first checkpoint after an org's first transfer gives the starting balances of that org; from
 * then on it is compared. (holdfast-replay checks everything from the beginning.) Bound:
 * DRIFT_ORGS_MAX orgs; past it all are forgotten, and it starts again.
 */
#ifndef HOLDFAST_LEDGER_REPORT_DRIFT_H
#define HOLDFAST_LEDGER_REPORT_DRIFT_H

#include "ledger/core/core.h"

enum {
    DRIFT_ORGS_MAX = 65536,
    /* Transfers are added in groups. The processor then loads their orgs' sums in parallel. */
    DRIFT_WAITING = 64,
};

struct drift_transfer {
    struct proto_uuid org;
    int64_t amount;
    enum core_account from, to;
};

struct drift_org;

struct drift {
    struct drift_transfer waiting[DRIFT_WAITING];
    uint32_t n_waiting;
    struct drift_org
        *orgs; /* in the order of their first transfers; NULL until the first transfer */
    uint32_t *slots;        /* open addressing: a place in `orgs` + 1; 0: free */
    uint32_t *touched;      /* orgs with a transfer since the last comparison */
    uint32_t n, n_touched;
    bool full;      /* there was no space for an org: forget all at the next comparison */
    int64_t figure; /* sum of all differences found so far; must be 0 */
};

void drift_init(struct drift *d);
void drift_close(struct drift *d);
/* As struct core_observer.on_transfer; ctx: the struct drift. */
void drift_on_transfer(void *ctx, const struct core_transfer *t);
/* Compares the orgs that had a transfer since the last call. 0 or a final negative code. *found:
 * the difference in nano-dollars; if it is not 0, *org is one of the orgs with a difference. */
__attribute__((warn_unused_result)) int drift_compare(struct drift *d, struct core_machine *m,
                                                      int64_t *found, struct proto_uuid *org);

#endif
