/* SPDX-License-Identifier: Apache-2.0
 * Reads the settings of a [provider] section that say how to connect: URL, CA files, proxy and
 * timeouts. The functions that take `error` return 0, -ENOMEM, or another negative errno with
 * "FILE:LINE: cause" in `error`.
 */
#ifndef HOLDFAST_EDGE_TARGET_CONNECTION_H
#define HOLDFAST_EDGE_TARGET_CONNECTION_H

#include "edge/fetch/fetch.h"
#include "proto/base/url.h"
#include "proto/provider/schema.h"

/* Reads all connection settings except the credential into *server, which must be zeroed. *url gets
 * the parts of its base_url. Call edge_connection_close afterwards, even on failure. */
__attribute__((warn_unused_result)) int
edge_connection_read(struct fetch_server *server, struct base_url *url,
                     const struct schema_provider_values *v, struct base_conf *conf,
                     const char *section, char error[BASE_CONF_ERROR]);
/* Works like edge_connection_read, but reads only the CA file and the proxy settings. */
__attribute__((warn_unused_result)) int edge_connection_read_way(struct fetch_server *server,
                                                                 struct base_conf *conf,
                                                                 const char *section,
                                                                 char error[BASE_CONF_ERROR]);
/* Reads only the proxy settings. */
__attribute__((warn_unused_result)) int edge_connection_read_proxy(struct fetch_proxy *proxy,
                                                                   struct base_conf *conf,
                                                                   const char *section,
                                                                   char error[BASE_CONF_ERROR]);
/* Parses a configured URL. Returns whether it is http(s)://HOST[:PORT][PATH] without a login. A
 * host that libcurl refuses does not count as a fault here, so that one unusable service does not
 * keep the edge from starting. url->host is "" then, and every request to it fails. */
bool edge_url_read(struct base_url *url, const char *text);
/* Checks that the server's credential will not cross the network in clear text. The setting
 * allow_plain_http turns this check off. `key` is the name of the setting that holds the URL, such
 * as "base_url"; it is used in the error message. */
__attribute__((warn_unused_result)) int edge_connection_check(const struct fetch_server *server,
                                                              const struct base_url *url,
                                                              struct base_conf *conf,
                                                              const char *section, const char *key,
                                                              char error[BASE_CONF_ERROR]);
void edge_connection_close(struct fetch_server *server);

#endif
