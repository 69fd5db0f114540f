/* SPDX-License-Identifier: Apache-2.0
 * The outcome of the daily comparison with a provider's bill (tools/ctl/reconcile/fetch.h).
 * holdfastctl writes it as one line into the node's data directory, and the node publishes that
 * line unchanged as the fact bill_ACCOUNT:
 *
 *   STATE REFUSED FIRST_DAY AGREES_THROUGH COMPARED_S TRIED_S CAUSE:ID...
 *
 * Any client certificate can read it, so it has no amount, model or key id. Days count from 1970.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_DAILY_BILL_H
#define HOLDFAST_PROTO_MESSAGE_DAILY_BILL_H

#include "proto/message/daily.h"
#include "proto/text/printed.h"

#define DAILY_FACT_BILL "bill_"
#define DAILY_BILL_FILE "BILL.%s" /* It takes the account's name. */

enum {
    DAILY_BILL_FINDINGS = 10, /* Further findings are published when these have ended. */
    DAILY_BILL_ID = 6,        /* hexadecimal digits */
    DAILY_BILL_OVERDUE_DAYS = 3,
};

/* The states are ordered from the best to the worst. */
enum daily_bill_state {
    DAILY_BILL_OFF,
    DAILY_BILL_AGREES,
    DAILY_BILL_TOLERATED, /* There are differences, but they are small or accepted. */
    DAILY_BILL_WAITING,   /* No day can be judged yet. */
    DAILY_BILL_DIFFERS,
    DAILY_BILL_FAILING, /* Readers derive this state from `refused` and `compared_s`. */
    DAILY_BILL_STATES,
};

enum daily_cause {
    DAILY_OTHER_KEY,
    DAILY_ROTATED,
    DAILY_KEY_ELSEWHERE,
    DAILY_WRONG_PRICE,
    DAILY_PRICE_FACTOR,
    DAILY_UNEXPLAINED,
    DAILY_ACCEPTED, /* This is published in place of the cause, so that all machines know. */
    DAILY_CAUSES,
};

struct daily_finding {
    enum daily_cause cause;
    char id[DAILY_BILL_ID + 1];
};

struct daily_bill {
    enum daily_bill_state state;
    bool refused;                  /* The provider has refused the reporting key at the last try. */
    int first_day, agrees_through; /* The comparison begins on first_day. 0 means none. */
    int64_t compared_s,
        tried_s; /* Until the first success, compared_s is the day before the first try. */
    struct daily_finding findings[DAILY_BILL_FINDINGS];
    unsigned n_findings;
};

const char *daily_account_name(enum daily_account account);
const char *daily_bill_state_name(enum daily_bill_state state);
const char *daily_cause_name(enum daily_cause cause);
/* Formats a day as "2027-01-31". */
struct proto_printed daily_date(int day);

void daily_bill_print(const struct daily_bill *bill, char line[PROTO_REASON_MAX + 1]);
/* A line that cannot be read gives the state DAILY_BILL_OFF. An unknown cause counts as unexplained. */
struct daily_bill daily_bill_parse(const char *line);

#endif
