/* SPDX-License-Identifier: Apache-2.0
 * Reads from an installation's edge.conf how its API and its dashboard are reached: by colleagues,
 * and by programs on this machine. The latter need neither DNS nor the proxy in front.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_OWN_EDGE_H
#define HOLDFAST_TOOLS_CTL_HOST_OWN_EDGE_H

#include "proto/base/conf.h"

#include <limits.h>

enum { OWN_HOST_MAX = 256, OWN_URL_MAX = 320 };

struct own_port {
    char listen[OWN_HOST_MAX]; /* "" if the edge lacks this port. */
    uint16_t port;
    char url[OWN_URL_MAX]; /* For colleagues. */
    /* For this machine. It has the host of `url` only if the certificate demands that. */
    char local_url[OWN_URL_MAX];
    char connect_to[OWN_URL_MAX]; /* The listener, in the syntax of CURLOPT_CONNECT_TO. */
    char cert[PATH_MAX];          /* "" for plain HTTP. */
    char ca[PATH_MAX];            /* The CA of `setup`, or "" if `cert` is from elsewhere. */
};

struct own_edge {
    struct own_port api, web;
    bool proxied; /* A proxy ends TLS for colleagues. */
    bool exposed; /* The operator has chosen the URLs, and they hold for all machines. */
};

/* Reads DIR/edge.conf. Returns 0, or a negative errno with the cause in `error`. */
__attribute__((warn_unused_result)) int own_edge_read(struct own_edge *out, const char *dir,
                                                      char error[BASE_CONF_ERROR]);
/* Reads the edge.conf beside a ctl.conf. Returns false unless it can be read, and has [web]. */
bool own_edge_find(struct own_edge *out, const char *ctl_conf);

#endif
