/* SPDX-License-Identifier: Apache-2.0
 * These functions build the bodies of requests to OAuth token servers, which issue the temporary
 * access tokens with which the edge calls a cloud provider. The bodies contain secrets, so wipe
 * them after use.
 */
#ifndef HOLDFAST_EDGE_CLOUD_GRANT_H
#define HOLDFAST_EDGE_CLOUD_GRANT_H

#include "edge/cloud/source.h"
#include "proto/text/text.h"

enum { CLOUD_GRANT_BYTES = 32768 };

/* Writes to `t` the form-encoded body that requests an access token from s->url. If `s`
 * authenticates with a workload identity token, pass that token, read from s->file, as `subject`.
 * Returns false if the form does not fit or cannot be signed. */
bool cloud_grant_form(const struct cloud_source *s, const char *subject, int64_t now_s,
                      struct proto_text *t);
/* Writes the JSON body that requests a service account's token from s->impersonation_url. */
void cloud_grant_impersonation(const struct cloud_source *s, struct proto_text *t);

#endif
