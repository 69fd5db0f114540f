/* SPDX-License-Identifier: Apache-2.0
 * The operator's report on a fetched bill. It is the only place that has a finding's amounts, keys
 * and correcting command. A report is a JSON object, which can also be printed for people.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_FINDINGS_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_FINDINGS_H

#include "tools/ctl/reconcile/account.h"
#include "tools/ctl/reconcile/judge.h"

struct findings {
    struct ctl *c;
    const struct place *place;
    const struct account *account;
    const struct tally_input *in;
    const struct correction_settings *settings;
    const struct judge_verdict *v;
};

/* Adds the verdict's days, sums and findings to the report. Returns an enum ctl_exit. */
int findings_write(const struct findings *r, yyjson_mut_val *report);
/* Prints the report's `result`, and what findings_write() has added. */
void findings_print(struct ctl *c, FILE *out, yyjson_mut_val *report);

#endif
