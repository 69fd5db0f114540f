/* SPDX-License-Identifier: Apache-2.0
 * Builds the errors for refused requests. Ordinary calls and batches share this code, so that a
 * client gets the same error for both. These functions may run on any thread.
 */
#ifndef HOLDFAST_EDGE_HOLD_REFUSAL_H
#define HOLDFAST_EDGE_HOLD_REFUSAL_H

#include "edge/stage/stage.h"

/* Checks that the edge has an access token for the provider, if the provider needs one. Returns
 * false and sets *e if the token is missing. */
bool edge_check_token(const struct edge_provider *provider, struct edge_error *e);
/* Sets *e to an error whose message begins with "The model 'MODEL' has no price". The caller must
 * append the rest of the sentence. */
void edge_refuse_unpriced(struct edge_error *e, const char *model);
/* Sets the error for a model that the API key may not use. `known_as` is the model's name in the
 * price catalogue. `owner` is a PROTO_LIST_ value that says which allow-list lacks the model, such
 * as the key's or the team's. `team` is the name of the key's team (see edge_allowed_tell). */
void edge_refuse_unlisted(struct edge_error *e, const char *model, const char *known_as,
                          unsigned owner, struct proto_str team);
/* Returns a record of the refused request. The ledger uses such records to count refusals in its
 * reports. The record points into `r` and `e`. */
struct proto_tally edge_refusal_tally(const struct edge_request *r, const struct edge_error *e);

#endif
