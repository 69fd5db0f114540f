/* SPDX-License-Identifier: Apache-2.0
 * The section [outbound] of edge.conf says how a machine reaches the outside: through which proxy,
 * with which exceptions, and with which further CAs. The edge and holdfastctl both follow it.
 */
#ifndef HOLDFAST_PROTO_BASE_OUTBOUND_H
#define HOLDFAST_PROTO_BASE_OUTBOUND_H

#include "proto/base/proxy.h"
#include "proto/base/url.h"

#define BASE_OUTBOUND "outbound"

enum { BASE_NO_PROXY_MAX = 4000 }; /* Bytes of all exceptions, which fit into a line of a file. */

/* Zero-initialise this struct, and wipe it after use. A missing part is "". */
struct base_outbound {
    struct base_proxy proxy;
    char no_proxy[BASE_NO_PROXY_MAX + 1]; /* A list of hosts.h, with only valid entries. */
    char extra_ca[PATH_MAX];              /* Its CAs count in addition to the system's. */
    bool from_environment;
};

/* Returns 0, or a negative errno with "FILE:LINE: cause" in `error`. */
__attribute__((warn_unused_result)) int
base_outbound_read(struct base_outbound *o, struct base_conf *conf, char error[BASE_CONF_ERROR]);
/* Returns whether the section has any effect. */
bool base_outbound_is_set(const struct base_outbound *o);
/* Returns whether a request to `url` goes through the proxy. */
bool base_outbound_is_proxied(const struct base_outbound *o, const struct base_url *url);
/* Returns whether `url` leads to this machine or to a cloud's metadata server. A proxy would ask
 * its own machine instead. */
bool base_outbound_is_local(const struct base_url *url);

/* Returns "https_proxy" or "HTTPS_PROXY" if that variable has a value, and otherwise NULL. */
const char *base_outbound_variable(void);
/* The next three functions leave out what they cannot use, and warn by base_conf_tell. */
void base_outbound_take_proxy_variable(struct base_outbound *o);
void base_outbound_take_no_proxy_variable(struct base_outbound *o);
/* Adds exceptions. `source` names the list in warnings. */
void base_outbound_except(struct base_outbound *o, const char *list, const char *source);

#endif
