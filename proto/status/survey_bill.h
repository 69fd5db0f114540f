/* SPDX-License-Identifier: Apache-2.0
 * Judges what the nodes say about the providers' bills (proto/message/daily_bill.h). Several
 * machines may compare one account. A finding has the same id on each, so it is one line, and it is
 * accepted once any of them says so.
 */
#ifndef HOLDFAST_PROTO_STATUS_SURVEY_BILL_H
#define HOLDFAST_PROTO_STATUS_SURVEY_BILL_H

#include "proto/message/daily_bill.h"
#include "proto/status/survey.h"

/* Sums up all accounts. Only the worst `state` and the earliest `agrees_through` are set. */
struct daily_bill survey_bill_of(const struct survey_node *nodes, unsigned n);
/* Adds the lines of the kind `bill`. Their subject is a finding's id, or an account that fails. */
void survey_bill_lines(struct attention_list *list, const struct survey_node *nodes, unsigned n);

#endif
