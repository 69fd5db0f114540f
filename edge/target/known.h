/* SPDX-License-Identifier: Apache-2.0
 * What the presets (proto/provider/preset.h) tell about the models of a route.
 */
#ifndef HOLDFAST_EDGE_TARGET_KNOWN_H
#define HOLDFAST_EDGE_TARGET_KNOWN_H

#include "edge/target/targets.h"

/* Returns whether the route or its provider's preset names the model. A [route *] names none. */
bool edge_named_model(const struct edge_route *route, const char *model);
/* Returns whether the model is named, or may be at a known host whose models have no prefix. */
bool edge_known_model(const struct edge_route *route, const char *model);

#endif
