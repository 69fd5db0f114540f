/* SPDX-License-Identifier: Apache-2.0
 * Computes the list of allowed models for an imported API key or team.
 *
 * In LiteLLM a model must be on both the key's list and its team's list. Those lists contain model
 * groups, aliases, access groups and wildcards. A list in Holdfast contains the model names that
 * the edge sends to the ledger. These functions resolve LiteLLM's entries to such names, for the
 * models that exist at the time of the import.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_MODELS_H
#define HOLDFAST_TOOLS_CTL_LITELLM_MODELS_H

#include "tools/ctl/litellm/config.h"

struct models {
    /* This array names the allowed models; an empty one allows all. It may have more names than the
     * ledger can store for one API key. */
    yyjson_mut_val *names;
    /* This array names the models that LiteLLM forbids but Holdfast would allow, because they share
     * a price row with one of `names`. */
    yyjson_mut_val *opens;
};

bool models_are_all(yyjson_mut_val *list);
/* Returns the models that both of LiteLLM's lists allow. `own` is the API key's list. `other` is
 * the list of the key's team or user, or NULL. k->targets may be empty. */
struct models models_resolve(struct config *k, yyjson_mut_val *own, yyjson_mut_val *other);
/* Returns the models that a team's list allows. A wildcard is kept, unless it would match the price
 * row of a forbidden model. */
struct models models_resolve_team(struct config *k, yyjson_mut_val *list);

#endif
