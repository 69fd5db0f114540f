/* SPDX-License-Identifier: Apache-2.0
 * genai-prices is a third-party package with a catalogue of LLM prices. Each provider and model in
 * that catalogue has a *match rule*, a pattern for the names that it accepts. These functions look
 * a model up by those rules, as the package does, so that tests can compare Holdfast's prices with
 * the package's. Holdfast itself looks a model up by its exact name.
 */
#ifndef HOLDFAST_TESTS_UNIT_GENAI_MATCH_H
#define HOLDFAST_TESTS_UNIT_GENAI_MATCH_H

#include "proto/prices/import.h"

#include <errno.h>
#include <strings.h>

enum { GENAI_FALLBACK_DEPTH = 4 };

/* Returns the provider that has this id. If there is none, it returns the first provider whose
 * match rule accepts the id, or NULL. */
static inline yyjson_val *genai_provider(yyjson_val *root, struct proto_str id)
{
    size_t i, n;
    yyjson_val *provider;
    yyjson_arr_foreach(root, i, n, provider)
    {
        yyjson_val *v = yyjson_obj_get(provider, "id");
        if (yyjson_is_str(v) && yyjson_get_len(v) == id.n &&
            strncasecmp(prices_str(v).p, id.p, id.n) == 0)
            return provider;
    }
    yyjson_arr_foreach(root, i, n, provider)
    {
        if (prices_rule_match(yyjson_obj_get(provider, "provider_match"), id))
            return provider;
    }
    return NULL;
}

/* Returns the provider's model whose match rule accepts `name`. If there is none, it searches the
 * providers in the provider's list fallback_model_providers. Returns NULL if no model matches.
 * `depth` counts the recursion; pass 0. */
static inline yyjson_val *genai_model(yyjson_val *root, yyjson_val *provider, struct proto_str name,
                                      int depth)
{
    size_t i, n;
    yyjson_val *model = prices_genai_model(provider, name), *next;
    if (model || depth == GENAI_FALLBACK_DEPTH)
        return model;
    yyjson_arr_foreach(yyjson_obj_get(provider, "fallback_model_providers"), i, n, next)
    {
        yyjson_val *other = yyjson_is_str(next) ? genai_provider(root, prices_str(next)) : NULL;
        model = other ? genai_model(root, other, name, depth + 1) : NULL;
        if (model)
            return model;
    }
    return NULL;
}

/* Writes the model's prices to *out. The model name in *out points into the catalogue `p`. Returns
 * 0, -ENOENT if no rule matches, or -EINVAL if the model has no usable price. */
static inline int genai_match(const struct prices *p, struct proto_str provider,
                              struct proto_str model, struct proto_price *out)
{
    yyjson_val *root = yyjson_doc_get_root(p->doc);
    yyjson_val *at = genai_provider(root, provider);
    yyjson_val *found = at ? genai_model(root, at, model, 0) : NULL;
    struct prices_row row;
    if (!found || !yyjson_is_str(yyjson_obj_get(found, "id")))
        return -ENOENT;
    if (prices_genai_row(p->at, at, found, &row))
        return -EINVAL;
    *out = row.price;
    return 0;
}

#endif
