/* SPDX-License-Identifier: Apache-2.0
 * The list of models of an imported key or team.
 *
 * In LiteLLM a model must be on the key's list and on its team's. A list has groups, aliases, access
 * groups and wildcards. In Holdfast a list has the names that the edge tells the ledger. So all of
 * that is resolved here, for the models that exist now.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_MODELS_H
#define HOLDFAST_TOOLS_CTL_LITELLM_MODELS_H

#include "tools/ctl/litellm/config.h"

struct models {
    /* This array names the allowed models; an empty one allows all. It may have more names than a
     * key can hold. */
    yyjson_mut_val *names;
    /* This array names the models that LiteLLM forbids but Holdfast would allow, because they share
     * a price row with one of `names`. */
    yyjson_mut_val *opens;
};

bool models_are_all(yyjson_mut_val *list);
/* Returns the models that both of LiteLLM's lists allow. `own` is the key's list. `other` is its
 * team's or user's list, or NULL. `k` need not have targets. */
struct models models_resolve(struct config *k, yyjson_mut_val *own, yyjson_mut_val *other);
/* Returns the models that a team's list allows. A wildcard is kept, unless it would match the price
 * row of a forbidden model. */
struct models models_resolve_team(struct config *k, yyjson_mut_val *list);

#endif
