/* SPDX-License-Identifier: Apache-2.0
 * The downloads of holdfastctl leave the machine as the calls of its edge do. sudo and timers have
 * no $https_proxy, so the setting comes from edge.conf.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_OWN_OUTBOUND_H
#define HOLDFAST_TOOLS_CTL_HOST_OWN_OUTBOUND_H

#include "proto/base/outbound.h"
#include "tools/ctl/ctl.h"
#include "tools/request/request.h"

/* Reads [outbound] of DIR/edge.conf into *out, which must be zeroed. *out stays empty if that file
 * is missing or cannot be parsed. */
int own_outbound_read(struct ctl *c, const char *dir, struct base_outbound *out);
/* Lets the request follow the edge.conf beside the ctl.conf that ctl_open has read. $https_proxy
 * overrides that file's proxy, unless the file takes the variable itself by from_environment. Call
 * this after request_trust. */
int own_outbound_apply(struct ctl *c, struct request *r);

#endif
