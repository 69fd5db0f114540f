/* SPDX-License-Identifier: Apache-2.0
 * Installs and starts the systemd units of a system installation.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_UNITS_H
#define HOLDFAST_TOOLS_CTL_SETUP_UNITS_H

#include "tools/ctl/setup/place.h"

#define UNITS_NODE "holdfast-ledger.service"
#define UNITS_EDGE "holdfast-edge.service"
#define UNITS_TIMER "holdfast-prices.timer"
#define UNITS_RUN_ALREADY                                                                          \
    "systemd runs Holdfast already: see 'systemctl status holdfast-ledger holdfast-edge'"

/* Returns whether this is a system installation, we are root, and systemd is running. */
bool units_possible(const struct place *p);
/* Returns whether systemd is running the node or the edge of this installation. */
bool units_active(const struct place *p);
/* Fails if a unit file is missing, or if the programs' path cannot be written into a unit. */
int units_check(struct ctl *c, const struct place *p);
/* Installs units that start the programs from holdfastctl's own folder, and reloads systemd. */
int units_place(struct ctl *c, const struct place *p);
/* Starts the unit, now and at each boot. */
int units_enable(struct ctl *c, const char *unit);

#endif
