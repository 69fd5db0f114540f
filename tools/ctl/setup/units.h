/* SPDX-License-Identifier: Apache-2.0
 * The systemd units of a system installation.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_UNITS_H
#define HOLDFAST_TOOLS_CTL_SETUP_UNITS_H

#include "tools/ctl/setup/place.h"

#define UNITS_NODE "holdfast-ledger.service"
#define UNITS_EDGE "holdfast-edge.service"
#define UNITS_TIMER "holdfast-prices.timer"
#define UNITS_RUN_ALREADY                                                                          \
    "systemd runs Holdfast already: see 'systemctl status holdfast-ledger holdfast-edge'"

/* Whether systemd runs, and this process can hand it the programs of that place. */
bool units_possible(const struct place *p);
/* Whether systemd runs the programs of that place. */
bool units_active(const struct place *p);
/* Whether the units were installed with the programs. */
int units_check(struct ctl *c, const struct place *p);
/* Makes systemd know units that name the programs beside this one. */
int units_place(struct ctl *c, const struct place *p);
/* Starts the unit, now and at each boot. */
int units_enable(struct ctl *c, const char *unit);

#endif
