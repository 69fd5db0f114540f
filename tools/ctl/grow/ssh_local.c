/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/grow/ssh_local.h"

#include "proto/base/clock.h"
#include "proto/client/recall.h"
#include "tools/ctl/grow/ssh.h"
#include "tools/ctl/host/units.h"
#include "tools/ctl/setup/setup.h"

#include <stdlib.h>
#include <unistd.h>

#define RESTART_EDGE "restart-edge"
#define RESTART_BOTH "restart-both"

enum { POLL_US = 100000 };

/* The operator may have stopped the node for a reason, so no restart may start it. */
static bool node_is_stopped(void)
{
    static const char *const argv[] = {"systemctl", "is-active", UNITS_NODE, NULL};
    char state[CHILD_TAIL_MAX];
    (void)child_run(argv, (struct child_user){0}, state);
    return strcmp(state, "inactive") == 0 || strcmp(state, "failed") == 0;
}

int ssh_local_open(struct ssh_local *l, struct ctl *c, const struct args *a, const struct place *p)
{
    char why[BASE_CONF_ERROR];
    const struct disk_path file = disk_path(p->dir, "cluster.conf");
    *l = (struct ssh_local){.c = c, .a = a, .place = p};
    if (args_given(a, "out"))
        return ctl_fail(c, CTL_USAGE, "usage",
                        "--out cannot be used with --ssh, which leaves no directory");
    if (!units_possible(p) || keeper_is_taken(p))
        return ctl_fail(c, CTL_USAGE, "usage",
                        "--ssh needs sudo, and an installation in " CTL_CONF_SYSTEM_DIR
                        " that systemd runs. Without --ssh, this command lists the steps");
    if (node_is_stopped())
        return ctl_fail(c, CTL_UNAVAILABLE, "unavailable",
                        "--ssh needs this machine's node, but " UNITS_NODE " does not run");
    if (cluster_conf_load(&l->cluster, file.text, why) != 0)
        return ctl_fail(c, CTL_USAGE, "config", "%s", why);
    cluster_conf_recall(&l->cluster, file.text, NULL);
    const int rv = disk_remove(c, SSH_LOCAL_STATE, "out");
    if (rv != CTL_OK)
        return rv;
    return caller_find(c, &l->caller);
}

void ssh_local_close(struct ssh_local *l)
{
    (void)ssh_local_remove_folders(l);
    caller_close(&l->caller);
}

/* ---- folders ---- */

int ssh_local_begin_folders(struct ssh_local *l)
{
    sigset_t all;
    (void)sigfillset(&all);
    (void)sigprocmask(SIG_BLOCK, &all, &l->signals);
    l->has_folders = true;
    return disk_folders(l->c, SSH_LOCAL_OUT);
}

int ssh_local_remove_folders(struct ssh_local *l)
{
    if (!l->has_folders)
        return CTL_OK;
    const int rv = disk_remove(l->c, SSH_LOCAL_STATE, "out");
    l->has_folders = false;
    (void)sigprocmask(SIG_SETMASK, &l->signals, NULL);
    return rv;
}

int ssh_local_pack(struct ssh_local *l, const char *name, int *archive)
{
    const struct disk_path dir = disk_path(SSH_LOCAL_OUT, name);
    const char *const argv[] = {"tar", "-cf", "-", "-C", dir.text, ".", NULL};
    const int fd = child_capture();
    if (fd < 0)
        return disk_fail(l->c, "pack", dir.text);
    if (child_attend(&(struct child){.argv = argv, .out = fd, .err = STDERR_FILENO}) != 0) {
        (void)close(fd);
        return ctl_fail(l->c, CTL_USAGE, "failed", "tar cannot pack %s", dir.text);
    }
    *archive = fd;
    return CTL_OK;
}

/* ---- the programs ---- */

int ssh_local_plan_restart(struct ssh_local *l, bool with_node)
{
    const int rv = disk_folders(l->c, SSH_LOCAL_STATE);
    if (rv != CTL_OK)
        return rv;
    return disk_write(l->c, SSH_LOCAL_STATE, with_node ? RESTART_BOTH : RESTART_EDGE, "", 0600);
}

/* An edge is ready only when it has reached the ledger. */
static int await_edge(struct ssh_local *l)
{
    struct setup_stands stands;
    char why[REACH_WHY_MAX], *answer;
    const int rv = setup_read_stands(&(struct setup){.c = l->c, .place = *l->place}, &stands);
    if (rv != CTL_OK)
        return rv;
    const struct disk_path url = disk_path(stands.own_url.text, "readyz");
    const uint64_t until_ms = base_mono_ms() + (uint64_t)SSH_WELL_S * 1000;
    while (!(answer = reach_get((struct reach_get){url.text, .own = true}, why))) {
        if (base_mono_ms() >= until_ms)
            return ctl_fail(l->c, CTL_UNAVAILABLE, "unavailable",
                            "this machine's edge is not ready with its new settings: %s. See: "
                            "journalctl -u " UNITS_NODE " -u " UNITS_EDGE,
                            why);
        (void)usleep(POLL_US);
    }
    free(answer);
    return CTL_OK;
}

int ssh_local_restart(struct ssh_local *l, const char *address)
{
    const bool both = disk_has(SSH_LOCAL_STATE, RESTART_BOTH) || !reach_is_open(address);
    if (!both && !disk_has(SSH_LOCAL_STATE, RESTART_EDGE))
        return CTL_OK;
    ssh_say(l->c, SSH_LOCAL_NAME, "applying the new settings to %s",
            both ? "the node and the edge" : "the edge");
    int rv = units_apply(l->c, both);
    if (rv == CTL_OK)
        rv = await_edge(l);
    if (rv == CTL_OK)
        rv = disk_remove(l->c, SSH_LOCAL_STATE, RESTART_EDGE);
    if (rv == CTL_OK)
        rv = disk_remove(l->c, SSH_LOCAL_STATE, RESTART_BOTH);
    return rv;
}

int ssh_local_await(struct ssh_local *l, const char *flag, unsigned seconds,
                    yyjson_mut_val **status)
{
    struct setup s = {.c = l->c, .a = l->a, .place = *l->place};
    return SETUP_CALL(&s, status, "status", "--wait", disk_format("%u", seconds).text, flag);
}
