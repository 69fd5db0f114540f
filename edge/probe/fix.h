/* SPDX-License-Identifier: Apache-2.0
 * When a test call of the probe (probe.h) fails, these functions tell the operator what to change
 * in the configuration. The advice names the most likely cause first. It is a static string, worded
 * so that " in [provider NAME]" can be appended.
 */
#ifndef HOLDFAST_EDGE_PROBE_FIX_H
#define HOLDFAST_EDGE_PROBE_FIX_H

#include "edge/probe/call.h"

/* Returns the advice for a call whose response is missing or incomplete. */
const char *probe_fix_connection(const struct probe_call *c);
/* Returns the advice for a base_url that uses http:// on a TLS port, or that ends with the path of
 * an API. Returns NULL if neither is the case. */
const char *probe_fix_url(const struct probe_call *c);
/* Returns the advice for a failure to get a provider's access token from the source `s`. */
const char *probe_fix_token(const struct cloud_source *s, const struct cloud_fault *fault);
/* Returns the advice for a call whose API key or account the provider has refused. */
const char *probe_fix_key(const struct probe_call *c);
/* Returns the advice for a request that the provider has refused. Use it when no earlier response
 * has proved that the setting base_url is correct. */
const char *probe_fix_request(const struct probe_call *c);

/* Returns the CA file that the failed TLS handshake used, or NULL if it used the system's CAs. */
const char *probe_fix_authorities(const struct probe_call *c);
/* Returns whether the keys that probe_fix_connection names are those of [outbound]. */
bool probe_fix_is_in_outbound(const struct probe_call *c);

#endif
