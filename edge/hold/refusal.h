/* SPDX-License-Identifier: Apache-2.0
 * Writes the refusals that single calls and batches have in common, so that a client gets the same
 * error for both. These functions may run on any thread.
 */
#ifndef HOLDFAST_EDGE_HOLD_REFUSAL_H
#define HOLDFAST_EDGE_HOLD_REFUSAL_H

#include "edge/stage/stage.h"

/* Returns false and sets the error if the provider needs an access token and the edge has none. */
bool edge_check_token(const struct edge_provider *provider, struct edge_error *e);
/* Sets the error "The model 'MODEL' has no price". The caller must append the rest of that
 * sentence. */
void edge_refuse_unpriced(struct edge_error *e, const char *model);
/* Sets the error for a model that the API key may not use. `known_as` is the model's name in the
 * price catalogue. `owner` says whose allow-list lacks the model, and `team` is the name of the
 * key's team (see edge_allowed_tell). */
void edge_refuse_unlisted(struct edge_error *e, const char *model, const char *known_as,
                          unsigned owner, struct proto_str team);
/* Describes a refused request for the ledger's reports. The result points into `r` and `e`. */
struct proto_tally edge_refusal_tally(const struct edge_request *r, const struct edge_error *e);

#endif
