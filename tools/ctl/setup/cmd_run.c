/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl run: keeps the programs of `holdfastctl setup` running, where systemd does not.
 */
#include "tools/ctl/host/owner.h"
#include "tools/ctl/host/units.h"
#include "tools/ctl/setup/keeper.h"

static int run(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct place place;
    struct keeper keeper = {0};
    int rv = place_find(c, args_text(a, "dir"), &place);
    if (rv == CTL_OK)
        rv = place_need_installed(c, &place);
    if (rv == CTL_OK && units_active(&place))
        rv = ctl_fail(c, CTL_USAGE, "busy", UNITS_RUN_ALREADY);
    if (rv == CTL_OK)
        rv = owner_check_programs(c, &place);
    if (rv == CTL_OK)
        rv = keeper_open(c, &keeper, &place, false);
    if (rv == CTL_OK) {
        keeper_start(&keeper, KEEPER_NODE);
        keeper_start(&keeper, KEEPER_EDGE);
        rv = keeper_keep(c, &keeper);
    }
    keeper_close(&keeper);
    return rv;
}

static const struct args_option options[] = {{PLACE_DIR_OPTION}, {0}};
static const struct args_exit exits[] = {
    {CTL_OK, "stopped by a signal"},
    {CTL_USAGE, "Holdfast is not set up or is already running, or a program failed permanently"},
    {0}};
const struct args_command cmd_run = {
    .name = "run",
    .summary = "Runs and supervises the programs configured by 'setup', in the foreground.",
    .run = run,
    .options = options,
    .exits = exits,
    .notes =
        "Use this on machines and in containers without systemd. A program that exits is restarted "
        "after 0.25 to 10 seconds, unless it rejected its configuration or data. SIGHUP "
        "reloads both programs, and replaces the edge without cutting calls if a change needs "
        "that. SIGUSR1 restarts the edge. SIGTERM or Ctrl-C lets the edge finish its "
        "calls and then stops the node. Repeat the signal to stop without waiting for calls.\n\n"
        "To run an agent or another program under a budget, see 'holdfast-run --help'.",
    .example = "holdfastctl run"};
