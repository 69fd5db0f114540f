/* SPDX-License-Identifier: Apache-2.0
 * Installs and starts Holdfast's systemd units: the ledger *node*, the *edge* (the gateway
 * process), and timers for prices, certificates and the daily job. Only a *system installation* has
 * units. That is an installation that root has set up in /etc/holdfast (place.h).
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_UNITS_H
#define HOLDFAST_TOOLS_CTL_HOST_UNITS_H

#include "proto/base/hand_over.h"
#include "tools/ctl/host/place.h"

#define UNITS_NODE "holdfast-ledger.service"
#define UNITS_EDGE "holdfast-edge.service"
#define UNITS_TIMER "holdfast-prices.timer"
#define UNITS_DAILY "holdfast-daily.timer"
#define UNITS_RUN_ALREADY                                                                          \
    "systemd runs Holdfast already: see 'systemctl status holdfast-ledger holdfast-edge'"
/* A condition for a shell. The edge must have the socket of edge/handover/channel.c. Its unit must
 * ask for a hand-over, which it does not do if a drop-in replaces ExecStart. */
#define UNITS_CAN_HAND_OVER                                                                        \
    "unit=" UNITS_EDGE " && "                                                                      \
    "grep -q \"@holdfast-edge/[0-9]*/$(systemctl show -P MainPID $unit)\\$\" /proc/net/unix && "   \
    "systemctl show -P ExecReload $unit | grep -q " HAND_OVER_VARIABLE " && "                      \
    "[ $(systemctl cat $unit | grep -c ^ExecStart=) = 1 ]"

/* Returns true if units can be installed: `p` is a system installation, holdfastctl runs as root,
 * and systemd is running. */
bool units_possible(const struct place *p);
/* Returns whether systemd is running the node or the edge of this installation. */
bool units_active(const struct place *p);
/* Returns whether systemd starts the unit at each boot. */
bool units_is_enabled(const char *unit);
/* Fails if one of the unit files that ship with Holdfast is missing. It also fails if the path of
 * Holdfast's executables has a character that is special in unit files, such as % or a quote. */
int units_check(struct ctl *c, const struct place *p);
/* Installs the unit files and the files for needrestart, and reloads systemd. The units run the
 * executables that are in the same folder as holdfastctl. */
int units_place(struct ctl *c, const struct place *p);
/* Starts the unit, now and at each boot. If its program cannot start, the error quotes its log. */
int units_enable(struct ctl *c, const char *unit);
int units_restart(struct ctl *c, const char *unit);
/* Returns whether a reload of the edge's unit applies every change. */
bool units_edge_can_hand_over(void);
/* Applies changed files to the edge with a reload, which cuts no call. With `with_node`, the node is
 * restarted first. An edge that is stopped or cannot hand over is restarted instead. If the reload
 * fails, the edge serves as before, and the error quotes its log. */
int units_apply(struct ctl *c, bool with_node);
/* Reloads the node and the edge, if they run. */
int units_reload(struct ctl *c);

#endif
