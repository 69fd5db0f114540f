/* SPDX-License-Identifier: Apache-2.0
 * Makes a short quotation of a provider's response, for the output of holdfast-edge --check
 * --probe. A response may echo secrets that were sent to the provider, so the quotation hides them.
 */
#ifndef HOLDFAST_EDGE_PROBE_QUOTE_H
#define HOLDFAST_EDGE_PROBE_QUOTE_H

#include "edge/target/provider.h"

enum { PROBE_QUOTE_MAX = 200, PROBE_QUOTE_BYTES = PROBE_QUOTE_MAX + 16 };

bool probe_is_html(const char *answer);
/* Writes a quotation of the response body `answer` to `out`, and returns `out`. The quotation is
 * the message of a JSON error, the title of an HTML page, or else the start of the body. */
const char *probe_quote(const struct edge_provider *provider, const char *answer,
                        char out[PROBE_QUOTE_BYTES]);

#endif
