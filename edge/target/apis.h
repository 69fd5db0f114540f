/* SPDX-License-Identifier: Apache-2.0
 * The default of the setting `dialects`, from the presets (proto/provider/preset.h).
 */
#ifndef HOLDFAST_EDGE_TARGET_APIS_H
#define HOLDFAST_EDGE_TARGET_APIS_H

#include "edge/target/kind.h"

/* Returns the APIs that the kind's own provider has at such a URL, or NULL if they are not known. */
const char *edge_apis_of_kind(const struct edge_provider_kind *kind, const char *url);
/* Returns whether those APIs are the default. A relay at another host may speak more of them. */
bool edge_apis_are_default(const struct edge_provider_kind *kind, const struct base_url *url);

#endif
