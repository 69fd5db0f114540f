/* SPDX-License-Identifier: Apache-2.0
 * An audit of one machine, for core-shadow and holdfast-sim. It knows no rules of payments and does not
 * read the shadow. It sees transfers, commands, results and records, and checks:
 *
 *  - An intent is credited at most once, and only with the amount of its payment.
 *  - The automatic payments of a month never pass the cap that they were made under.
 *  - At most one automatic payment of an org is open.
 *  - No open payment is stuck: each is due within a month.
 *  - The statements of the months follow each other, and have the sums of the transfers of their time.
 */
#ifndef HOLDFAST_TESTS_SIM_BOOKS_H
#define HOLDFAST_TESTS_SIM_BOOKS_H

#include "ledger/core/core.h"

void books_open(struct core_machine *m);
/* From the machine's observer. */
void books_transfer(const struct core_transfer *t);
/* Each command of an entry that was applied, with the machine's result. */
void books_command(const struct proto_command *c, const struct proto_result *r);
/* After those. NULL: all is right. */
const char *books_wrong(void);
/* The same for the months. It takes a while. operator_hash: of the operator's token. */
const char *books_months_wrong(const struct proto_hash *operator_hash);

#endif
