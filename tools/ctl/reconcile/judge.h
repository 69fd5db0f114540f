/* SPDX-License-Identifier: Apache-2.0
 * Turns the rows of a bill and of the books into findings. It is pure, so tests can run it by seed.
 *
 * Each day is tallied (tally.h). The differences with one cause and subject are one *finding*. It is
 * open if it reaches both JUDGE_PERCENT and JUDGE_NANOS, on one day or summed over all. Its id
 * depends only on its cause and subject, so it is the same on each day and on each machine.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_JUDGE_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_JUDGE_H

#include "proto/message/daily_bill.h"
#include "tools/ctl/reconcile/correction.h"

#define JUDGE_NANOS PROTO_NANOS_PER_DOLLAR
enum { JUDGE_PERCENT = 1, JUDGE_DAYS = 30, JUDGE_ID_MAX = 24 };

/* A correction must fit so many of its finding's latest days, and all later ones. */
enum { JUDGE_ADVICE_DAYS = 7 };

enum judge_status { JUDGE_SMALL, JUDGE_OPEN, JUDGE_ACCEPTED };

struct judge_finding {
    char id[JUDGE_ID_MAX]; /* such as "openai-3fa2c1" */
    enum daily_cause cause;
    enum judge_status status;
    char subject[PROTO_NAME_MAX + 1]; /* a key's id, a model, or "" */
    int first, last;
    int64_t amount, size; /* The bill is higher by `amount`. In `size`, no day cancels another. */
    int64_t last_size;    /* the part of `size` that the day `last` has */
    size_t place;         /* Findings are listed in this order. */
};

struct judge_verdict {
    int first, last;           /* the judged days; the caller sets them */
    struct daily_bill earlier; /* the outcome of the last run; the caller sets it */
    enum daily_bill_state state;
    int agrees_through; /* 0: not even the first day agrees */
    struct tally days[JUDGE_DAYS];
    /* These are struct judge_finding, the earliest first. An id occurs twice if it has both accepted
     * days and later ones. */
    struct base_buf findings;
};

/* Judges 1 to JUDGE_DAYS days. Returns false if memory runs out. Always close the verdict. */
bool judge_bill(struct judge_verdict *v, const struct tally_input *in,
                const struct correction_settings *settings, const char *account);
void judge_close(struct judge_verdict *v);
/* Returns the days that a correction of this finding must fit. None lies before `since`. */
struct correction_days judge_days_of(const struct judge_verdict *v, const struct judge_finding *f,
                                     int since);

#endif
