/* SPDX-License-Identifier: Apache-2.0
 * Computes the list of allowed models for an API key or team that is imported from LiteLLM, another
 * LLM gateway.
 *
 * In LiteLLM, an API key may call a model only if both the key's list and its team's list allow the
 * model. An entry of those lists is a model group (a name that clients ask for), an alias, an
 * access group (a named set of model groups) or a wildcard. Holdfast's lists instead contain the
 * model names that the gateway sends to the ledger with each call. These functions expand LiteLLM's
 * entries to such names, for the models that exist at the time of the import.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_MODELS_H
#define HOLDFAST_TOOLS_CTL_LITELLM_MODELS_H

#include "tools/ctl/litellm/config.h"

struct models {
    /* This array names the allowed models; an empty one allows all. It may have more names than the
     * ledger can store for one API key. */
    yyjson_mut_val *names;
    /* `opens` is an array of the models that LiteLLM forbids but Holdfast would allow. This happens
     * when a forbidden model uses the same row of the price catalogue as a model in `names`. */
    yyjson_mut_val *opens;
};

bool models_are_all(yyjson_mut_val *list);
/* Returns the models that both of LiteLLM's lists allow. `own` is the API key's list. `other` is
 * the list of the key's team or user, or NULL. The function also works if no config.yaml was
 * imported, so that k->targets is empty. */
struct models models_resolve(struct config *k, yyjson_mut_val *own, yyjson_mut_val *other);
/* Returns `named`, a result of models_resolve, with each safe wildcard of `list` in the place of
 * the names that it matches. A wildcard such as "gpt-*" is unsafe if it matches the name under which
 * the price catalogue lists a model that `named` lacks. */
struct models models_keep_patterns(struct config *k, struct models named, yyjson_mut_val *list);

#endif
