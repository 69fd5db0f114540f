/* SPDX-License-Identifier: Apache-2.0
 * Classifies the JSON of a provider's error, for the rules in edge/money/error.h.
 */
#ifndef HOLDFAST_EDGE_DIALECT_PROVIDER_ERROR_H
#define HOLDFAST_EDGE_DIALECT_PROVIDER_ERROR_H

#include "edge/dialect/json.h"

/* Returns whether an error's body is JSON in a format that providers use. */
bool edge_error_has_providers_format(struct proto_str text);
/* Returns whether an error's body or event, of any API, reports an overload or a rate limit. `status`
 * is the response's. The message can quote the request, so it counts only in Gemini's Interactions
 * API, whose overload has no code of its own. */
bool edge_error_is_overload(int status, struct proto_str text);

#endif
