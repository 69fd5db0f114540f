/* SPDX-License-Identifier: Apache-2.0
 * At OpenRouter, a routing suffix such as `:nitro` only orders the hosts of a model. Other suffixes,
 * such as `:free` and `:online`, change the price, and so name another model. Every name at
 * OpenRouter includes a vendor, so a name without a slash has no routing suffix.
 */
#ifndef HOLDFAST_PROTO_MODELS_ROUTING_SUFFIX_H
#define HOLDFAST_PROTO_MODELS_ROUTING_SUFFIX_H

#include "proto/base/types.h"

#include <string.h>

#define PROTO_ROUTING_SUFFIXES ":nitro", ":floor", ":exacto"

/* Returns the model's name without the routing suffix at its end, if it has one. The ledger's
 * budgets go by this function, so another result needs a new feature level. */
static inline struct proto_str proto_without_routing(struct proto_str model)
{
    static const char *const suffixes[] = {PROTO_ROUTING_SUFFIXES};
    for (size_t i = 0; i < sizeof suffixes / sizeof *suffixes; i++) {
        const uint32_t n = (uint32_t)strlen(suffixes[i]);
        if (model.n > n && memcmp(model.p + model.n - n, suffixes[i], n) == 0 &&
            memchr(model.p, '/', model.n) != NULL)
            return (struct proto_str){model.p, model.n - n};
    }
    return model;
}

/* Returns VENDOR/MODEL:SUFFIX for PROVIDER/VENDOR/MODEL:SUFFIX, and any other name as it is. Reports
 * can have the calls of one such model under both names, from before and after PROTO_LEVEL_ROUTING. */
static inline struct proto_str proto_routed_model(struct proto_str name)
{
    if (proto_without_routing(name).n == name.n)
        return name;
    const char *rest = (const char *)memchr(name.p, '/', name.n) + 1;
    const uint32_t n = name.n - (uint32_t)(rest - name.p);
    if (memchr(rest, '/', n) == NULL)
        return name;
    return (struct proto_str){rest, n};
}

#endif
