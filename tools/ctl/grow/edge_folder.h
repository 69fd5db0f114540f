/* SPDX-License-Identifier: Apache-2.0
 * Writes the folder for an edge without a node, from the files of an installation.
 *
 * The new edge only serves calls and batches. Its edge.conf lacks the sections for the dashboard,
 * sign-in, alerts and payments, and the folder gets only the secrets that the remaining sections
 * name. So it has neither the vault nor the operator's token, and no key of a node or a CA.
 */
#ifndef HOLDFAST_TOOLS_CTL_GROW_EDGE_FOLDER_H
#define HOLDFAST_TOOLS_CTL_GROW_EDGE_FOLDER_H

#include "tools/ctl/host/place.h"

struct edge_folder {
    const char *from;       /* The installation's folder. It has the new edge's certificates. */
    struct base_conf *conf; /* The installation's edge.conf. */
    struct disk_path dir;   /* The folder to write. */
    struct disk_path name;  /* The name of the edge and its certificates, such as "edge-10". */
    struct disk_path listen;
    const char *trusted_proxies; /* NULL: as in `conf` */
    bool any_address;            /* It listens on all addresses, so many machines can use it. */
    bool tls;
    bool same_machine; /* If true, the edge will run beside the installation's own edge. */
    /* This JSON array receives the settings and variables that the new edge does not get. */
    yyjson_mut_val *left_out;
    /* This JSON array receives the files that the edge needs, but that lie outside the folder. */
    yyjson_mut_val *not_copied;
};

/* After a failure, the caller removes the folder. */
int edge_folder_write(struct ctl *c, const struct edge_folder *f);

#endif
