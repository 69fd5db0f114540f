/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/status/survey_bill.h"

#include <sys/param.h>

enum { DAY_S = 86400 };

/* Each text follows the words "The bill of ACCOUNT". Its first clause is the title of its alert. */
static const struct {
    const char *what, *advice;
} lines[DAILY_CAUSES] = {
    [DAILY_OTHER_KEY] = {"includes spend from another key: it bypassed Holdfast",
                         "Route that key's calls through Holdfast, or revoke it."},
    [DAILY_ROTATED] = {"includes an unknown key: Holdfast's own key is short by the same amount",
                       "If Holdfast's key was rotated, specify the new one."},
    [DAILY_KEY_ELSEWHERE] = {"shows use of Holdfast's key elsewhere: no call explains some tokens",
                             "Rotate the key at the provider, unless this usage is expected."},
    [DAILY_WRONG_PRICE] = {"prices a model differently from Holdfast", "Correct the price."},
    [DAILY_PRICE_FACTOR] = {"differs from all of Holdfast's prices by one factor",
                            "Set the provider's price_factor."},
    [DAILY_UNEXPLAINED] = {"differs from the books: the cause is not known",
                           "Look at these days in the provider's console."},
};

static bool is_accepted(const struct survey_node *nodes, unsigned n, enum daily_account account,
                        const char *id)
{
    for (unsigned i = 0; i < n; i++) {
        const struct daily_bill bill = daily_bill_parse(nodes[i].daily.bills[account]);
        for (unsigned k = 0; k < bill.n_findings; k++)
            if (bill.findings[k].cause == DAILY_ACCEPTED && strcmp(bill.findings[k].id, id) == 0)
                return true;
    }
    return false;
}

/* Returns the record of nodes[i], with only the findings that are open. */
static struct daily_bill bill_of(const struct survey_node *nodes, unsigned n, unsigned i,
                                 enum daily_account account)
{
    struct daily_bill bill = daily_bill_parse(nodes[i].daily.bills[account]);
    const int64_t age_s = nodes[i].clock_us / 1000000 - bill.compared_s;
    unsigned open = 0;
    for (unsigned k = 0; k < bill.n_findings; k++)
        if (!is_accepted(nodes, n, account, bill.findings[k].id))
            bill.findings[open++] = bill.findings[k];
    bill.n_findings = open;
    const bool is_overdue = age_s > (int64_t)DAILY_BILL_OVERDUE_DAYS * DAY_S;
    if (bill.state != DAILY_BILL_OFF && (bill.refused || is_overdue))
        bill.state = DAILY_BILL_FAILING;
    else if (bill.state == DAILY_BILL_DIFFERS && open == 0)
        bill.state =
            DAILY_BILL_OFF; /* The machine that has accepted them speaks for the account. */
    return bill;
}

struct daily_bill survey_bill_of(const struct survey_node *nodes, unsigned n)
{
    struct daily_bill all = {0};
    for (unsigned i = 0; i < n; i++) {
        for (enum daily_account account = 0; account < DAILY_ACCOUNTS; account++) {
            const struct daily_bill one = bill_of(nodes, n, i, account);
            if (one.state == DAILY_BILL_OFF)
                continue;
            if (all.state == DAILY_BILL_OFF || one.agrees_through < all.agrees_through)
                all.agrees_through = one.agrees_through;
            all.state = MAX(all.state, one.state);
        }
    }
    return all;
}

static void say_failure(struct attention_list *list, unsigned node, const char *account,
                        const struct daily_bill *bill)
{
    char advice[PROTO_ATTENTION_TEXT_MAX + 1];
    if (bill->refused) {
        (void)snprintf(advice, sizeof advice,
                       "Run 'holdfastctl reconcile --connect %s' with a new key on the machine of "
                       "node %u.",
                       account, node);
        attention_say(list, ATTENTION_bill, account, 0, advice,
                      "The bill of %s cannot be read: the provider refuses the reporting key.",
                      account);
        return;
    }
    (void)snprintf(advice, sizeof advice,
                   "'holdfastctl reconcile --fetch' on the machine of node %u shows the cause.",
                   node);
    attention_say(list, ATTENTION_bill, account, 0, advice,
                  "The bill of %s is not being compared: no try has succeeded since %s.", account,
                  daily_date((int)(bill->compared_s / DAY_S)).text);
}

static void say_finding(struct attention_list *list, unsigned node, const char *account,
                        const struct daily_finding *finding)
{
    char id[PROTO_NAME_MAX], advice[PROTO_ATTENTION_TEXT_MAX + 1];
    (void)snprintf(id, sizeof id, "%s-%s", account, finding->id);
    (void)snprintf(advice, sizeof advice,
                   "%s 'holdfastctl reconcile --fetch' on the machine of node %u shows the finding "
                   "%s.",
                   lines[finding->cause].advice, node, id);
    attention_say(list, ATTENTION_bill, id, 0, advice, "The bill of %s %s.", account,
                  lines[finding->cause].what);
}

void survey_bill_lines(struct attention_list *list, const struct survey_node *nodes, unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        for (enum daily_account account = 0; account < DAILY_ACCOUNTS; account++) {
            const struct daily_bill bill = bill_of(nodes, n, i, account);
            const char *name = daily_account_name(account);
            if (bill.state == DAILY_BILL_FAILING)
                say_failure(list, nodes[i].id, name, &bill);
            for (unsigned k = 0; k < bill.n_findings; k++)
                say_finding(list, nodes[i].id, name, &bill.findings[k]);
        }
    }
}
