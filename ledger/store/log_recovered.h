/* SPDX-License-Identifier: Apache-2.0
 * What a node knows from its disk after a start.
 */
#ifndef HOLDFAST_LEDGER_STORE_LOG_RECOVERED_H
#define HOLDFAST_LEDGER_STORE_LOG_RECOVERED_H

#include "ledger/store/entry.h"
#include "ledger/store/term_runs.h"
#include "ledger/store/witness.h"

/* All that consensus needs from the disk at a start. */
struct log_recovered {
    uint64_t term;
    uint64_t voted_for;
    uint64_t incarnation;   /* higher at every start of this node */
    struct term_runs runs;  /* terms of the entries in the log */
    struct log_conf *confs; /* the newest configurations among them, in order */
    unsigned n_confs;
    uint64_t applied_index; /* where the state store stands; 0: nothing was applied */
    uint64_t applied_term;
    struct log_conf applied_conf; /* in force at applied_index; index 0 if that is 0 */
    struct witness witness;
    bool gone_back;
};

void log_recovered_close(struct log_recovered *r);

#endif
