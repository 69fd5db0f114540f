/* SPDX-License-Identifier: Apache-2.0
 * Compares the bill of each connected account with the books (F91). It changes nothing in the ledger.
 *
 *   account.h    the reporting key, and the outcome that the node publishes
 *   charges.h    reads the books
 *   download.h   reads the bill
 *   settings.h   reads the prices and the factor of today
 *   judge.h      finds the differences and their causes, without I/O
 *   findings.h   words them for the operator
 *
 * A failed run leaves the last outcome as it is, apart from the time and a refusal of the key.
 * Functions that return int return an enum ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_FETCH_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_FETCH_H

#include "tools/ctl/reconcile/account.h"

enum {
    FETCH_RETRY_HOURS = 3,
    FETCH_LAG_DAYS = 4, /* Reports that end earlier than this many days ago are a failure. */
};

/* Finds this machine's node, and connects to its cluster. */
int fetch_open(struct ctl *c, const struct args *a, struct own_node *node);
/* Adds the ids of this option to the set. */
int fetch_take_ids(struct ctl *c, const struct args *a, const char *option, struct tally_ids *ids);
/* Compares one account, publishes the outcome, and reports it. CTL_REFUSED without an error means
 * that a finding is open. */
int fetch_account(struct ctl *c, const struct own_node *node, const struct account *account);
/* Withdraws the published agreement. Call it before the account's settings change. */
int fetch_withdraw(struct ctl *c, const struct own_node *node, enum daily_account kind);

/* Runs `reconcile --fetch`, with --accept and --expect. */
int fetch_bills(struct ctl *c, const struct args *a);
/* Runs the task of `holdfastctl daily`. It prints its own errors, and returns false after one. */
bool fetch_daily(struct ctl *c, const struct args *a);

#endif
