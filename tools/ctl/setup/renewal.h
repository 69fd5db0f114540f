/* SPDX-License-Identifier: Apache-2.0
 * Renews the certificates that an installation's configuration names. Other certificates in its
 * folder belong to other machines or to people, and are renewed only by name. Only holdfastctl
 * opens the keys of the CAs.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_RENEWAL_H
#define HOLDFAST_TOOLS_CTL_SETUP_RENEWAL_H

#include "proto/net/expiry.h"
#include "tools/ctl/host/place.h"

/* Renews what is due, and reports to stderr. Returns whether the programs need a reload. */
bool renewal_run(const struct place *p);
/* The same for a command: reports to `c`, calls `reload` if needed, and returns the exit status.
 * With a `name`, such as "edge-10", it renews the certificates of that name instead, and
 * reloads nothing. */
typedef int renewal_reload(struct ctl *c, const struct place *p);
int renewal_report(struct ctl *c, const struct place *p, const char *name, renewal_reload *reload);
/* Returns the warning about the certificates of the installation in `dir`. */
struct net_expiry renewal_expiry(const char *dir);

extern const struct args_command cmd_certs_renew;

#endif
