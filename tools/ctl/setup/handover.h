/* SPDX-License-Identifier: Apache-2.0
 * `grow` and `add-edge` make folders that the operator hands over to `setup --join`, usually on
 * another machine. This file has the steps that both commands share.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_HANDOVER_H
#define HOLDFAST_TOOLS_CTL_SETUP_HANDOVER_H

#include "tools/ctl/setup/place.h"

/* `add-edge` numbers its edges from here. A lower number belongs to the edge beside that node. */
enum { HANDOVER_FIRST_EDGE = LEDGER_NODES_MAX + 1 };

/* Finds the installation that --dir names, reads its record (setup.h), and locks it until the
 * program ends. Fails unless it has a node and the keys of the CAs. */
int handover_open(struct ctl *c, const struct args *a, struct place *p, yyjson_mut_val **record);
/* Returns the address on which an edge listens if its clients call it by this address or name. */
const char *handover_listen_host(const char *host);
/* Makes the folder that --out names, if it is missing. */
int handover_make_out(struct ctl *c, const char *out);
/* Gives a folder and its files to the user who has called sudo, so that this user can copy them. */
int handover_give(struct ctl *c, const char *dir);

/* Appends a numbered step for the operator to the list `next`. */
void handover_step(struct ctl *c, yyjson_mut_val *next, const char *text);
/* Appends the step that restarts this machine's node and edge. */
void handover_step_restart(struct ctl *c, yyjson_mut_val *next, const struct place *p);
/* Appends the step that brings a changed cluster.conf to the edges that `add-edge` has made. */
void handover_step_update_edges(struct ctl *c, yyjson_mut_val *next, const struct place *p);
/* Returns the number for the next edge of `add-edge`: the first one without a certificate. */
unsigned handover_next_edge(const struct place *p);

#endif
