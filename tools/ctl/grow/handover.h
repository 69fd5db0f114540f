/* SPDX-License-Identifier: Apache-2.0
 * `grow` and `add-edge` make folders that the operator hands over to `setup --join`, usually on
 * another machine. This file has the steps that both commands share.
 */
#ifndef HOLDFAST_TOOLS_CTL_GROW_HANDOVER_H
#define HOLDFAST_TOOLS_CTL_GROW_HANDOVER_H

#include "tools/ctl/host/own_edge.h"
#include "tools/ctl/host/place.h"
#include "tools/ctl/host/reach.h"

/* Finds the installation that --dir names, reads its record (tools/ctl/setup/setup.h), and locks it
 * until the program ends. Fails unless it has a node and the keys of the CAs. Root then has the
 * rights of the installation's user (tools/ctl/host/rights.h), until the caller restores its
 * own. */
int handover_open(struct ctl *c, const struct args *a, struct place *p, yyjson_mut_val **record);
/* Returns the address on which a server listens if its clients call it by this address or name. */
const char *handover_listen_host(const char *host);
/* Writes the hosts that `expose` has given the dashboard and the API, and returns their number.
 * Every edge's certificate needs these names. */
unsigned handover_public_hosts(const struct own_edge *edge, char hosts[2][REACH_HOST_MAX]);

/* Fails unless the folder OUT/NAME is new, and can be made. */
int handover_check_out(struct ctl *c, const char *out, const char *name);
struct handover_folder {
    const char *out, *name;
    int (*fill)(void *ctx,
                const char *dir); /* `dir` may be missing, and may be a temporary path. */
    void *ctx;
};
/* Makes OUT/NAME, and gives it to the user who has called sudo, so that this user can copy it.
 * After a failure, the folder does not exist. */
int handover_write(struct ctl *c, const struct handover_folder *f);

/* A command that writes several folders marks each as *unfinished* until the command has done all
 * its work. Its next run removes a marked folder, and refuses any other. */
int handover_write_unfinished(struct ctl *c, const struct handover_folder *f);
int handover_mark_finished(struct ctl *c, const char *out, const char *name);
int handover_remove_unfinished(struct ctl *c, const char *out, const char *name);

#define HANDOVER_STEP_TRUST "Clients must trust " CTL_CONF_SYSTEM_DIR "/certs/web-ca.crt"
/* Appends a numbered step for the operator to the list `next`. */
void handover_step(struct ctl *c, yyjson_mut_val *next, const char *text);
/* Appends the step that applies new settings to this machine's node and edge. */
void handover_step_restart(struct ctl *c, yyjson_mut_val *next, const struct place *p);
/* Appends the step that brings a changed cluster.conf to the edges that `add-edge` has made. */
void handover_step_update_edges(struct ctl *c, yyjson_mut_val *next, const struct place *p);
/* Adds the list of tools/ctl/setup/named_files.h to the output. People see it only if it has a
 * file. */
void handover_out_not_copied(struct ctl *c, yyjson_mut_val *files);

#endif
