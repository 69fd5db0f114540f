/* SPDX-License-Identifier: Apache-2.0
 * Reads what the edges charge today. The ledger's calls do not say which price_factor they had, so
 * that comes from the shared providers and from this machine's edge.conf.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_SETTINGS_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_SETTINGS_H

#include "tools/ctl/reconcile/account.h"
#include "tools/ctl/reconcile/correction.h"

/* Fills *out, whose catalogue the caller closes. Returns an enum ctl_exit. */
int settings_read(struct ctl *c, const struct place *place, const struct account *account,
                  struct correction_settings *out);
/* Raises s->steady past each change, since that day, of the providers or of these calls' prices. */
void settings_find_changes(struct ctl *c, const struct tally_input *in, int since,
                           struct correction_settings *s);

#endif
