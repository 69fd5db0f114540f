/* SPDX-License-Identifier: Apache-2.0
 * Checks whether an API key may use a model. The API key, the person who owns it, its team, its
 * organisation and the operator can each have an allow-list of models. Normally the ledger checks
 * these lists when it holds money for a call. The edge uses this file when it must check a model
 * itself, for example to list the models for a client. The edge and the ledger follow the same
 * rules (proto/rules/access.h). This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_ALLOWED_H
#define HOLDFAST_EDGE_DIALECT_ALLOWED_H

#include "edge/dialect/error.h"
#include "proto/message/query.h"
#include "proto/models/openrouter_row.h"

/* Returns 0 if the API key `who` may use the model. An allow-list permits the model if it contains
 * `model` or `price`. If a list contains neither, the result is a PROTO_LIST_ value that tells
 * whose list it is. `price` is the name of the model's row in the price catalogue, or "". */
static inline unsigned edge_allowed_lacks(const struct proto_identity *who, const char *model,
                                          const char *price)
{
    if (price[0] == '\0' || strcmp(price, model) == 0)
        price = proto_openrouter_model(proto_str_of(model)).p;
    if (who->lists.n > 0)
        return proto_lists_refuse(who->lists, proto_str_of(model), proto_str_of(price));
    for (uint32_t i = 0; i < who->models.n; i++)
        if (proto_entry_allows(who->models.e[i].model, proto_str_of(model), proto_str_of(price)))
            return 0;
    return who->models.n > 0 ? PROTO_LIST_key : 0;
}

/* Extends the error's message to say whose allow-list lacks the model. `owner` is the result of
 * edge_allowed_lacks. Nothing is added if the list is the API key's own. `team` is the name of the
 * API key's team. */
static inline void edge_allowed_tell(struct edge_error *e, unsigned owner, struct proto_str team)
{
    static const char *const whose[] = {[PROTO_LIST_member] = "its member",
                                        [PROTO_LIST_team] = "its team",
                                        [PROTO_LIST_org] = "its organisation",
                                        [PROTO_LIST_operator] = "the operator"};
    if (owner <= PROTO_LIST_key || owner > PROTO_LIST_operator)
        return;
    edge_error_add(e, " The list of models of %s", whose[owner]);
    if (owner == PROTO_LIST_team && team.n > 0)
        edge_error_add(e, " '%.*s'", (int)team.n, team.p);
    edge_error_add(e, " does not allow it.");
}

#endif
