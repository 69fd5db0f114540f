/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/daily_bill.h"

#include "proto/text/str.h"

#include <ctype.h>
#include <inttypes.h>

#define DAY_S 86400
#define LAST_S INT64_C(253402300799) /* the end of the year 9999 */

static const char *const states[DAILY_BILL_STATES] = {
    [DAILY_BILL_OFF] = "off",
    [DAILY_BILL_AGREES] = "agrees",
    [DAILY_BILL_TOLERATED] = "tolerated",
    [DAILY_BILL_WAITING] = "waiting",
    [DAILY_BILL_DIFFERS] = "differs",
    [DAILY_BILL_FAILING] = "failing",
};

static const char *const causes[DAILY_CAUSES] = {
    [DAILY_OTHER_KEY] = "other_key",     [DAILY_ROTATED] = "rotated",
    [DAILY_KEY_ELSEWHERE] = "elsewhere", [DAILY_WRONG_PRICE] = "price",
    [DAILY_PRICE_FACTOR] = "factor",     [DAILY_UNEXPLAINED] = "unexplained",
    [DAILY_ACCEPTED] = "accepted",
};

const char *daily_account_name(enum daily_account account)
{
    static const char *const names[DAILY_ACCOUNTS] = {"openai", "anthropic"};
    return names[account];
}

const char *daily_bill_state_name(enum daily_bill_state state)
{
    return states[state];
}

const char *daily_cause_name(enum daily_cause cause)
{
    return causes[cause];
}

struct proto_printed daily_date(int day)
{
    struct proto_printed date;
    struct proto_text t = proto_text_over(date.text, sizeof date.text);
    proto_text_date(&t, INT64_C(1000000) * DAY_S * day);
    return date;
}

void daily_bill_print(const struct daily_bill *bill, char line[PROTO_REASON_MAX + 1])
{
    struct proto_text t = proto_text_over(line, PROTO_REASON_MAX + 1);
    proto_text_printf(&t, "%s %d %d %d %" PRId64 " %" PRId64, states[bill->state], bill->refused,
                      bill->first_day, bill->agrees_through, bill->compared_s, bill->tried_s);
    for (unsigned i = 0; i < bill->n_findings; i++)
        proto_text_printf(&t, " %s:%s", causes[bill->findings[i].cause], bill->findings[i].id);
}

/* Returns n if the word is none of the names. */
static unsigned index_of(struct proto_str word, const char *const *names, unsigned n)
{
    unsigned i = 0;
    while (i < n && !proto_str_is(word, names[i]))
        i++;
    return i;
}

/* Takes the next word. Returns 0 unless that is a number up to `most`. */
static int64_t take_number(struct proto_str *line, int64_t most)
{
    int64_t number;
    if (proto_decimal_scale(proto_str_take(line, ' '), 0, &number) != 0 || number > most)
        return 0;
    return number;
}

static bool read_finding(struct proto_str word, struct daily_finding *out)
{
    out->cause = index_of(proto_str_take(&word, ':'), causes, DAILY_CAUSES);
    if (out->cause == DAILY_CAUSES)
        out->cause = DAILY_UNEXPLAINED;
    if (word.n != DAILY_BILL_ID)
        return false;
    for (unsigned i = 0; i < DAILY_BILL_ID; i++)
        if (!isxdigit((unsigned char)word.p[i]))
            return false;
    memcpy(out->id, word.p, DAILY_BILL_ID);
    return true;
}

struct daily_bill daily_bill_parse(const char *line)
{
    struct proto_str rest = proto_str_of(line);
    struct daily_bill bill = {0};
    const unsigned state = index_of(proto_str_take(&rest, ' '), states, DAILY_BILL_STATES);
    if (state == DAILY_BILL_OFF || state == DAILY_BILL_STATES)
        return bill;
    bill.state = state;
    bill.refused = take_number(&rest, 1) == 1;
    bill.first_day = (int)take_number(&rest, LAST_S / DAY_S);
    bill.agrees_through = (int)take_number(&rest, LAST_S / DAY_S);
    bill.compared_s = take_number(&rest, LAST_S);
    bill.tried_s = take_number(&rest, LAST_S);
    while (rest.n > 0 && bill.n_findings < DAILY_BILL_FINDINGS)
        if (read_finding(proto_str_take(&rest, ' '), &bill.findings[bill.n_findings]))
            bill.n_findings++;
    return bill;
}
