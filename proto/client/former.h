/* SPDX-License-Identifier: Apache-2.0
 * The *former* clusters, which a restore or a survivor has replaced by this one. `setup` gives each
 * an empty section [retires UUID] in node.conf, and `grow` copies that file to each new machine.
 * A node.conf from 0.20.0 or 0.21.0 has the key `retires` of [node] instead.
 */
#ifndef HOLDFAST_PROTO_CLIENT_FORMER_H
#define HOLDFAST_PROTO_CLIENT_FORMER_H

#include "proto/base/conf.h"
#include "proto/base/types.h"

#define FORMER_SECTION "retires"
/* A retired node has this file in its data directory. Its line names the successor. */
#define FORMER_MARK "RETIRED"

enum { FORMER_MAX = 16 }; /* A further cluster takes the place of the oldest. */

/* All zero is the empty list. The oldest cluster comes first. */
struct former {
    struct proto_uuid cluster[FORMER_MAX];
    unsigned n;
};

/* Adds the clusters that a node.conf lists. Returns 0 or -EINVAL. */
__attribute__((warn_unused_result)) int former_read(struct former *f, struct base_conf *node,
                                                    char error[BASE_CONF_ERROR]);
bool former_has(const struct former *f, const struct proto_uuid *cluster);
/* Does nothing if the list has that cluster. */
void former_add(struct former *f, const struct proto_uuid *cluster);

#endif
