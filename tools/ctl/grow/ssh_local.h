/* SPDX-License-Identifier: Apache-2.0
 * The steps of `grow --ssh` and `add-edge --ssh` on the machine where the command runs.
 *
 * A folder for another machine is written to SSH_LOCAL_OUT, packed into memory, and removed before
 * anything is sent. SSH_LOCAL_STATE also keeps what a repeated command must know. Only root can
 * enter it, it is on no disk, and the installation's lock covers it.
 */
#ifndef HOLDFAST_TOOLS_CTL_GROW_SSH_LOCAL_H
#define HOLDFAST_TOOLS_CTL_GROW_SSH_LOCAL_H

#include "tools/ctl/host/caller.h"
#include "tools/ctl/host/place.h"

#include <signal.h>

#define SSH_LOCAL_STATE "/run/holdfast-ssh"
#define SSH_LOCAL_OUT SSH_LOCAL_STATE "/out"
#define SSH_LOCAL_NAME "this machine"

enum { SSH_WELL_S = 60 }; /* The nodes and edges get this long to become well. */

struct ssh_local {
    struct ctl *c;
    const struct args *a;
    const struct place *place;
    struct caller caller;
    struct cluster_conf cluster; /* As it was found, with the addresses that nodes announce. */
    bool has_folders;
    sigset_t signals; /* The mask before ssh_local_begin_folders(). */
};

/* Fails unless systemd manages the installation. `l` must be zeroed, and closed in any case. */
int ssh_local_open(struct ssh_local *l, struct ctl *c, const struct args *a, const struct place *p);
void ssh_local_close(struct ssh_local *l);

/* Signals wait between these two calls, so that Ctrl-C leaves no folder. */
int ssh_local_begin_folders(struct ssh_local *l);
int ssh_local_remove_folders(struct ssh_local *l);
/* Packs SSH_LOCAL_OUT/NAME into a tar archive in memory. The caller closes *archive. */
int ssh_local_pack(struct ssh_local *l, const char *name, int *archive);

/* Call this before a change of files that needs a restart of the edge, and perhaps the node. */
int ssh_local_plan_restart(struct ssh_local *l, bool with_node);
/* Does the restart that this command or an interrupted one has planned. It also restarts both
 * programs if the node does not listen at `address`. */
int ssh_local_restart(struct ssh_local *l, const char *address);
/* Runs `status --wait SECONDS FLAG`, and gives its answer also if it fails. */
int ssh_local_await(struct ssh_local *l, const char *flag, unsigned seconds,
                    yyjson_mut_val **status);

#endif
