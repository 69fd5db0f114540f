/* SPDX-License-Identifier: Apache-2.0
 * With `cap_hosts = true`, a provider has this variant of the kind `openrouter`. Each of its calls
 * gets the caps of edge/dialect/hosts.h, also if the client does not choose among hosts.
 */
#ifndef HOLDFAST_EDGE_TARGET_CAPPED_H
#define HOLDFAST_EDGE_TARGET_CAPPED_H

#include "edge/target/provider.h"

extern const struct edge_provider_kind edge_kind_capped;

static inline bool edge_provider_caps_hosts(const struct edge_provider *p)
{
    return p->kind == &edge_kind_capped;
}

#endif
