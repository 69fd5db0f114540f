/* SPDX-License-Identifier: Apache-2.0
 * Makes a short quotation of a provider's response, in which the secrets that were sent to that
 * provider are hidden.
 */
#ifndef HOLDFAST_EDGE_PROBE_QUOTE_H
#define HOLDFAST_EDGE_PROBE_QUOTE_H

#include "edge/target/provider.h"

enum { PROBE_QUOTE_MAX = 200, PROBE_QUOTE_BYTES = PROBE_QUOTE_MAX + 16 };

bool probe_is_html(const char *answer);
/* Writes the quotation to `out`, and returns `out`. It is the message of a JSON error, the title of
 * an HTML page, or else the start of the response. */
const char *probe_quote(const struct edge_provider *provider, const char *answer,
                        char out[PROBE_QUOTE_BYTES]);

#endif
