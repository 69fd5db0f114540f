/* SPDX-License-Identifier: Apache-2.0
 * The charges that a rebuild drops. A wrong state may have admitted calls that the right state
 * refuses. Their settlements are in the log, but charge nothing or less when it is executed again.
 * A call without a settlement is found by its hold, which only the old state has.
 * Up to an entry whose chain is on record, the results are the same as before, so nothing is dropped.
 */
#ifndef HOLDFAST_LEDGER_COPY_DROPPED_H
#define HOLDFAST_LEDGER_COPY_DROPPED_H

#include "proto/base/buf.h"
#include "proto/message/command.h"
#include "proto/message/result.h"

struct dropped_charge {
    uint64_t index; /* of the settlement's entry, or of the reserve's */
    int64_t time_us;
    struct proto_uuid org, hold;
    bool is_refusal;    /* The new state refuses this reserve. */
    bool is_settled;    /* in the new state */
    int64_t kept_nanos; /* what the new state charges, with the fee */
    int64_t lost_nanos; /* what the old state has charged beyond that; -1: not known */
};

/* Zero-initialise it, and end it with dropped_close. */
struct dropped {
    struct base_buf charges;
    bool lacks_some; /* Memory ran out. */
};

/* As core_observer.on_result; `dropped` is a struct dropped. */
void dropped_on_result(void *dropped, uint64_t index, uint32_t ordinal, int64_t time_us,
                       const struct proto_command *command, const struct proto_result *result);
/* Forgets the charges up to this entry. */
void dropped_forget(struct dropped *d, uint64_t index);
typedef void dropped_report(const struct dropped_charge *charges, size_t n);
/* Reports the charges in the order of the log, if there are any. Their amounts are read from the old
 * state of the node's directory, in a child process. -ENOMEM: the list is not complete. */
__attribute__((warn_unused_result)) int dropped_tell(struct dropped *d, const char *dir,
                                                     dropped_report *report);
void dropped_close(struct dropped *d);

#endif
