/* SPDX-License-Identifier: Apache-2.0
 * Checks that a usage store has the sums of an earlier store plus those that the log has added:
 *
 *     audited = start + added
 *
 * It compares the money, calls and tokens of every row that a report can read, in every cut. A day
 * whose bytes are the same in `audited` and `start`, and to which nothing was added, is not decoded.
 *
 * Two honest stores of one log can differ. Each such case is an *excuse*, and leaves a part of a
 * day unchecked. An excuse needs evidence in several rows, so no change of one row can make one.
 */
#ifndef HOLDFAST_LEDGER_USAGE_COMPARE_H
#define HOLDFAST_LEDGER_USAGE_COMPARE_H

#include "ledger/usage/store.h"

enum { USAGE_COMPARED = 9, USAGE_DIFFERENCES_SHOWN = 20 };

/* The figures that are compared. A statement shows no others. */
extern const struct usage_compared {
    const char *name;
    enum usage_figure figure;
    bool is_money;
} usage_compared[USAGE_COMPARED];

enum usage_excuse {
    USAGE_EXCUSE_GAP,   /* The audited store has a gap in that day. */
    USAGE_EXCUSE_START, /* The start lacks calls of that day. */
    USAGE_EXCUSE_AHEAD, /* The audited store has entries that the log does not have yet. */
    /* Names were folded, or a store had lost the beginning of a call, which has its names. Teams and
     * keys are still compared. */
    USAGE_EXCUSE_NAMES,
    /* An early release wrote the day, and did not count `given_back` and `estimated`. */
    USAGE_EXCUSE_MARKS,
    USAGE_EXCUSE_SIZE, /* The day's rows do not fit into USAGE_TABLE_BYTES. */
    USAGE_EXCUSES,
};

struct usage_figures {
    uint64_t found[USAGE_COMPARED], expected[USAGE_COMPARED];
};

struct usage_difference {
    struct proto_uuid org;
    struct proto_span day;
    unsigned step;   /* enum proto_step */
    int64_t time_us; /* The row begins at this time. */
    uint8_t who[USAGE_WHO_MAX];
    uint32_t who_n;
    struct usage_figures figures;
};

struct usage_comparison {
    struct usage_store *audited, *added;
    struct usage_store *start;    /* NULL: no earlier store */
    const struct proto_uuid *org; /* NULL: all are compared. */
    /* The caller excuses the days that touch these times. An empty span excuses none. */
    struct proto_span before_start, after_log;

    /* The results are all zero at first. A day counts once for each organisation. */
    uint64_t days, rows; /* that differ */
    struct usage_difference shown[USAGE_DIFFERENCES_SHOWN];
    struct proto_span excused[USAGE_EXCUSES]; /* Each reaches from its first case to its last. */
};

/* The results mean nothing if the db of one of the stores has failed afterwards. */
void usage_compare(struct usage_comparison *c);

#endif
