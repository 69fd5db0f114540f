/* SPDX-License-Identifier: Apache-2.0
 * Some providers need a credential that changes over time, such as an access token. The credential
 * comes from a "source": a watched file, Microsoft Entra, Google or AWS. This file reads the
 * settings of a [provider] section that name the source: identity, watch_key_file, entra_*, google_*
 * and aws_*. The edge uses only the configured source, and never searches for another.
 */
#ifndef HOLDFAST_EDGE_TARGET_SOURCE_H
#define HOLDFAST_EDGE_TARGET_SOURCE_H

#include "edge/target/credential.h"
#include "proto/base/conf.h"
#include "proto/base/url.h"

/* Creates *out from the section's source of credentials, or leaves it NULL if the section names
 * none. The caller releases *out, even on failure. `server` and `url` are the provider's. Returns
 * 0, -ENOMEM, or another negative errno with "FILE:LINE: cause" in `error`. */
__attribute__((warn_unused_result)) int
edge_source_read(struct edge_credential **out, const struct fetch_server *server,
                 const struct base_url *url, struct base_conf *conf, const char *section,
                 char error[BASE_CONF_ERROR]);

#endif
