/* SPDX-License-Identifier: Apache-2.0
 * Turns the rows of a bill and of the books into findings. It is pure, so tests can run it by seed.
 *
 * Each day is tallied (tally.h). The differences with one cause and subject are one *finding*. It is
 * open if it reaches both JUDGE_PERCENT and JUDGE_NANOS, on one day or summed over all. Its id
 * depends only on its cause and subject, so it is the same on each day and on each machine.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_JUDGE_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_JUDGE_H

#include "proto/daily_bill.h"
#include "tools/ctl/reconcile/tally.h"

#define JUDGE_NANOS PROTO_NANOS_PER_DOLLAR
enum { JUDGE_PERCENT = 1, JUDGE_DAYS = 30, JUDGE_ID_MAX = 24 };

enum judge_status { JUDGE_SMALL, JUDGE_OPEN, JUDGE_ACCEPTED };

struct judge_finding {
    char id[JUDGE_ID_MAX]; /* such as "openai-3fa2c1" */
    enum daily_cause cause;
    enum judge_status status;
    char subject[PROTO_NAME_MAX + 1]; /* a key's id, a model, or "" */
    int first, last;
    int64_t amount, size; /* The bill is higher by `amount`. In `size`, no day cancels another. */
    /* A tally of these days shows the finding well. They are among its latest. */
    int example_first, example_last;
    int64_t example_size, last_size; /* These are private to judge.c. */
};

struct judge_day {
    int64_t charged, billed;
};

struct judge_verdict {
    int first, last;           /* the judged days; the caller sets them */
    struct daily_bill earlier; /* the outcome of the last run; the caller sets it */
    enum daily_bill_state state;
    int agrees_through; /* 0: not even the first day agrees */
    struct judge_day days[JUDGE_DAYS];
    /* These are struct judge_finding, the earliest first. An id occurs twice if it has both accepted
     * days and later ones. The caller closes the buffer. */
    struct base_buf findings;
};

/* Judges 1 to JUDGE_DAYS days. Returns false if memory runs out. */
bool judge_bill(struct judge_verdict *v, const struct tally_input *in, const char *account);

#endif
